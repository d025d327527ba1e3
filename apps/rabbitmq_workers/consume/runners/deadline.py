"""Handler timeouts in threads."""

from __future__ import annotations

import ctypes
from collections.abc import Callable
from threading import Lock, get_ident
from time import monotonic
from typing import Any, TypeVar

from rabbitmq_workers.errors import HandlerTimeout

Argument = TypeVar("Argument")

SPIN_ITERATIONS = 100
"""Loop iterations that give Python the chance to raise a pending exception."""
raise_in_thread: Any = ctypes.pythonapi.PyThreadState_SetAsyncExc


def timeout_error(seconds: float | None, interrupt: BaseException | None = None) -> HandlerTimeout:
    """Return the error for a handler that exceeded `seconds`, with the place of the `interrupt`."""
    error = HandlerTimeout(f"the handler ran longer than {seconds:g} s")
    if interrupt is not None:
        error.__traceback__ = interrupt.__traceback__
    return error


class Deadline:
    """The timeout of one thread's handler."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._thread_id = 0
        self._expires_at: float | None = None
        self._interrupted = False

    def limit(
        self, handler: Callable[[Argument], object], seconds: float
    ) -> Callable[[Argument], object]:
        """Wrap a handler so that `enforce` can interrupt it with HandlerTimeout after `seconds`."""

        def limited(argument: Argument) -> object:
            returned = False
            result = None
            try:
                try:
                    self._begin(seconds)
                    result = handler(argument)
                    returned = True
                finally:
                    self._finish()
            except HandlerTimeout as interrupt:
                # The timeout may have interrupted the `finally` block.
                self._finish()
                if not returned:
                    raise timeout_error(seconds, interrupt) from None
            return result

        return limited

    def enforce(self, now: float) -> None:
        """Interrupt an overdue handler. Call this periodically from another thread."""
        with self._lock:
            if self._expires_at is None or now < self._expires_at:
                return

            if not self._interrupted:
                self._interrupted = True
                raise_in_thread(ctypes.c_ulong(self._thread_id), ctypes.py_object(HandlerTimeout))

    def _begin(self, seconds: float) -> None:
        with self._lock:
            self._thread_id = get_ident()
            self._interrupted = False
            self._expires_at = monotonic() + seconds

    def _finish(self) -> None:
        """Absorb a pending interrupt, so that it can't hit the runner's own code.

        Cancelling it instead slows Python 3.11 down, and hangs it under a debugger or coverage.
        """
        with self._lock:
            self._expires_at = None
            if self._interrupted:
                self._interrupted = False
                try:
                    for _ in range(SPIN_ITERATIONS):
                        pass
                except HandlerTimeout:
                    pass
