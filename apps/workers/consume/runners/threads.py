"""Runs plain handlers in threads."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from threading import Thread
from time import monotonic
from typing import Any

from workers import dedup as deduplication
from workers.consume.results import Failures
from workers.consume.runners.base import Invocation, Job, Runner, stuck
from workers.consume.runners.deadline import Deadline
from workers.consume.runners.event_loop import EventLoop
from workers.dedup import Dedup
from workers.handlers import AnyHandler
from workers.message import Message
from workers.settings import Settings
from workers.shutdown import end_fork

Call = Callable[[list[Message]], Failures]


class ThreadRunner(Runner):
    """A thread for each handler that may run at the same time."""

    def __init__(self, settings: Settings, handler: AnyHandler, dedup: Dedup | None) -> None:
        super().__init__(settings, handler, dedup)
        self._loop = EventLoop(settings.handler_timeout)
        self._deadlines: list[Deadline] = []
        self._closed = False
        self._threads = [
            Thread(target=self._run, args=(call,), name=f"handler-{number}", daemon=True)
            for number, call in enumerate(self._create_calls())
        ]
        for thread in self._threads:
            thread.start()

    def enforce_deadlines(self) -> str | None:
        """Interrupt overdue handlers. Returns a reason if the worker needs a restart."""
        if not self._closed and not all(each.is_alive() for each in self._threads):
            return "a thread that runs handlers has ended"
        now = monotonic()
        overdue = [self._loop.stuck_for(now), *(each.enforce(now) for each in self._deadlines)]
        return stuck(max(filter(None, overdue), default=None))

    def close(self) -> None:
        """Stop the threads once they are idle."""
        self._closed = True
        for _ in self._threads:
            self._waiting.put([])
        self._loop.close()

    def _create_calls(self) -> list[Call]:
        """Return each thread's way to call the handler."""
        handlers = [self._invocation.handler] * self.limits.concurrency
        if (timeout := self._settings.handler_timeout) is not None:
            self._deadlines = [Deadline(timeout) for _ in handlers]
            handlers = [each.limit(self._invocation.handler) for each in self._deadlines]
        return [partial(call_handler, self._invocation, each, self._loop) for each in handlers]

    def _run(self, call: Call) -> None:
        while job := self._waiting.get():
            self._run_job(call, job)

    def _run_job(self, call: Call, job: Job) -> None:
        started = monotonic()
        fresh = [delivery.message for delivery in job]
        try:
            if self._dedup is not None:
                fresh = deduplication.unseen(self._dedup, fresh)
            failures = call(fresh) if fresh else {}
            if self._dedup is not None:
                deduplication.record(self._dedup, [it for it in fresh if it not in failures])
        except BaseException as error:  # Even sys.exit() in the store must not end this thread.
            failures = self._invocation.reporter.report(fresh, error)
        self._finish(job, fresh, failures, started)


def call_handler(
    invocation: Invocation,
    handler: Callable[[Any], object],
    loop: EventLoop,
    messages: list[Message],
) -> Failures:
    """Call a handler, and block until whatever it returns is awaited. Never raises."""
    argument = invocation.argument(messages)
    try:
        # Outside the deadline, so that a timeout can't interrupt the end of a span.
        with invocation.span(argument):
            try:
                returned = handler(argument)
            finally:
                end_fork()
            if returned is not None:
                loop.wait_for(returned)
    except BaseException as error:  # sys.exit() too
        return invocation.reporter.report(messages, error)
    return {}
