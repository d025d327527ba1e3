"""Messages: as a handler gets them, as a source gives them, and as they go out."""

from __future__ import annotations

import copy
from collections.abc import Mapping
from dataclasses import dataclass
from time import time
from typing import Any, NamedTuple, TypeAlias, TypedDict

from pika import BasicProperties, spec
from pika.exceptions import UnsupportedAMQPFieldException

from workers.tracing import TraceContext

REPUBLISHED = "x-republished"
"""The header of a message that was published before, with the same id."""
ORIGIN = "x-origin"
"""The header that keeps the exchange and the routing key of a message that is published again."""
AUDIT_ID = "x-audit-id"
"""The header that names a message to the audit where its source gave it an id of its own."""


class Message:
    """A delivered message. Two are equal only when they are the same delivery."""

    __slots__ = ("body", "exchange", "properties", "received", "redelivered", "routing_key")

    body: bytes
    received: bytes
    """The body as it came, whatever a handler has made of it: a retry sends this one."""
    redelivered: bool
    """True when it may have been handled before; False promises a first sight."""
    exchange: str
    """The exchange it was published to; empty for the default one."""
    routing_key: str
    properties: BasicProperties
    """All that AMQP 0-9-1 lets a message say of itself, by pika's names."""

    def __init__(
        self,
        body: bytes,
        id: str | None = None,  # noqa: A002 (the name of the property)
        redelivered: bool = False,
        content_type: str | None = None,
        headers: Mapping[str, Any] | None = None,
    ) -> None:
        """Make a message as a test of a handler needs it; workers get theirs from the broker."""
        self.body = self.received = body
        self.redelivered = redelivered
        self.exchange = self.routing_key = ""
        self.properties = BasicProperties(
            message_id=id, content_type=content_type, headers=dict(headers) if headers else None
        )

    @classmethod
    def delivered(cls, method: Any, properties: BasicProperties, body: bytes) -> Message:
        """Make it from what pika hands over with a delivery."""
        message = cls(body, redelivered=method.redelivered)
        message.exchange, message.routing_key = method.exchange, method.routing_key
        message.properties = properties
        match message.headers.get(ORIGIN):
            case [str(exchange), str(routing_key)]:
                message.exchange, message.routing_key = exchange, routing_key
        return message

    @property
    def id(self) -> str | None:
        """The publisher's message_id; the same for each delivery and each republish."""
        return _text(self.properties.message_id)

    @property
    def content_type(self) -> str | None:
        """The MIME type that the publisher gave, if any."""
        return _text(self.properties.content_type)

    @property
    def headers(self) -> Mapping[str, Any]:
        """The headers; empty when there are none."""
        return self.properties.headers or {}

    @property
    def repeated(self) -> bool:
        """True when it may have been handled before: it was redelivered, or republished."""
        return self.redelivered or REPUBLISHED in self.headers

    @property
    def trace(self) -> TraceContext | None:
        """The trace that it belongs to, from its header traceparent; None without one."""
        return TraceContext.of(self.headers)

    def __repr__(self) -> str:
        """Show what tells it from others, and not the body, which may be large or secret."""
        return f"Message(id={self.id!r}, redelivered={self.redelivered}, {len(self.body)} bytes)"


def _text(given: str | bytes | None) -> str | None:
    """Return a short string as text: pika leaves as bytes what is no UTF-8."""
    return given.decode(errors="backslashreplace") if isinstance(given, bytes) else given


class Reject(Exception):  # noqa: N818 (an instruction, not an error)
    """Raised by a handler for a message that no retry can help: it is dead-lettered at once."""


class SomeFailed(Exception):  # noqa: N818 (an answer, not an error)
    """Raised by a batch handler when only some of its messages failed; the others are handled.

    `errors` has the error of each message that failed. A Reject there is dead-lettered; any other
    exception gives its message back.
    """

    def __init__(self, errors: Mapping[Message, Exception]) -> None:
        super().__init__(f"{len(errors)} messages failed")
        self.errors = dict(errors)


class Properties(TypedDict, total=False):
    """What a message can have beside its body; see Publishing."""

    id: str | None
    headers: Mapping[str, Any] | None
    content_type: str | None
    reply_to: str | None
    correlation_id: str | None
    priority: int | None
    expiration: float | None


@dataclass(frozen=True, slots=True)
class Publishing:
    """A message to publish that is more than its body."""

    body: bytes | str
    id: str | None = None
    """The message_id, by which consumers tell a message that comes twice; default: the worker's."""
    headers: Mapping[str, Any] | None = None
    content_type: str | None = None
    """Default: text/plain."""
    reply_to: str | None = None
    """The queue in which an answer is awaited."""
    correlation_id: str | None = None
    """What an answer repeats, to say which message it is for."""
    priority: int | None = None
    """Higher ones come first. How many levels there are depends on the queue and on RabbitMQ."""
    expiration: float | None = None
    """Seconds that it may wait in a queue; then it is dropped, or dead-lettered."""


