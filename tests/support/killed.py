"""Simulates a kill just before the nth step of an operation.

A step is a side effect: writing, renaming or removing a file, or creating a folder.
Python's audit hooks report them, so none is missed.
"""

import os
import sys
from collections.abc import Callable
from functools import cache
from pathlib import Path

_FILES = {"open", "os.mkdir", "os.rename", "os.remove", "shutil.rmtree"}
_watching: list[Callable[[str, tuple[object, ...]], None]] = []


class Killed(BaseException):
    """The simulated kill. Each later step raises it too, so cleanup code has no effect."""


def is_killed(step: int, folder: Path, work: Callable[[], object]) -> bool:
    """Run `work`, and kill it just before step number `step`. Return whether it was killed.

    Steps count from 0, and only side effects under `folder` count.
    """
    left = step

    def watch(event: str, args: tuple[object, ...]) -> None:
        nonlocal left
        if _is_step(event, args, folder):
            left -= 1
            if left < 0:
                raise Killed

    _hook()
    _watching.append(watch)
    try:
        work()
    except Killed:
        return True
    finally:
        _watching.clear()
    return False


def _is_step(event: str, args: tuple[object, ...], folder: Path) -> bool:
    if event not in _FILES or not isinstance(args[0], str | Path):
        return False
    is_read = event == "open" and not int(str(args[2])) & (os.O_WRONLY | os.O_RDWR)
    return not is_read and os.fspath(args[0]).startswith(f"{folder}")


@cache
def _hook() -> None:
    """Install the audit hook once, because it can't be removed."""
    sys.addaudithook(lambda event, args: _watching[0](event, args) if _watching else None)
