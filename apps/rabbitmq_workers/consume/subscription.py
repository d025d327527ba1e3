"""The consumer's one subscription, and the one reason to renew it."""

from __future__ import annotations

import logging
from collections.abc import Callable
from typing import Any

from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.consume.results import Delivery
from rabbitmq_workers.headers import DELIVERY_COUNT, read_count
from rabbitmq_workers.telemetry import logs

FAILURES_AT_STARTUP = 2
"""Failed deliveries that make a suspect if the limit is unknown. One is any lost connection."""


class Subscription:
    """Subscribes to a session's queue. Renewing it hands over a single active consumer."""

    def __init__(self, on_delivery: Callable[..., None]) -> None:
        self.is_active = False
        self.prefetch = 0
        self.is_cancelling = False
        """True while deliveries may still follow a cancel."""
        self._on_delivery = on_delivery
        self._tag = ""

    def start(self, session: Session, prefetch: int) -> None:
        """Subscribe, replacing the current subscription."""

        def on_consuming(_frame: object) -> None:
            session.ready = True

        channel, previous = session.channel, self._tag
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


class Isolation:
    """Runs a message alone if it may have killed a worker.

    When a worker dies, RabbitMQ counts a failure for every message that it held. So the
    neighbours of a deadly message would reach the delivery limit with it. Only crashes and lost
    connections take a count beyond `retries`. Without that number, a new process suspects its
    first messages, up to one prefetch.
    """

    def __init__(self, subscription: Subscription, prefetch: int, retries: int | None) -> None:
        self.suspect: Delivery | None = None
        """Waits until the consumer holds nothing else."""
        self._subscription = subscription
        self._prefetch = prefetch
        self._retries = retries
        self._left_to_watch = prefetch

    def intercept(self, delivery: Delivery) -> bool:
        """Return True, and stop deliveries, if the consumer must first give up all else."""
        if not self._is_suspect(delivery):
            self.end(delivery.session)
            return False
        if self._subscription.prefetch == 1:
            return False

        self._subscription.cancel(delivery.session)
        self.suspect = delivery
        detail = "it may have crashed a worker, so it runs alone"
        logs.event(
            "isolating",
            logging.WARNING,
            queue=delivery.session.queue,
            **logs.message_fields(delivery.message),
            detail=detail,
        )
        return True

    def advance(self, session: Session) -> Delivery | None:
        """Call this once nothing is held. Returns the suspect; next time, looks for more."""
        suspect, self.suspect = self.suspect, None
        if suspect is None:
            self._subscription.start(session, prefetch=1)
        return suspect

    def end(self, session: Session) -> None:
        """Return to the full prefetch, after a message that is known not to crash."""
        self._left_to_watch = 0
        if self._subscription.is_active and self._subscription.prefetch != self._prefetch:
            self._subscription.start(session, self._prefetch)

    def _is_suspect(self, delivery: Delivery) -> bool:
        if not delivery.message.redelivered:
            return False

        count = read_count(delivery.message.headers, DELIVERY_COUNT)
        if self._retries is not None:
            return count > self._retries

        self._left_to_watch -= 1
        return self._left_to_watch >= 0 and count >= FAILURES_AT_STARTUP
