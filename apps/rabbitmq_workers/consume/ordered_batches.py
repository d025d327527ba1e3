"""The consumer that keeps a queue's order for a batch handler."""

from __future__ import annotations

from time import monotonic, time

from rabbitmq_workers.amqp.publisher import Sender
from rabbitmq_workers.consume.backlog import StopCondition
from rabbitmq_workers.consume.delivery import Delivery, identity
from rabbitmq_workers.consume.retries import Split
from rabbitmq_workers.consume.retry_scheduler import ScheduledAttempt
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.consume.single_active import SingleActiveConsumer
from rabbitmq_workers.dispatch import NO_HANDLER
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics

RETURN_SECONDS = 5.0
"""How long to wait for nacked messages. One that has expired, for example, never comes back."""


class OrderedBatchConsumer(SingleActiveConsumer):
    """Starts no batch while a message waits for its retry.

    Failed messages may not fill the prefetch, so later ones keep arriving. They all wait in the
    backlog. Once the retry is due, they are all nacked in order. That restarts their consumer
    timeout, and a quorum queue then has them in the right order for the next worker too.
    """

    def __init__(
        self,
        settings: ConsumerSettings,
        runner: Runner,
        metrics: ConsumerMetrics,
        sender: Sender,
        stop_condition: StopCondition,
    ) -> None:
        super().__init__(settings, runner, metrics, sender, stop_condition)
        self.scheduler.keep_in_place = self._hold
        self._retry_at: float | None = None
        """When all the retries in the backlog are due, in seconds since 1970."""
        self._return_deadline: float | None = None
        """When the wait for the nacked messages ends, on the monotonic clock."""
        self._nacked: dict[str, list[int]] = {}
        """The next attempt of each nacked message that hasn't come back, by identity."""
        self._returned: set[int] = set()
        """The new tags of the nacked messages that have come back."""

    def end(self) -> None:
        """Stop waiting: the broker redelivers everything in order."""
        super().end()
        self._stop_waiting()

    def _accept(self, delivery: Delivery) -> None:
        if self._nacked and delivery.message.redelivered:
            delivery = self._take_back(delivery)

        # A message without a handler fails by itself, so the rest of its batch would overtake it.
        if self._dispatcher.find_name(delivery.message) == NO_HANDLER:
            delivery = delivery._replace(runs_alone=True)
        super()._accept(delivery)

    def _reserve(self, wanted: int) -> int:
        """Allow one job at a time. A job that waited in the runner could overtake a failure."""
        return super()._reserve(0 if self._runner.in_flight else wanted)

    def _dispatch(self) -> None:
        if self._retry_at is not None:
            if time() >= self._retry_at and not self._runner.in_flight:
                self._nack_backlog()
            return

        if self._return_deadline is not None:
            if self._nacked and monotonic() < self._return_deadline:
                return
            self._return_deadline = None
            self._nacked.clear()
            self._sort_backlog()

        super()._dispatch()

    def _advance(self, split: Split) -> None:
        if self._retry_at is not None:  # The message that has just run alone waits for its retry.
            while split.waiting:
                self._backlog.add(split.take())
        super()._advance(split)

    def _hold(self, delivery: Delivery, attempt: ScheduledAttempt) -> None:
        """Make a failed message, and the whole backlog with it, wait until its retry is due."""
        if self._draining:
            self._requeue([delivery])
            return

        self._backlog.add(delivery._replace(attempt=attempt.number))
        self._retry_at = max(self._retry_at or 0.0, attempt.due_at)

    def _nack_backlog(self) -> None:
        self._sort_backlog()
        deliveries = self._backlog.clear()
        self._acks.requeue(deliveries)

        self._stop_waiting()
        self._return_deadline = monotonic() + RETURN_SECONDS
        for delivery in deliveries:
            self._nacked.setdefault(identity(delivery.as_received()), []).append(delivery.attempt)

    def _take_back(self, delivery: Delivery) -> Delivery:
        """If this is a nacked message, record its return and restore its attempt.

        The scheduler remembers only one attempt for all equal messages that have no id.
        """
        key = identity(delivery.message)
        if key not in self._nacked:
            return delivery

        attempt = delivery.message.attempt = self._nacked[key].pop(0)
        if not self._nacked[key]:
            del self._nacked[key]
        self._returned.add(delivery.tag)
        return delivery._replace(attempt=attempt)

    def _stop_waiting(self) -> None:
        self._retry_at = self._return_deadline = None
        self._nacked.clear()
        self._returned.clear()

    def _sort_backlog(self) -> None:
        """Restore the queue's order. A new message can arrive before the nacked ones are back."""

        def place(delivery: Delivery) -> tuple[bool, int]:
            return delivery.tag not in self._returned, delivery.tag

        for delivery in sorted(self._backlog.clear(), key=place):
            self._backlog.add(delivery)
