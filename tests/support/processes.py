"""Tells whether a process is running."""

from contextlib import suppress
from pathlib import Path


def is_running(process: int) -> bool:
    """Return whether a process is running. A zombie isn't: an orphan may never be reaped."""
    with suppress(FileNotFoundError, ProcessLookupError):
        return "(zombie)" not in Path(f"/proc/{process}/status").read_text()
    return False
