"""Prefetch control: by handler speed, after failures and around poison messages."""

from __future__ import annotations

from collections import deque
from collections.abc import Sequence
from time import monotonic

from workers.consume.result import Delivery, Outcome
from workers.message import Message

AHEAD = 1.0
"""Seconds of work to prefetch. More would starve other workers and risk the consumer timeout."""
STALLED = 10.0
"""Seconds that a prefetched message may wait before the handlers count as slow."""
WEIGHT = 0.1
"""The weight of the newest sample in a moving average."""
IN_A_ROW = 10
"""Consecutive failures that start a pause: half of RabbitMQ's default delivery limit."""
FIRST_PAUSE = 0.1
FAILED_DELIVERIES = "x-delivery-count"
"""The header with a quorum queue's count of failed deliveries."""


class Prefetch:
    """Sizes the prefetch to AHEAD seconds of work, within `most` messages and `most_bytes`."""

    def __init__(self, most: int, most_bytes: int) -> None:
        self._most = most
        self._most_bytes = most_bytes
        self._held = 0
        self._seconds: float | None = None
        self._size: float | None = None
        self._arrivals: deque[float] = deque()

    @property
    def too_large(self) -> bool:
        """True if the held bodies exceed the byte limit."""
        return self._held > self._most_bytes

    def crowded(self, count: int) -> bool:
        """Return `too_large`, and if so reset the size estimate from the `count` held messages."""
        if self.too_large:
            self._size = self._held / max(count, 1)
        return self.too_large

    def took(self, size: int) -> None:
        """Track a delivered body of `size` bytes."""
        self._arrivals.append(monotonic())
        self._held += size
        self._size = _mean(self._size, size)

    def let_go(self, deliveries: Sequence[Delivery]) -> None:
        """Forget messages that were handled or requeued."""
        for delivery in deliveries:
            self._held -= len(delivery.message.received)
            self._arrivals.popleft()

    def measure(self, outcomes: Sequence[Outcome]) -> None:
        """Update the estimate of the handler's duration."""
        self.let_go([each.delivery for each in outcomes])
        handled = [each.seconds for each in outcomes if not each.result.failed]
        if handled:
            self._seconds = _mean(self._seconds, sum(handled) / len(handled))

    def stalled(self) -> bool:
        """Return True, and reset the estimate, if the oldest held message has waited too long."""
        waited = monotonic() - self._arrivals[0]
        if waited < STALLED:
            return False
        self._seconds = waited
        return True

    def wanted(self, threads: int, least: int) -> int:
        """Return the prefetch for `threads`. It starts at `least`, which keeps them busy."""
        by_time = threads * AHEAD / max(self._seconds, 1e-6) if self._seconds is not None else 0
        by_size = self._most_bytes / self._size if self._size else self._most
        return max(1, int(min(self._most, max(least, by_time), by_size)))


def _mean(before: float | None, newest: float) -> float:
    """Return an exponential moving average."""
    return newest if before is None else before + (newest - before) * WEIGHT


class Pause:
    """Backs off while handlers keep failing, for up to `longest` seconds; 0 disables it.

    A success resets it. Each pause is followed by one more trial message than the last, so that
    poison messages at the head of the queue can't block the rest.
    """

    def __init__(self, longest: float) -> None:
        self.failures = 0
        """Consecutive failures."""
        self.until: float | None = None
        self.seconds = 0.0
        """The length of the last pause; 0 when healthy."""
        self.tries = 0
        """Messages to try after the pause; 0 when healthy."""
        self._longest = longest

    def begins(self, outcomes: Sequence[Outcome], in_flight: int) -> bool:
        """Count outcomes, with `in_flight` still running. Returns True if a pause starts."""
        for each in outcomes:
            if each.result.failed:
                self.failures += 1
            else:
                self.failures, self.seconds, self.tries = 0, 0.0, 0
        is_due = not in_flight if self.tries else self.failures >= IN_A_ROW
        if not (is_due and self.failures and outcomes and self._longest) or self.until:
            return False
        self.seconds = min(self._longest, self.seconds * 2 or FIRST_PAUSE)
        self.tries = min(self.tries + 1, IN_A_ROW)
        self.until = monotonic() + self.seconds
        return True

    def ends(self) -> bool:
        """Return True once, when the pause is over."""
        if self.until is None or monotonic() < self.until:
            return False
        self.until = None
        return True


class PoisonWatch:
    """Isolates a message that may have killed the previous worker.

    When a worker dies, RabbitMQ counts a failure for every message it held, so a few crashes can
    dead-letter healthy ones. A new process therefore takes one at a time until it sees one without
    failures, or has seen `most`. Running workers are not protected; MQ_POOL=processes covers them.
    """

    def __init__(self, most: int) -> None:
        self._left = most

    @property
    def due(self) -> bool:
        """True while messages should be fetched one at a time."""
        return self._left > 0

    def look_at(self, message: Message) -> None:
        """Keep watching only if this message has failed before."""
        suspect = message.redelivered and message.headers.get(FAILED_DELIVERIES)
        self._left = self._left - 1 if suspect else 0
