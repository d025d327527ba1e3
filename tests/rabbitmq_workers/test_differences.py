"""`send` delivers the values that it was given, or raises TypeError and sends nothing."""

import random
from collections.abc import Callable
from dataclasses import dataclass, make_dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum
from functools import partial
from math import inf, isnan, nan
from pathlib import Path
from typing import Annotated, Any, Literal, NamedTuple, NewType, Self
from uuid import UUID
from zoneinfo import ZoneInfo

import pytest
from pydantic import (
    AfterValidator,
    BaseModel,
    ConfigDict,
    Field,
    HttpUrl,
    PrivateAttr,
    RootModel,
    computed_field,
    create_model,
    field_serializer,
    field_validator,
    model_validator,
)
from typing_extensions import TypedDict

from rabbitmq_workers import App
from rabbitmq_workers.testing import MemoryBroker

Tidy = Annotated[str, AfterValidator(str.strip)]
Cents = Annotated[int, AfterValidator(lambda euros: euros * 100)]
DAY = date(2026, 12, 31)
REPEATED_HOUR = datetime(2026, 10, 25, 2, 30, fold=1, tzinfo=ZoneInfo("Europe/Berlin"))


class Charge(BaseModel, frozen=True):
    cents: int


class Refund(BaseModel, frozen=True):
    cents: int


class CheckedCharge(Charge, frozen=True):
    pass


class Tip(Charge, frozen=True):
    note: str


class Waived(Charge, frozen=True):
    is_waived: bool = True


ChargeId = NewType("ChargeId", Charge)
RefundId = NewType("RefundId", Refund)
ByCents = Annotated[list[Charge], AfterValidator(partial(sorted, key=lambda each: each.cents))]


class Cart(BaseModel):
    email: str = ""
    prices: list[int] = []
    total: int = 0

    @field_validator("email")
    @classmethod
    def lower(cls, email: str) -> str:
        return email.lower()

    @model_validator(mode="after")
    def add_up(self) -> Self:
        self.total = sum(self.prices)
        return self


class Due(BaseModel):
    day: date

    @field_serializer("day")
    def write(self, day: date) -> str:
        return f"{day:%d.%m.%Y}"


class Cat(BaseModel):
    kind: Literal["cat"] = "cat"


class Dog(BaseModel):
    kind: Literal["dog"] = "dog"


class Cleanup(BaseModel):
    dry_run: bool = Field(default=False, serialization_alias="dryRun")


class Aliased(BaseModel):
    dry_run: bool = Field(default=False, alias="dryRun")


class Private(BaseModel):
    model_config = ConfigDict(extra="allow")
    cents: int
    _seen: object = PrivateAttr(default_factory=object)

    @computed_field
    def euros(self) -> float:
        return self.cents / 100


class Box[T](BaseModel):
    content: T


class Entry(TypedDict):
    payment: Charge | Refund


class Pair(NamedTuple):
    id: int
    payment: Charge | Refund


@dataclass
class Price:
    cents: int

    def __post_init__(self) -> None:
        self.cents *= 100


@dataclass
class Point:
    x: int


@dataclass
class Label:
    text: Tidy


class Link(BaseModel):
    url: HttpUrl = "https://example.com"


class Color(Enum):
    RED = 1


def model(annotation: Any, value: object, info: Any = ...) -> tuple[Any, Any]:
    """Return a model with the one field `value`, and an instance of it."""
    job = create_model("Job", value=(annotation, info))
    return job, job(value=value)


def deliver(annotation: Any, argument: object) -> Any:
    """Return what a task with this annotation gets. A `send` that raises must send nothing."""
    received = []

    def keep(job: object) -> None:
        received.append(job)

    keep.__annotations__["job"] = annotation
    app = App()
    task: Any = app.task("jobs")(keep)

    with MemoryBroker(app) as broker:
        try:
            task.send(argument)
        except TypeError:
            assert not broker.published()
            raise
    return received[0]


