"""Lends a test's thread or event loop to the handlers, so that they share its fixtures.

The worker's own code runs in another thread meanwhile, where it can enforce timeouts.
"""

from __future__ import annotations

import asyncio
import sys
from abc import ABC, abstractmethod
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from contextvars import copy_context
from functools import partial
from importlib import import_module
from queue import SimpleQueue
from threading import Event, Thread, get_ident
from time import monotonic
from types import ModuleType
from typing import TypeVar

from rabbitmq_workers.consume.runners.deadline import Deadline
from rabbitmq_workers.consume.runners.event_loop import CLEANUP_SECONDS, EventLoop
from rabbitmq_workers.errors import HandlerTimeout
from rabbitmq_workers.testing.fakes import TICK

Returned = TypeVar("Returned")
Job = Callable[[], None]


class BorrowedLoop(EventLoop):
    """The event loop that is running in this thread."""

    def __init__(self) -> None:
        super().__init__()
        self._loop = asyncio.get_running_loop()
        self._thread_id = get_ident()

    @property
    def is_current(self) -> bool:
        """True if the code that asks runs on this loop."""
        return find_running_loop() is self._loop

    def close(self, seconds: float = CLEANUP_SECONDS) -> None:
        """Leave the loop and its tasks to their owner."""


class Caller(ABC):
    """One call of a broker's method."""

    def __init__(self, loop: EventLoop) -> None:
        self.loop = loop
        """Where async handlers run."""
        self.reason_to_stop: BaseException | None = None
        """Set once no handler may start any more, for example after Ctrl-C."""
        self._deadline = Deadline()
        """Always overdue, but enforced only when the worker's code has failed."""

    @abstractmethod
    def run_job(self, job: Job) -> None:
        """Call a plain handler, and block until it returns. The runner's thread calls this."""

    def pass_on(self, error: BaseException) -> None:
        """End the call with an exception that has hit a handler, but was meant for the test."""
        self.reason_to_stop = error

    def _leave(self) -> None:
        self.reason_to_stop = RuntimeError("the test no longer waits for its messages")

    def _start(self, work: Callable[[Caller], Returned]) -> Future[Returned]:
        result: Future[Returned] = Future()
        result.set_running_or_notify_cancel()

        def run() -> None:
            try:
                result.set_result(work(self))
            except BaseException as error:
                result.set_exception(error)
                self._deadline.enforce(monotonic())  # A handler may still occupy the test's thread.

        Thread(target=copy_context().run, args=[run], name="worker", daemon=True).start()
        return result

    def _run_interruptibly(self, job: Job) -> None:
        if self.reason_to_stop:
            return
        with suppress(HandlerTimeout):
            self._deadline.limit(lambda _: job(), seconds=0)(None)


class ThreadCaller(Caller):
    """A plain test: plain handlers run in its thread."""

    def __init__(self, loop: EventLoop) -> None:
        super().__init__(loop)
        self._jobs: SimpleQueue[tuple[Job, Event] | None] = SimpleQueue()

    def wait_for(self, work: Callable[[Caller], Returned]) -> Returned:
        """Run handlers until the worker's code has a result."""
        try:
            result = self._start(work)
            result.add_done_callback(lambda _: self._jobs.put(None))

            while (request := self._jobs.get()) and not result.done():
                job, ended = request
                self._run_interruptibly(job)
                ended.set()
        finally:
            self._leave()

        return result.result()

    def run_job(self, job: Job) -> None:
        """Hand a job to the test's thread."""
        ended = Event()
        self._jobs.put((partial(copy_context().run, job), ended))

        while not (ended.wait(TICK) or self.reason_to_stop):
            pass


class LoopCaller(Caller):
    """An async test. As in a worker, plain handlers stay off the event loop."""

    async def wait_for_async(self, work: Callable[[Caller], Returned]) -> Returned:
        """Return the result of the worker's code, without blocking the loop."""
        try:
            return await asyncio.wrap_future(self._start(work))
        finally:
            self._leave()

    def run_job(self, job: Job) -> None:
        """Run a job here, or in the thread in which Django has the test's transaction."""
        bridge = find_django_bridge()
        if bridge is None:
            self._run_interruptibly(job)
        else:
            self.loop.run(bridge.sync_to_async(self._run_interruptibly)(job))


def find_django_bridge() -> ModuleType | None:
    """Return `asgiref.sync` if Django's ORM is in use. It picks the thread of async queries."""
    return import_module("asgiref.sync") if "django.db" in sys.modules else None


def find_running_loop() -> asyncio.AbstractEventLoop | None:
    """Return the event loop that this code runs on, if any."""
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None
