"""The consumer's one subscription."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from rabbitmq_workers.amqp.session import Session


class Subscription:
    """Subscribes to a session's queue. Renewing it hands over a single active consumer."""

    def __init__(self, on_delivery: Callable[..., None], on_started: Callable[[], None]) -> None:
        self.is_active = False
        self.prefetch = 0
        self.is_cancelling = False
        """True while deliveries may still follow a cancel."""
        self.is_replacing = False
        """True until the previous subscription's cancel is sent, which pika does after the replies.

        What the broker is delivering to it at that moment comes back later, as redelivered.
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
