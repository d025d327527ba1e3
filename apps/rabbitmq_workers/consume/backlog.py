"""What makes deliveries wait for a handler: a partial batch, and MQ_COUNT."""

from collections import deque
from collections.abc import Iterable, Iterator
from threading import Lock
from time import monotonic

from rabbitmq_workers.consume.delivery import Delivery
from rabbitmq_workers.consume.runners.invocation import Dispatcher
from rabbitmq_workers.settings import ConsumerSettings


class Backlog:
    """Holds the deliveries that can't start yet, and groups them into jobs.

    A job has up to `batch` deliveries. A partial batch waits `batch_wait` seconds for more.
    """

    def __init__(self, batch: int, batch_wait: float, dispatcher: Dispatcher) -> None:
        self._dispatcher = dispatcher
        self._batch = batch
        self._batch_wait = batch_wait
        self._ready: deque[Delivery] = deque()
        self._has_alone = False
        """False if no ready delivery must run alone, which saves a search for each message."""
        self._batch_deadline = 0.0
        """When a partial batch stops waiting for more deliveries."""

    def __len__(self) -> int:
        return len(self._ready)

    def __iter__(self) -> Iterator[Delivery]:
        return iter(self._ready)

    @property
    def due_in(self) -> float | None:
        """Seconds until `take` may return more, or None if waiting won't help."""
        seconds = self._batch_deadline - monotonic()
        return seconds if self._ready and seconds > 0 else None

    def add(self, delivery: Delivery) -> None:
        """Queue a delivery."""
        # Run a last attempt outside any batch. Otherwise one message that hangs the handler would
        # dead-letter its whole batch.
        if delivery.attempt > 1 and not delivery.runs_alone:
            policy = self._dispatcher.policy(self._dispatcher.find_name(delivery.message))
            delivery = delivery._replace(runs_alone=policy.is_last(delivery.attempt))

        if not self._ready:
            self._batch_deadline = monotonic() + self._batch_wait
        self._ready.append(delivery)
        self._has_alone |= delivery.runs_alone

    def restore_order(self, returned: Iterable[Delivery] = ()) -> None:
        """Add these deliveries, and put all deliveries into their queue's original order."""
        for delivery in sorted([*self.clear(), *returned], key=lambda delivery: delivery.place):
            self.add(delivery)

    def take(self, limit: int, allow_partial: bool) -> list[Delivery]:
        """Return the next job, of at most `limit` deliveries, or an empty list."""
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
        deliveries = list(self._ready)
        self._ready.clear()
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

    @property
    def is_pending(self) -> bool:
        """True if the process should end by itself, and hasn't got that far yet."""
        return bool(self._count or self._idle_exit) and not self.is_met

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
