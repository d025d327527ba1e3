"""What a handler gets for its annotation, and what `publish` makes of each type."""

import gzip
import json
import re
import tracemalloc
from codecs import BOM_UTF8
from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal
from typing import TYPE_CHECKING, Annotated, Any, Literal, TypeAliasType

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from pydantic import AfterValidator, BaseModel, Field, RootModel, field_validator

import rabbitmq_workers
from rabbitmq_workers import (
    BadMessageError,
    ConfigError,
    Message,
    Publishing,
)
from rabbitmq_workers.errors import InvalidPayloadError
from rabbitmq_workers.payloads.payloads import JsonDecoder, create_decoder
from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.fake_queue import consume

if TYPE_CHECKING:
    from fractions import Fraction


class Item(BaseModel):
    price: Decimal = Field(alias="unitPrice")


class Order(BaseModel):
    id: int
    items: list[Item] = []


@dataclass
class Placed:
    id: int


@dataclass
class Cancelled:
    id: int


@dataclass
class Shipped:
    kind: Literal["shipped"]
    at: datetime


class Connection:
    """pydantic can't validate this."""


def received(annotation: Any, body: Any) -> object:
    """Return what a handler with this annotation gets, or its dead letter's cause."""
    got = []

    def handle(payload: Any) -> None:
        got.append(payload)

    handle.__annotations__["payload"] = annotation
    [result] = consume(handle, [body], retries=1).results
    kind = result.dead.headers["x-exception-type"] if result.dead else None
    assert (len(result.attempts) > 1) == (kind in ("InvalidPayloadError", "UnknownTypeError"))
    return result.dead.headers["x-exception-message"] if result.dead else got[0]


SHIPPED = Shipped("shipped", datetime(2026, 1, 1, tzinfo=UTC))
ORDER = Order(id=1, items=[Item(unitPrice=Decimal("0.10"))])


@pytest.mark.parametrize(
    ("annotation", "payload"),
    [
        (Order, ORDER),
        (Shipped, SHIPPED),
        (Placed | Cancelled, Cancelled(7)),
        (Placed | Cancelled | None, Placed(7)),
        (Annotated[Placed | Cancelled, "an event"], Cancelled(7)),
        (TypeAliasType("Event", Placed | Cancelled), Cancelled(7)),
        (Annotated[Placed, "new"] | Annotated[Cancelled, "gone"], Cancelled(7)),
        (TypeAliasType("Raw", bytes), b"\xff"),
        (dict, {"a": [1]}),
        (dict[str, int], {"a": 1}),
        (str, "grüß"),
        (str, '"quoted"'),
        (Annotated[str, Field(max_length=5)], "short"),
        (bytes, b"\xff"),
    ],
)
def test_published_payload_arrives_equal(annotation: Any, payload: Any) -> None:
    assert received(annotation, payload) == payload


def test_union_runs_its_validators() -> None:
    annotation = Annotated[Placed | Cancelled, AfterValidator(lambda event: [event])]
    assert received(annotation, Cancelled(7)) == [Cancelled(7)]


def test_optional_class_needs_no_type() -> None:
    assert received(Placed | None, {"id": 1}) == Placed(1)


@pytest.mark.parametrize(
    ("annotation", "kind", "expected"),
    [
        (Order, None, Order(id=1)),
        (dict, None, {"id": 1}),
        (Placed | Cancelled, "Cancelled", Cancelled(1)),
        (list[Placed], None, [Placed(1)]),
        (bytes, None, BOM_UTF8 + b'{"id": 1}'),
    ],
)
def test_json_may_begin_with_a_byte_order_mark(
    annotation: Any, kind: str | None, expected: object
) -> None:
    assert received(annotation, Publishing(BOM_UTF8 + b'{"id": 1}', type=kind)) == expected


