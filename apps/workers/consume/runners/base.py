"""What all runners share: jobs go in, outcomes come out."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext, suppress
from queue import Empty, SimpleQueue
from time import monotonic
from typing import Any

from workers.consume.limits import Limits
from workers.consume.reports import Reporter
from workers.consume.results import Delivery, Failures, Outcome, Result
from workers.consume.retries import RetryPolicy
from workers.dedup import Dedup
from workers.handlers import AnyHandler, takes_batches
from workers.message import Message
from workers.settings import Settings
from workers.spans import Spans

Job = list[Delivery]
"""The deliveries of one call."""


class Invocation:
    """A handler with what each call needs, in the process that runs it."""

    def __init__(self, settings: Settings, handler: AnyHandler) -> None:
        self.handler: Callable[[Any], object] = handler
        self._in_batches = takes_batches(handler)
        self.reporter = Reporter(RetryPolicy(settings), self._in_batches)
        self._spans = Spans(settings.queue) if settings.trace else None

    def argument(self, messages: list[Message]) -> Message | list[Message]:
        """Return what the handler gets. A batch is a copy, which it may change."""
        return list(messages) if self._in_batches else messages[0]

    def span(self, argument: Message | list[Message]) -> AbstractContextManager[object]:
        """Return the context for MQ_TRACE."""
        return self._spans.processing(argument) if self._spans else nullcontext()


class Runner(ABC):
    """Runs at most `limits.concurrency` jobs at a time. Call its methods from the I/O thread."""

    def __init__(self, settings: Settings, handler: AnyHandler, dedup: Dedup | None) -> None:
        self.limits = Limits.of(settings, handler)
        self.in_flight = 0
        """Deliveries whose outcome has not been collected."""
        self._settings = settings
        self._invocation = Invocation(settings, handler)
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

    @abstractmethod
    def close(self) -> None:
        """Release threads and processes."""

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


def stuck(seconds: float | None) -> str | None:
    """Return the reason for a restart if a handler has been stuck for `seconds`."""
    if seconds is None:
        return None
    return f"a handler has run for {seconds:.0f} s and cannot be interrupted"