Body: TypeAlias = bytes | str | Publishing
"""What is published: a body, or a body with more."""


CONTENT_TYPE = "text/plain"
LONGEST_SHORT_STRING = 255
"""Bytes; AMQP 0-9-1 has one byte for the length of an id or a content type."""
LARGEST_HEADERS = spec.FRAME_MAX_SIZE - 2048
"""Bytes: all properties have to fit into one frame, and headers are the only large ones."""
LONGEST_EXPIRATION = (2**32 - 1) // 1000
"""Seconds; RabbitMQ takes no more."""
HIGHEST_PRIORITY = 255


class BadMessageError(ValueError):
    """What was given cannot be published; the text says what it is."""


class Outgoing(NamedTuple):
    """A message on its way, as pika publishes it."""

    body: bytes
    properties: BasicProperties
    sequence: int = 0
    """Which message of its source it is, from 1 on."""

    @property
    def id(self) -> str:
        """The id by which consumers know it again."""
        return str(self.properties.message_id)

    def with_headers(self, more: Mapping[str, Any]) -> Outgoing:
        """Return the same message with more headers."""
        return self._replace(properties=with_headers(self.properties, more))

    def republished(self) -> Outgoing:
        """Return the same message, marked as one that may be there already."""
        return self.with_headers({REPUBLISHED: True})


def with_headers(properties: BasicProperties, more: Mapping[str, Any]) -> BasicProperties:
    """Return a copy with more headers."""
    changed = copy.copy(properties)
    changed.headers = {**(properties.headers or {}), **more} or None
    return changed


def outgoing(
    given: object, default_id: str, app_id: str | None = None, sequence: int = 0
) -> Outgoing:
    """Make a message of what a source gave, or raise BadMessageError for what no broker takes."""
    message = given if isinstance(given, Publishing) else Publishing(given)  # type: ignore[arg-type]
    _check(message)
    properties = BasicProperties(
        content_type=message.content_type or CONTENT_TYPE,
        headers=dict(message.headers) if message.headers else None,
        delivery_mode=spec.PERSISTENT_DELIVERY_MODE,
        priority=message.priority,
        correlation_id=message.correlation_id,
        reply_to=message.reply_to,
        expiration=None if message.expiration is None else str(int(message.expiration * 1000)),
        message_id=default_id if message.id is None else message.id,
        timestamp=int(time()),
        app_id=app_id,
    )
    return Outgoing(_body(message.body), properties, sequence)


def _body(given: object) -> bytes:
    if isinstance(given, str):
        return _encoded("body", given)
    if isinstance(given, bytes | bytearray | memoryview):
        return bytes(given)
    kind = type(given).__name__
    raise BadMessageError(f"{kind} is no message; expected bytes, str or workers.Publishing")


def _check(given: Publishing) -> None:
    """Refuse properties that cannot be encoded."""
    for name in ("id", "content_type", "reply_to", "correlation_id"):
        check_text(name, getattr(given, name))
    _check_number("priority", given.priority, int, HIGHEST_PRIORITY)
    _check_number("expiration", given.expiration, int | float, LONGEST_EXPIRATION)
    if given.headers is None:
        return
    if not isinstance(given.headers, Mapping):
        kind = type(given.headers).__name__
        raise BadMessageError(f"the headers are of type {kind}; expected a dict with str keys")
    for name in given.headers:
        if not isinstance(name, str):
            raise BadMessageError(f"the header {name!r} is no str")
        check_text("name of a header", name)
    try:
        properties = BasicProperties(headers=dict(given.headers))
        size = len(b"".join(properties.encode()))
    except UnsupportedAMQPFieldException as error:
        value = error.args[-1]
        raise BadMessageError(
            f"AMQP has no way to write a header of type {type(value).__name__}: {value!r}"
        ) from None
    except Exception as error:
        raise BadMessageError(f"the headers cannot be written: {error}") from None
    if size > LARGEST_HEADERS:
        raise BadMessageError(f"the headers take {size} bytes; expected at most {LARGEST_HEADERS}")


def _check_number(what: str, number: Any, kind: Any, highest: int) -> None:
    if number is None:
        return
    if not (isinstance(number, kind) and 0 <= number <= highest):
        raise BadMessageError(f"the {what} is {number!r}; expected a number from 0 to {highest}")


def check_text(what: str, text: object, least: int = 1) -> None:
    """Refuse what is no short string of AMQP, of `least` bytes or more; None is fine."""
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
        raise BadMessageError(f"the {what} is no text: {error}") from None
