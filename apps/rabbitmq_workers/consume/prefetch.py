"""Fits the prefetch to the size of the messages. RabbitMQ limits only their number."""

from __future__ import annotations

import logging

from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.consume.subscription import Subscription
from rabbitmq_workers.telemetry import logs

RECENT = 100
"""About this many messages make up the average size."""
MIB = 1024 * 1024


class Prefetch:
    """Starts at one message, and widens up to `limit` while the bodies fit into `max_bytes`.

    It aims at half of `max_bytes`, since sizes vary. If they grow beyond that room, it stops the
    deliveries, and starts again at one.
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
        """True if deliveries may start again."""
        return self._acks.held_bytes <= self._max_bytes / 2

    def start(self, session: Session) -> None:
        """Subscribe for one message, whose size and history are unknown."""
        self._samples = 0
        self._subscription.start(session, prefetch=1)

    def measure(self, body: bytes) -> None:
        """Add a body to the average size."""
        if self._samples < RECENT:
            self._samples += 1
        self._average_size += (len(body) - self._average_size) / self._samples

    def adjust(self, session: Session) -> None:
        """Stop the deliveries if too much is held, or widen the prefetch if more would fit."""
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
            f"messages of {self._average_size / MIB:.2g} MiB: the worker takes {prefetch} at a time"
            f" instead of {self._limit}, to hold at most {self._max_bytes / MIB:.3g} MiB. If it"
            " runs out of memory, lower `prefetch` and `concurrency`; if it has more to spare,"
            " raise MQ_PREFETCH_BYTES"
        )
        logs.event("large_messages", logging.WARNING, queue=queue, prefetch=prefetch, detail=detail)
