"""Incoming and outgoing messages."""

from __future__ import annotations

import copy
from collections.abc import Mapping
from dataclasses import dataclass, is_dataclass
from time import time
from typing import Any, ClassVar, NamedTuple, Protocol, TypeAlias, TypedDict

from pika import BasicProperties, spec
from pika.exceptions import UnsupportedAMQPFieldException
from pydantic import BaseModel
from pydantic_core import PydanticSerializationError, to_json

from rabbitmq_workers.errors import BadMessageError
from rabbitmq_workers.headers import ORIGINAL_EXCHANGE, ORIGINAL_ROUTING_KEY, REPUBLISHED, read_text
from rabbitmq_workers.telemetry.tracing import TraceContext


class Message:
    """A delivered message. Two are equal only when they are the same delivery."""

    __slots__ = ("attempt", "body", "exchange", "properties", "redelivered", "routing_key")

    def __init__(
        self,
        body: bytes,
        id: str | None = None,  # noqa: A002 (the name of the property)
        redelivered: bool = False,
        content_type: str | None = None,
        headers: Mapping[str, Any] | None = None,
        attempt: int = 1,
    ) -> None:
        """Create a message, for example to test a handler."""
        self.body = body
        self.attempt = attempt
        """1 for the first attempt, 2 for the first retry. Crashes and lost connections count."""
        self.redelivered = redelivered
        """True if the broker may have delivered it before."""
        self.exchange = self.routing_key = ""
        """How the broker routed this delivery. The default exchange is the empty string."""
        self.properties = BasicProperties(
            message_id=id, content_type=content_type, headers=dict(headers) if headers else None
        )
        """All AMQP 0-9-1 properties, by pika's names."""

    @classmethod
    def delivered(cls, method: Any, properties: BasicProperties, body: bytes) -> Message:
        """Create a message from the arguments of pika's delivery callback."""
        message = cls(body, redelivered=method.redelivered)
        message.exchange, message.routing_key = method.exchange, method.routing_key
        message.properties = properties
        return message

    @property
    def id(self) -> str | None:
        """The publisher's message_id; the same for each delivery and each republish."""
        return _text(self.properties.message_id)

    @property
    def content_type(self) -> str | None:
        """The MIME type that the publisher set, if any."""
        return _text(self.properties.content_type)

    @property
    def type(self) -> str | None:
        """The kind of message. `publish` sets it to the name of a model's or dataclass's class."""
        return _text(self.properties.type)

    @property
    def headers(self) -> Mapping[str, Any]:
        """The headers; empty when there are none."""
        return self.properties.headers or {}

    @property
    def original_exchange(self) -> str:
        """The exchange before a retry queue, redrive or move. Any publisher can forge it."""
        claimed = read_text(self.headers, ORIGINAL_EXCHANGE)
        return self.exchange if claimed is None else claimed

    @property
    def original_routing_key(self) -> str:
        """The routing key before a retry queue, redrive or move. Any publisher can forge it."""
        claimed = read_text(self.headers, ORIGINAL_ROUTING_KEY)
        return self.routing_key if claimed is None else claimed

    @property
    def repeated(self) -> bool:
        """True when it may have been handled before: it was redelivered, or republished."""
        return self.redelivered or REPUBLISHED in self.headers

    @property
    def trace(self) -> TraceContext | None:
        """The trace context from the `traceparent` header, or None."""
        return TraceContext.of(self.headers)

    def __repr__(self) -> str:
        """Leave out the body, which may be large or secret."""
        return f"Message(id={self.id!r}, redelivered={self.redelivered}, {len(self.body)} bytes)"


def _text(given: str | bytes | None) -> str | None:
    """Decode a short string: pika leaves invalid UTF-8 as bytes."""
    return given.decode(errors="backslashreplace") if isinstance(given, bytes) else given


class Dataclass(Protocol):
    """An instance of any dataclass."""

    __dataclass_fields__: ClassVar[dict[str, Any]]


