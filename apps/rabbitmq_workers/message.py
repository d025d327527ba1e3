"""Incoming and outgoing messages."""

from __future__ import annotations

import copy
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from enum import Enum
from typing import Any, ClassVar, NamedTuple, Protocol, TypeAlias, TypedDict

from pika import BasicProperties
from pydantic import BaseModel

from rabbitmq_workers.delays import Duration, read_due_time
from rabbitmq_workers.headers import (
    DUE_AT,
    ORIGINAL_EXCHANGE,
    ORIGINAL_ROUTING_KEY,
    REPUBLISHED,
    read_text,
)

LONGEST_SHORT_STRING = 255
"""Bytes; AMQP 0-9-1 has one byte for the length of an id or a content type."""
MAX_BODY_BYTES = 16 * 1024 * 1024
"""RabbitMQ's default max_message_size."""


class Message:
    """A delivered message. Two are equal only when they are the same delivery.

    Example:
        ```python
        from rabbitmq_workers import Message

        def handle(message: Message) -> None:
            print(message.id, message.attempt, message.body.decode())

        handle(Message(b"hello", id="greeting-1"))
        ```
    """

    __slots__ = (
        "attempt",
        "body",
        "exchange",
        "is_last_attempt",
        "properties",
        "redelivered",
        "routing_key",
    )

    def __init__(
        self,
        body: bytes,
        id: str | None = None,  # noqa: A002 (the name of the property)
        redelivered: bool = False,
        content_type: str | None = None,
        headers: Mapping[str, Any] | None = None,
        attempt: int = 1,
        is_last_attempt: bool = False,
    ) -> None:
        """Create a message, for example to test a handler."""
        self.body = body
        self.attempt = attempt
        """1 for the first attempt, 2 for the first retry. Crashes and shutdowns don't count."""
        self.is_last_attempt = is_last_attempt
        """True if a failure now makes it a dead letter. Always False in a batch of several: if the
        batch fails, each message runs alone before it is dead-lettered."""
        self.redelivered = redelivered
        """True if the broker may have delivered it before."""
        self.exchange = self.routing_key = ""
        """How the broker routed this delivery. For a retry, see `original_routing_key`."""
        self.properties = BasicProperties(
            message_id=id, content_type=content_type, headers=dict(headers) if headers else None
        )
        """All AMQP 0-9-1 properties, by pika's names."""

    @classmethod
    def delivered(cls, method: Any, properties: BasicProperties, body: bytes) -> Message:
        """Create a message from the arguments of pika's delivery callback."""
        message = cls.__new__(cls)  # `__init__` would build properties only to drop them.
        message.body, message.attempt, message.redelivered = body, 1, method.redelivered
        message.exchange, message.routing_key = method.exchange, method.routing_key
        message.properties = properties
        message.is_last_attempt = False
        return message

    @property
    def id(self) -> str | None:
        """The publisher's message_id; the same for each delivery and each republish."""
        return decode_short_string(self.properties.message_id)

    @property
    def content_type(self) -> str | None:
        """The MIME type that the publisher set, if any."""
        return decode_short_string(self.properties.content_type)

    @property
    def type(self) -> str | None:
        """The kind of message. It selects the handler; see `message_type`."""
        return decode_short_string(self.properties.type)

    @property
    def reply_to(self) -> str | None:
        """The queue for a reply, if the publisher wants one."""
        return decode_short_string(self.properties.reply_to)

    @property
    def correlation_id(self) -> str | None:
        """Matches a reply to its request."""
        return decode_short_string(self.properties.correlation_id)

    @property
    def headers(self) -> Mapping[str, Any]:
        """The headers; empty when there are none."""
        return self.properties.headers or {}

    @property
    def original_exchange(self) -> str:
        """The exchange before a retry or a redrive; empty if it was sent straight to the queue."""
        return self._read_origin(ORIGINAL_EXCHANGE, self.exchange)

    @property
    def original_routing_key(self) -> str:
        """The routing key before a retry or a redrive.

        Anyone who may publish to the default exchange can forge this and `original_exchange`.
        """
        return self._read_origin(ORIGINAL_ROUTING_KEY, self.routing_key)

    def _read_origin(self, header: str, delivered: str) -> str:
        # Retries and redrives arrive through the default exchange. On any other exchange, the
        # header is stale or forged.
        claimed = None if self.exchange else read_text(self.headers, header)
        return delivered if claimed is None else claimed

    @property
    def due_at(self) -> datetime | None:
        """When its delay or backoff ends, or None if it had none."""
        due_at = read_due_time(self.headers)
        return datetime.fromtimestamp(due_at, UTC) if due_at else None

    @property
    def repeated(self) -> bool:
        """True when it may have been handled before: it was redelivered, republished or delayed."""
        return self.redelivered or REPUBLISHED in self.headers or DUE_AT in self.headers

    def __repr__(self) -> str:
        """Leave out the body, which may be large or secret."""
        return f"Message(id={self.id!r}, redelivered={self.redelivered}, {len(self.body)} bytes)"


