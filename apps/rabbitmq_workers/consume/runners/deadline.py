"""Handler timeouts in threads."""

from __future__ import annotations

import ctypes
from collections.abc import Callable
from threading import Lock, get_ident
from time import monotonic
from typing import Any, TypeVar

from rabbitmq_workers.errors import HandlerTimeout

Argument = TypeVar("Argument")

TURNS = 100
"""Loop iterations that give Python the chance to raise a pending exception."""
RAISE: Any = ctypes.pythonapi.PyThreadState_SetAsyncExc


def too_late(seconds: float | None, interrupt: BaseException | None = None) -> HandlerTimeout:
    """Return the error for a handler that exceeded `seconds`, with the place of the `interrupt`."""
    error = HandlerTimeout(f"the handler ran longer than {seconds:g} s")
    return error if interrupt is None else error.with_traceback(interrupt.__traceback__)


class Deadline:
    """The timeout of one thread's handler, in seconds."""

    def __init__(self, seconds: float) -> None:
        self._seconds = seconds
        self._lock = Lock()
        self._thread_id = 0
        self._until: float | None = None
        self._interrupted = False

    def limit(self, handler: Callable[[Argument], object]) -> Callable[[Argument], object]:
        """Wrap a handler so that `enforce` can interrupt it with HandlerTimeout."""

        def limited(argument: Argument) -> object:
            returned = False
            result = None
            try:
                try:
                    self._begin()
                    result = handler(argument)
                    returned = True
                finally:
                    self._finish()
            except HandlerTimeout as interrupt:
                # The timeout may have interrupted the `finally` block.
                self._finish()
                if not returned:
                    raise too_late(self._seconds, interrupt) from None
            return result

        return limited

    def enforce(self, now: float) -> float | None:
        """Interrupt an overdue handler. Call this periodically from another thread.

        Returns its run time in seconds if it is still running after twice its timeout.
        """
        with self._lock:
            if self._until is None or now < self._until:
                return None
            if not self._interrupted:
                self._interrupted = True
                RAISE(ctypes.c_ulong(self._thread_id), ctypes.py_object(HandlerTimeout))
            overdue = now - self._until
            return self._seconds + overdue if overdue >= self._seconds else None

    def _begin(self) -> None:
        with self._lock:
            self._thread_id = get_ident()
            self._interrupted = False
            self._until = monotonic() + self._seconds

    def _finish(self) -> None:
        """Absorb a pending interrupt, so that it can't hit the runner's own code.

        Cancelling it instead slows Python 3.11 down, and hangs it under a debugger or coverage.
        """
        with self._lock:
            self._until = None
            if self._interrupted:
                self._interrupted = False
                try:
                    for _ in range(TURNS):
                        pass
                except HandlerTimeout:
                    pass
