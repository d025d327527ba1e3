"""Keeps the worker's sockets and I/O loops out of the processes that user code forks."""

from __future__ import annotations

import os

_sockets: set[int] = set()


def hide_from_forks(descriptor: int) -> None:
    """Stop forks from inheriting a socket, which could then outlive the worker."""
    _sockets.add(descriptor)


def stop_hiding(descriptor: int) -> None:
    """Forget a socket that is about to be closed."""
    _sockets.discard(descriptor)


def release_sockets() -> None:
    """Let go of the worker's sockets. Call this in a new fork."""
    # If closed, the numbers could be reused for the child's files and then closed twice.
    null = os.open(os.devnull, os.O_RDWR)
    for descriptor in _sockets:
        os.dup2(null, descriptor, inheritable=False)
    os.close(null)


class Forked(BaseException):
    """Ends the copy of a loop in a fork. Threads don't survive a fork, but greenlets do."""
