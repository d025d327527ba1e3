"""Python environments for libraries that .venv doesn't have, installed once into the cache."""

import hashlib
import sys
from pathlib import Path

from chartproof.shell import run
from devcluster.host.cache import cache_dir, once
from scripts.vendor import CONSTRAINTS


def python_with(*libraries: str, pins: Path | None = CONSTRAINTS) -> Path:
    """Return a Python that has these libraries, at the versions in the file `pins`.

    To pin a new one, add it to the group `elsewhere` in pyproject.toml and run `make vendor`.
    Pass `pins=None` to get another version.
    """

    def install(folder: Path) -> None:
        run([sys.executable, "-m", "venv", "--without-pip", folder])
        pip = [sys.executable, "-m", "pip", "--python", str(folder)]
        constraints = [f"--constraint={pins}"] if pins else []
        run([*pip, "install", "--quiet", *constraints, *libraries])

    inputs = (sys.version, libraries, pins and pins.read_text())
    digest = hashlib.sha256(repr(inputs).encode()).hexdigest()[:12]
    return once(cache_dir() / "environments" / digest, install) / "bin/python"