@pytest.mark.parametrize(
    ("annotation", "argument", "error"),
    [
        (
            Charge | Refund,
            Refund(cents=50),
            "job would arrive as Charge instead of Refund.*discrim",
        ),
        (list[Charge] | list[Refund], [Refund(cents=50)], "job.0 would arrive as Charge"),
        (set[Charge | Refund], {Refund(cents=50)}, r"job\.\* would arrive as Charge"),
        (Entry, {"payment": Refund(cents=50)}, "job.payment would arrive as Charge"),
        (Pair, Pair(1, Refund(cents=50)), "job.1 would arrive as Charge"),
        (Box[Charge | Refund], {"content": Refund(cents=50)}, "job.content would arrive as Charge"),
        (RootModel[list[Charge | Refund]], [Refund(cents=50)], "job.root.0 would arrive as Charge"),
        (Waived | Charge, Charge(cents=50), "job would arrive as Waived instead of Charge"),
        (ChargeId | RefundId, Refund(cents=50), "job would arrive as Charge instead of Refund"),
        (Aliased, {"dry_run": True}, "job.dry_run would arrive with another value.*alias"),
        (Decimal | str, "007", "job would arrive as Decimal instead of str"),
        (Charge | dict[str, int], {"cents": 1, "tax": 2}, "job would arrive as Charge"),
        (str | date, DAY, "job would arrive as str instead of date"),
        (*model(str | date, DAY), "job.value would arrive as str instead of date"),
        (Cleanup, Cleanup(dry_run=True), "job.dry_run would arrive with another value.*alias"),
        (*model(int, 7, Field(0, exclude=True)), "job.value would arrive with another value"),
        (*model(Cents, 5), "job.value would arrive with another value.*validator"),
        (*model(set[Cents], {5, 6}), r"job.value\.\* would arrive with another value"),
        (*model(dict[Cents, int], {5: 1}), "A key of job.value would arrive with another value"),
        (Price, Price(5), "job.cents would arrive with another value"),
        (list[Charge], [Tip(cents=1, note="a")], "job.0.note wouldn't arrive.*Charge instead of"),
        (*model(list[Charge], [Tip(cents=1, note="a")]), "job.value.0.note wouldn't arrive"),
        (*model(float | None, inf), "job.value would arrive with another value.*inf_nan"),
        (*model(dict, {"score": nan}), "job.value.score would arrive with another value.*inf_nan"),
        (dict, model(float, inf)[1], "job.value would arrive with another value"),
        (dict, {7: "a", "7": "b"}, "The key 7 of job wouldn't arrive"),
        (dict, {7: 3}, r"The key 7 of job wouldn't arrive as it is.*dict\[int, str\]"),
        (dict[str, Any], {"by": [{None: 3}]}, "The key None of job.by.0 wouldn't"),
        (dict[int, str], {7: "a", "7": "b"}, "The key '7' of job wouldn't"),
        (Entry, {"payment": Charge(cents=1), "note": "a"}, "The key 'note' of job wouldn't"),
    ],
)
def test_argument_that_would_arrive_changed_is_refused_with_its_path(
    annotation: Any, argument: object, error: str
) -> None:
    with pytest.raises(TypeError, match=error):
        deliver(annotation, argument)


def test_refusal_quotes_no_value() -> None:
    with pytest.raises(TypeError) as caught:
        deliver(*model(str, "hunter2", Field("", exclude=True)))
    assert "hunter2" not in str(caught.value)


@pytest.mark.parametrize(
    ("annotation", "argument", "expected"),
    [
        (list[int], (1, 2), [1, 2]),
        (list[int], (number for number in (1, 2)), [1, 2]),
        (list[date], {DAY}, [DAY]),
        (set[int], [2, 1, 2], {1, 2}),
        (set[Charge], [{"cents": 1}, {"cents": "2"}], {Charge(cents=1), Charge(cents=2)}),
        (int, "7", 7),
        (int | None, "7", 7),
        (str, UUID(int=1), str(UUID(int=1))),
        (Tidy, " a ", "a"),
        (Cents, 5, 500),
        (Charge, {"cents": 50}, Charge(cents=50)),
        (Box[Cents], {"content": 5}, Box[Cents](content=5)),
        (Box[int], Box(content=1), Box[int](content=1)),
        (Box[Tidy], Box[Tidy](content=" a "), Box[Tidy](content="a")),
        (RootModel[list[int]], (1, 2), RootModel[list[int]]([1, 2])),
        (Charge, CheckedCharge(cents=50), Charge(cents=50)),
        (Charge | Refund, Charge(cents=50), Charge(cents=50)),
        (Annotated[Cat | Dog, Field(discriminator="kind")], Dog(), Dog()),
        (Cleanup, Cleanup(), Cleanup()),
        (Aliased, Aliased(dryRun=True), Aliased(dryRun=True)),
        (Aliased, {"dryRun": True}, Aliased(dryRun=True)),
        (Point, Point("7"), Point(7)),
        (Label, Label(" a "), Label("a")),
        (Link, Link(), Link(url=HttpUrl("https://example.com"))),
        (str | Path, Path("a"), "a"),
        (UUID | str, str(UUID(int=1)), UUID(int=1)),
        (list[int] | tuple[int, ...], (1, 2), [1, 2]),
        (list[int] | set[int], {1}, [1]),
        (Charge | dict[str, int], {"cents": 1}, Charge(cents=1)),
        (Cart, Cart().model_copy(update={"email": "A@b.c"}), Cart(email="a@b.c")),
        (Cart, Cart().model_copy(update={"prices": [1, 2]}), Cart(prices=[1, 2])),
        (ByCents, [Charge(cents=2), Charge(cents=1)], [Charge(cents=1), Charge(cents=2)]),
        (dict, {"due": Due(day=DAY)}, {"due": {"day": "31.12.2026"}}),
        (float | None, inf, inf),
        (dict[int, str], {7: "a"}, {7: "a"}),
        (dict[int, date], {"7": "2026-12-31"}, {7: DAY}),
        (dict, {"due": DAY, "color": Color.RED}, {"due": "2026-12-31", "color": 1}),
        (dict, {DAY: (1, 2)}, {"2026-12-31": [1, 2]}),
        (dict, {"job": Aliased(dryRun=True)}, {"job": {"dryRun": True}}),
        (Box[dict[str, Any]], Box(content={"on": {DAY}}), Box(content={"on": ["2026-12-31"]})),
    ],
)
def test_ordinary_conversion_is_sent(annotation: Any, argument: object, expected: object) -> None:
    assert deliver(annotation, argument) == expected


