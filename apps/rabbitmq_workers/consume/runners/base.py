"""What all runners share: jobs go in, outcomes come out."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from contextvars import copy_context
from queue import Empty, SimpleQueue
from time import monotonic

from rabbitmq_workers.app import ConsumerSpec
from rabbitmq_workers.consume.limits import Limits
from rabbitmq_workers.consume.results import Delivery, Failures, Outcome
from rabbitmq_workers.consume.runners.event_loop import Awaiter, EventLoop
from rabbitmq_workers.consume.runners.invocation import Invocation
from rabbitmq_workers.dedup import Dedup
from rabbitmq_workers.message import Message, Result
from rabbitmq_workers.settings import Settings

Job = list[Delivery]
"""The deliveries of one call."""


class Runner(ABC):
    """Runs at most `limits.concurrency` jobs at a time. Call its methods from the I/O thread."""

    def __init__(
        self, settings: Settings, spec: ConsumerSpec, dedup: Dedup | None, loop: EventLoop
    ) -> None:
        self.limits = Limits.for_handler(settings, spec.handler)
        self.in_flight = 0
        """Deliveries whose outcome has not been collected."""
        self._context = copy_context()
        """Each job runs in a copy of this."""

        self._settings = settings
        self._loop = loop
        self._awaiter = Awaiter(loop, settings.handler_timeout)
        self._invocation = Invocation(settings, spec, self._awaiter)
        self._dedup = dedup

        self._jobs: dict[int, Job] = {}
        """All jobs in flight, by identity."""
        self._waiting: SimpleQueue[Job] = SimpleQueue()
        self._finished: deque[tuple[Job, list[Outcome]]] = deque()
        self._announced = False

    @property
    def has_room(self) -> bool:
        """True if another job would start at once."""
        return len(self._jobs) < self.limits.concurrency

    @property
    def has_lost_lifespan(self) -> bool:
        """True if the lifespan of one of its processes has failed."""
        return False

    @property
    def deliveries(self) -> list[Delivery]:
        """The deliveries in flight."""
        return [delivery for job in self._jobs.values() for delivery in job]

    def start(self, on_finished: Callable[[], None], enough: int = 1) -> None:
        """Call `on_finished` when idle or with `enough` finished jobs, once per `collect`."""
        self._on_finished = on_finished
        self._enough = enough

    def submit(self, job: Job) -> None:
        """Queue a job for the next free handler."""
        self._jobs[id(job)] = job
        self.in_flight += len(job)
        self._waiting.put(job)

    def take_back(self) -> list[Delivery]:
        """Remove and return the deliveries that no handler has started."""
        taken: list[Delivery] = []
        with suppress(Empty):
            while job := self._waiting.get_nowait():
                self._forget(job)
                taken += job
        return taken

    def collect(self) -> list[Outcome]:
        """Remove and return the finished outcomes."""
        self._announced = False  # First, so that an outcome added meanwhile is announced.

        collected: list[Outcome] = []
        while self._finished:
            job, outcomes = self._finished.popleft()
            self._forget(job)
            collected += outcomes
        return collected

    @abstractmethod
    def enforce_deadlines(self) -> str | None:
        """Interrupt overdue handlers. Returns a reason if the worker needs a restart."""

    def drain(self) -> None:  # noqa: B027 (only processes need it)
        """Let handlers see that a shutdown has begun, if it has."""

    @abstractmethod
    def close(self) -> None:
        """Begin to end threads, tasks and processes."""

    def join(self, seconds: float) -> None:  # noqa: B027 (threads can't be made to end)
        """Wait for what `close` began. Raises like `RunningLifespan.stop`."""

    def _forget(self, job: Job) -> None:
        del self._jobs[id(job)]
        self.in_flight -= len(job)

    def _finish(self, job: Job, fresh: list[Message], failures: Failures, started: float) -> None:
        """Hand a job's outcomes to the I/O thread. What isn't `fresh` was a duplicate."""
        seconds = (monotonic() - started) / len(job)
        outcomes = []
        for delivery in job:
            if failure := failures.get(delivery.message):
                result = failure.result
            elif len(fresh) == len(job) or delivery.message in fresh:
                result = Result.HANDLED
            else:
                result = Result.DUPLICATE
            outcomes.append(Outcome(delivery, result, seconds, failure))
        self._finished.append((job, outcomes))

        is_due = self._waiting.empty() or len(self._finished) >= self._enough
        if is_due and not self._announced:
            self._announced = True
            self._on_finished()


def describe_stuck(seconds: float | None) -> str | None:
    """Return the reason for a restart if a handler has been stuck for `seconds`."""
    if seconds is None:
        return None
    return f"a handler has run for {seconds:.0f} s and cannot be interrupted"
