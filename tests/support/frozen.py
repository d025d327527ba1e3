"""Freezes a process tree, like a hypervisor pausing a VM."""

import os
import signal
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path


@contextmanager
def frozen(pid: int) -> Iterator[None]:
    """Suspend a process and its descendants. Their connections stay open but silent."""
    _send(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        _send(pid, signal.SIGCONT)


def _send(pid: int, number: int) -> None:
    for each in (pid, *_descendants(pid)):
        with suppress(ProcessLookupError):
            os.kill(each, number)


def _descendants(pid: int) -> Iterator[int]:
    for file in Path(f"/proc/{pid}/task").glob("*/children"):
        try:
            listed = file.read_text()
        except OSError:  # The thread has ended.
            continue

        for child in map(int, listed.split()):
            yield child
            yield from _descendants(child)