@pytest.mark.parametrize(
    ("annotation", "body", "cause"),
    [
        (
            Order,
            '{"id": 1, "items": [{}]}',
            "The message's body doesn't match Order. items.0.unitPrice: Field required",
        ),
        (Order, "three", "The message's body doesn't match Order. Invalid JSON: "),
        (
            Placed,
            '{"id": "s3cret"}',
            "The message's body doesn't match Placed. id: Input should be a valid integer",
        ),
        (
            Placed | Shipped,
            Cancelled(1),
            "The message has the type 'Cancelled', so the worker can't choose a handler.",
        ),
        (dict, "[]", "The message's body doesn't match dict. Input should be an object"),
        (str, b"a\xff", "The message's body is not text, because byte 1 is not valid UTF-8"),
        (
            Placed | Shipped,
            '{"id": 1}',
            "The message has no type, but the handler takes Placed or Shipped.",
        ),
        (
            Placed | Shipped,
            Publishing('{"id": 1}', type="Shipped"),
            "The message's body doesn't match Shipped. kind",
        ),
    ],
)
def test_invalid_payload_is_dead_lettered_naming_its_field(
    annotation: Any, body: Any, cause: str
) -> None:
    assert str(received(annotation, body)).startswith(cause)


@pytest.mark.parametrize("annotation", [Placed, dict, str])
@pytest.mark.parametrize(
    ("body", "encoding", "cause"),
    [
        (gzip.compress(b'{"id": 1}'), "gzip", "has the content_encoding 'gzip'"),
        ('{"id": 1}'.encode("utf-16"), None, "is UTF-16 text"),
        (b"\xff", "utf-8", "UTF-8|Invalid JSON"),
    ],
    ids=["gzip", "UTF-16", "as Celery labels it"],
)
def test_error_of_an_unreadable_body_names_its_encoding(
    annotation: Any, body: bytes, encoding: str | None, cause: str
) -> None:
    error = str(received(annotation, Publishing(body, content_encoding=encoding)))

    assert re.search(cause, error), error
    assert ("content_encoding" in error) == (encoding == "gzip")


@pytest.mark.parametrize(("body", "attempts"), [(b"{", 1), (b"\xff", 1), (b"{}", 3), (b"[]", 3)])
def test_only_a_well_formed_body_of_the_wrong_shape_is_retried(body: bytes, attempts: int) -> None:
    def handle(_order: Order) -> None: ...

    [result] = consume(handle, [body], retries=2).results
    assert len(result.attempts) == attempts


def test_dead_letter_of_invalid_payload_does_not_quote_body() -> None:
    def handle(_order: Order) -> None: ...

    [result] = consume(handle, ['{"id": "s3cret"}']).results
    assert result.dead is not None
    assert result.dead.headers["x-exception-type"] == "InvalidPayloadError"
    assert "s3cret" not in str(result.dead.headers)


@settings(max_examples=25, deadline=None)
@given(st.binary(max_size=30) | st.sampled_from([b"[" * 100_000, b'{"id": 1e999}', b"null"]))
def test_any_body_is_handled_or_dead_lettered(body: bytes) -> None:
    assert isinstance(received(Order | Shipped, Publishing(body, type="Order")), Order | str)


class Looked(BaseModel):
    id: int

    @field_validator("id")
    @classmethod
    def _look_up(cls, _id: int) -> int:
        raise OSError("the database is down")


def test_validator_that_crashes_is_retried() -> None:
    def handle(_looked: Looked) -> None: ...

    assert len(consume(handle, [{"id": 1}], retries=2).results[0].attempts) == 3


def test_batch_drops_invalid_payloads_and_gets_matching_messages() -> None:
    pairs: list[tuple[int, str | None]] = []

    def store(orders: list[Order], messages: list[Message]) -> None:
        pairs.extend((order.id, it.id) for order, it in zip(orders, messages, strict=True))

    consumed = consume(store, [Order(id=1), "junk", Order(id=2)])
    assert pairs == [(1, "test-1"), (2, "test-3")]
    assert [each.id for each in consumed.acked] == ["test-1", "test-3"]
    assert [each.id for each in consumed.dead] == ["test-2"]


