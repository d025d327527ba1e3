"""The event loop that awaits async handlers."""

import asyncio
import inspect
import logging
from collections.abc import Awaitable, Callable
from concurrent.futures import CancelledError, Future
from contextlib import suppress
from itertools import starmap
from multiprocessing.pool import AsyncResult
from threading import Lock, Thread, get_ident
from time import monotonic
from types import AsyncGeneratorType, GeneratorType, TracebackType
from typing import Any
from weakref import WeakKeyDictionary

from rabbitmq_workers.consume.runners.timeouts import Watch, current_watch, timeout_error
from rabbitmq_workers.handlers.signatures import raise_if_retry_or_reject
from rabbitmq_workers.telemetry import logs

UNFINISHED = (
    Awaitable,
    Future,
    AsyncResult,
    GeneratorType,
    AsyncGeneratorType,
    map,
    filter,
    starmap,
)
"""Types that a handler must not return: their work may still be running, or is lazy."""
BLOCKED_SECONDS = 0.5
"""How long the loop may leave a callback waiting, before it counts as blocked."""
CLEANUP_SECONDS = 3.0
"""How long cancelled background tasks have for their `finally` blocks."""


async def finish(returned: object) -> object:
    """Return a handler's result, and await it if necessary. Raises like `_check_finished`."""
    if inspect.isawaitable(returned):
        returned = await returned
    if returned is not None:
        _check_finished(returned)
    return returned


async def finish_in_time(returned: object) -> object:
    """Like `finish`, but let `current_watch` cancel the wait, which then raises HandlerTimeout."""
    watch = current_watch.get()
    watch.start(asyncio.current_task())

    try:
        return await finish(returned)
    except BaseException as error:
        if not watch.has_cancelled_task:
            raise

        # The CancelledError shows where the handler was, even if its cleanup has failed since.
        candidates = (error, error.__context__)
        cancellations = (each for each in candidates if isinstance(each, asyncio.CancelledError))
        raise timeout_error(watch.timeout, next(cancellations, error)) from None


def _check_finished(result: object) -> None:
    """Raise a returned Retry or Reject, or TypeError for unfinished work, to prevent the ack."""
    raise_if_retry_or_reject(result)
    if isinstance(result, UNFINISHED):
        kind = type(result).__name__
        raise TypeError(
            f"The handler returned unfinished work ({kind}). Wait for the work inside the handler,"
            " and return None."
        )

    if isinstance(result, list | tuple | set):
        for item in result:
            _check_finished(item)


class EventLoop:
    """The loop of all async handlers of a process. It starts on demand, in its own thread."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._thread_id: int | None = None
        self._watches: WeakKeyDictionary[asyncio.Task[Any], Watch] = WeakKeyDictionary()
        self._pinged_at: float | None = None
        self._closed = False

    @property
    def has_started(self) -> bool:
        """True once anything has used the loop."""
        return self._loop is not None

    @property
    def is_current(self) -> bool:
        """True if the code that asks runs on this loop. Ask only from a running loop."""
        return asyncio.get_running_loop() is self._loop

    def is_blocked(self) -> bool:
        """Ping the loop, and return True if an earlier ping is overdue. Call this periodically."""
        if self._loop is None or self._closed:
            return False

        pinged_at = self._pinged_at
        if pinged_at is not None:
            return monotonic() - pinged_at >= BLOCKED_SECONDS

        self._pinged_at = monotonic()
        self.call_soon(self._answer_ping)
        return False

    def find_running_watch(self) -> Watch | None:
        """Return the watch of the unfinished job whose code the loop runs now. Thread-safe."""
        task = asyncio.current_task(self._loop) if self._loop else None
        watch = self._watches.get(task) if task else None
        return watch if watch and not watch.has_ended else None

    def locate(self, watch: Watch) -> TracebackType | None:
        """Return a job's stack, or that of the code that blocks its event loop. Thread-safe."""
        if watch.task and (self.is_blocked() or self.find_running_watch() is watch):
            return watch.locate(self._thread_id)
        return watch.locate()

    def assign(self, task: asyncio.Task[Any] | None) -> None:
        """Link a task to `current_watch`, so that `find_running_watch` can name its job."""
        watch = current_watch.get(None)
        if task and watch:
            self._watches[task] = watch

    def call_soon(self, callback: Callable[[], None]) -> None:
        """Run a callback on the loop. Thread-safe."""
        self._ensure_running().call_soon_threadsafe(callback)

    def run(self, work: Awaitable[object], seconds: float | None = None) -> None:
        """Await `work` on the loop, blocking this thread. Raises its error, or TimeoutError."""

        async def outcome() -> BaseException | None:
            try:
                await work
            except BaseException as error:  # SystemExit would stop the loop.
                return error
            return None

        error = asyncio.run_coroutine_threadsafe(outcome(), self._ensure_running()).result(seconds)
        if error is not None:
            raise error

    def wait_for(self, returned: object) -> None:
        """Like `finish_in_time`, but block the calling thread."""
        if returned is None:
            return

        if inspect.isawaitable(returned):  # A plain decorator may wrap an async handler.
            self.run(finish_in_time(returned))
        else:
            _check_finished(returned)

    def close(self, seconds: float = CLEANUP_SECONDS) -> None:
        """Cancel the remaining tasks, wait up to `seconds` for them, and stop the loop."""
        if self._loop and not self._closed and not self.is_blocked():
            try:
                self.run(self._cancel_tasks(), seconds)
            except TimeoutError:
                detail = (
                    f"Some asyncio tasks were still running {seconds:.1f} s after they were"
                    " cancelled. Check that your code doesn't swallow CancelledError."
                )
                logs.event("left_running", logging.WARNING, detail=detail)
            except CancelledError, asyncio.CancelledError, RuntimeError:
                pass  # User code has cancelled the clean-up task, or closed the loop.

        self._closed = True
        if self._loop:
            with suppress(RuntimeError):  # The loop's thread may have just closed the loop.
                self._loop.call_soon_threadsafe(self._loop.stop)

    async def _cancel_tasks(self) -> None:
        # A task may start another in its `finally` block.
        while tasks := [task for task in asyncio.all_tasks() if self._can_end(task)]:
            for task in tasks:
                if not task.cancelling():  # A second cancel would interrupt its cleanup.
                    task.cancel()
            await asyncio.wait(tasks)

        await asyncio.get_running_loop().shutdown_asyncgens()

    def _can_end(self, task: asyncio.Task[Any]) -> bool:
        watch = self._watches.get(task)
        return task is not asyncio.current_task() and not (watch and watch.is_stuck)

    def _answer_ping(self) -> None:
        self._pinged_at = None

    def _create_task(
        self, loop: asyncio.AbstractEventLoop, coroutine: Any, **options: Any
    ) -> asyncio.Task[Any]:
        task = asyncio.Task(coroutine, loop=loop, **options)
        self.assign(task)
        return task

    def _ensure_running(self) -> asyncio.AbstractEventLoop:
        with self._lock:
            if self._loop is None:
                self._loop = asyncio.new_event_loop()
                self._loop.set_task_factory(self._create_task)
                Thread(target=self._run, args=(self._loop,), name="asyncio", daemon=True).start()
            return self._loop

    def _run(self, loop: asyncio.AbstractEventLoop) -> None:
        """Run the loop until `close`, even if a handler's tasks stop it."""
        self._thread_id = get_ident()
        while not (self._closed or loop.is_closed()):
            with suppress(BaseException):
                loop.run_forever()
        loop.close()
