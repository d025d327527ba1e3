"""A folder of wheels in the layout of a package index (PEP 503), downloaded once."""

from __future__ import annotations

import hashlib
import sys
from pathlib import Path

from packaging.utils import parse_wheel_filename

from chartproof.shell import run
from devcluster.cache import cache_dir, once
from scripts.vendor import pinned_versions


def index_folder(python: str, *requirements: str) -> Path:
    """Return a folder with simple/NAME/*.whl, which any web server that lists folders can serve.

    It has the chart's pinned packages and `requirements`, for a Python version such as 3.13.
    """
    pins = [f"{name}=={version}" for name, version in pinned_versions().items()]
    arguments = ["--python-version", python, "--only-binary=:all:", *pins, *requirements]
    key = hashlib.sha256(repr(arguments).encode()).hexdigest()[:12]

    def download(folder: Path) -> None:
        run([sys.executable, "-m", "pip", "download", "--dest", folder, *arguments])
        for wheel in list(folder.glob("*.whl")):
            project = folder / "simple" / parse_wheel_filename(wheel.name)[0]
            project.mkdir(parents=True)
            wheel.rename(project / wheel.name)

    return once(cache_dir() / "wheels" / key, download)