def unknown(_amount: Fraction) -> None: ...
def opaque(_connection: Connection) -> None: ...
def bare_list(_orders: list) -> None: ...
def mixed(_order: Order | Message) -> None: ...
def text_or_json(_order: Order | str) -> None: ...
def swapped(_message: Message, _order: Order) -> None: ...
def half_batch(_orders: list[Order], _message: Message) -> None: ...


@pytest.mark.parametrize(
    ("handler", "error"),
    [
        (unknown, "Fraction, which can't be evaluated: name 'Fraction' is not defined. Define"),
        (
            opaque,
            "annotation Connection, which a worker can't read from a message's body. Use a",
        ),
        (bare_list, "annotation list, which a worker can't read from a message's body"),
        (mixed, "annotation Order | Message, which a worker can't read from a message's body"),
        (text_or_json, "annotation Order | str, which a worker can't read from a message's body"),
        (swapped, "takes (_message, _order), but a worker passes only the message's body"),
        (half_batch, "annotation Message. Change the annotation to list[Message]"),
    ],
)
def test_wrong_annotation_is_one_line_with_its_place(handler: Any, error: str) -> None:
    with pytest.raises(ConfigError) as caught:
        consume(handler, [])
    [line] = str(caught.value).splitlines()
    assert error in line
    assert "test_payloads.py:" in line


@pytest.mark.parametrize(
    ("payload", "content_type", "kind", "body"),
    [
        (ORDER, "application/json", "Order", b'{"id":1,"items":[{"unitPrice":"0.10"}]}'),
        (Placed(1), "application/json", "Placed", b'{"id":1}'),
        ({"id": 1}, "application/json", None, b'{"id":1}'),
        ([1], "application/json", None, b"[1]"),
        ("one", "text/plain", None, b"one"),
        (b"one", "application/octet-stream", None, b"one"),
        (Message(b"<a/>", "old", content_type="text/xml"), "text/xml", None, b"<a/>"),
    ],
)
def test_publish_sets_content_type_and_type(
    payload: Any, content_type: str, kind: str | None, body: bytes
) -> None:
    with MemoryBroker() as broker:
        rabbitmq_workers.publish(payload, "orders")
    [message] = broker.published()
    assert (message.content_type, message.type, message.body) == (content_type, kind, body)


@pytest.mark.parametrize("payload", [7, None, Placed, {"a": Connection()}, Publishing("one")])
def test_publish_refuses_unsupported_payload_type(payload: Any) -> None:
    with MemoryBroker(), pytest.raises(BadMessageError):
        rabbitmq_workers.publish(payload, "orders")


@pytest.mark.parametrize("payload", [ORDER, {"id": 1}, "hello"])
def test_publish_many_refuses_a_single_iterable_payload(payload: Any) -> None:
    with MemoryBroker(), pytest.raises(TypeError, match="use publish"):
        rabbitmq_workers.publish_many(payload, "orders")


def test_body_with_thousands_of_errors_is_refused_without_listing_them() -> None:
    body = json.dumps({"id": 1, "items": [{}] * 5000}).encode()
    decode, message = JsonDecoder(Order), Message(body)

    tracemalloc.start()
    try:
        with pytest.raises(InvalidPayloadError, match=r"doesn't match Order\. It has 5000 errors"):
            decode(message)
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert peak < 1_000_000


@pytest.mark.parametrize(
    ("annotation", "body", "is_advised"),
    [
        (dict, b'[{"id": 1}]', True),
        (Order, b'[{"id": 1}]', True),
        (Placed, b"[]", True),
        (int, b"[1]", True),
        (dict, b"1", False),
        (dict, b"[1", False),
        (Placed, b'{"id": []}', False),
        (RootModel[list[int]], b"[[]]", False),
    ],
)
def test_error_names_root_model_only_if_the_body_is_an_unexpected_array(
    annotation: Any, body: bytes, is_advised: bool
) -> None:
    decode = create_decoder(annotation)
    assert decode

    with pytest.raises(InvalidPayloadError) as caught:
        decode(Message(body))

    assert ("RootModel[list[Order]]" in str(caught.value)) == is_advised
