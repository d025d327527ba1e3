"""The broker's answer to a publish, and how threads and asyncio tasks wait for it."""

import asyncio
import threading  # gevent may patch it after this import, so look its names up at each use.
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from contextvars import Context
from functools import lru_cache, partial
from math import inf

TIMER_RESOLUTION = 0.02
"""The least time between two searches for tasks whose timeout has passed, in seconds."""


class Confirm:
    """The broker's answer to one publish: like `concurrent.futures.Future`, but much cheaper.

    It is thread-safe, and has one waiter.
    """

    __slots__ = ("_callback", "_lock", "error", "is_cancelled", "is_done")

    def __init__(self) -> None:
        self.is_done = False
        """True once it is answered or cancelled."""
        self.is_cancelled = False
        self.error: Exception | None = None
        """Why the message was not confirmed: PublishError or ConfigError."""

        self._callback: Callable[[], object] | None = None
        self._lock = threading.Lock()

    def answer(self, error: Exception | None = None) -> None:
        """Wake the waiter, unless it has given up."""
        with self._lock:
            if self.is_done:
                return
            self.error = error
            self.is_done = True

        if self._callback:
            with suppress(RuntimeError):  # The waiter's event loop may be closed.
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

        gate = threading.Lock()
        gate.acquire()
        self.when_answered(gate.release)
        return gate.acquire(timeout=-1 if seconds is None else max(seconds, 0))

    def when_answered(self, callback: Callable[[], object]) -> None:
        """Run a callback in the publisher's thread on the answer, or now if that has arrived."""
        with self._lock:
            if not self.is_done:
                self._callback = callback
                return
        callback()


class WaitingTasks:
    """The tasks of one event loop that wait for confirms.

    They share one timer, and one wake-up of the loop for all the answers that arrive together.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self._deadlines: dict[asyncio.Future[None], float] = {}
        self._timer: asyncio.Handle | None = None
        self._timer_due_at = inf
        self._answered: deque[asyncio.Future[None]] = deque()
        self._is_woken = False

    async def wait(self, confirm: Confirm, seconds: float | None) -> None:
        """Return with the answer, or after `seconds`."""
        future: asyncio.Future[None] = self._loop.create_future()
        if seconds is not None:
            self._deadlines[future] = deadline = self._loop.time() + seconds
            self._set_timer(deadline)

        confirm.when_answered(partial(self._on_answered, future))
        try:
            await future
        finally:
            self._deadlines.pop(future, None)

    def _on_answered(self, future: asyncio.Future[None]) -> None:
        """Runs in the publisher's thread."""
        self._answered.append(future)
        if not self._is_woken:
            self._is_woken = True
            self._loop.call_soon_threadsafe(self._resume_answered)

    def _resume_answered(self) -> None:
        self._is_woken = False
        while self._answered:
            _resume(self._answered.popleft())

    def _set_timer(self, deadline: float) -> None:
        if self._timer_due_at <= deadline:
            return
        if self._timer:
            self._timer.cancel()

        self._timer_due_at = deadline
        # An empty context, or the timer would keep the variables of one task alive.
        self._timer = self._loop.call_at(deadline, self._resume_overdue, context=Context())

    def _resume_overdue(self) -> None:
        self._timer_due_at = inf
        now, earliest = self._loop.time(), inf
        for future, deadline in self._deadlines.items():
            if deadline <= now:
                _resume(future)
            else:
                earliest = min(earliest, deadline)

        self._set_timer(max(earliest, now + TIMER_RESOLUTION))


@lru_cache(maxsize=16)
def waiting_tasks(loop: asyncio.AbstractEventLoop) -> WaitingTasks:
    """Return a loop's WaitingTasks. One that the cache drops still serves the tasks that it has."""
    return WaitingTasks(loop)


def _resume(future: asyncio.Future[None]) -> None:
    if not future.done():
        future.set_result(None)
