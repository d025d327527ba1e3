"""`send` delivers the values that it was given, or raises TypeError and sends nothing."""

import random
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, is_dataclass, make_dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum, StrEnum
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
    PlainSerializer,
    PrivateAttr,
    RootModel,
    computed_field,
    create_model,
    field_serializer,
    field_validator,
    model_serializer,
    model_validator,
)
from typing_extensions import TypedDict

from rabbitmq_workers import App
from rabbitmq_workers.testing import MemoryBroker

Tidy = Annotated[str, AfterValidator(str.strip)]
Cents = Annotated[int, AfterValidator(lambda euros: euros * 100)]
Unique = Annotated[list[int], AfterValidator(lambda ids: list(set(ids)))]
Rounded = Annotated[float, PlainSerializer(round)]
Sorted = Annotated[list[str], PlainSerializer(lambda tags: sorted(tags))]
Masked = Annotated[str, PlainSerializer(lambda number: number[-4:].rjust(len(number), "*"))]
FileName = Annotated[Path, PlainSerializer(lambda path: path.name)]
NUMBER = "4242424242424242"
DAY = date(2026, 12, 31)
PRICE = Decimal("1.10")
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


class Card(BaseModel):
    number: str

    @field_serializer("number")
    def mask(self, number: str) -> str:
        return number[-4:].rjust(len(number), "*")


class Purge(BaseModel):
    dry_run: bool = False

    @model_validator(mode="after")
    def normalize(self) -> Self:
        self.dry_run = bool(self.dry_run)
        return self

    @model_serializer(mode="wrap")
    def omit(self, write: Any) -> Any:
        written = write(self)
        del written["dry_run"]
        return written


class Patch(BaseModel):
    email: str | None = None
    is_active: bool = True
    tags: list[str] = []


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


class Size(StrEnum):
    SMALL = "small"


class Event(BaseModel):
    at: datetime

    @field_serializer("at")
    def write(self, at: datetime) -> str:
        return at.isoformat(timespec="seconds")


class Amount(BaseModel):
    cents: int

    @model_validator(mode="after")
    def convert(self) -> Self:
        self.cents *= 100
        return self


class Line(BaseModel):
    quantity: int = Field(1, validation_alias="qty")
    details: dict = Field({}, alias="more")

    @model_validator(mode="after")
    def at_least_one(self) -> Self:
        self.quantity = max(self.quantity, 1)
        return self


@dataclass
class Note:
    text: Tidy = ""
    views: int = field(default=0, init=False)


@dataclass
class Crate[T]:
    content: T


class Tensor:
    def __eq__(self, other):
        raise RuntimeError("The truth value is ambiguous.")

    __hash__ = None


def viewed(note):
    note.views = 3
    return note


