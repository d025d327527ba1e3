"""The consumer that keeps a queue's order for a batch handler."""

from collections.abc import Container
from time import monotonic, time

from rabbitmq_workers.consume.consumer import FREE_NACKS_SINCE
from rabbitmq_workers.consume.delivery import Delivery, identity
from rabbitmq_workers.consume.failures.retry_scheduler import ScheduledAttempt
from rabbitmq_workers.consume.single_active import SingleActiveConsumer

RETURN_SECONDS = 30.0
"""How long to wait for nacked messages, which is enough for a queue to elect a new leader.

A message that has expired, for example, never comes back.
"""


class OrderedBatchConsumer(SingleActiveConsumer):
    """Starts no batch while a message waits for its retry.

    A failed batch may not fill the prefetch, so later messages keep arriving. A retry therefore
    takes three steps, during which nothing runs:

    1. `_hold`: the failed messages wait in the backlog until they are all due.
    2. `_nack`: they go back to the broker, which restarts their consumer timeout.
    3. `_restore_order`: they have come back, and move ahead of the later messages.
    """

    def __post_init__(self) -> None:
        super().__post_init__()
        self.scheduler.keep_in_place = self._hold
        self._due_at: dict[int, float] = {}
        """When each failed message in the backlog is due, by tag."""
        self._nacked: Nacked | None = None

    def end(self) -> None:
        """Stop waiting: the broker redelivers everything."""
        super().end()
        self._due_at.clear()
        self._nacked = None

    def _accept(self, delivery: Delivery) -> None:
        super()._accept(self._nacked.take_back(delivery) if self._nacked else delivery)

    def _reserve(self, wanted: int) -> int:
        """Allow one job at a time. A job that waited in the runner could overtake a failure."""
        return super()._reserve(0 if self._runner.in_flight else wanted)

    def _dispatch(self) -> None:
        if self._due_at and time() >= max(self._due_at.values()) and not self._runner.in_flight:
            self._nack(self._due_at)
            self._due_at.clear()
        elif self._nacked and self._nacked.is_over:
            self._restore_order(self._nacked)

        if not (self._due_at or self._nacked):
            super()._dispatch()

    @property
    def _awaits_retry(self) -> bool:
        return bool(self._due_at)

    def _hold(self, delivery: Delivery, attempt: ScheduledAttempt) -> None:
        if self._draining:
            self._requeue([delivery])
            return

        self._backlog.add(delivery._replace(attempt=attempt.number))
        self._due_at[delivery.tag] = attempt.due_at

    def _nack(self, tags: Container[int]) -> None:
        """Give these messages of the backlog back to the broker, in their original order."""
        self._backlog.restore_order()
        nacked = []
        for delivery in self._backlog.clear():
            if delivery.tag in tags:
                nacked.append(delivery)
            else:
                self._backlog.add(delivery)

        self._acks.requeue(nacked)
        self._nacked = Nacked(nacked)

    def _restore_order(self, nacked: Nacked) -> None:
        self._backlog.restore_order()
        deliveries = list(self._backlog)
        self._nacked = None

        # If this worker ends, a quorum queue redelivers in the order of the latest deliveries. So
        # if later messages came first, have everything delivered again, unless nacks would count.
        if len(deliveries) > nacked.count and self._acks.last_session.version >= FREE_NACKS_SINCE:
            self._nack({delivery.tag for delivery in deliveries})


class Nacked:
    """Nacked messages, which the broker is about to deliver again with new tags."""

    def __init__(self, deliveries: list[Delivery]) -> None:
        self.count = len(deliveries)
        self._deadline = monotonic() + RETURN_SECONDS
        self._missing: dict[str, list[Delivery]] = {}
        for delivery in deliveries:
            self._missing.setdefault(identity(delivery.as_received()), []).append(delivery)

    @property
    def is_over(self) -> bool:
        """True once all the messages have come back, or have had RETURN_SECONDS to do so."""
        return not self._missing or monotonic() >= self._deadline

    def take_back(self, delivery: Delivery) -> Delivery:
        """Return the delivery, with its earlier place and attempt if it is one of these messages.

        The scheduler can't supply the attempt: it has just one for equal messages without ids.
        """
        key = identity(delivery.message)
        if not delivery.message.redelivered or key not in self._missing:
            return delivery

        earlier = self._missing[key].pop(0)
        if not self._missing[key]:
            del self._missing[key]

        delivery.message.attempt = earlier.attempt
        return delivery._replace(attempt=earlier.attempt, first_tag=earlier.place)
