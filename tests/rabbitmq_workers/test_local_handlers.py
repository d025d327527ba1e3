"""`publish` refuses a model that a handler of the same process would read with other values."""

from unittest.mock import patch

import pytest
from pydantic import BaseModel, Field

from rabbitmq_workers import App, BadMessageError, Publishing, publish, publish_many
from rabbitmq_workers.consumer_spec import ConsumerSpec
from rabbitmq_workers.testing import MemoryBroker


class Line(BaseModel):
    quantity: int = Field(1, serialization_alias="qty")


class Gift(Line):
    note: str


class Required(BaseModel):
    quantity: int = Field(serialization_alias="qty")


class Envelope[T](BaseModel):
    data: T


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
    assert broker.published(model=dict) == [{"qty": 7}]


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
