"""Tells whether a process is running, and finds its descendants."""

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path


def is_running(process: int) -> bool:
    """Return whether a process is running. A zombie isn't: an orphan may never be reaped."""
    with suppress(FileNotFoundError, ProcessLookupError):
        return "(zombie)" not in Path(f"/proc/{process}/status").read_text()
    return False


def descendants(process: int) -> Iterator[int]:
    """Yield the IDs of a process's children, grandchildren and so on."""
    with suppress(OSError):
        for thread in Path(f"/proc/{process}/task").iterdir():
            for child in map(int, (thread / "children").read_text().split()):
                yield child
                yield from descendants(child)
