"""Handler timeouts, in threads and on the event loop."""

from __future__ import annotations

import asyncio
import ctypes
import inspect
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from itertools import starmap
from multiprocessing.pool import AsyncResult
from threading import Lock, Thread, get_ident
from time import monotonic
from types import AsyncGeneratorType, GeneratorType
from typing import Any, TypeVar

from workers.shutdown import end_fork

Argument = TypeVar("Argument")

TURNS = 100
"""Loop iterations that give Python the chance to raise a pending exception."""
RAISE: Any = ctypes.pythonapi.PyThreadState_SetAsyncExc


class HandlerTimeout(BaseException):
    """Raised in a handler that exceeds its timeout. `except Exception` doesn't catch it.

    A handler that is blocked in C code, such as `time.sleep`, gets it when that call returns.
    """


def too_late(seconds: float | None) -> HandlerTimeout:
    """Return the error for a handler that exceeded `seconds`."""
    return HandlerTimeout(f"the handler ran longer than {seconds:g} s")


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
            except HandlerTimeout:
                # The timeout may have interrupted the `finally` block.
                self._finish()
                if not returned:
                    raise too_late(self._seconds) from None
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
        """Absorb a pending interrupt, so that it can't hit the executor's own code.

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


MANY = (list, tuple, set)
IDLE = (GeneratorType, AsyncGeneratorType, map, filter, starmap)
"""Lazy iterators, which do nothing until they are consumed."""


def _is_open(returned: object) -> bool:
    """Return True if there is something to await. Raises TypeError for a lazy iterator."""
    if isinstance(returned, IDLE):
        kind = type(returned).__name__
        raise TypeError(f"the handler returned a {kind}, which does nothing by itself")
    if isinstance(returned, MANY):
        return any(map(_is_open, returned))
    return inspect.isawaitable(returned) or isinstance(returned, Future | AsyncResult)


async def _completed(returned: Any) -> Any:
    """Await everything in a handler's return value, recursively."""
    while _is_open(returned):  # An `async def` may have left out an `await`.
        if isinstance(returned, MANY):
            returned = await asyncio.gather(*map(_completed, returned))
        elif isinstance(returned, AsyncResult):
            returned = await asyncio.to_thread(returned.get)
        else:
            returned = await (
                asyncio.wrap_future(returned) if isinstance(returned, Future) else returned
            )
    return returned


class Completion:
    """Awaits what handlers return, on one event loop, and cancels it after `seconds`.

    The first awaitable starts the loop's thread and calls `on_async`.
    """

    def __init__(self, seconds: float | None, on_async: Callable[[], None] = lambda: None) -> None:
        self._seconds = seconds
        self._on_async = on_async
        self._lock = Lock()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._closed = False
        self._begun: dict[Future[Any], float] = {}

    def over(self, handler: Callable[[Any], object]) -> Callable[[Any], None]:
        """Wrap a handler so that it blocks until its return value is awaited."""

        def completed(argument: Any) -> None:
            try:
                returned = handler(argument)
            finally:
                end_fork()
            if returned is not None:
                self._complete(returned)

        return completed

    def enforce(self, now: float) -> float | None:
        """Return the run time in seconds of a task that ignored its cancellation, if any."""
        begun = min(self._begun.copy().values(), default=now)
        stuck = self._seconds is not None and now - begun >= 2 * self._seconds
        return now - begun if stuck else None

    def close(self) -> None:
        """Stop the loop, if there is one."""
        self._closed = True
        if self._loop:
            self._loop.call_soon_threadsafe(self._loop.stop)

    def _complete(self, returned: object) -> None:
        if not _is_open(returned):
            return
        future = asyncio.run_coroutine_threadsafe(self._outcome(returned), self._running())
        self._begun[future] = monotonic()
        try:
            error = future.result()
        finally:
            del self._begun[future]
        if error:
            raise error

    async def _outcome(self, returned: Any) -> BaseException | None:
        """Return the exception instead of raising it: SystemExit would stop the loop."""
        limit = asyncio.timeout(self._seconds)
        try:
            async with limit:
                await _completed(returned)
        except BaseException as error:
            return too_late(self._seconds) if limit.expired() else error
        return None

    def _running(self) -> asyncio.AbstractEventLoop:
        with self._lock:
            if self._loop is None:
                self._loop = asyncio.new_event_loop()
                Thread(target=self._run, args=(self._loop,), name="asyncio", daemon=True).start()
                self._on_async()
            return self._loop

    def _run(self, loop: asyncio.AbstractEventLoop) -> None:
        """Run the loop until `close`, even if a handler's tasks stop it."""
        while not (self._closed or loop.is_closed()):
            with suppress(BaseException):
                loop.run_forever()
        loop.close()
