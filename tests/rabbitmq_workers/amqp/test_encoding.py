"""`publish` sends what pydantic writes, and refuses secrets and what AMQP can't carry."""

import json
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum, StrEnum
from math import inf
from pathlib import Path
from typing import Annotated, Any
from uuid import UUID

import pytest
from pydantic import (
    AnyUrl,
    BaseModel,
    ConfigDict,
    Field,
    PlainSerializer,
    Secret,
    SecretBytes,
    SecretStr,
    computed_field,
    create_model,
)

from rabbitmq_workers import BadMessageError, Publisher, Publishing, publish, publish_many
from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.payloads.test_payloads import Placed
from tests.support.harness import WorkerHarness

SECRET = "s3cret"
NOON = datetime(2026, 1, 1, 12, tzinfo=UTC)
Revealed = Annotated[SecretStr, PlainSerializer(SecretStr.get_secret_value, when_used="json")]
RULER = "*" * 20
ONE = str(UUID(int=1))


class Color(Enum):
    RED = 1


class Size(StrEnum):
    SMALL = "small"


class Card(Secret[str]):
    def _display(self):
        return "****"


class Hidden(Card):
    def _display(self):
        return ""


class Wallet(BaseModel):
    @computed_field
    def card(self) -> Card:
        return Card(SECRET)


class Tag(BaseModel, frozen=True):
    name: str


class Item(BaseModel):
    id: int


class Gift(Item):
    note: str


class Open(BaseModel):
    model_config = ConfigDict(extra="allow")


@dataclass
class Measured:
    value: float


class Order(BaseModel):
    id: UUID = UUID(int=1)
    cents: int = 250

    @computed_field
    def euros(self) -> float:
        return self.cents / 100


def job(annotation: Any, value: object, info: Any = ...) -> BaseModel:
    """Return a model with the one field `value`."""
    model = create_model("Job", value=(annotation, info))
    return model.model_validate({model.model_fields["value"].alias or "value": value})


def sent_and_read(payload: Any, annotation: Any = None) -> Any:
    with MemoryBroker() as broker:
        publish(payload, "jobs")
    return broker.published("jobs", annotation or type(payload))[0]


@pytest.mark.parametrize(
    ("payload", "error"),
    [
        (job(SecretStr, SECRET), "a secret in Job.value, which would arrive as asterisks"),
        (job(SecretBytes, SECRET), "a secret in Job.value,"),
        (job(dict[str, list[SecretStr]], {"a": [SECRET]}), "a secret in Job.value.a.0,"),
        ({"login": job(SecretStr, SECRET)}, "a secret in dict.login.value,"),
        (job(list[SecretStr], [SECRET]), "a secret in Job.value.0,"),
        (job(set[SecretStr], {SECRET}), "a secret in Job.value.0,"),
        (job(dict[SecretStr, int], {SECRET: 1}), "a secret in a key of Job.value,"),
        (job(Secret[int], 7), "a secret in Job.value,"),
        (job(tuple[Revealed, SecretStr], (SECRET, SECRET)), "a secret in Job.value.1,"),
        (job(SecretStr, SECRET).model_dump(), "a secret in dict.value,"),
        ({1: SecretStr(SECRET)}, "a secret in dict.1,"),
        (Open.model_validate({"key": SecretStr(SECRET)}), "a secret in Open.key,"),
        (Placed(SecretStr(SECRET)), "a secret in Placed.id,"),
        (job(Card, SECRET), "a secret in Job.value,"),
        (job(list[Hidden], [SECRET]), "a secret in Job.value.0,"),
        (job(dict[Card, int], {SECRET: 1}), "a secret in a key of Job.value,"),
        ({"card": Card(SECRET)}, "a secret in dict.card,"),
        (Wallet(), "a secret in Wallet.card,"),
        ({"keys": iter([SecretStr(SECRET)])}, "a secret in dict.keys,"),
        ([Placed(1), Placed(2)], "A list of Placed can't be one message"),
    ],
)
def test_secret_or_list_of_models_is_refused_without_quoting_it(payload: Any, error: str) -> None:
    with MemoryBroker() as broker, pytest.raises(BadMessageError) as caught:
        publish(payload, "jobs")

    assert error in str(caught.value)
    assert SECRET not in str(caught.value)
    assert not broker.published()


