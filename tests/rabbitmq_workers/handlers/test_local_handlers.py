"""`publish` refuses a model that a handler of the same process would read with other values."""

from dataclasses import dataclass
from datetime import date
from math import inf
from typing import Any
from unittest.mock import patch
from uuid import UUID

import pytest
from pydantic import BaseModel, Field

from rabbitmq_workers import App, BadMessageError, Publishing, publish, publish_many
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.payloads.test_differences import NUMBER, Card, Cents, Tidy, deliver


class Line(BaseModel):
    quantity: int = Field(1, exclude=True)


class Gift(Line):
    note: str


class Required(BaseModel):
    quantity: int = Field(exclude=True)


class Envelope[T](BaseModel):
    data: T


class Audit(BaseModel):
    data: dict[str, Any]
    more: dict | list | None = None
    note: Tidy = ""
    cents: Cents = 0


@dataclass
class Trail:
    audit: Audit
    extra: Any = None


PAYMENT = UUID(int=1)
app = App()


@app.consumer("lines", exchange="shop", routing_key="line.*")
def book(line: Line | Required | Envelope[Line]) -> None:
    pass


@app.consumer("batches")
def book_all(lines: list[Line]) -> None:
    pass


@app.consumer("raw")
def archive(line: dict) -> None:
    pass


@pytest.mark.parametrize(
    ("body", "route", "error"),
    [
        (Line(quantity=7), ["lines"], "'book'.* Line.quantity would arrive with another value"),
        (Line(quantity=7), ["line.added", "shop"], "Line.quantity would arrive"),
        (Line(quantity=7), ["batches"], "'book_all'.* Line.quantity would arrive"),
        (Publishing(Gift(quantity=7, note="a"), type="Line"), ["lines"], "Gift.quantity would"),
        (Envelope[Line](data=Gift(note="a")), ["lines"], "data.note wouldn't arrive"),
        (Envelope(data=Line(quantity=7)), ["lines"], "Envelope.data.quantity would arrive"),
        (Required(quantity=7), ["lines"], "quantity: Field required"),
    ],
)
def test_model_that_its_own_handler_would_misread_is_refused(body, route, error):
    with MemoryBroker() as broker, pytest.raises(BadMessageError, match=error):
        publish_many([Line(), body], *route)
    assert not broker.published()


@pytest.mark.parametrize("route", [["partner"], ["raw"], ["invoice", "shop"], ["lines", "other"]])
def test_model_for_another_reader_is_published(route):
    with MemoryBroker() as broker:
        publish(Line(quantity=7), *route)
    assert broker.published(model=dict) == [{}]


def test_handler_of_a_base_class_may_read_only_its_own_fields():
    own, seen = App(), []

    @own.consumer("audit", type="*")
    def audit(line: Line) -> None:
        seen.append(line)

    with MemoryBroker(own):
        publish(Gift(note="a"), "audit")
    assert seen == [Line()]


def test_new_routing_key_needs_no_new_table_of_handlers():
    with MemoryBroker():
        publish(Line(), "line.first", "shop")
        with patch.object(ConsumerSpec, "create_table") as create_table:
            publish(Line(), "line.second", "shop")
    create_table.assert_not_called()


def test_handler_counts_from_when_it_is_registered():
    own = App()
    with MemoryBroker():
        publish(Line(quantity=7), "late")
        own.consumer("late")(book)
        with pytest.raises(BadMessageError):
            publish(Line(quantity=7), "late")


def test_handler_that_cannot_be_loaded_does_not_stop_publishing():
    own = App()

    @own.consumer("broken")
    def handle(line: Undefined) -> None:  # noqa: F821 - the undefined type is the test's input
        pass

    with MemoryBroker() as broker:
        publish(Line(quantity=7), "broken")
    assert broker.published()


def publish_to_own_handler(event):
    own, seen = App(), []

    @own.consumer("events")
    def record(event: type(event)) -> None:
        seen.append(event)

    with MemoryBroker(own):
        publish(event, "events")
    return seen[0]


@pytest.mark.parametrize(
    ("value", "arrived"),
    [
        (PAYMENT, str(PAYMENT)),
        ({7: {date(2026, 12, 31)}}, {"7": ["2026-12-31"]}),
        (inf, None),
        (Card(number=NUMBER), {"number": "************4242"}),
    ],
)
def test_untyped_part_of_an_event_is_plain_json_but_a_task_refuses_it(value, arrived):
    event = Audit(data={"payment": value})

    assert publish_to_own_handler(event).data == {"payment": arrived}
    with pytest.raises(TypeError, match=r"job\.data"):
        deliver(Audit, event)


def test_untyped_parts_pass_at_any_depth_and_beside_a_tidied_field():
    audit = Audit(data={}, more={7: PAYMENT}).model_copy(update={"note": " a "})

    arrived = Audit(data={}, more={"7": str(PAYMENT)}, note="a")
    assert publish_to_own_handler(Trail(audit, [PAYMENT])) == Trail(arrived, [str(PAYMENT)])


def test_typed_field_beside_an_untyped_part_is_still_checked():
    with pytest.raises(BadMessageError, match=r"Audit\.cents would arrive with another value"):
        publish_to_own_handler(Audit(data={"payment": PAYMENT}, cents=5))
