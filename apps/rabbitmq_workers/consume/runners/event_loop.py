"""The event loop that awaits async handlers, and whatever else a handler returns."""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from contextlib import suppress
from itertools import starmap
from multiprocessing.pool import AsyncResult
from threading import Lock, Thread
from time import monotonic
from types import AsyncGeneratorType, GeneratorType
from typing import Any

from rabbitmq_workers.consume.runners.deadline import too_late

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


async def completed(returned: Any) -> Any:
    """Await everything in a handler's return value, recursively."""
    if inspect.iscoroutine(returned):  # The usual case, without the checks below.
        returned = await returned
    while returned is not None and _is_open(
        returned
    ):  # An `async def` may have left out an `await`.
        if isinstance(returned, MANY):
            returned = await asyncio.gather(*map(completed, returned))
        elif isinstance(returned, AsyncResult):
            returned = await asyncio.to_thread(returned.get)
        else:
            returned = await (
                asyncio.wrap_future(returned) if isinstance(returned, Future) else returned
            )
    return returned


class EventLoop:
    """The loop of all async handlers of a process. It starts on demand, in its own thread."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._closed = False

    def call_soon(self, callback: Callable[[], None]) -> None:
        """Run a callback on the loop. Thread-safe."""
        self._running().call_soon_threadsafe(callback)

    def run(self, work: Awaitable[object], seconds: float | None = None) -> None:
        """Await something on the loop and block. Raises its error, or TimeoutError."""

        async def outcome() -> BaseException | None:
            try:
                await work
            except BaseException as error:  # SystemExit would stop the loop.
                return error
            return None

        error = asyncio.run_coroutine_threadsafe(outcome(), self._running()).result(seconds)
        if error is not None:
            raise error

    def close(self) -> None:
        """Stop the loop, if there is one."""
        self._closed = True
        if self._loop:
            with suppress(RuntimeError):  # It has just seen `_closed`.
                self._loop.call_soon_threadsafe(self._loop.stop)

    def _running(self) -> asyncio.AbstractEventLoop:
        with self._lock:
            if self._loop is None:
                self._loop = asyncio.new_event_loop()
                Thread(target=self._run, args=(self._loop,), name="asyncio", daemon=True).start()
            return self._loop

    def _run(self, loop: asyncio.AbstractEventLoop) -> None:
        """Run the loop until `close`, even if a handler's tasks stop it."""
        while not (self._closed or loop.is_closed()):
            with suppress(BaseException):
                loop.run_forever()
        loop.close()


class Awaiter:
    """Awaits what one consumer's handler returns, and cancels it after `timeout` seconds."""

    def __init__(self, loop: EventLoop, timeout: float | None) -> None:
        self._loop = loop
        self._timeout = timeout
        self._started_at: dict[object, float] = {}

    def complete(self, returned: object) -> Awaitable[object]:
        """Await a handler's return value. Raises its error, or HandlerTimeout."""
        return completed(returned) if self._timeout is None else self._complete_in_time(returned)

    def wait_for(self, returned: object) -> None:
        """Like `complete`, but block the calling thread."""
        if returned is not None and _is_open(returned):
            self._loop.run(self.complete(returned))

    def stuck_for(self, now: float) -> float | None:
        """Return the run time in seconds of work that ignored its cancellation, if any."""
        seconds = now - min(self._started_at.copy().values(), default=now)
        return seconds if self._timeout is not None and seconds >= 2 * self._timeout else None

    async def _complete_in_time(self, returned: object) -> None:
        limit = asyncio.timeout(self._timeout)
        self._started_at[limit] = monotonic()
        try:
            async with limit:
                await completed(returned)
        except BaseException as error:
            if limit.expired():
                raise too_late(self._timeout, error.__cause__ or error) from None
            raise
        finally:
            del self._started_at[limit]
