"""Runs plain handlers in threads."""

from collections.abc import Callable
from functools import partial
from threading import Thread
from time import monotonic

from rabbitmq_workers.consume.delivery import Failures
from rabbitmq_workers.consume.runners.base import Job, Runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.consume.runners.invocation import Invocation
from rabbitmq_workers.consume.runners.timeouts import Deadline
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.message import Message
from rabbitmq_workers.settings import ConsumerSettings

Handle = Callable[[Invocation, list[Message]], Failures]


class ThreadRunner(Runner):
    """A thread for each handler that may run at the same time."""

    def __init__(self, settings: ConsumerSettings, spec: ConsumerSpec, loop: EventLoop) -> None:
        super().__init__(settings, spec, loop)
        self._deadlines: list[Deadline] = []
        self._closed = False

        self._threads = [
            Thread(target=self._run, args=[call], name=f"handler-{number}", daemon=True)
            for number, call in enumerate(self._create_calls())
        ]
        for thread in self._threads:
            thread.start()

    def tick(self) -> None:
        """Interrupt overdue handlers."""
        if not self._closed and not all(thread.is_alive() for thread in self._threads):
            self.problem = "A thread that runs handlers has ended, so the worker restarts."

        now = monotonic()
        for deadline in self._deadlines:
            deadline.enforce(now)
        super().tick()

    def close(self) -> None:
        """Stop the threads once they are idle."""
        self._closed = True
        for _ in self._threads:
            self._waiting.put([])

    def _create_calls(self) -> list[Handle]:
        """Return the function with which each thread calls a handler."""
        self._deadlines = [Deadline() for _ in range(self.spec.options["concurrency"])]
        return [partial(_call_in_time, deadline) for deadline in self._deadlines]

    def _run(self, call: Handle) -> None:
        while job := self._waiting.get():
            self._context.copy().run(self._run_job, call, job)

    def _run_job(self, call: Handle, job: Job) -> None:
        started = monotonic()
        route = self._begin(job)
        messages = route.messages

        try:
            failures = call(route.invocation, messages) if messages else {}
        except BaseException as error:  # Such as the crash of the handler's process.
            failures = route.invocation.reporter.report(messages, error)

        self._finish(job, route, failures, started)


def _call_in_time(deadline: Deadline, invocation: Invocation, messages: list[Message]) -> Failures:
    return invocation.run(deadline.limit(invocation.invoke, invocation.timeout), messages)
