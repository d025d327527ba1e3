"""Turns what users publish into a body and properties, and refuses what AMQP can't carry."""

from collections.abc import Mapping
from dataclasses import is_dataclass
from functools import lru_cache
from operator import attrgetter
from time import time
from typing import Any, NamedTuple

from pika import BasicProperties, spec
from pika.exceptions import AMQPError, UnsupportedAMQPFieldException
from pydantic import BaseModel

from rabbitmq_workers.delays import encode_due_time, seconds_left
from rabbitmq_workers.errors import BadMessageError
from rabbitmq_workers.headers import COUNTS, DEATHS, DUE_AT, HOLDS, drop_outdated, read_list
from rabbitmq_workers.message import (
    LONGEST_SHORT_STRING,
    Message,
    Outgoing,
    Publishing,
    decode_short_string,
)
from rabbitmq_workers.payloads.json_body import check_no_form, encode_json
from rabbitmq_workers.payloads.payloads import name_held, type_of

ITERABLE_PAYLOADS = (str, bytes, Mapping, BaseModel)
"""Payloads that are iterable, and so could be mistaken for a list of messages."""
TEXT, JSON, BINARY = "text/plain", "application/json", "application/octet-stream"
FRAME_RESERVE = 2048
"""Bytes of a frame to leave for the other properties, and for what the broker adds."""
MAX_HEADERS_BYTES = spec.FRAME_MAX_SIZE - FRAME_RESERVE
"""The size limit of the headers. All properties must fit into one frame."""
MAX_EXPIRATION = 10 * 365 * 24 * 3600
"""The longest expiration that RabbitMQ accepts, in seconds."""
MAX_PRIORITY = 255
MAX_TIMESTAMP = 2**63 - 1
PERSISTENT, TRANSIENT = spec.PERSISTENT_DELIVERY_MODE, spec.TRANSIENT_DELIVERY_MODE
SHORT_STRING_FIELDS = (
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
DEFAULTS = Publishing(b"")
"""The properties of a payload that isn't wrapped in a Publishing."""
BINARY_PAYLOADS = (bytes, bytearray, memoryview)
_read_rare_fields = attrgetter(
    "persistent",
    "priority",
    "correlation_id",
    "reply_to",
    "expiration",
    "content_encoding",
    "user_id",
)


class BodyTypeError(BadMessageError):
    """A value's type can't be a message's body."""

    def __init__(self, text: str, kind: str = "") -> None:
        super().__init__(text)
        self.kind = kind
        """The name of the value's type."""


class Draft(NamedTuple):
    """A valid message whose body is encoded. It takes much less memory than a finished one."""

    body: bytes
    content_type: str | None
    type: str | None = None
    content_encoding: str | None = None
    headers: dict[str, Any] | None = None
    given: Publishing = DEFAULTS
    """The properties that the user has set, which override those of the body."""


class UsualProperties(BasicProperties):
    """The properties of a message that sets few of them. Most are encoded only once."""

    # pika's __init__ would set each of these on every message.
    content_encoding = headers = priority = correlation_id = reply_to = None
    expiration = user_id = cluster_id = None
    delivery_mode = PERSISTENT
    message_id: str
    timestamp: int

    def __init__(self, constants: tuple[str | None, ...], message_id: str, timestamp: int) -> None:
        self.content_type, self.type, self.app_id = constants
        self.message_id, self.timestamp = message_id, timestamp

    def encode(self) -> list[bytes]:
        """Return the same bytes as pika."""
        if self.headers or self.expiration:  # Tracing and resending set them on a copy.
            return super().encode()

        before, after = _encode_constants(self.content_type, self.type, self.app_id)
        message_id = self.message_id.encode()
        return [before, len(message_id).to_bytes(), message_id, self.timestamp.to_bytes(8), after]


@lru_cache(maxsize=1024)
def _encode_constants(*constants: str | None) -> tuple[bytes, bytes]:
    """Return the bytes before the id, and those after the timestamp, which follows the id."""
    whole = b"".join(BasicProperties.encode(UsualProperties(constants, "", 0)))
    start = len(b"".join(BasicProperties(constants[0], delivery_mode=PERSISTENT).encode()))
    return whole[:start], whole[start + 1 + 8 :]


def encode_message(item: object, default_id: str, app_id: str | None = None) -> Outgoing:
    """Build a message from a body or a Publishing. Raises BadMessageError."""
    return finish_message(draft_message(item), default_id, app_id)


def draft_message(item: object) -> Draft:
    """Check and encode a body or a Publishing. Raises BadMessageError."""
    if not isinstance(item, Publishing):
        return _encode_payload(item)

    _check_properties(item)
    body, content_type, kind, content_encoding, headers, _ = _encode_payload(item.body)
    return Draft(body, content_type, kind, content_encoding, _encode_headers(item, headers), item)


def finish_message(draft: Draft, default_id: str, app_id: str | None) -> Outgoing:
    """Give a draft its properties. This can't fail."""
    body, content_type, kind, content_encoding, headers, message = draft
    content_type = message.content_type or content_type
    kind, app_id = message.type or kind, message.app_id or app_id
    message_id = default_id if message.id is None else message.id
    timestamp = int(time()) if message.timestamp is None else message.timestamp

    is_usual = message is DEFAULTS or _read_rare_fields(message) == _read_rare_fields(DEFAULTS)
    if is_usual and not (headers or content_encoding):
        return Outgoing(body, UsualProperties((content_type, kind, app_id), message_id, timestamp))

    properties = BasicProperties(
        content_type=content_type,
        headers=headers,
        delivery_mode=PERSISTENT if message.persistent else TRANSIENT,
        priority=message.priority,
        correlation_id=message.correlation_id,
        reply_to=message.reply_to,
        expiration=None if message.expiration is None else str(int(message.expiration * 1000)),
        message_id=message_id,
        timestamp=timestamp,
        content_encoding=message.content_encoding or content_encoding,
        type=kind,
        app_id=app_id,
        user_id=message.user_id,
    )
    return Outgoing(body, properties)


def _encode_headers(message: Publishing, of_body: dict[str, Any] | None) -> dict[str, Any] | None:
    """Return the headers, with those of the body, and the due time if the message has a delay."""
    headers = drop_outdated(message.headers) if message.headers else {}
    headers.update(of_body or ())
    if message.delay is None:
        return headers or None

    try:
        seconds = seconds_left(message.delay)
    except ValueError as error:
        raise BadMessageError(f"The delay can't be {message.delay!r}. {error}") from None

    if message.expiration is not None:
        raise BadMessageError(
            "A message can't have both a delay and an expiration. Remove one of them."
        )
    if headers.keys() & {"CC", "BCC"}:
        raise BadMessageError(
            "A message with the header CC or BCC can't have a delay. Remove the header, and publish"
            " the message directly to each queue."
        )

    if not seconds:
        return headers or None

    # Drop the broker's headers from an earlier delay, or RabbitMQ 3.13 would detect a dead-letter
    # cycle.
    for name in (*DEATHS, *COUNTS):
        headers.pop(name, None)
    return headers | {DUE_AT: encode_due_time(time() + seconds)}


def _encode_payload(payload: object) -> Draft:
    if isinstance(payload, Publishing):
        raise BadMessageError(
            "A Publishing can't be the body of a message. Pass it in a list to publish_many(), or"
            " pass its fields to publish() as arguments."
        )
    if isinstance(payload, str):
        return Draft(_encode_text("body", payload), TEXT)
    if isinstance(payload, BINARY_PAYLOADS):
        return Draft(bytes(payload), BINARY)
    if isinstance(payload, Message):
        encoding = decode_short_string(payload.properties.content_encoding)
        headers = {HOLDS: held} if (held := read_list(payload.headers, HOLDS)) else None
        return Draft(payload.body, payload.content_type, payload.type, encoding, headers)
    if _is_model(payload):
        body = encode_json(payload, type(payload).__name__)
        headers = {HOLDS: held} if (held := name_held(payload)) else None
        return Draft(body, JSON, type_of(type(payload)), None, headers)
    if isinstance(payload, Mapping):
        if hasattr(payload, "getlist"):  # To search every body would slow down publishing.
            check_no_form(payload, "the body")
        return Draft(encode_json(dict(payload), "dict"), JSON)
    if isinstance(payload, list):
        _check_list(payload)
        return Draft(encode_json(payload, "list"), JSON)

    kind = type(payload).__name__
    raise BodyTypeError(
        f"A message's body can't be of type {kind}. Publish a pydantic model, a dataclass, a dict,"
        " a list, str or bytes.",
        kind,
    )


def _is_model(payload: object) -> bool:
    return isinstance(payload, BaseModel) or is_dataclass(type(payload))


def _check_list(items: list[object]) -> None:
    if items and _is_model(items[0]):
        raise BadMessageError(
            f"A list of {type(items[0]).__name__} can't be one message, because the message would"
            " have no type and could reach the wrong handler. Use publish_many() to send one"
            " message for each item, or wrap the list in a dataclass."
        )


def _check_properties(message: Publishing) -> None:
    """Refuse properties that cannot be encoded."""
    for name in SHORT_STRING_FIELDS:
        text = getattr(message, name)
        if text is not None:
            check_text(name, text)

    _check_number("timestamp", message.timestamp, int, MAX_TIMESTAMP)
    _check_number("priority", message.priority, int, MAX_PRIORITY)
    _check_number("expiration", message.expiration, int | float, MAX_EXPIRATION)

    if message.headers is not None:
        _check_headers(message.headers)


def _check_headers(headers: object) -> None:
    if not isinstance(headers, Mapping):
        kind = type(headers).__name__
        raise BadMessageError(f"The headers are of type {kind}. Pass a dict with str keys.")

    for name in headers:
        if not isinstance(name, str):
            raise BadMessageError(
                f"The header name {name!r} is of type {type(name).__name__}. Use a str."
            )
        check_text("header name", name)

    try:
        size = len(b"".join(BasicProperties(headers=dict(headers)).encode()))
    except UnsupportedAMQPFieldException as error:
        value = error.args[-1]
        raise BadMessageError(
            f"The header value {value!r} is of type {type(value).__name__}, which AMQP can't"
            " encode. Convert it to a str."
        ) from None
    except (AMQPError, ArithmeticError, TypeError, ValueError) as error:
        raise BadMessageError(
            f"The headers can't be encoded ({error}). Convert their values to str."
        ) from None

    if size > MAX_HEADERS_BYTES:
        raise BadMessageError(
            f"The headers take {size} bytes, but the limit is {MAX_HEADERS_BYTES}. Move large"
            " values into the message's body."
        )


def _check_number(what: str, number: Any, kind: Any, highest: int) -> None:
    if number is None:
        return
    if not (isinstance(number, kind) and 0 <= number <= highest):
        expected = "a whole number" if kind is int else "a number of seconds"
        raise BadMessageError(
            f"The {what} can't be {number!r}. Use {expected} from 0 to {highest}."
        )


def check_text(what: str, text: object, least: int = 1) -> None:
    """Raise BadMessageError unless `text` is an AMQP short string of at least `least` bytes."""
    if text is None:  # such as a missing reply_to
        raise BadMessageError(f"The {what} is None, but it must be a str.")
    if not isinstance(text, str):
        raise BadMessageError(f"The {what} is of type {type(text).__name__}, but it must be a str.")

    size = len(text) if text.isascii() else len(_encode_text(what, text))
    if size < least:
        raise BadMessageError(f"The {what} is empty, but it needs at least one character.")
    if size > LONGEST_SHORT_STRING:
        raise BadMessageError(
            f"The {what} that starts with {text[:40]!r} takes {size} bytes. Shorten it to at most"
            f" {LONGEST_SHORT_STRING} bytes."
        )


def _encode_text(what: str, text: str) -> bytes:
    try:
        return text.encode()
    except UnicodeEncodeError as error:
        raise BadMessageError(
            f"The {what} can't be encoded as UTF-8 ({error}). Remove the invalid character."
        ) from None
