"""The folder of downloads, images and clusters, which processes share."""

import fcntl
import os
import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path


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


@contextmanager
def locked(path: Path, waiting: Callable[[], None] = lambda: None) -> Iterator[None]:
    """Lock `path` exclusively. The kernel releases the lock even if the process is killed.

    If another process has the lock, call `waiting` and then block.
    """
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            waiting()
            fcntl.flock(file, fcntl.LOCK_EX)
        yield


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
