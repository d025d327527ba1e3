"""The folder of downloads, images and clusters, which processes share."""

import os
import shutil
from collections.abc import Callable
from pathlib import Path

from chartproof.cache import locked


def cache_dir() -> Path:
    """Return the cache folder: $DEVCLUSTER_CACHE, else ~/.cache/devcluster."""
    chosen = os.environ.get("DEVCLUSTER_CACHE") or "~/.cache/devcluster"
    folder = Path(chosen).expanduser().absolute()
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def private(folder: Path) -> Path:
    """Create a folder that only its owner can access, and return it."""
    folder.mkdir(parents=True, exist_ok=True)
    folder.chmod(0o700)
    return folder


def once(target: Path, make: Callable[[Path], object]) -> Path:
    """Return `target`, creating it with `make(temporary_path)` if it doesn't exist.

    The temporary path keeps the suffix, for tools that choose a format by it. It is renamed after
    `make` returns, so other processes never see a partial result.
    """
    if target.exists():
        return target

    with locked(target.with_name(f".{target.name}.lock")):
        if target.exists():  # Another process created it while we waited.
            return target

        part = target.with_name(f"part-{target.name}")
        remove(part)
        try:
            make(part)
            part.rename(target)
        finally:
            remove(part)
    return target


def remove(path: Path) -> None:
    """Remove a file or a folder, if there is one."""
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)
