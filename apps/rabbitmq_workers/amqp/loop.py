"""The I/O loop of a session, and how its sockets stay out of forked processes."""

import os
from collections.abc import Callable

from pika.adapters.select_connection import IOLoop

_sockets: set[int] = set()


def hide_from_forks(descriptor: int) -> None:
    """Stop forks from inheriting a socket, which could then outlive the worker."""
    _sockets.add(descriptor)


def release_sockets() -> None:
    """Replace the worker's sockets with /dev/null. Call this in a newly forked child."""
    # Don't close them: the child could reuse their descriptors, which would then be closed twice.
    null = os.open(os.devnull, os.O_RDWR)
    for descriptor in _sockets:
        os.dup2(null, descriptor, inheritable=False)
    os.close(null)


class Forked(BaseException):
    """Stops an I/O loop that a forked child has inherited, as happens with gevent's greenlets."""


class SessionLoop(IOLoop):
    """An I/O loop that hides its sockets from forks, and writes without polling first.

    pika waits for the poller to report a socket as writable, which it nearly always is. That costs
    three system calls and a loop iteration per message. This loop tries each write at the end of
    the iteration, and polls the socket only if data is left.
    """

    def __init__(self) -> None:
        super().__init__()
        self._process_id = os.getpid()
        self._socket_handlers: dict[int, Callable[[int, int], None]] = {}
        self._watched_events: dict[int, int] = {}
        self._wanted_events: dict[int, int] = {}
        """The events that pika has asked to watch in this iteration, by socket."""

    def add_handler(self, fd: int, handler: Callable[[int, int], None], events: int) -> None:
        """Watch a socket."""

        def handle(fd: int, events: int) -> None:
            if os.getpid() != self._process_id:
                raise Forked
            handler(fd, events)

        hide_from_forks(fd)
        self._socket_handlers[fd] = handle
        self._watched_events[fd] = events
        super().add_handler(fd, handle, events)

    def update_handler(self, fd: int, events: int) -> None:
        """Change the events to watch on a socket, at the end of this iteration."""
        self._wanted_events[fd] = events

    def remove_handler(self, fd: int) -> None:
        """Stop watching a socket."""
        _sockets.discard(fd)
        self._socket_handlers.pop(fd, None)
        self._watched_events.pop(fd, None)
        self._wanted_events.pop(fd, None)
        super().remove_handler(fd)

    def process_timeouts(self) -> None:
        """End an iteration: run the callbacks that are due, and write."""
        if os.getpid() != self._process_id:
            raise Forked
        super().process_timeouts()

        while self._wanted_events:
            self._apply_events(next(iter(self._wanted_events)))

    def _apply_events(self, fd: int) -> None:
        if self._wanted_events[fd] & ~self._watched_events[fd] & self.WRITE:
            self._socket_handlers[fd](fd, self.WRITE)

        events = self._wanted_events.pop(fd, None)  # None if a failed write removed the socket.
        if events is not None and events != self._watched_events[fd]:
            self._watched_events[fd] = events
            super().update_handler(fd, events)
