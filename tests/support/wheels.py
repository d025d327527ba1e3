"""Wheels for tests: made-up ones, and real ones in the layout of a package index (PEP 503)."""

import shutil
import zipfile
from pathlib import Path

from packaging.utils import parse_wheel_filename

from devcluster.engines.wheels import download_wheels
from devcluster.host.cache import once


def index_folder(python: str, *requirements: str) -> Path:
    """Return a folder with simple/NAME/*.whl, which any web server can serve as a package index.

    It has wheels of the chart's pinned packages and of `requirements`. `python` is a version, such
    as 3.15.
    """
    wheels = download_wheels(python, *requirements)

    def arrange(folder: Path) -> None:
        for wheel in wheels.iterdir():
            project = folder / "simple" / parse_wheel_filename(wheel.name)[0]
            project.mkdir(parents=True)
            shutil.copy(wheel, project)

    return once(wheels.with_suffix(".index"), arrange)


def write_wheel(
    folder: Path, name: str, version: str, *requires: str, tag: str = "py3-none-any"
) -> None:
    """Write a wheel with one empty module."""
    module = name.replace("-", "_")
    stem = f"{module}-{version}"
    fields = ["Metadata-Version: 2.1", f"Name: {name}", f"Version: {version}"]
    fields += [f"Requires-Dist: {each}" for each in requires]

    folder.mkdir(exist_ok=True)
    with zipfile.ZipFile(folder / f"{stem}-{tag}.whl", "w") as wheel:
        wheel.writestr(f"{module}.py", "")
        wheel.writestr(f"{stem}.dist-info/METADATA", "\n".join(fields))
        wheel.writestr(f"{stem}.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n")
        wheel.writestr(f"{stem}.dist-info/RECORD", "")
