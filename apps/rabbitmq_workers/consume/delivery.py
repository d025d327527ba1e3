"""A delivery, and how its handler ended."""

from __future__ import annotations

from typing import Any, NamedTuple
from zlib import crc32

from rabbitmq_workers.amqp.properties import ReceivedProperties
from rabbitmq_workers.dispatch import NO_HANDLER
from rabbitmq_workers.message import Message, Result


class Delivery(NamedTuple):
    """A message as it arrived.

    A handler may modify `message`, so retries and dead letters are built from the other fields.
    """

    session: object
    """The session that it arrived on. Only compared by identity, to recognize stale deliveries."""
    method: Any
    properties: bytes
    body: bytes
    attempt: int
    message: Message
    runs_alone: bool = False
    """True if it must not share a batch."""

    @property
    def tag(self) -> int:
        """The delivery tag, which is valid only in its session."""
        return int(self.method.delivery_tag)

    def as_received(self) -> Message:
        """Return the message without the handler's changes."""
        properties = ReceivedProperties().decode(self.properties)
        return Message.delivered(self.method, properties, self.body)


def identity(message: Message) -> str:
    """Return a key that identifies a message across redeliveries, even if it has no id."""
    return f"{message.id} {crc32(message.body)}"  # `hash` would differ after a restart.


class Failure(NamedTuple):
    """An exception as text, which can leave its process and be written on a dead letter."""

    result: Result
    type: str
    message: str
    location: str
    """Where it was raised, such as orders.py:12; empty if unknown."""
    traceback: str
    error: BaseException | None = None
    """The exception itself, unless it was raised in another process."""
    retry_after: float | None = None
    """Seconds that the handler asked for with Retry."""
    is_shared: bool = False
    """True if a whole batch failed with this error, so another message may be the cause."""
    handler: str = NO_HANDLER

    @property
    def detail(self) -> str:
        """The exception's type and message."""
        return f"{self.type}: {self.message}"


Failures = dict[Message, Failure]


class Outcome(NamedTuple):
    """A delivery and its result."""

    delivery: Delivery
    result: Result
    seconds: float = 0.0
    """The handler's duration, divided by the batch size."""
    failure: Failure | None = None
    handler: str = NO_HANDLER


def to_outcomes(
    job: list[Delivery], handler: str, failures: Failures, seconds: float
) -> list[Outcome]:
    """Return the outcome of each delivery of one call. Those not in `failures` succeeded."""
    outcomes = []
    for delivery in job:
        if failure := failures.get(delivery.message):
            outcomes.append(Outcome(delivery, failure.result, seconds, failure, failure.handler))
        else:
            outcomes.append(Outcome(delivery, Result.HANDLED, seconds, handler=handler))
    return outcomes
