"""A folder of wheels in the layout of a package index (PEP 503), downloaded once."""

from __future__ import annotations

import shutil
from pathlib import Path

from packaging.utils import parse_wheel_filename

from devcluster.engines.wheels import download_wheels
from devcluster.host.cache import once


def index_folder(python: str, *requirements: str) -> Path:
    """Return a folder with simple/NAME/*.whl, which any web server that lists folders can serve.

    It has the chart's pinned packages and `requirements`, for a Python version such as 3.13.
    """
    wheels = download_wheels(python, *requirements)

    def arrange(folder: Path) -> None:
        for wheel in wheels.iterdir():
            project = folder / "simple" / parse_wheel_filename(wheel.name)[0]
            project.mkdir(parents=True)
            shutil.copy(wheel, project)

    return once(wheels.with_suffix(".index"), arrange)