def test_value_that_is_unequal_to_its_own_copy_is_sent() -> None:
    assert isnan(deliver(float, nan))
    assert deliver(Private, Private.model_validate({"cents": 5, "more": DAY})).cents == 5
    assert deliver(*model(datetime, REPEATED_HOUR)).value.timestamp() == REPEATED_HOUR.timestamp()


class Sample(NamedTuple):
    """A generated annotation, and a function that makes its values."""

    annotation: Any
    make: Callable[[], Any]


def generate(rng: random.Random, depth: int, flaws: bool) -> Sample:
    """Return a random annotation. With `flaws`, some of its values can't survive JSON."""
    number = partial(rng.randrange, -1000, 1000)
    hashables = [
        Sample(int, number),
        Sample(str, lambda: rng.choice(["", "7", "null", "Grüße", str(number())])),
        Sample(date, lambda: DAY + timedelta(number())),
        Sample(UUID, lambda: UUID(int=rng.getrandbits(128))),
    ]
    leaves = [
        *hashables,
        Sample(float, rng.random),
        Sample(Decimal, lambda: Decimal(number()) / 100),
        Sample(datetime, lambda: datetime.fromtimestamp(rng.random() * 2e9, UTC)),
        Sample(Color, lambda: Color.RED),
        Sample(Aliased, lambda: Aliased(dryRun=True)),
        Sample(Cat | Dog, lambda: rng.choice([Cat(), Dog()])),
    ]
    flawed = [
        Sample(Charge | Refund, lambda: rng.choice([Charge, Refund])(cents=number())),
        Sample(Charge, lambda: rng.choice([Charge(cents=1), Tip(cents=1, note="a")])),
        Sample(Cleanup, lambda: Cleanup(dry_run=rng.random() < 0.5)),
        Sample(Price, lambda: Price(rng.randrange(2))),
        Sample(str | date, lambda: rng.choice(["a", DAY])),
        Sample(float | None, lambda: rng.choice([1.5, inf])),
        Sample(dict, lambda: {rng.choice([7, "7"]): 3}),
    ]
    if not depth:
        return rng.choice(flawed if flaws else leaves)

    inner, key = generate(rng, depth - 1, flaws), rng.choice(hashables)
    item, keys = inner.annotation, key.annotation
    job = create_model("Job", value=(item, ...))
    record = make_dataclass("Record", [("value", item)])

    def some(make: Callable[[], Any]) -> list[Any]:
        return [make() for _ in range(rng.randrange(4))]

    return rng.choice(
        [
            Sample(list[item], lambda: some(inner.make)),
            Sample(item | None, lambda: rng.choice([None, inner.make()])),
            Sample(
                tuple[set[keys], item],
                lambda: (set(some(key.make)), inner.make()),
            ),
            Sample(
                dict[keys, item],
                lambda: {each: inner.make() for each in some(key.make)},
            ),
            Sample(job, lambda: job.model_construct(value=inner.make())),
            Sample(record, lambda: record(inner.make())),
        ]
    )


@pytest.mark.parametrize("flaws", [False, True])
def test_generated_argument_arrives_equal_or_is_refused_for_a_flaw(flaws: bool) -> None:
    rng = random.Random(0)  # noqa: S311
    refused = 0
    for _ in range(200):
        annotation, make = generate(rng, rng.randrange(4), flaws)
        # The private attribute makes the two boxes unequal, so `send` has to look inside.
        box = create_model("Outer", __base__=Private, value=(annotation, ...))
        argument: Any = box.model_construct(cents=1, value=make())
        try:
            assert deliver(box, argument).value == argument.value
        except TypeError:
            refused += 1

    assert 40 < refused < 160 if flaws else refused == 0
