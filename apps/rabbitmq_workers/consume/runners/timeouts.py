"""Handler timeouts: a Deadline interrupts a thread, and a Watch tracks a job and its task."""

import asyncio
import ctypes
import math
import sys
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from pathlib import Path
from threading import Lock, get_ident
from time import monotonic
from traceback import walk_stack
from types import FrameType, TracebackType
from typing import Any

from rabbitmq_workers.errors import HandlerTimeout
from rabbitmq_workers.options import DEFAULT_TIMEOUT

CANCEL_SECONDS = 5
"""How long a cancelled task has to end, before the thread that waits for it is interrupted."""
SPIN_ITERATIONS = 100
"""Loop iterations that give Python the chance to raise a pending exception."""
raise_in_thread: Any = ctypes.pythonapi.PyThreadState_SetAsyncExc

RUNNERS_FOLDER = str(Path(__file__).parent)

current_watch: ContextVar[Watch] = ContextVar("current_watch")
"""The watch of the job that runs in this context."""


def timeout_error(seconds: float, interrupt: BaseException | None = None) -> HandlerTimeout:
    """Return the error for a handler that exceeded `seconds`, with the traceback of `interrupt`."""
    if seconds == DEFAULT_TIMEOUT:
        error = HandlerTimeout(
            f"The handler ran longer than the default timeout of {seconds:g} s. If a call hung,"
            " give that call a timeout of its own. If the job needs more time, give the handler a"
            " timeout, such as timeout=3600. Then apply the output of `workers values` or"
            " `workers definitions` again, which raises the queue's consumer timeout to match."
        )
    else:
        error = HandlerTimeout(f"The handler ran longer than its timeout of {seconds:g} s.")

    if interrupt is not None:
        error.__traceback__ = interrupt.__traceback__
    return error


class Deadline:
    """The timeout of one thread's handler."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._thread_id = 0
        self._watch: Watch | None = None
        self._expires_at: float | None = None
        self._interrupted = False

    def limit[Argument](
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
            grace = CANCEL_SECONDS if self._watch and self._watch.task else 0
            if self._expires_at is None or now < self._expires_at + grace:
                return

            if not self._interrupted:
                self._interrupted = True
                raise_in_thread(ctypes.c_ulong(self._thread_id), ctypes.py_object(HandlerTimeout))

    def _begin(self, seconds: float) -> None:
        with self._lock:
            self._thread_id = get_ident()
            self._watch = current_watch.get(None)
            self._interrupted = False
            self._expires_at = monotonic() + seconds

    def _finish(self) -> None:
        """Absorb a pending interrupt, so that it can't hit the runner's own code."""
        with self._lock:
            self._expires_at = None
            if self._interrupted:
                self._interrupted = False
                try:
                    for _ in range(SPIN_ITERATIONS):
                        pass
                except HandlerTimeout:
                    pass


class Watch:
    """Tracks whether a running job is overdue. The job starts it, and other threads read it."""

    def __init__(self, timeout: float, handler: str) -> None:
        self.timeout = timeout
        self.handler = handler
        self.task: asyncio.Task[Any] | None = None
        """The job's task, while it is on the event loop."""
        self.is_logged = False
        self.is_logged_as_blocker = False
        self.is_stuck = False
        self.has_ended = False

        self._expires_at = math.inf
        self._thread_id = 0
        self._is_cancel_requested = False

    @property
    def overdue_seconds(self) -> float:
        """Seconds since the timeout; negative before it."""
        return monotonic() - self._expires_at

    @property
    def has_cancelled_task(self) -> bool:
        """True once the request of `cancel_task` has reached the task."""
        return bool(self._is_cancel_requested and self.task and self.task.cancelling())

    def start(self, task: asyncio.Task[Any] | None = None) -> None:
        """Start the timeout again, for a call in this thread or in `task`."""
        self.task = task
        if task is None:
            self._thread_id = get_ident()
        self._expires_at = monotonic() + self.timeout

    def cancel_task(self) -> None:
        """Cancel the job's task, if it has one, and only once, so that the task can clean up.

        Thread-safe. `asyncio.timeout` sets a timer for each call, which made quick handlers 10%
        slower.
        """
        task = self.task
        if task is None or self._is_cancel_requested:
            return

        self._is_cancel_requested = True
        with suppress(RuntimeError):  # The loop may have just been closed.
            task.get_loop().call_soon_threadsafe(task.cancel)

    def renew_grace(self) -> None:
        """Reset the overdue time to 0, for a job that can't end because another blocks the loop."""
        self._expires_at = max(self._expires_at, monotonic())

    def stop(self) -> None:
        """Note that the job has ended."""
        self.has_ended = True
        self.task = None

    def locate(self, thread_id: int | None = None) -> TracebackType | None:
        """Return where the job is now, as a traceback, or where the thread `thread_id` is."""
        task = self.task
        if thread_id is None and task and not task.done():
            frames = _awaited_frames(task)
        else:
            frames = _thread_frames(thread_id or self._thread_id)

        trace = None
        for frame in frames:
            if frame.f_code.co_filename.startswith(RUNNERS_FOLDER):
                break
            trace = TracebackType(trace, frame, frame.f_lasti, frame.f_lineno or 0)
        return trace


def _thread_frames(thread_id: int) -> list[FrameType]:
    """Return a thread's frames, the innermost first."""
    innermost = sys._current_frames().get(thread_id)  # noqa: SLF001 (it is documented)
    return [frame for frame, _ in walk_stack(innermost)] if innermost else []


def _awaited_frames(task: asyncio.Task[Any]) -> list[FrameType]:
    """Return a suspended task's frames, the innermost first. `get_stack` has only the outermost."""
    frames: list[FrameType] = []
    awaited: Any = task.get_coro()
    while frame := getattr(awaited, "cr_frame", None):
        frames.insert(0, frame)
        awaited = awaited.cr_await
    return frames
