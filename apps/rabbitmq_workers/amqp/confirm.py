"""The broker's answer to one message, for a caller in another thread."""

from __future__ import annotations

import threading  # gevent may patch it after this import, so look its names up at each use.
from collections.abc import Callable
from contextlib import suppress


class Confirm:
    """Does the job of a `concurrent.futures.Future` in much less CPU time.

    It is thread-safe, and has one waiter.
    """

    __slots__ = ("_callback", "_gate", "_lock", "error", "is_cancelled", "is_done")

    def __init__(self) -> None:
        self.is_done = False
        """True once it is answered or cancelled."""
        self.is_cancelled = False
        self.error: Exception | None = None
        """Why the message was not taken: PublishError or ConfigError."""

        self._callback: Callable[[], object] | None = None
        self._lock = threading.Lock()
        self._gate = threading.Lock()
        """Held until the answer."""
        self._gate.acquire()

    def answer(self, error: Exception | None = None) -> None:
        """Wake the waiter, unless it has given up."""
        with self._lock:
            if self.is_done:
                return
            self.error = error
            self.is_done = True

        self._gate.release()
        if self._callback:
            with suppress(Exception):  # The waiter's loop may be closed. The publisher goes on.
                self._callback()

    def cancel(self) -> bool:
        """Give up, so that the message isn't sent any more. Returns False if it was answered."""
        with self._lock:
            if not self.is_done:
                self.is_cancelled = self.is_done = True
        return self.is_cancelled

    def wait(self, seconds: float | None) -> bool:
        """Block until the answer. Returns False after `seconds`."""
        if self.is_done:
            return True
        return self._gate.acquire(timeout=-1 if seconds is None else max(seconds, 0))

    def when_answered(self, callback: Callable[[], object]) -> None:
        """Call back in the publisher's thread, or at once."""
        with self._lock:
            if not self.is_done:
                self._callback = callback
                return
        callback()
