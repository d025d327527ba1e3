"""An earlier release of this repository, for the drills that open what it has stored."""

import os
import sys
from pathlib import Path

from chartproof.shell import run
from devcluster import REPOSITORY
from devcluster.engine import Image
from devcluster.engines import images
from devcluster.engines.node.images import PYTHON, broker_image, offline_python_image
from devcluster.host.debian import install_missing
from devcluster.host.programs import Program
from tests.support.default_images import default_image

FORMAT_1 = "4b523091"
"""The commit of 0.5.0."""
FORMAT_2 = "678c8d9d"
"""The commit of 0.6.0."""
FORMAT_3 = "8297b471"
"""The commit of 0.7.0."""
OLD = os.environ.get("OLD", FORMAT_1)
"""The release that the drills start from. To choose one, pass OLD=COMMIT to `make drills`."""
OLD_PYTHON = Program("python3", "python", "3.13.16")
"""The Python in the images of 0.5.0 and 0.6.0."""


def old_python_image(old: Path) -> Image:
    """Return a stand-in for the default Python image of the release in the folder `old`."""
    reference = default_image("python", old / "chart")
    python = OLD_PYTHON if OLD_PYTHON.version in reference else PYTHON
    return offline_python_image(reference, (), python, old / "chart")


def old_default_images(old: Path) -> list[Image]:
    """Return stand-ins for both default images of the release in the folder `old`."""
    return [broker_image(default_image("rabbitmq", old / "chart")), old_python_image(old)]


def old_worker_image(old: Path) -> Image:
    """Build the worker image of the release in the folder `old`, on that release's Python."""
    base = old_python_image(old)
    install_missing("buildah")
    run(["buildah", "pull", f"oci-archive:{base.archive}"])

    image = images._image("old-workers", images.context_hash(old / "apps", base.archive.name))
    options = ["--build-arg", f"PYTHON_IMAGE={base.reference}", "--pull-never"]
    images._build("buildah", old / "apps", image, options)
    return image


def check_out(folder: Path, commit: str = OLD) -> Path:
    """Clone the old release into a new folder, with its own programs in .venv/bin."""
    run(["git", "clone", "--quiet", "--no-checkout", REPOSITORY, folder])
    run(["git", "-C", folder, "checkout", "--quiet", commit])
    run(["make", "-C", folder, ".venv/runtime", f"PYTHON={sys.executable}"])
    return folder


def old_workers_command(old: Path) -> str:
    """Return the `workers` command of the release in the folder `old`, for a shell.

    A page's commands run with today's library on PYTHONPATH, which would replace the old one.
    """
    return f"env -u PYTHONPATH {old}/.venv/bin/workers"
