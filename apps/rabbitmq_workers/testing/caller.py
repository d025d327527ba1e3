"""Calls handlers in a test's thread or on its event loop, so that they share its fixtures."""

import asyncio
import sys
from collections.abc import Callable
from contextvars import Context, ContextVar
from importlib import import_module
from math import inf
from threading import Event, Timer
from types import ModuleType
from typing import Self

from rabbitmq_workers.consume.delivery import Failures
from rabbitmq_workers.consume.runners.event_loop import CLEANUP_SECONDS, EventLoop
from rabbitmq_workers.consume.runners.invocation import Invocation
from rabbitmq_workers.consume.runners.timeouts import CANCEL_SECONDS, Deadline, Watch, current_watch
from rabbitmq_workers.errors import HandlerTimeout
from rabbitmq_workers.message import Message, Result

HANDLER_ERRORS = (Exception, SystemExit, asyncio.CancelledError, HandlerTimeout)
"""Exceptions that fail a message. Others, such as Ctrl-C or `pytest.fail()`, end the test."""

is_in_handler = ContextVar("is_in_handler", default=False)


class BorrowedLoop(EventLoop):
    """The event loop that is running in this thread."""

    def __init__(self) -> None:
        super().__init__()
        self._loop = asyncio.get_running_loop()
        self.lock = asyncio.Lock()
        """Concurrent tasks wait on this lock, so that they block no thread that a handler needs."""

    def close(self, seconds: float = CLEANUP_SECONDS) -> None:
        """Leave the loop and its tasks to their owner."""


class TimedWatch(Watch):
    """Cancels its own task at the timeout, since a test has no runner that would."""

    def start(self, task: asyncio.Task[object] | None = None) -> None:
        """Start the timeout, and set a timer if the call runs in a task."""
        super().start(task)
        if task:
            timer = task.get_loop().call_later(self.timeout, self.cancel_task)
            task.add_done_callback(lambda _task: timer.cancel())


class Caller:
    """Runs the handlers for one call of a MemoryBroker method, each in a copy of `context`.

    Use it as a context manager. Its exit raises the first error passed to `raise_later`.
    """

    def __init__(
        self, loop: EventLoop, context: Context, timeout: float, *, raise_errors: bool
    ) -> None:
        self._loop = loop
        self._context = context
        self._timeout = timeout
        self._raise_errors = raise_errors
        self._bridge = find_django_bridge(loop)
        self._task: asyncio.Task[object] | None = None
        self._error: BaseException | None = None
        self._has_ended = False

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, *_error: object) -> None:
        """Cancel a handler that the test no longer waits for, and start no other."""
        self._has_ended = True
        if self._task and not self._task.done():
            self._task.get_loop().call_soon_threadsafe(self._task.cancel)

        if kind is None and self._error is not None:
            raise self._error

    def run(self, work: Callable[[], None], has_async_handlers: bool) -> None:
        """Run code that calls handlers, in this thread."""
        if self._bridge and has_async_handlers:  # Otherwise each message would get a new loop.
            self._bridge.async_to_sync(self.run_async)(work)
        else:
            work()

    async def run_async(self, work: Callable[[], None]) -> None:
        """Like `run`, but off the event loop: with Django, in the test transaction's thread."""
        if self._bridge:
            await self._bridge.sync_to_async(work)()
        else:
            await asyncio.to_thread(work)

    def call(self, invocation: Invocation, messages: list[Message], is_async: bool) -> Failures:
        """Run a handler to its end. Raises TimeoutError, or any error not in HANDLER_ERRORS."""
        watch = TimedWatch(invocation.timeout, invocation.name)
        context = self._context.copy()
        context.run(current_watch.set, watch)
        context.run(is_in_handler.set, True)
        run = self._run_on_loop if is_async else self._run_here

        try:
            failures = context.run(run, invocation, messages)
        finally:
            watch.stop()

        if self._has_ended:
            raise asyncio.CancelledError
        for failure in failures.values():
            if failure.error and not isinstance(failure.error, HANDLER_ERRORS):
                raise failure.error
        return failures

    def raise_later(self, error: BaseException, note: str) -> None:
        """Keep the first error, to raise it on exit. Does nothing if `raise_errors` is False."""
        if self._raise_errors and self._error is None:
            error.add_note(
                f"{note} If the test expects that, pass raise_errors=False to MemoryBroker."
            )
            self._error = error

    def _run_here(self, invocation: Invocation, messages: list[Message]) -> Failures:
        seconds = min(invocation.timeout, self._timeout)
        failures = invocation.run(limit(invocation.invoke, seconds, current_watch.get()), messages)
        for failure in failures.values():
            if failure.result is Result.TIMEOUT and seconds < invocation.timeout:
                raise self._timeout_error(invocation) from failure.error
        return failures

    def _run_on_loop(self, invocation: Invocation, messages: list[Message]) -> Failures:
        failures: Failures = {}

        async def handle() -> None:
            self._task = asyncio.current_task()
            failures.update(await invocation.run_async(messages))

        async def handle_in_time() -> None:
            _, pending = await asyncio.wait([asyncio.create_task(handle())], timeout=self._timeout)
            if pending:
                raise TimeoutError

        try:
            if self._bridge:
                self._bridge.async_to_sync(handle_in_time)()
            else:
                self._loop.run(handle(), self._timeout)
        except TimeoutError:
            raise self._timeout_error(invocation) from None
        return failures

    def _timeout_error(self, invocation: Invocation) -> TimeoutError:
        return TimeoutError(
            f"The handler {invocation.name!r} didn't return within {self._timeout:g} s. If it needs"
            " longer, pass a higher timeout to MemoryBroker."
        )


def limit[Argument](
    work: Callable[[Argument], object], seconds: float, watch: Watch, *, cancels_task: bool = False
) -> Callable[[Argument], object]:
    """Like `Deadline.limit`, with a timer in place of the runner that enforces the deadline."""
    deadline = Deadline()
    has_returned = Event()

    def interrupt() -> None:
        if cancels_task:
            watch.cancel_task()

        # As in a worker, a cancelled task gets time to end.
        if watch.task and has_returned.wait(CANCEL_SECONDS):
            return
        deadline.enforce(inf)  # With `inf` as the time, this works even on a frozen clock.

    def timed(argument: Argument) -> object:
        timer = Timer(seconds, interrupt)
        try:
            timer.start()
            return work(argument)
        finally:
            timer.cancel()
            has_returned.set()

    return deadline.limit(timed, seconds)


def find_running_loop() -> asyncio.AbstractEventLoop | None:
    """Return the event loop that this code runs on, if any."""
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None


def find_django_bridge(loop: EventLoop) -> ModuleType | None:
    """Return `asgiref.sync` if Django's ORM is in use. It picks the thread for async queries."""
    if loop.has_started and not isinstance(loop, BorrowedLoop):
        return None  # Handlers must share the loop of their lifespan, which asgiref can't use.
    return import_module("asgiref.sync") if "django.db" in sys.modules else None