@pytest.mark.parametrize(
    "payload",
    [
        job(Revealed, SECRET),
        job(tuple[Revealed, str], (SECRET, RULER)),
        {"text": RULER},
        {"card": "****"},
        {"log": "<unprintable Decimal object>"},
        job(Annotated[Card, PlainSerializer(Card.get_secret_value, when_used="json")], SECRET),
        job(set[Tag], {Tag(name="a")}),
        job(tuple[UUID, Decimal, date, timedelta], (UUID(int=1), "0.10", "2026-01-01", 1.5)),
        job(tuple[Color, Size, Path, AnyUrl, bytes], (1, "small", "/a", "https://a.b", b"a")),
        job(dict[int, set[str]], {1: {"a", "b"}}),
        job(list[Item | None], [Item(id=1), None]),
        job(datetime, NOON),
        job(str, "", Field("", exclude=True)),
        job(int, 2**70, Field(alias="v")),
        Open.model_validate({"more": [1]}),
        Measured(inf),
        Measured(1),
        {"size": Size.SMALL, "nested": [{"a": None, "b": 0.1, "c": True}]},
    ],
)
def test_payload_that_json_can_carry_arrives_equal(payload: Any) -> None:
    assert sent_and_read(payload) == payload


def test_decimal_whose_writing_is_interrupted_is_not_published(monkeypatch):
    ignored = []
    monkeypatch.setattr("sys.unraisablehook", ignored.append)

    class Interrupted(Decimal):
        def __str__(self):
            if not ignored:
                raise TimeoutError  # as a signal handler can inside str()
            return super().__str__()

    with MemoryBroker() as broker, pytest.raises(BadMessageError, match="interrupted"):
        publish({"price": Interrupted("1.10")}, "jobs")
    assert not broker.published()


def test_tuple_and_list_are_both_a_json_array() -> None:
    assert sent_and_read({"pair": (1, 2)}) == {"pair": [1, 2]}
    assert sent_and_read([{"id": 1}], tuple[Placed, ...]) == (Placed(1),)


@pytest.mark.needs("broker")
def test_uuid_model_dump_and_computed_field_arrive(harness: WorkerHarness) -> None:
    with Publisher(harness.broker.url()) as publisher:
        publisher.publish({"id": UUID(int=1)}, harness.queue)
        publisher.publish(Order().model_dump(), harness.queue)
        publisher.publish(Order(), harness.queue)

    bare, dumped, model = (json.loads(body) for _, body in harness.fetch(harness.queue))
    assert bare == {"id": ONE}
    assert dumped == model == {"id": ONE, "cents": 250, "euros": 2.5}


@pytest.mark.parametrize(
    ("payload", "written"),
    [
        ({"at": NOON, "price": Decimal("0.10")}, {"at": "2026-01-01T12:00:00Z", "price": "0.10"}),
        ({"ids": {1}, 2: Color.RED}, {"ids": [1], "2": 1}),
        ({"jobs": [Placed(1), Item(id=2)]}, {"jobs": [{"id": 1}, {"id": 2}]}),
        (job(int, 1, Field(serialization_alias="v")), {"v": 1}),
        (job(Item, Gift(id=1, note="lost")), {"value": {"id": 1}}),
        ({RULER: job(SecretStr, SECRET, Field(exclude=True))}, {RULER: {}}),
    ],
)
def test_payload_is_sent_as_pydantic_writes_it(payload: Any, written: object) -> None:
    assert json.loads(encode_message(payload, "a-1").body) == written


@pytest.mark.parametrize(
    ("given", "detail"),
    [
        (3, "A message's body can't be of type int. Publish a"),
        (None, "A message's body can't be of type NoneType. Publish a"),
        (Publishing(3), "A message's body can't be of type int. Publish a"),
        (
            "\ud800",
            "The body can't be encoded as UTF-8 ('utf-8' codec can't encode character '\\ud800'",
        ),
        (Publishing("", ""), "The id is empty"),
        (
            Publishing("", "\u00e9" * 128),
            f"The id that starts with '{'é' * 40}' takes 256 bytes. Shorten it to at most 255",
        ),
        (Publishing("", 7), "The id is of type int, but it must be a str"),
        (Publishing("", content_type=""), "The content_type is empty"),
        (Publishing("", headers=[1]), "The headers are of type list. Pass a dict"),
        (Publishing("", headers={1: 2}), "The header name 1 is of type int"),
        (
            Publishing("", headers={"n" * 256: 2}),
            f"The header name that starts with '{'n' * 40}' takes 256 bytes",
        ),
        (Publishing("", headers={"n": {1}}), "The header value {1} is of type set, which AMQP"),
        (Publishing("", headers={"n": 1 << 70}), "The headers can't be encoded ("),
        (Publishing("", headers={"n": "x" * 140_000}), "The headers take 140"),
    ],
)
def test_invalid_message_is_refused_with_its_whole_list(given: Any, detail: str) -> None:
    with MemoryBroker() as broker, pytest.raises(BadMessageError) as caught:
        publish_many(["valid", given], "jobs")

    assert str(caught.value).startswith(detail)
    assert not broker.published()


@pytest.mark.parametrize("body", [bytearray(b"a"), memoryview(b"a")])
def test_bytearray_and_memoryview_are_accepted_as_body(body: object) -> None:
    assert encode_message(body, "a-1").body == b"a"
