"""Compares what an app has imported here with what it can import in a pod."""

from __future__ import annotations

import sys
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path

from _workers_launcher import DEPENDENCIES

CODE_FOLDER = "/src"
"""Where the chart mounts `workerDefaults.code.files`."""


class Imports:
    """Create it before the app's import, which may change `sys.path` in a pod just as here."""

    def __init__(self) -> None:
        self._root = Path.cwd()
        self._earlier_modules = set(sys.modules)

        folders = dict.fromkeys(Path(entry).resolve() for entry in sys.path)
        self._folders = [
            folder.relative_to(self._root)
            for folder in folders
            if folder.is_relative_to(self._root)
        ]

    def find_sources(self, module: str) -> list[str]:
        """Return the files below the current folder that may be this module."""
        stem = module.replace(".", "/")
        names = (f"{stem}.py", f"{stem}/__init__.py")
        files = [folder / name for folder in self._folders for name in names]
        return [file.as_posix() for file in files if file.is_file() and not _is_installed(file)]

    def python_path(self, shipped: Collection[str]) -> list[str]:
        """Return the folders that a pod's PYTHONPATH needs, such as /src/src."""
        used = {folder for path in shipped if path.endswith(".py") for folder in Path(path).parents}
        return [
            f"{CODE_FOLDER}/{folder.as_posix()}"
            for folder in self._folders
            if folder.name and folder in used and not self._is_package(folder)
        ]

    def libraries(self) -> list[str]:
        """Return the installed packages that the app has imported, and a pod doesn't have."""
        names = sys.modules.keys() - self._earlier_modules
        packages = {name.partition(".")[0] for name in names if _is_installed(_file(name))}
        return sorted(name for name in packages - set(DEPENDENCIES) if not name.startswith("_"))

    def find_stale_copy(self, module: str, sources: Sequence[str]) -> Iterator[str]:
        """Yield a warning if the module came from an installed copy, as after `pip install .`."""
        if _is_installed(_file(module)):
            yield (
                f"these values describe the installed copy of {module}, but {sources[0]} ships;"
                " uninstall it, or install it with --editable"
            )

    def _is_package(self, folder: Path) -> bool:
        """With `import src.models`, src on PYTHONPATH would let src/email.py hide a library."""
        locations = getattr(sys.modules.get(folder.name), "__path__", [])
        return str(self._root / folder) in locations


def _file(module: str) -> Path:
    return Path(str(getattr(sys.modules.get(module), "__file__", "")))


def _is_installed(file: Path) -> bool:
    return not {"site-packages", "dist-packages"}.isdisjoint(file.parts)