def nest(value, depth):
    return nest([value, 1], depth - 1) if depth else value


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
        (Card, Card(number=NUMBER), "job.number would arrive with another value.*serializer"),
        (*model(Masked, NUMBER), "job.value would arrive with another value.*serializer"),
        (*model(list[Masked], [NUMBER]), "job.value would arrive with another value"),
        (*model(dict[int, Masked], {1: NUMBER}), "job.value would arrive with another value"),
        (*model(Crate[Masked], Crate(NUMBER)), "job.value would arrive with another value"),
        (*model(dict[Masked, int], {NUMBER: 1}), "job.value would arrive with another value"),
        (*model(FileName, Path("/a/b")), "job.value would arrive with another value"),
        (RootModel[Masked], RootModel[Masked](NUMBER), "job.root would arrive with another value"),
        (Purge, Purge(dry_run=True), "job.dry_run would arrive with another value.*serializer"),
        (list[Purge], [Purge(dry_run=True)], "job.0.dry_run would arrive with another value"),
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
        (dict, {"price": PRICE}, r"job.price would arrive as str instead.*dict\[str, Decimal\]"),
        (dict, {"due": DAY}, "job.due would arrive as str instead of date"),
        (dict, {"color": Color.RED}, "job.color would arrive as int instead of Color"),
        (dict, {"due": Due(day=DAY)}, "job.due would arrive as dict instead of Due"),
        (dict, {"job": Aliased(dryRun=True)}, "job.job would arrive as dict instead of Aliased"),
        (dict, {DAY: (1, 2)}, r"The key datetime.date\(2026, 12, 31\) of job wouldn't"),
        (dict, {"pair": Pair(1, None)}, "job.pair would arrive as list instead of Pair"),
        (dict, model(date, DAY)[1], "job.value would arrive as str instead of date"),
        (Box[dict[str, Any]], Box(content={"on": {DAY}}), "job.content.on would arrive as list"),
        (Private, Private(cents=5, more=DAY), "job.more would arrive as str instead of date"),
        (Private, {"cents": 5, "more": DAY}, "job.more would arrive as str instead of date"),
        (Line, {"more": {"due": DAY}}, "job.details.due would arrive as str"),
        (Any, b"text", "job would arrive as str instead of bytes"),
        (list, [1, [str(PRICE), PRICE]], "job.1.1 would arrive as str instead of Decimal"),
        (list, (each for each in [PRICE]), "job.0 would arrive as str"),
        (list, nest(PRICE, 60), "would arrive as str"),
        (dict[str, list], {"a": iter([PRICE])}, "job.a is an iterator.*list"),
        (Iterable[dict], [{"due": DAY}], "job.0.due would arrive as str"),
        (Sequence[object], [DAY], "job.0 would arrive as str"),
        (set, {DAY}, r"job\.\* would arrive as str"),
        (tuple[date, Any], (DAY, DAY), "job.1 would arrive as str"),
        (Crate, Crate(DAY), "job.content would arrive as str"),
        (Crate[Cents], Crate(5), "job.content would arrive with another value"),
        (dict[str | date, int], {DAY: 1}, "A key of job would arrive as str instead of date"),
        (*model(list[Cents], [1, 100]), "job.value.0 would arrive with another value"),
        (Note, viewed(Note()), "job.views would arrive with another value"),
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
        (Line, Line(qty=7), Line(qty=7)),
        (Card, Card(number="4242"), Card(number="4242")),
        (Purge, Purge(), Purge()),
        (Aliased, Aliased(dryRun=True), Aliased(dryRun=True)),
        (Aliased, {"dryRun": True}, Aliased(dryRun=True)),
        (Point, Point("7"), Point(7)),
        (Label, Label(" a "), Label("a")),
        (Link, Link(), Link()),
        (Link, Link.model_construct(url="https://example.com"), Link(url="https://example.com")),
        (str | Path, Path("a"), "a"),
        (UUID | str, str(UUID(int=1)), UUID(int=1)),
        (list[int] | tuple[int, ...], (1, 2), [1, 2]),
        (list[int] | set[int], {1}, [1]),
        (Charge | dict[str, int], {"cents": 1}, Charge(cents=1)),
        (Cart, Cart().model_copy(update={"email": "A@b.c"}), Cart(email="a@b.c")),
        (Cart, Cart().model_copy(update={"prices": [1, 2]}), Cart(prices=[1, 2])),
        (ByCents, [Charge(cents=2), Charge(cents=1)], [Charge(cents=1), Charge(cents=2)]),
        (float | None, inf, inf),
        (dict[int, str], {7: "a"}, {7: "a"}),
        (dict[int, date], {"7": "2026-12-31"}, {7: DAY}),
        (dict[str, Decimal], {"price": PRICE}, {"price": PRICE}),
        (dict[str, int], {UUID(int=1): 1}, {str(UUID(int=1)): 1}),
        (dict, {"size": Size.SMALL, "pair": (1, 2)}, {"size": "small", "pair": [1, 2]}),
        (dict, {Size.SMALL: Counter("aa"), "a": ()}, {"small": {"a": 2}, "a": []}),
        (dict, Aliased(dryRun=True), {"dryRun": True}),
        (dict, model(date, DAY)[1].model_dump(mode="json"), {"value": "2026-12-31"}),
        (list, (each for each in (1, 2)), [1, 2]),
        (dict[str, list[int]], {"a": iter([1])}, {"a": [1]}),
        (list[str] | dict, [Path("a")], ["a"]),
        (Counter[date], {"2026-12-31": "1"}, {DAY: 1}),
        (Note, Note(" "), Note("")),
        (Line, {"qty": "7", "unknown": DAY}, Line(qty=7)),
        (Event, Event(at="2026-01-01T12:00:00.5Z"), Event(at="2026-01-01T12:00:00Z")),
        (Annotated[Any, AfterValidator(Decimal)], "1.10", PRICE),
        (
            Annotated[list[dict], AfterValidator(lambda rows: rows[:0:-1])],
            [{"a": 1}, {"b": 1}, {"c": 1}],
            [{"c": 1}, {"b": 1}],
        ),
    ],
)
def test_ordinary_conversion_is_sent(annotation: Any, argument: object, expected: object) -> None:
    assert deliver(annotation, argument) == expected


def test_value_that_is_unequal_to_its_own_copy_is_sent() -> None:
    assert isnan(deliver(float, nan))
    assert deliver(Private, Private.model_validate({"cents": 5, "more": 1})).cents == 5
    assert list(deliver(*model(Iterable[int], [1, 2])).value) == [1, 2]
    tensor = Annotated[Any, PlainSerializer(lambda _: 1), AfterValidator(lambda _: Tensor())]
    assert isinstance(deliver(*model(tensor, 1)).value, Tensor)
    assert deliver(*model(datetime, REPEATED_HOUR)).value.timestamp() == REPEATED_HOUR.timestamp()


def test_model_may_reorder_or_round_its_values() -> None:
    assert sorted(deliver(*model(Unique, [3, 11])).value) == [3, 11]
    assert deliver(*model(Rounded, 0.1, 0.0)).value == 0
    assert deliver(*model(Sorted, ["b", "a"])).value == ["a", "b"]


