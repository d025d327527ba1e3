"""Tracks a job that has a timeout: how late it is, and where it hangs."""

from __future__ import annotations

import asyncio
import math
import sys
from contextvars import ContextVar
from pathlib import Path
from threading import get_ident
from time import monotonic
from types import FrameType, TracebackType
from typing import Any

RUNNERS_FOLDER = str(Path(__file__).parent)

current_watch: ContextVar[Watch | None] = ContextVar("current_watch", default=None)
"""The watch of the job that runs in this context."""


class Watch:
    """The clock of one running job. The job starts it, and other threads read it."""

    def __init__(self, timeout: float, handler: str) -> None:
        self.timeout = timeout
        self.handler = handler
        self.task: asyncio.Task[Any] | None = None
        """The job's task, while it is on the event loop."""
        self.is_logged = False
        self.is_stuck = False
        self.has_ended = False

        self._expires_at = math.inf
        self._thread_id = 0

    @property
    def overdue_seconds(self) -> float:
        """Seconds since the timeout; negative before it."""
        return monotonic() - self._expires_at

    def start(self, task: asyncio.Task[Any] | None = None) -> None:
        """Start the timeout again, for a call in this thread or in `task`."""
        self.task = task
        if task is None:
            self._thread_id = get_ident()
        self._expires_at = monotonic() + self.timeout

    def renew_grace(self) -> None:
        """Let an overdue job begin its grace now, because it had no chance to end."""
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
    frames = []
    frame = sys._current_frames().get(thread_id)  # noqa: SLF001 (it is documented)
    while frame:
        frames.append(frame)
        frame = frame.f_back
    return frames


def _awaited_frames(task: asyncio.Task[Any]) -> list[FrameType]:
    """Return a suspended task's frames, the innermost first. `get_stack` has only the outermost."""
    frames: list[FrameType] = []
    awaited: Any = task.get_coro()
    while frame := getattr(awaited, "cr_frame", None):
        frames.insert(0, frame)
        awaited = awaited.cr_await
    return frames
