"""Copies an image that the user has built onto the local cluster's nodes."""

import re
import tempfile
from pathlib import Path

from chartproof.errors import ChartproofError, InputError
from devcluster.engine import Image
from devcluster.engines.choose import require_running_engine
from devcluster.engines.images import export_image
from devcluster.progress import Progress

# As in https://github.com/distribution/reference: a registry is localhost, or has a dot or a port.
REFERENCE = re.compile(
    r"(?:(?P<registry>localhost|\w[\w-]*[.:][\w.:-]+)/)?"
    r"(?P<path>[a-z0-9][a-z0-9._/-]*)"
    r"(?::(?P<tag>\w[\w.-]*))?"
)
DEFAULT_REGISTRY = "docker.io"


def load_image(name: str, progress: Progress) -> None:
    """Import an image into every node, replacing one with the same tag. Raises ChartproofError."""
    repository, tag = resolve_name(name)
    cluster = require_running_engine(None, None).connect()

    with progress.step(f"load {name}"), tempfile.TemporaryDirectory() as folder:
        image = Image(repository, tag, Path(folder) / "image.tar")
        try:
            export_image(name, image)
        except ChartproofError as error:
            raise InputError(f"cannot export {name}; build or pull it first\n{error}") from None
        cluster.load([image])


def resolve_name(name: str) -> tuple[str, str]:
    """Return the repository and tag under which a kubelet looks for an image. Raises InputError."""
    match = REFERENCE.fullmatch(name)
    if match is None:
        raise InputError(f"IMAGE: found {name!r}, expected a name such as IMAGE=my-consumer:1")

    registry = match["registry"] or DEFAULT_REGISTRY
    path = match["path"]
    if registry == DEFAULT_REGISTRY and "/" not in path:
        path = f"library/{path}"
    return f"{registry}/{path}", match["tag"] or "latest"
