"""Whether a failed message is retried and when, and how a failed batch runs again."""

import logging
from collections import deque
from typing import Literal, NamedTuple

from rabbitmq_workers.consume.delivery import Delivery, Failure, Outcome
from rabbitmq_workers.consume.failures import expiry
from rabbitmq_workers.message import Result
from rabbitmq_workers.options import HandlerOptions, parse_backoff
from rabbitmq_workers.telemetry import logs

UNLIMITED = -1

FAILURES_IN_A_ROW = 3
"""Consecutive failures after which a Split stops running messages one by one.

They suggest an outage, in which each further call might last until its timeout.
"""


class RetryPolicy:
    """A handler's `retries` and `backoff`. Times are in seconds, and attempts count from 1."""

    def __init__(self, options: HandlerOptions) -> None:
        self._retries = options["retries"]
        self._backoff = parse_backoff(options["backoff"])

    @property
    def has_no_limit(self) -> bool:
        """True if a message is retried until it succeeds."""
        return self._retries == UNLIMITED

    def is_last(self, attempt: int) -> bool:
        """Return True if no retry follows this attempt."""
        return not self.has_no_limit and attempt > self._retries

    def delay(self, attempt: int, requested: float | None = None) -> float:
        """Return how long the retry after this attempt waits. `requested` comes from Retry."""
        if requested is not None:
            return requested
        return self._backoff[min(attempt, len(self._backoff)) - 1]

    def describe(self, attempt: int, requested: float | None = None) -> str:
        """Say what follows a failed attempt, for the log."""
        if self.is_last(attempt):
            return "none left"

        delay = self.delay(attempt, requested)
        when = f"in {_format_duration(delay)}" if delay else "at once"
        if self.has_no_limit:
            return f"{when}, without a limit"

        text = f"{attempt} of {self._retries} {when}"
        later = self._total_after(attempt)
        if later and requested is None:
            text += f", the last retry in {_format_duration(delay + later)}"
        return text

    def _total_after(self, attempt: int) -> float:
        """Add up the delays of the retries that remain after the next one."""
        listed = self._backoff[attempt : self._retries]
        repeats = self._retries - attempt - len(listed)
        return sum(listed) + repeats * self._backoff[-1]


def _format_duration(seconds: float) -> str:
    if seconds < 120:
        return f"{seconds:g} s"
    if seconds < 7200:
        return f"{seconds / 60:.0f} min"
    return f"{seconds / 3600:.0f} h"


class NextAttempt(NamedTuple):
    """The fate of a message that runs again after this many seconds."""

    delay: float


class DeadLetter(NamedTuple):
    """The fate of a message that has failed for good, with the cause to write on it."""

    cause: Failure


def decide_fate(outcome: Outcome, policy: RetryPolicy) -> Literal["ack"] | NextAttempt | DeadLetter:
    """Return what becomes of a message after an attempt, in a worker and in a MemoryBroker."""
    delivery, result, _, failure, _ = outcome
    if failure is None or result is Result.SKIPPED:
        return "ack"
    if is_final(outcome, policy):
        return DeadLetter(failure)

    delay = policy.delay(delivery.attempt, failure.retry_after)
    if expiry.forbids_retry(delivery, delay):
        return DeadLetter(expiry.explain(failure))
    return NextAttempt(delay)


def is_final(outcome: Outcome, policy: RetryPolicy) -> bool:
    """Return True if a failed message was rejected, or has no retry left."""
    return outcome.result is Result.REJECTED or policy.is_last(outcome.delivery.attempt)


def divide(outcomes: list[Outcome]) -> tuple[list[Outcome], list[Outcome]]:
    """Return the outcomes that are a message's own, and those of a batch that failed as a whole."""
    own: list[Outcome] = []
    shared: list[Outcome] = []
    for outcome in outcomes:
        (shared if outcome.failure and outcome.failure.is_shared else own).append(outcome)
    return own, shared


class SplitStep(NamedTuple):
    """What happens next to the messages of a failed batch."""

    failed: list[Outcome]
    """These fail with the batch's error, without running."""
    behind_retry: list[Delivery]
    """These go back to the backlog, without failing."""
    alone: Delivery | None
    """This one runs now. None ends the split."""


class Split:
    """Runs the messages of a failed batch again, one after another, within the same attempt.

    After FAILURES_IN_A_ROW, the remaining messages fail with the batch's error, without running.
    But a message is never dead-lettered without having run alone. With `is_single_active`, only the
    messages about to be dead-lettered run, since any other could overtake one that fails.
    """

    def __init__(
        self, queue: str, outcomes: list[Outcome], policy: RetryPolicy, is_single_active: bool
    ) -> None:
        self.waiting = deque(outcomes)
        self._queue = queue
        self._policy = policy
        self._max_failures = 0 if is_single_active else FAILURES_IN_A_ROW
        self._failures = 0

        if not is_single_active:
            # Start further along in each attempt. Otherwise bad messages at the front would keep
            # the same good ones from ever running.
            self.waiting.rotate(-FAILURES_IN_A_ROW * (outcomes[0].delivery.attempt - 1))

    def count(self, result: Result) -> None:
        """Count consecutive failures, given the result of a message that ran alone."""
        self._failures = self._failures + 1 if result.failed else 0

    def advance(self, awaits_retry: bool) -> SplitStep:
        """Take the next step. With `awaits_retry`, the rest may not overtake a failed message."""
        if awaits_retry:
            return SplitStep([], [self._take() for _ in range(len(self.waiting))], None)

        failed = self._give_up()
        return SplitStep(failed, [], self._take() if self.waiting else None)

    def _give_up(self) -> list[Outcome]:
        """After too many failures in a row, remove and return the messages that won't run alone."""
        if self._failures < self._max_failures:
            return []

        failed = [outcome for outcome in self.waiting if not is_final(outcome, self._policy)]
        self.waiting = deque(outcome for outcome in self.waiting if is_final(outcome, self._policy))
        if failed:
            detail = "The remaining messages of a failed batch wait for their retry."
            logs.event(
                "batch_postponed",
                logging.WARNING,
                queue=self._queue,
                size=len(failed),
                detail=detail,
            )
        return failed

    def _take(self) -> Delivery:
        """Return the next message, without the changes that the handler has made to it."""
        delivery = self.waiting.popleft().delivery
        message = delivery.as_received()
        message.attempt = delivery.attempt
        message.redelivered = True  # The batch may have handled it before it failed.
        delivery = delivery._replace(message=message)
        expiry.mark(delivery, self._queue)
        return delivery
