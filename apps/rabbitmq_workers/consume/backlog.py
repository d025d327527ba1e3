"""What makes deliveries wait for a handler: the throttle, a partial batch, and MQ_COUNT."""

from __future__ import annotations

import logging
from collections import deque
from threading import Lock
from time import monotonic

from rabbitmq_workers.consume.delivery import Delivery
from rabbitmq_workers.message import Result
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry import logs

FAILURES_IN_A_ROW = 10
GRACE_SECONDS = 10.0
"""How long failures may go on after FAILURES_IN_A_ROW before the throttle turns on.

That lets the worker get past a run of bad messages at full speed.
"""


class Throttle:
    """Slows attempts to `rate` per second while handlers keep failing; 0 disables it.

    An outage then doesn't use up the retries of a whole queue.
    """

    def __init__(self, rate: float, queue: str) -> None:
        self.is_on = False
        self.next_at = 0.0
        """When the next attempt may start."""
        self._rate = rate
        self._queue = queue
        self._failures = self._dead_letters = 0
        """Both counters restart at each success."""
        self._grace_ends_at = 0.0

    def count(self, result: Result, is_last_attempt: bool) -> None:
        """Record a handler's result, and turn the throttle on or off.

        It turns on when failures go on for GRACE_SECONDS or keep producing dead letters. Any
        success turns it off.
        """
        if result is Result.HANDLED:
            self._failures = self._dead_letters = 0
            if self.is_on:
                self.is_on = False
                logs.event("unthrottled", queue=self._queue)
        elif result.failed and self._rate and not self.is_on:
            self._failures += 1
            self._dead_letters += is_last_attempt
            if self._failures <= FAILURES_IN_A_ROW:
                self._grace_ends_at = monotonic() + GRACE_SECONDS

            if self._dead_letters >= FAILURES_IN_A_ROW or monotonic() >= self._grace_ends_at:
                self._turn_on()

    def admits(self) -> bool:
        """Return True if an attempt may start now. If so, the next attempt has to wait."""
        if not self.is_on:
            return True

        now = monotonic()
        if now < self.next_at:
            return False

        interval = 1 / self._rate
        self.next_at = max(self.next_at, now - interval) + interval  # A late timer keeps the rate.
        return True

    def _turn_on(self) -> None:
        self.is_on = True
        detail = f"{self._failures} failures in a row: messages are slowed until one succeeds"
        logs.event(
            "throttled", logging.WARNING, queue=self._queue, per_second=self._rate, detail=detail
        )


class Backlog:
    """Holds deliveries back while the throttle is on, and groups them into jobs.

    A job has up to `batch` deliveries. A partial batch waits `batch_wait` seconds for more.
    """

    def __init__(self, batch: int, batch_wait: float, throttle: Throttle) -> None:
        self._batch = batch
        self._batch_wait = batch_wait
        self._throttle = throttle
        self._throttled: deque[Delivery] = deque()
        self._ready: deque[Delivery] = deque()
        self._has_alone = False
        """False if no ready delivery must run alone, which saves a search for each message."""
        self._batch_deadline = 0.0
        """When a partial batch stops waiting for more deliveries."""

    def __len__(self) -> int:
        return len(self._throttled) + len(self._ready)

    @property
    def due_in(self) -> float | None:
        """Seconds until `take` may return more, or None if waiting won't help."""
        now = monotonic()
        times = [self._throttle.next_at] if self._throttled else []
        if self._ready and self._batch_deadline > now:
            times.append(self._batch_deadline)

        if not times:
            return None
        return max(0.0, min(times) - now)

    def add(self, delivery: Delivery) -> None:
        """Queue a delivery."""
        self._throttled.append(delivery)

    def take(self, limit: int, allow_partial: bool) -> list[Delivery]:
        """Return the next job, of at most `limit` deliveries, or an empty list."""
        while self._throttled and self._throttle.admits():
            self._make_ready(self._throttled.popleft())

        size = min(self._batch, limit)
        if size > 1 and (alone := self._find_alone(size)) is not None:
            size = max(1, alone)
        elif len(self._ready) < size:
            if not allow_partial or monotonic() < self._batch_deadline:
                return []
            size = len(self._ready)
        return [self._ready.popleft() for _ in range(size)]

    def clear(self) -> list[Delivery]:
        """Remove and return everything."""
        deliveries = [*self._ready, *self._throttled]
        self._ready.clear()
        self._throttled.clear()
        return deliveries

    def _find_alone(self, size: int) -> int | None:
        """Return the position of the first delivery of the next batch that must run alone."""
        if not self._has_alone:
            return None

        for position, delivery in enumerate(self._ready):
            if delivery.runs_alone:
                return position if position < size else None
        self._has_alone = False
        return None

    def _make_ready(self, delivery: Delivery) -> None:
        if not self._ready:
            self._batch_deadline = monotonic() + self._batch_wait
        self._ready.append(delivery)
        self._has_alone |= delivery.runs_alone


class StopCondition:
    """Decides when MQ_COUNT or MQ_IDLE_EXIT ends the process.

    Both apply to all queues together, so all consumers share one instance. It is thread-safe.
    """

    def __init__(self, settings: ConsumerSettings) -> None:
        self.is_met = False
        self._count = settings.count
        self._idle_exit = settings.idle_exit
        self._lock = Lock()
        self._handled: dict[str, int] = {}
        self._reserved: dict[str, int] = {}
        """By queue: the messages that were handled, are with handlers, or are about to be."""
        self._busy_at = monotonic()

    def reserve(self, queue: str, handled: int, running: int, wanted: int) -> int:
        """Record a queue's progress, and return how many of `wanted` more messages it may start."""
        if not self._count:
            return wanted

        with self._lock:
            self._handled[queue] = handled
            if sum(self._handled.values()) >= self._count:
                self.is_met = True

            self._reserved[queue] = handled + running
            granted = max(0, min(wanted, self._count - sum(self._reserved.values())))
            self._reserved[queue] += granted
            return granted

    def note_activity(self, busy_at: float) -> None:
        """Note when a queue last had work."""
        if self._idle_exit is None:
            return

        with self._lock:
            self._busy_at = max(self._busy_at, busy_at)
            if monotonic() - self._busy_at >= self._idle_exit:
                self.is_met = True
