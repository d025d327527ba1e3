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

from rabbitmq_workers.consume.runners.deadline import timeout_error

COLLECTIONS = (list, tuple, set)
LAZY_ITERATORS = (GeneratorType, AsyncGeneratorType, map, filter, starmap)
"""Lazy iterators, which do nothing until they are consumed."""


def _is_pending(returned: object) -> bool:
    """Return True if there is something to await. Raises TypeError for a lazy iterator."""
    if isinstance(returned, LAZY_ITERATORS):
        kind = type(returned).__name__
        raise TypeError(f"the handler returned a {kind}, which does nothing by itself")
    if isinstance(returned, COLLECTIONS):
        return any(map(_is_pending, returned))
    return inspect.isawaitable(returned) or isinstance(returned, Future | AsyncResult)


async def await_all(returned: Any) -> Any:
    """Await everything in a handler's return value, recursively."""
    if inspect.iscoroutine(returned):  # The usual case, without the checks below.
        returned = await returned

    # An `async def` may have left out an `await`.
    while returned is not None and _is_pending(returned):
        if isinstance(returned, COLLECTIONS):
            returned = await asyncio.gather(*map(await_all, returned))
        elif isinstance(returned, AsyncResult):
            returned = await asyncio.to_thread(returned.get)
        elif isinstance(returned, Future):
            returned = await asyncio.wrap_future(returned)
        else:
            returned = await returned

    return returned


class EventLoop:
    """The loop of all async handlers of a process. It starts on demand, in its own thread."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._closed = False

    def call_soon(self, callback: Callable[[], None]) -> None:
        """Run a callback on the loop. Thread-safe."""
        self._ensure_running().call_soon_threadsafe(callback)

    def run(self, work: Awaitable[object], seconds: float | None = None) -> None:
        """Await something on the loop and block. Raises its error, or TimeoutError."""

        async def outcome() -> BaseException | None:
            try:
                await work
            except BaseException as error:  # SystemExit would stop the loop.
                return error
            return None

        error = asyncio.run_coroutine_threadsafe(outcome(), self._ensure_running()).result(seconds)
        if error is not None:
            raise error

    def close(self) -> None:
        """Stop the loop, if there is one."""
        self._closed = True
        if self._loop:
            with suppress(RuntimeError):  # It has just seen `_closed`.
                self._loop.call_soon_threadsafe(self._loop.stop)

    def _ensure_running(self) -> asyncio.AbstractEventLoop:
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
        if self._timeout is None:
            return await_all(returned)
        return self._complete_in_time(returned)

    def wait_for(self, returned: object) -> None:
        """Like `complete`, but block the calling thread."""
        if returned is not None and _is_pending(returned):
            self._loop.run(self.complete(returned))

    def stuck_for(self, now: float) -> float | None:
        """Return the run time in seconds of work that ignored its cancellation, if any."""
        if self._timeout is None:
            return None

        seconds = now - min(self._started_at.copy().values(), default=now)
        return seconds if seconds >= 2 * self._timeout else None

    async def _complete_in_time(self, returned: object) -> None:
        limit = asyncio.timeout(self._timeout)
        self._started_at[limit] = monotonic()

        try:
            async with limit:
                await await_all(returned)
        except BaseException as error:
            if limit.expired():
                raise timeout_error(self._timeout, error.__cause__ or error) from None
            raise
        finally:
            del self._started_at[limit]
