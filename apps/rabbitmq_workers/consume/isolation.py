"""Runs a message alone if it may have killed a worker."""

from __future__ import annotations

import logging
from collections import deque

from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.consume.results import Delivery
from rabbitmq_workers.headers import DELIVERY_COUNT, read_count
from rabbitmq_workers.telemetry import logs

SUSPICIOUS_COUNT = 2
"""Failed deliveries that make a suspect. One is any restart or lost connection."""
FREE_NACKS_SINCE = (4, 3)
"""Older brokers count a nack as a failed delivery."""


def is_suspect(delivery: Delivery) -> bool:
    """Return True if workers have lost this message repeatedly. Only quorum queues count that."""
    message = delivery.message
    return message.redelivered and read_count(message.headers, DELIVERY_COUNT) >= SUSPICIOUS_COUNT


def log_suspect(delivery: Delivery, handler: str) -> None:
    """Name a suspect before it runs: a crash leaves no other trace."""
    count = read_count(delivery.message.headers, DELIVERY_COUNT)
    detail = (
        f"workers have crashed or lost their connection {count} times while they held it, so it"
        " runs alone; if the worker dies now, this message is the likely cause"
    )
    fields = logs.handler_fields(delivery.session.queue, handler)
    fields |= logs.message_fields(delivery.message)
    logs.event("isolating", logging.WARNING, **fields, detail=detail)


class Isolation:
    """The suspects that wait until the consumer has finished everything else.

    When a worker dies, RabbitMQ counts a failure for every message that it held. So the
    neighbours of a deadly message would reach the delivery limit with it.
    """

    def __init__(self) -> None:
        self.is_on = False
        """True from a suspect's arrival until the last one has ended."""
        self._suspects: deque[Delivery] = deque()

    def add(self, suspect: Delivery) -> None:
        """Keep a suspect for `take`."""
        self.is_on = True
        self._suspects.append(suspect)

    def keeps_late_deliveries(self, session: Session) -> bool:
        """Return True if what follows a suspect must stay, since requeuing would count."""
        return self.is_on and session.version < FREE_NACKS_SINCE

    def take(self) -> Delivery | None:
        """Return the next suspect, or end the isolation. Call it when nothing runs."""
        self.is_on = bool(self._suspects)
        return self._suspects.popleft() if self.is_on else None

    def clear(self) -> list[Delivery]:
        """End the isolation, and return the suspects that still wait."""
        suspects = list(self._suspects)
        self._suspects.clear()
        self.is_on = False
        return suspects