Payload: TypeAlias = bytes | str | BaseModel | Dataclass | Mapping[str, Any] | list[Any] | Message
"""What can be published. Models, dataclasses, dicts and lists become JSON.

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


@dataclass(frozen=True, slots=True)
class Publishing:
    """A message to publish, with its properties."""

    body: Payload
    id: str | None = None
    """The message_id, which identifies duplicates. Generated by default."""
    headers: Mapping[str, Any] | None = None
    content_type: str | None = None
    """Default: application/json, or text/plain for str and for a source's bytes, or
    application/octet-stream for other bytes."""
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
    """The kind of message. Default: the name of a model's or dataclass's class."""
    app_id: str | None = None
    """Default: MQ_APP_ID."""
    user_id: str | None = None
    """The broker refuses it unless it is the publisher's username."""
    timestamp: int | None = None
    """Seconds since 1970. Default: now."""
    persistent: bool = True
    """False lets a classic queue lose it when the broker restarts."""


Body: TypeAlias = Payload | Publishing
"""A payload alone, or with properties."""


ONE_PAYLOAD = (str, bytes, Mapping, BaseModel)
"""Payloads that are iterable, and so could be mistaken for several."""
TEXT, JSON, BINARY = "text/plain", "application/json", "application/octet-stream"
LONGEST_SHORT_STRING = 255
"""Bytes; AMQP 0-9-1 has one byte for the length of an id or a content type."""
FRAME_RESERVE = 2048
"""Bytes of a frame to leave for the other properties, and for what the broker adds."""
LARGEST_HEADERS = spec.FRAME_MAX_SIZE - FRAME_RESERVE
"""Bytes: all properties have to fit into one frame, and headers are the only large ones."""
LONGEST_EXPIRATION = (2**32 - 1) // 1000
"""Seconds; RabbitMQ's limit."""
HIGHEST_PRIORITY = 255
LATEST_TIMESTAMP = 2**63 - 1
PERSISTENT, TRANSIENT = spec.PERSISTENT_DELIVERY_MODE, spec.TRANSIENT_DELIVERY_MODE
TEXTS = (
    "id",
    "content_type",
    "content_encoding",
    "reply_to",
    "correlation_id",
    "type",
    "app_id",
    "user_id",
)
"""The fields of Publishing that are short strings."""


class Outgoing(NamedTuple):
    """A message that is ready to publish."""

    body: bytes
    properties: BasicProperties
    sequence: int = 0
    """The sender's own number for it, such as its position in the source."""

    @property
    def id(self) -> str:
        """The message_id."""
        return str(self.properties.message_id)

    def with_headers(self, more: Mapping[str, Any]) -> Outgoing:
        """Return the same message with more headers."""
        return self._replace(properties=with_headers(self.properties, more))

    def republished(self) -> Outgoing:
        """Return a copy that is marked as a possible duplicate."""
        return self.with_headers({REPUBLISHED: True})


def with_headers(properties: BasicProperties, more: Mapping[str, Any]) -> BasicProperties:
    """Return a copy with more headers."""
    changed = copy.copy(properties)
    changed.headers = {**(properties.headers or {}), **more} or None
    return changed


def outgoing(
    given: object,
    default_id: str,
    app_id: str | None = None,
    sequence: int = 0,
    bytes_type: str = BINARY,
) -> Outgoing:
    """Build a message from a body or a Publishing. Raises BadMessageError."""
    message = given if isinstance(given, Publishing) else Publishing(given)  # type: ignore[arg-type]
    _check(message)
    body, content_type, kind, content_encoding = _encode(message.body, bytes_type)
    properties = BasicProperties(
        content_type=message.content_type or content_type,
        headers=dict(message.headers) if message.headers else None,
        delivery_mode=PERSISTENT if message.persistent else TRANSIENT,
        priority=message.priority,
        correlation_id=message.correlation_id,
        reply_to=message.reply_to,
        expiration=None if message.expiration is None else str(int(message.expiration * 1000)),
        message_id=default_id if message.id is None else message.id,
        timestamp=int(time()) if message.timestamp is None else message.timestamp,
        content_encoding=message.content_encoding or content_encoding,
        type=message.type or kind,
        app_id=message.app_id or app_id,
        user_id=message.user_id,
    )
    return Outgoing(body, properties, sequence)


