"""A delivery, and how its handler ended."""

from contextlib import suppress
from traceback import walk_tb
from typing import Any, NamedTuple
from zlib import crc32

from rabbitmq_workers.amqp.properties import ReceivedProperties
from rabbitmq_workers.handlers.dispatch import NO_HANDLER
from rabbitmq_workers.headers import CARRIED_DELIVERY_COUNT, DELIVERY_COUNT, read_count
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
    first_tag: int = 0
    """The message's first tag in this session, if it has come back for an ordered retry."""
    expires_at: float = 0.0
    """When its `expiration` passes, counted from its first delivery; 0 if it has none."""

    @property
    def tag(self) -> int:
        """The delivery tag, which is valid only in its session."""
        return int(self.method.delivery_tag)

    @property
    def place(self) -> int:
        """A number that sorts a session's deliveries in their queue's original order."""
        return self.first_tag or self.tag

    def as_received(self) -> Message:
        """Return the message without the handler's changes."""
        properties = ReceivedProperties().decode(self.properties)
        return Message.delivered(self.method, properties, self.body)


def identity(message: Message) -> str:
    """Return a key that identifies a message across redeliveries, even if it has no id."""
    return f"{message.id} {crc32(message.body)}"  # `hash` would differ after a restart.


def count_failed_deliveries(message: Message) -> int:
    """Return a quorum queue's delivery count, plus the count that a copy carries."""
    count = read_count(message.headers, CARRIED_DELIVERY_COUNT)
    if message.redelivered:
        count += read_count(message.headers, DELIVERY_COUNT)
    return count


class Failure(NamedTuple):
    """An exception as text, which can leave its process and be written on a dead letter."""

    result: Result
    type: str
    message: str
    location: str
    """Where it was raised, such as orders.py:12; empty if unknown."""
    traceback: str
    """Empty unless the failure may make a dead letter."""
    error: BaseException | None = None
    """The exception itself, until `release`."""
    retry_after: float | None = None
    """Seconds that the handler asked for with Retry."""
    is_shared: bool = False
    """True if a whole batch failed with this error, so another message may be the cause."""
    handler: str = NO_HANDLER

    @property
    def cause(self) -> tuple[str, str]:
        """The exception's type and location, by which failures count as alike."""
        return self.type, self.location

    @property
    def detail(self) -> str:
        """The exception's type and message."""
        return f"{self.type}: {self.message}"


Failures = dict[Message, Failure]


def release(failures: Failures) -> Failures:
    """Free the variables of calls whose errors were reported, and return the failures as text only.

    An error and its frames form reference cycles, also inside libraries. Until Python's collector
    ran, they would keep a handler's buffers, and its connections with their locks.
    """
    errors = [failure.error for failure in failures.values()]
    seen = set()
    while errors:
        error = errors.pop()
        if error is None or id(error) in seen:
            continue

        seen.add(id(error))
        with suppress(BaseException):  # An exception's attributes can raise anything.
            _clear_traceback(error)
            errors += [error.__cause__, error.__context__]
            if isinstance(error, BaseExceptionGroup):
                errors += error.exceptions

    return {message: failure._replace(error=None) for message, failure in failures.items()}


def _clear_traceback(error: BaseException) -> None:
    for frame, _ in walk_tb(error.__traceback__):
        with suppress(RuntimeError):  # The frame is still running, or suspended.
            frame.clear()
    error.with_traceback(None)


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
