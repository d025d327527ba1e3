"""Subscribing to a queue: the subscription and its prefetch."""

import logging
from collections.abc import Callable
from typing import Any

from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.telemetry import logs

AVERAGE_WINDOW = 100
"""The moving average of the body size covers about this many messages."""
MIB = 1024 * 1024


class Subscription:
    """Subscribes to a session's queue.

    Don't renew it on a queue with a single active consumer: the broker would switch consumers.
    """

    def __init__(self, on_delivery: Callable[..., None], on_started: Callable[[], None]) -> None:
        self.is_active = False
        self.prefetch = 0
        self.is_cancelling = False
        """True while deliveries may still follow a cancel."""
        self.is_replacing = False
        """True while a new subscription replaces the old one.

        pika sends the old one's cancel only after the broker has answered the new `basic.qos` and
        `basic.consume`. Messages on their way to the old one at that moment are redelivered later.
        """
        self._on_delivery = on_delivery
        self._on_started = on_started
        self._tag = ""

    def start(self, session: Session, prefetch: int) -> None:
        """Subscribe, replacing the current subscription."""

        def on_consuming(_frame: object) -> None:
            session.ready = True
            self.is_replacing = False
            self._on_started()

        channel, previous = session.channel, self._tag
        self.is_replacing = bool(previous)
        channel.basic_qos(prefetch_count=prefetch)
        self._tag = channel.basic_consume(session.queue, self._on_delivery, callback=on_consuming)
        self.is_active = True
        self.prefetch = prefetch

        if previous:
            channel.basic_cancel(previous)

    def cancel(self, session: Session) -> None:
        """Stop deliveries."""
        if tag := self._tag:
            self.forget()
            self.is_cancelling = True
            session.channel.basic_cancel(tag, self._on_cancelled)

    def forget(self) -> None:
        """Reset after a session has ended."""
        self._tag = ""
        self.prefetch = 0
        self.is_active = self.is_cancelling = False

    def _on_cancelled(self, _frame: Any) -> None:
        self.is_cancelling = False


class Prefetch:
    """Adapts the prefetch to the size of the messages, since RabbitMQ limits only their number.

    It starts at 1 and grows up to `limit`, aiming at half of `max_bytes` because sizes vary. If the
    unsettled bodies exceed `max_bytes`, it cancels the subscription, and later starts again at 1.
    """

    def __init__(self, subscription: Subscription, acks: Acks, limit: int, max_bytes: int) -> None:
        self._subscription = subscription
        self._acks = acks
        self._limit = limit
        self._max_bytes = max_bytes
        self._average_size = 0.0
        self._samples = 0
        self._has_warned = False

    @property
    def has_room(self) -> bool:
        """True if unsettled bodies take at most half of `max_bytes`, so deliveries may resume."""
        return self._acks.held_bytes <= self._max_bytes / 2

    def start(self, session: Session) -> None:
        """Subscribe with a prefetch of 1, since the first message may be huge or poison."""
        self._samples = 0
        self._subscription.start(session, prefetch=1)

    def measure(self, body: bytes) -> None:
        """Add a body to the average size."""
        if self._samples < AVERAGE_WINDOW:
            self._samples += 1
        self._average_size += (len(body) - self._average_size) / self._samples

    def adjust(self, session: Session) -> None:
        """Unsubscribe if unsettled bodies exceed `max_bytes`, or raise the prefetch if more fit."""
        if not self._subscription.is_active:
            return

        current = self._subscription.prefetch
        if current > 1 and self._acks.held_bytes > self._max_bytes:
            self._subscription.cancel(session)
        elif current < self._limit and self._samples:
            self._widen(session, current)

    def _widen(self, session: Session, current: int) -> None:
        fitting = int(self._max_bytes / 2 / max(1.0, self._average_size))
        prefetch = max(1, min(fitting, self._limit))
        if prefetch < self._limit:
            self._warn(session.queue, prefetch)

        # Each change is a new subscription, so small ones aren't worth it.
        if prefetch >= min(2 * current, self._limit):
            self._subscription.start(session, prefetch)

    def _warn(self, queue: str, prefetch: int) -> None:
        if self._has_warned:
            return
        self._has_warned = True

        detail = (
            f"The messages average {self._average_size / MIB:.2g} MiB, so the worker takes"
            f" {prefetch} at a time instead of {self._limit}, to hold at most"
            f" {self._max_bytes / MIB:.3g} MiB. If the worker runs out of memory, lower `prefetch`"
            " and `concurrency`. If it has memory to spare, raise MQ_PREFETCH_BYTES."
        )
        logs.event("large_messages", logging.WARNING, queue=queue, prefetch=prefetch, detail=detail)
