"""Builds the worker image, and caches it by the hash of its sources."""

import hashlib
import os
import re
from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Any, Literal

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pods import pods
from chartproof.shell import run
from devcluster import REPOSITORY
from devcluster.engine import Image
from devcluster.engines import docker, oci
from devcluster.engines.node.images import python_image
from devcluster.host.cache import cache_dir, once, remove
from devcluster.host.debian import install_missing
from devcluster.parallel import in_parallel
from devcluster.progress import Progress

WORKER_IMAGE = "rabbitmq-workers"
WORKER_CONTEXT = REPOSITORY / "apps"
KEPT_ARCHIVES = 3
# Variables that a build needs behind a proxy or package mirror.
BUILD_VARIABLES = re.compile(
    r"(?i:https?_proxy|no_proxy)|PIP_(?:(?:EXTRA_)?INDEX_URL|TRUSTED_HOST)"
)
CERTIFICATES = Path("/etc/ssl/certs")

Builder = Literal["docker", "buildah"]


def build_worker_image(
    progress: Progress, context: Path = WORKER_CONTEXT, builder: Builder = "buildah"
) -> Image:
    """Return `localhost/rabbitmq-workers:HASH`, building it unless it is cached.

    Docker starts from the official Python image, and buildah from Debian's. Raises ChartproofError.
    """
    base = ""
    if builder == "buildah":
        base = python_image().archive.name  # This name contains a hash of the image's content.
    image = _image(WORKER_IMAGE, context_hash(context, builder + base))
    if image.archive.exists():
        return image

    with progress.step("build the worker image"):
        options = []
        if builder == "buildah":
            options = ["--build-arg", f"PYTHON_IMAGE={_import_python()}"]
        _build(builder, context, image, options)
        run([builder, "tag", image.reference, WORKER_IMAGE])
    return image


def extend_worker_image(
    worker: Image, context: Path, progress: Progress, builder: Builder = "buildah"
) -> Image:
    """Build a Dockerfile that starts with `FROM rabbitmq-workers`. Raises ChartproofError."""
    image = _image(f"{WORKER_IMAGE}-custom", context_hash(context, worker.tag))
    if image.archive.exists():
        return image

    with progress.step(f"build the image in {context}"):
        # Load the worker image from its archive: the builder may have pruned its copy, or have
        # another image with the same name.
        if builder == "docker":
            run(["docker", "load", "--input", worker.archive])
        else:
            install_missing("buildah")
            run(["buildah", "pull", f"oci-archive:{worker.archive}"])
        run([builder, "tag", worker.reference, WORKER_IMAGE])
        _build(builder, context, image, [])
    return image


def export_image(name: str, image: Image) -> None:
    """Save the local image `name` to `image.archive`, from Docker or else from buildah.

    Raises ChartproofError.
    """
    if docker.unavailable_reason() is None:
        run(["docker", "save", "--output", image.archive, image.reference])
    else:
        run(["buildah", "push", name, f"oci-archive:{image.archive}:{image.reference}"])


def image_values(image: Image) -> dict[str, Any]:
    """Return values that make the workers run an image that only the nodes have."""
    registry, _, repository = image.repository.partition("/")
    values = {
        "registry": registry,
        "repository": repository,
        "tag": image.tag,
        "digest": "",
        "pullPolicy": "Never",
    }
    return {"workerDefaults": {"image": values}}


def image_references(release: Release) -> list[str]:
    """Return the distinct images of a release's pods, including hooks."""
    images = (body.get("image") for pod in pods(release) for _, body in pod.containers())
    return list(dict.fromkeys(filter(None, images)))


def context_hash(context: Path, salt: str) -> str:
    """Hash `salt`, and the path, executable bit and content of each file that a build sees."""
    digest = hashlib.sha256(salt.encode())
    for file in (context / "Dockerfile", *_included(context)):
        path = file.relative_to(context).as_posix()
        content = file.read_bytes()
        digest.update(repr((path, os.access(file, os.X_OK), len(content))).encode() + content)
    return digest.hexdigest()[:12]


def _included(context: Path) -> Iterator[Path]:
    """Yield the files that .dockerignore lets through. The last matching rule wins."""
    ignore = context / ".dockerignore"
    lines = map(str.strip, ignore.read_text().splitlines()) if ignore.is_file() else ()
    rules = [(Path(line.lstrip("!/")), line.startswith("!")) for line in lines]

    for file in sorted(filter(Path.is_file, context.rglob("*"))):
        path = file.relative_to(context)
        is_included = True
        for pattern, is_exception in rules:
            if pattern.parts and any(each.full_match(pattern) for each in (path, *path.parents)):
                is_included = is_exception
        if is_included:
            yield file


def build_arguments() -> list[str]:
    """Return a --build-arg per proxy or index variable. Omit the values, which `ps` would show."""
    passed = sorted(name for name in os.environ if BUILD_VARIABLES.fullmatch(name))
    return [word for name in passed for word in ("--build-arg", name)]


def _image(name: str, tag: str) -> Image:
    # Without a registry in the name, Docker assumes Docker Hub.
    return Image(f"localhost/{name}", tag, cache_dir() / "images" / name / f"{tag}.tar")


def _build(builder: Builder, context: Path, image: Image, options: Sequence[str]) -> None:
    """Build an image, save it as its archive, and keep only the newest archives."""
    reference = image.reference
    arguments: list[str | Path] = ["--tag", reference, *options, *build_arguments(), context]

    def with_docker(archive: Path) -> None:
        run(["docker", "build", *arguments])
        run(["docker", "save", "--output", archive, reference])

    def with_buildah(archive: Path) -> None:
        isolation = ["--isolation=chroot", "--network=host"]
        if CERTIFICATES.is_dir():  # A proxy may need this machine's CAs.
            isolation.append(f"--volume={CERTIFICATES}:{CERTIFICATES}:ro")
        run(["buildah", "build", *isolation, *arguments])
        run(["buildah", "push", reference, f"oci-archive:{archive}:{reference}"])

    once(image.archive, with_docker if builder == "docker" else with_buildah)

    archives = image.archive.parent.glob("[0-9a-f]*.tar")
    for old in sorted(archives, key=os.path.getmtime)[:-KEPT_ARCHIVES]:
        remove(old)


def _import_python() -> str:
    """Give buildah the stand-in for the official Python image, and return its name."""
    _, python = in_parallel(partial(install_missing, "buildah"), python_image)
    query = ["buildah", "inspect", "--type", "image", "--format", "{{.FromImageDigest}}"]
    known = run([*query, python.reference], check=False).stdout.strip()

    if known != oci.manifest_digest(python.archive):
        run(["buildah", "pull", f"oci-archive:{python.archive}"])
    return python.reference