class _Encoded(NamedTuple):
    body: bytes
    content_type: str | None
    type: str | None = None
    content_encoding: str | None = None


def _encode(payload: object, bytes_type: str) -> _Encoded:
    kind = type(payload).__name__
    if isinstance(payload, Publishing):
        raise BadMessageError("the body is a Publishing; pass it to publish_many()")
    if isinstance(payload, str):
        return _Encoded(_encoded("body", payload), TEXT)
    if isinstance(payload, bytes | bytearray | memoryview):
        return _Encoded(bytes(payload), bytes_type)
    if isinstance(payload, Message):
        encoding = _text(payload.properties.content_encoding)
        return _Encoded(payload.body, payload.content_type, payload.type, encoding)
    if isinstance(payload, BaseModel) or is_dataclass(type(payload)):
        return _Encoded(_json(payload), JSON, kind)
    if isinstance(payload, Mapping):
        return _Encoded(_json(dict(payload)), JSON)
    if isinstance(payload, list):
        return _Encoded(_json(payload), JSON)
    raise BadMessageError(
        f"{kind} is not a message; expected a pydantic model, dataclass, dict, list, str or bytes"
    )


def _json(payload: object) -> bytes:
    try:
        return to_json(payload, by_alias=True, round_trip=True)
    except (PydanticSerializationError, ValueError) as error:
        raise BadMessageError(f"the body can't be written as JSON: {error}") from None


def _check(given: Publishing) -> None:
    """Refuse properties that cannot be encoded."""
    for name in TEXTS:
        if (text := getattr(given, name)) is not None:
            check_text(name, text)
    _check_number("timestamp", given.timestamp, int, LATEST_TIMESTAMP)
    _check_number("priority", given.priority, int, HIGHEST_PRIORITY)
    _check_number("expiration", given.expiration, int | float, LONGEST_EXPIRATION)
    if given.headers is None:
        return
    if not isinstance(given.headers, Mapping):
        kind = type(given.headers).__name__
        raise BadMessageError(f"the headers are of type {kind}; expected a dict with str keys")
    for name in given.headers:
        if not isinstance(name, str):
            raise BadMessageError(f"the header {name!r} is not a str")
        check_text("header name", name)
    try:
        properties = BasicProperties(headers=dict(given.headers))
        size = len(b"".join(properties.encode()))
    except UnsupportedAMQPFieldException as error:
        value = error.args[-1]
        raise BadMessageError(
            f"AMQP can't encode a header of type {type(value).__name__}: {value!r}"
        ) from None
    except Exception as error:
        raise BadMessageError(f"the headers cannot be encoded: {error}") from None
    if size > LARGEST_HEADERS:
        raise BadMessageError(f"the headers take {size} bytes; expected at most {LARGEST_HEADERS}")


def _check_number(what: str, number: Any, kind: Any, highest: int) -> None:
    if number is None:
        return
    if not (isinstance(number, kind) and 0 <= number <= highest):
        raise BadMessageError(f"the {what} is {number!r}; expected a number from 0 to {highest}")


def check_text(what: str, text: object, least: int = 1) -> None:
    """Raise BadMessageError unless it is None or an AMQP short string of at least `least` bytes."""
    if text is None:
        return
    if not isinstance(text, str):
        raise BadMessageError(f"the {what} is of type {type(text).__name__}; expected str")
    size = len(_encoded(what, text))
    if not least <= size <= LONGEST_SHORT_STRING:
        expected = f"expected {least} to {LONGEST_SHORT_STRING}"
        raise BadMessageError(f"the {what} takes {size} bytes; {expected}: {text[:40]!r}")


def _encoded(what: str, text: str) -> bytes:
    try:
        return text.encode()
    except UnicodeEncodeError as error:
        raise BadMessageError(f"the {what} is not valid text: {error}") from None