def decode_short_string(text: str | bytes | None) -> str | None:
    """Decode a short string: pika leaves invalid UTF-8 as bytes."""
    return text.decode(errors="backslashreplace") if isinstance(text, bytes) else text


class Result(Enum):
    """How a handler ended; the value is the metric's label."""

    HANDLED = "handled"
    FAILED = "failed"
    REJECTED = "rejected"
    TIMEOUT = "timeout"
    """It exceeded its timeout, which counts as a failure."""
    RETRY = "retry"
    """It raised Retry, which counts as a failure."""
    INTERRUPTED = "interrupted"
    """It raised an exception during a shutdown, which costs no attempt."""
    SKIPPED = "skipped"
    """It didn't run, because the periodic handler's next run was already due."""

    @property
    def failed(self) -> bool:
        """True if it uses up an attempt."""
        return self in (Result.FAILED, Result.TIMEOUT, Result.RETRY)


class Dataclass(Protocol):
    """An instance of any dataclass."""

    __dataclass_fields__: ClassVar[dict[str, Any]]


Payload: TypeAlias = bytes | str | BaseModel | Dataclass | Mapping[str, Any] | list[Any] | Message
"""What can be published. Models, dataclasses, dicts and lists become JSON, as pydantic writes it.

A Message is forwarded with its body, content type, content encoding and type.
"""


class Properties(TypedDict, total=False):
    """The optional fields of Publishing, as keyword arguments."""

    id: str | None
    headers: Mapping[str, Any] | None
    content_type: str | None
    reply_to: str | None
    correlation_id: str | None
    priority: int | None
    expiration: float | None
    content_encoding: str | None
    type: str | None
    app_id: str | None
    user_id: str | None
    timestamp: int | None
    persistent: bool
    delay: Duration | None


@dataclass(frozen=True, slots=True)
class Publishing:
    """A message to publish, with its properties.

    Example:
        ```python
        from rabbitmq_workers import Publishing, publish_many

        orders = [Publishing({"id": number}, id=f"order-{number}") for number in (1, 2)]
        publish_many(orders, "orders")
        ```
    """

    body: Payload
    id: str | None = None
    """The message_id, which identifies duplicates. Generated by default."""
    headers: Mapping[str, Any] | None = None
    content_type: str | None = None
    """Default: application/json, text/plain for str, or application/octet-stream for bytes."""
    reply_to: str | None = None
    """The queue for replies."""
    correlation_id: str | None = None
    """Matches a reply to its request."""
    priority: int | None = None
    """Higher priorities are delivered first. The range depends on the queue type and version."""
    expiration: float | None = None
    """Seconds that it may wait in a queue; then it is dropped, or dead-lettered."""
    content_encoding: str | None = None
    """Such as gzip."""
    type: str | None = None
    """The kind of message. Default: a model's or dataclass's name, or its `message_type`."""
    app_id: str | None = None
    """Default: MQ_APP_ID."""
    user_id: str | None = None
    """The broker refuses it unless it is the publisher's username."""
    timestamp: int | None = None
    """Seconds since 1970. Default: now."""
    persistent: bool = True
    """False lets a classic queue lose it when the broker restarts."""
    delay: Duration | None = None
    """Seconds or a timedelta before a worker may handle it. It needs a queue with delay queues,
    and can't be combined with an exchange or `expiration`. A negative delay counts as 0."""


Body: TypeAlias = Payload | Publishing
"""A payload alone, or with properties."""


class Outgoing(NamedTuple):
    """A message that is ready to publish."""

    body: bytes
    properties: BasicProperties

    @property
    def id(self) -> str:
        """The message_id."""
        return str(self.properties.message_id)

    def with_headers(self, more: Mapping[str, Any]) -> Outgoing:
        """Return the same message with more headers."""
        properties = copy.copy(self.properties)
        properties.headers = {**(properties.headers or {}), **more} or None
        return Outgoing(self.body, properties)


def text_headers(headers: Mapping[str, Any] | None) -> dict[str, str]:
    """Return only the headers that are text, since OpenTelemetry's propagators fail on others."""
    return {name: text for name, text in (headers or {}).items() if isinstance(text, str)}
