"""How many messages a consumer holds, and when it takes none."""

from __future__ import annotations

from collections import deque
from collections.abc import Sequence
from time import monotonic

from workers.consume.result import Delivery, Outcome
from workers.message import Message

AHEAD = 1.0
"""Seconds of work that may wait for handlers. What waits longer could be done by another worker,
and RabbitMQ takes back what is not answered within its consumer timeout."""
STALLED = 10.0
"""Seconds that a prefetched message may wait before the handlers count as slow."""
WEIGHT = 0.1
"""Of the newest measurement."""
IN_A_ROW = 10
"""Failures that begin a pause: half of those that RabbitMQ allows a message by default."""
FIRST_PAUSE = 0.1
FAILED_DELIVERIES = "x-delivery-count"
"""The header in which a quorum queue says how many deliveries failed."""


class Prefetch:
    """The number for basic.qos: AHEAD seconds of work, `most` messages and `most_bytes` at most.

    It begins with one message for each handler, as nothing is measured yet.
    """

    def __init__(self, most: int, most_bytes: int) -> None:
        self._most = most
        self._most_bytes = most_bytes
        self._held = 0
        self._seconds: float | None = None
        self._size: float | None = None
        self._arrivals: deque[float] = deque()

    @property
    def too_large(self) -> bool:
        """The bodies that are held take more than they may."""
        return self._held > self._most_bytes

    def crowded(self, count: int) -> bool:
        """Tell, and remember, that `count` messages are larger than the last ones were."""
        if self.too_large:
            self._size = self._held / max(count, 1)
        return self.too_large

    def took(self, size: int) -> None:
        """Note a body that has come."""
        self._arrivals.append(monotonic())
        self._held += size
        self._size = _mean(self._size, size)

    def let_go(self, deliveries: Sequence[Delivery]) -> None:
        """Forget messages that were handled or requeued."""
        for delivery in deliveries:
            self._held -= len(delivery.message.received)
            self._arrivals.popleft()

    def measure(self, outcomes: Sequence[Outcome]) -> None:
        """Learn from handlers that have ended how long they take."""
        self.let_go([each.delivery for each in outcomes])
        handled = [each.seconds for each in outcomes if not each.result.failed]
        if handled:
            self._seconds = _mean(self._seconds, sum(handled) / len(handled))

    def stalled(self) -> bool:
        """Tell, and remember, that handlers are much slower than they were."""
        waited = monotonic() - self._arrivals[0]
        if waited < STALLED:
            return False
        self._seconds = waited
        return True

    def wanted(self, threads: int, least: int) -> int:
        """Return how many to hold for so many threads, which need `least` to be busy."""
        by_time = threads * AHEAD / max(self._seconds, 1e-6) if self._seconds is not None else 0
        by_size = self._most_bytes / self._size if self._size else self._most
        return max(1, int(min(self._most, max(least, by_time), by_size)))


def _mean(before: float | None, newest: float) -> float:
    """Return a mean that forgets slowly."""
    return newest if before is None else before + (newest - before) * WEIGHT


class Pause:
    """A pause for when handlers fail one after the other: what they need may be down.

    Each is twice as long as the one before, up to `longest` seconds; 0 for none. One message that
    does not fail ends them. After each of them one message more is tried, each of them once: those
    that always fail come first again, and others wait behind them.
    """

    def __init__(self, longest: float) -> None:
        self.failures = 0
        """How many have failed since the last one that did not."""
        self.until: float | None = None
        self.seconds = 0.0
        """How long the last one was; 0 when all is well."""
        self.tries = 0
        """How many messages are taken after it; 0 when all is well."""
        self._longest = longest

    def begins(self, outcomes: Sequence[Outcome], in_hand: int) -> bool:
        """Take in how it went; True where nothing more should be taken for `seconds`.

        `in_hand` messages are still at the handlers.
        """
        for each in outcomes:
            if each.result.failed:
                self.failures += 1
            else:
                self.failures, self.seconds, self.tries = 0, 0.0, 0
        is_due = not in_hand if self.tries else self.failures >= IN_A_ROW
        if not (is_due and self.failures and outcomes and self._longest) or self.until:
            return False
        self.seconds = min(self._longest, self.seconds * 2 or FIRST_PAUSE)
        self.tries = min(self.tries + 1, IN_A_ROW)
        self.until = monotonic() + self.seconds
        return True

    def ends(self) -> bool:
        """Tell once that it is over."""
        if self.until is None or monotonic() < self.until:
            return False
        self.until = None
        return True


class PoisonWatch:
    """Tells whether messages have to be taken singly: one of them may have killed a worker.

    When a worker dies, RabbitMQ counts a failed delivery of every message that it held, not only of
    the one that killed it: with a prefetch of many, a few deaths make dead letters of all that
    waited beside it. What was counted so comes back first, to a process that knows of nothing. So a
    new process takes its messages singly until one comes that was not counted, and no more than
    `most` so, as many as one worker can have held: where a handler fails for other reasons, the
    whole queue may be counted.

    Workers that run already get what another one's death gave back, beside all else. Where handlers
    may kill their process, MQ_POOL=processes keeps each such death to its own message.
    """

    def __init__(self, most: int) -> None:
        self._left = most

    @property
    def due(self) -> bool:
        """The next message should be taken alone."""
        return self._left > 0

    def look_at(self, message: Message) -> None:
        """Judge by a message what the next ones may be."""
        suspect = message.redelivered and message.headers.get(FAILED_DELIVERIES)
        self._left = self._left - 1 if suspect else 0