def test_validator_that_converts_is_refused_and_never_runs_on_the_callers_object() -> None:
    order = create_model("Order", price=(Amount, ...))
    sent = order.model_construct(price=Amount(cents=5))

    with pytest.raises(TypeError, match=r"job\.price\.cents would arrive with another value"):
        deliver(order, sent)
    assert sent.price.cents == 500

    assert deliver(order, {"price": {"cents": 5}}).price.cents == 500


class Sample(NamedTuple):
    """A generated annotation, and a function that makes its values."""

    annotation: Any
    make: Callable[[], Any]


class AnyOrder(list):
    """A list that equals each list with the same items, once a test has its result."""

    ignores_order = False
    __hash__ = None

    def __eq__(self, other):
        if not self.ignores_order:
            return super().__eq__(other)
        return len(self) == len(other) and all(item in self for item in other)


def generate(rng: random.Random, depth: int, flaws: bool) -> Sample:
    """Return a random annotation. With `flaws`, some of its values can't survive JSON."""
    number = partial(rng.randrange, -1000, 1000)
    changes = [("email", None), ("is_active", True), ("tags", ["a"])]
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
        Sample(Cleanup, lambda: Cleanup(dry_run=rng.random() < 0.5)),
        *[Sample(Patch, lambda: Patch(**dict(rng.sample(changes, rng.randrange(3)))))] * 4,
        Sample(Cat | Dog, lambda: rng.choice([Cat(), Dog()])),
        Sample(rng.choice([list, Any]), lambda: [number(), {"a": [None, Size.SMALL]}]),
        Sample(dict, lambda: {"a": rng.choice([1.5, "7", Counter("aa")])}),
    ]
    flawed = [
        Sample(Charge | Refund, lambda: rng.choice([Charge, Refund])(cents=number())),
        Sample(Charge, lambda: rng.choice([Charge(cents=1), Tip(cents=1, note="a")])),
        Sample(Purge, lambda: Purge(dry_run=rng.random() < 0.5)),
        Sample(Card, lambda: Card(number=rng.choice(["4242", NUMBER]))),
        Sample(Price, lambda: Price(rng.randrange(2))),
        Sample(str | date, lambda: rng.choice(["a", DAY])),
        Sample(float | None, lambda: rng.choice([1.5, inf])),
        Sample(dict, lambda: {rng.choice([7, "7"]): 3}),
        Sample(Any, lambda: rng.choice(leaves).make()),
        Sample(list, lambda: [1, {"a": rng.choice(leaves).make()}]),
        Sample(dict, lambda: {rng.choice(hashables).make(): [rng.choice(leaves).make()]}),
    ]
    if not depth:
        return rng.choice(flawed if flaws else leaves)

    inner, key = generate(rng, depth - 1, flaws), rng.choice(hashables)
    item, keys = inner.annotation, key.annotation
    job = create_model("Job", value=(item, ...))
    record = make_dataclass("Record", [("value", item)])

    def shuffle(items: list[Any]) -> list[Any]:
        return AnyOrder(rng.sample(items, len(items)))

    def some(make: Callable[[], Any]) -> list[Any]:
        return [make() for _ in range(rng.randrange(4))]

    return rng.choice(
        [
            Sample(list[item], lambda: some(inner.make)),
            Sample(Annotated[list[item], AfterValidator(shuffle)], lambda: some(inner.make)),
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


def find_set_fields(value: Any) -> Counter[Any]:
    """Count the set fields of each model in a value, apart from the discriminator `kind`."""
    found: Counter[Any] = Counter()
    if isinstance(value, BaseModel):
        found[type(value), frozenset(value.model_fields_set - {"kind"})] += 1
    if isinstance(value, BaseModel) or is_dataclass(value):
        value = vars(value)
    if isinstance(value, dict):
        value = list(value.values())
    return sum(map(find_set_fields, value), found) if isinstance(value, list | tuple) else found


@pytest.mark.parametrize("flaws", [False, True])
def test_generated_argument_arrives_equal_or_is_refused_for_a_flaw(flaws, monkeypatch) -> None:
    rng = random.Random(0)  # noqa: S311
    refused = 0
    for _ in range(200):
        annotation, make = generate(rng, rng.randrange(4), flaws)
        # The private attribute makes the two boxes unequal, so `send` has to look inside.
        box = create_model("Outer", __base__=Private, value=(annotation, ...))
        argument: Any = box.model_construct(cents=1, value=make())
        try:
            received = deliver(box, argument)
        except TypeError:
            refused += 1
            continue

        with monkeypatch.context() as patch:
            patch.setattr(AnyOrder, "ignores_order", True)
            assert received.value == argument.value
        assert find_set_fields(received.value) == find_set_fields(argument.value)

    assert 40 < refused < 160 if flaws else refused == 0
