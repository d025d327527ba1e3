"""The cache folder, and the locks that let processes share it."""

import fcntl
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path


def cache_dir() -> Path:
    """Return the cache folder: $CHARTPROOF_CACHE, else ~/.cache/chartproof."""
    chosen = os.environ.get("CHARTPROOF_CACHE")
    folder = Path(chosen).expanduser() if chosen else Path.home() / ".cache" / "chartproof"
    folder.mkdir(parents=True, exist_ok=True)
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
