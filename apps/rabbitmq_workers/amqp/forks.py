"""Keeps the worker's sockets and I/O loops out of the processes that user code forks."""

from __future__ import annotations

import os
from collections.abc import Callable

from pika.adapters.select_connection import IOLoop

_sockets: set[int] = set()


def hide_from_forks(descriptor: int) -> None:
    """Stop forks from inheriting a socket, which could then outlive the worker."""
    _sockets.add(descriptor)


def release_sockets() -> None:
    """Let go of the worker's sockets. Call this in a new fork."""
    # If closed, the numbers could be reused for the child's files and then closed twice.
    null = os.open(os.devnull, os.O_RDWR)
    for descriptor in _sockets:
        os.dup2(null, descriptor, inheritable=False)
    os.close(null)


class Forked(BaseException):
    """Ends the copy of a loop in a fork. Threads don't survive a fork, but greenlets do."""


class ForkSafeLoop(IOLoop):
    """An I/O loop that shares its sockets with no fork."""

    def __init__(self) -> None:
        super().__init__()
        self._process_id = os.getpid()

    def add_handler(self, fd: int, handler: Callable[[int, int], None], events: int) -> None:
        """Watch a socket."""

        def handle(fd: int, events: int) -> None:
            self._check_process()
            handler(fd, events)

        hide_from_forks(fd)
        super().add_handler(fd, handle, events)

    def process_timeouts(self) -> None:
        """Run the callbacks that are due."""
        self._check_process()
        super().process_timeouts()

    def _check_process(self) -> None:
        if os.getpid() != self._process_id:
            raise Forked

    def remove_handler(self, fd: int) -> None:
        """Stop watching a socket."""
        _sockets.discard(fd)
        super().remove_handler(fd)
