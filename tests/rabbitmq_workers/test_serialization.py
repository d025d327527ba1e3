"""A payload arrives unchanged, or `publish` refuses it."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum, StrEnum
from math import inf, isnan, nan
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any
from uuid import UUID
from zoneinfo import ZoneInfo

import pytest
from pydantic import (
    AfterValidator,
    AnyUrl,
    BaseModel,
    ConfigDict,
    Field,
    PlainSerializer,
    SecretBytes,
    SecretStr,
    create_model,
)

from rabbitmq_workers import BadMessageError, publish
from rabbitmq_workers.testing import MemoryBroker

if TYPE_CHECKING:
    from fractions import Fraction

SECRET = "s3cret"
NOON = datetime(2026, 1, 1, 12, tzinfo=UTC)
REPEATED_HOUR = datetime(2026, 10, 25, 2, 30, fold=1, tzinfo=ZoneInfo("Europe/Berlin"))
Revealed = Annotated[SecretStr, PlainSerializer(SecretStr.get_secret_value)]


class Color(Enum):
    RED = 1


class Size(StrEnum):
    SMALL = "small"


class Item(BaseModel):
    id: int


class Gift(Item):
    note: str


class Open(BaseModel):
    model_config = ConfigDict(extra="allow")


@dataclass
class Placed:
    id: int


@dataclass
class Cancelled:
    id: int


@dataclass
class Uncompared:
    extra: Any = field(compare=False)


@dataclass
class Measured:
    value: float


@dataclass
class Unresolved:
    share: Fraction


def job(annotation: Any, value: object, info: Any = ...) -> BaseModel:
    """Return a model with the one field `value`."""
    return create_model("Job", value=(annotation, info)).model_validate(
        {"value": value}, by_name=True
    )


def sent_and_read(payload: Any, annotation: Any = None) -> Any:
    with MemoryBroker() as broker:
        publish(payload, "jobs")
    return broker.published("jobs", annotation or type(payload))[0]


@pytest.mark.parametrize(
    ("payload", "error"),
    [
        (job(SecretStr, SECRET), "Job.value is a secret, and would arrive as asterisks"),
        (job(SecretBytes, SECRET), "Job.value is a secret"),
        (job(dict[str, list[SecretStr]], {"a": [SECRET]}), "Job.value.a.0 is a secret"),
        ({"login": job(SecretStr, SECRET)}, "dict.login would arrive as dict, not Job"),
        (job(list[SecretStr], [SECRET]), "Job.value.0 is a secret"),
        (job(float | None, inf), "Job.value would arrive as None"),
        (job(float, nan), "no handler could read this Job: value: Input should be a valid number"),
        (job(str, SECRET, Field("", exclude=True)), "Job.value would arrive with another value"),
        (job(str, SECRET, Field("", validation_alias="v")), "Job.value would arrive with another"),
        (job(Annotated[int, AfterValidator(lambda euros: euros * 100)], 3), "with another value"),
        (job(Item, Gift(id=1, note=SECRET)), "Job.value would arrive as Item, not Gift"),
        (job(Placed | Cancelled, Cancelled(1)), "Job.value would arrive as Placed, not Cancelled"),
        (job(Any, Decimal("0.1")), "Job.value would arrive as str, not Decimal"),
        (job(str | bytes, b"a"), "Job.value would arrive as str, not bytes"),
        (Open.model_validate({"at": NOON}), "Open.at would arrive as str, not datetime"),
        (Uncompared(NOON), "Uncompared.extra would arrive as str, not datetime"),
        (Placed("7"), "Placed.id would arrive as int, not str"),  # type: ignore[arg-type]
        (Placed(SECRET), "no handler could read this Placed: id: Input"),  # type: ignore[arg-type]
        (Unresolved(1), "name 'Fraction' is not defined"),  # type: ignore[arg-type]
        ({"at": NOON}, "dict.at would arrive as str, not datetime; convert it, or give it a field"),
        ({"ids": {1}}, "dict.ids would arrive as list, not set"),
        ({"by_id": {1: "a"}}, "dict.by_id has a key of type int, which would arrive as str"),
        ({"job": Placed(1)}, "dict.job would arrive as dict, not Placed"),
        ([Placed(1), Placed(2)], "a list has no type, so its Placed could reach another class's"),
    ],
)
def test_payload_that_would_arrive_altered_is_refused_without_quoting_it(
    payload: Any, error: str
) -> None:
    with MemoryBroker() as broker, pytest.raises(BadMessageError) as caught:
        publish(payload, "jobs")

    assert error in str(caught.value)
    assert SECRET not in str(caught.value)
    assert not broker.published()


@pytest.mark.parametrize(
    "payload",
    [
        job(Revealed, SECRET),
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


def test_values_that_never_equal_their_copy_are_not_refused() -> None:
    assert isnan(sent_and_read(Measured(nan)).value)
    assert sent_and_read(job(datetime, REPEATED_HOUR)).value == REPEATED_HOUR.astimezone(UTC)


def test_tuple_and_list_are_both_a_json_array() -> None:
    assert sent_and_read({"pair": (1, 2)}) == {"pair": [1, 2]}
    assert sent_and_read([{"id": 1}], tuple[Placed, ...]) == (Placed(1),)
