"""Aliases and generics behave like what they stand for, however the annotations are written."""

import sys
from datetime import date
from types import ModuleType

import pytest

from rabbitmq_workers import ConfigError, Message, Publishing, publish
from rabbitmq_workers.errors import UnknownTypeError
from rabbitmq_workers.testing import MemoryBroker

pytestmark = pytest.mark.filterwarnings("ignore:.*`ReadOnly` qualifier")

SHOP = """
from dataclasses import dataclass
from datetime import date
from typing import *
import typing_extensions
from pydantic import AfterValidator, BaseModel, Discriminator, Tag
from rabbitmq_workers import App, Message, message_type
lazy import no_such_package
lazy from no_such_package import Gone
lazy from fractions import Fraction, Missing

app = App()
got = []
V = TypeVar("V")

@dataclass
class Order:
    id: int

@dataclass
class Refund:
    id: int

@dataclass
class Box[T]:
    item: T

@dataclass
class OldBox(Generic[V]):
    item: V

@dataclass
class OrderBox(Box[Order]):
    item: Order

@dataclass
class RushOrder(Order):
    pass

class Envelope[T](BaseModel):
    data: T

class Page[T](BaseModel):
    items: list[T]
    box: Box[T] | None = None

class OldEnvelope(BaseModel, Generic[V]):
    data: V

class Parcel[T = Order](BaseModel):
    data: T

@message_type("letter")
class Letter[T](BaseModel):
    data: T

class Slot[T = str | date](TypedDict):
    at: T

class OldSlot(typing_extensions.TypedDict, Generic[V]):
    at: ReadOnly[V]

class Pair[T](NamedTuple):
    at: T

type Purchase = Order
type Same[T] = T
type Maybe[T] = T | None
type Many[T] = list[T]
type OrRefund[T] = T | Refund
type Either[A, B = Refund] = B | A
type Twice[A, B = A] = A | B
type Default[T = Order] = T | Refund
type Bound[T: Order] = T | Refund
type Noted[T] = Annotated[T, "note"]
type Wrapped[T] = Envelope[T]
type Tree[T] = T | list[Tree[T]]
type Quoted[T] = "T | Refund"
type Broken[T] = T | Nope
OldOrRefund = TypeAliasType("OldOrRefund", V | Refund, type_params=(V,))
NewOrder = NewType("NewOrder", Order)
"""
DAY = date(2026, 12, 31)


@pytest.fixture(params=["", "from __future__ import annotations"], ids=["deferred", "strings"])
def load(request, monkeypatch):
    """Return a function that imports the shop, with more source at its end."""

    def load(source):
        shop = ModuleType("shop")
        monkeypatch.setitem(sys.modules, "shop", shop)
        exec(compile(request.param + SHOP + source, "shop.py", "exec"), vars(shop))  # noqa: S102
        return shop

    return load


def consumer(annotation, name="handle", options=""):
    return (
        f"@app.consumer('q', {options})\n"
        f"def {name}(body: {annotation}): got.append(({name!r}, body))\n"
    )


def task(annotation):
    return f"@app.task('q')\ndef job(value: {annotation}): got.append(value)\n"


def evaluate(shop, source):
    return eval(source, vars(shop))  # noqa: S307


def deliver(shop, *bodies):
    """Return the class of each message's last error."""
    with MemoryBroker(shop.app, raise_errors=False) as broker:
        results = broker.deliver("q", bodies).results
    return [type(each.attempts[-1].error) for each in results if each.dead]


@pytest.mark.parametrize(
    "annotation",
    [
        "OrRefund[Order]",
        "'OrRefund[Order]'",
        "OrRefund['Order']",
        "OrRefund[Purchase]",
        "OrRefund[NewOrder]",
        "OldOrRefund[Order]",
        "Maybe[Maybe[OrRefund[Order]]]",
        "Either[Order]",
        "Either[Refund, Order]",
        "Twice[Order] | Refund",
        "Default",
        "Bound",
        "Noted[OrRefund[Order]]",
        "Tree[Order] | Refund",
        "Quoted[Order]",
    ],
)
def test_alias_of_a_union_delivers_the_class_that_was_sent(load, annotation):
    shop = load(consumer(annotation))

    assert not deliver(shop, shop.Refund(1), shop.Order(2))
    assert shop.got == [("handle", shop.Refund(1)), ("handle", shop.Order(2))]


@pytest.mark.parametrize("annotation", ["Maybe[Order]", "Same[Order]", "Noted[Purchase]"])
def test_alias_of_one_class_refuses_another(load, annotation):
    shop = load(consumer(annotation))

    assert deliver(shop, shop.Refund(1), shop.Order(2)) == [UnknownTypeError]
    assert shop.got == [("handle", shop.Order(2))]


@pytest.mark.parametrize("annotation", ["Many[OrRefund[Order]]", "Same[list[Default]]"])
def test_alias_of_a_list_takes_a_batch(load, annotation):
    shop = load(
        "@app.consumer('q', batch=2)\n"
        f"def handle(all: {annotation}, given: Many[Same[Message]]): got.extend([all, len(given)])"
    )

    assert not deliver(shop, shop.Refund(1), shop.Order(2))
    assert shop.got == [[shop.Refund(1), shop.Order(2)], 2]


def test_alias_of_text_or_of_the_message_is_not_read_as_json(load):
    shop = load("@app.consumer('q')\ndef f(a: Same[str], b: Maybe[Message]): got.append(b.body)")

    assert not deliver(shop, "hi")
    assert shop.got == [b"hi"]


@pytest.mark.parametrize("box", ["Box", "OldBox", "Slot", "OldSlot"])
def test_union_of_one_generic_class_is_refused(load, box):
    both = rf"shop\.{box}\[Order\] and shop\.{box}\[Refund\] both have the message type '{box}'"
    with pytest.raises(ConfigError, match=both + r"\. .*its own class"):
        MemoryBroker(load(consumer(f"{box}[Order] | Maybe[{box}[Refund]]")).app)


@pytest.mark.parametrize(
    "annotation",
    [
        "Box[Order] | Box[Purchase] | Refund",
        (
            "Annotated[Annotated[Box[Refund], Tag('r')] | Annotated[Box[Order], Tag('o')],"
            " Discriminator(lambda _: 'o')]"
        ),
    ],
)
def test_generic_class_may_repeat_if_that_leaves_no_doubt(load, annotation):
    shop = load(consumer(annotation))

    assert not deliver(shop, shop.Box(shop.Order(1)))
    assert shop.got == [("handle", shop.Box(shop.Order(1)))]


@pytest.mark.parametrize(
    ("annotation", "sent"),
    [
        ("Envelope[Order]", "Envelope"),
        ("Envelope[Order]", "Envelope[Order]"),
        ("Envelope[Order] | Refund", "Envelope"),
        ("Envelope[Purchase]", "Envelope[Purchase]"),
        ("Envelope[Purchase]", "Envelope[Order]"),
        ("Wrapped[Order]", "Envelope"),
        ("OldEnvelope[Order]", "OldEnvelope"),
        ("Letter[Order]", "Letter"),
        ("Parcel", "Parcel[Order]"),
    ],
)
def test_generic_model_arrives_with_or_without_its_arguments(load, annotation, sent):
    shop = load(consumer(annotation) + consumer("Order", "other"))

    assert not deliver(shop, evaluate(shop, sent)(data=shop.Order(1)))
    assert [(name, body.data) for name, body in shop.got] == [("handle", shop.Order(1))]


def test_published_finds_a_generic_model_without_its_arguments(load):
    shop = load("")

    with MemoryBroker() as broker:
        publish(shop.Envelope(data=shop.Order(1)), "q")
        publish(shop.Envelope[shop.Refund](data=shop.Refund(2)), "q")
        publish(shop.Envelope(data=shop.Refund(3)), "q")

    [envelope] = broker.published("q", model=shop.Envelope[shop.Order])
    assert envelope.data == shop.Order(1)


def test_generic_model_without_arguments_takes_any(load):
    shop = load(consumer("Envelope"))

    assert not deliver(shop, shop.Envelope[int](data=1))
    assert shop.got == [("handle", shop.Envelope(data=1))]


@pytest.mark.parametrize(
    ("annotations", "sent"),
    [
        (["Envelope[Order]"], "Envelope[Refund]"),
        (["Parcel"], "Parcel[Refund]"),
        (["Envelope[Order]", "Envelope[Refund]"], "Envelope"),
        (["Envelope[Order] | Envelope[Refund]"], "Envelope"),
    ],
)
def test_arguments_of_a_generic_model_are_never_guessed(load, annotations, sent):
    shop = load("".join(consumer(each, f"f{n}") for n, each in enumerate(annotations)))

    assert deliver(shop, evaluate(shop, sent)(data={"id": 1})) == [UnknownTypeError]


@pytest.mark.parametrize(
    ("annotation", "sent"),
    [
        ("Envelope[Order]", "Envelope(data=Refund(1))"),
        ("Envelope[Order | None] | Refund", "Envelope(data=Refund(1))"),
        ("Envelope[RushOrder]", "Envelope(data=Order(1))"),
        ("Envelope[list[Order]]", "Envelope(data=[Refund(1)])"),
        ("OldEnvelope[Purchase]", "OldEnvelope(data=Refund(1))"),
        ("Letter[Order]", "Letter(data=Refund(1))"),
        ("Page[Order]", "Page(items=[Refund(1), Refund(2)])"),
    ],
)
def test_generic_model_that_holds_another_class_is_a_dead_letter(load, annotation, sent):
    shop = load(consumer(annotation))

    with MemoryBroker(shop.app, raise_errors=False) as broker:
        publish(evaluate(shop, sent), "q")

    [result] = broker.consumed("q").results
    assert result.dead
    assert f"has the type {result.dead.type!r} with '" in str(result.attempts[-1].error)
    assert not shop.got


@pytest.mark.parametrize(
    ("handlers", "sent", "arrived"),
    [
        ([("Envelope[Order]",)], "Envelope(data=RushOrder(1))", "Envelope(data=Order(1))"),
        ([("Envelope[Order]",)], "Envelope(data={'id': 1})", "Envelope(data=Order(1))"),
        ([("Envelope[Order | Moment]",)], "Envelope(data=Moment(1))", None),
        ([("Envelope[OrRefund[Order]] | Order",)], "Envelope(data=Order(1))", None),
        ([("Envelope[Order]",), ("Envelope[Refund]", "other")], "Envelope(data=Refund(1))", None),
        ([("Envelope[list[Order]]",)], "Envelope(data=[Order(1)])", None),
        ([("Envelope[Box[Order]]",)], "Envelope(data=Box(Order(1)))", None),
        ([("Envelope[Envelope[int]]",)], "Envelope(data=Envelope(data=1))", None),
        ([("Page[Order]",)], "Page(items=[], box=Box(Order(1)))", None),
        ([("Page[Order | Moment]",)], "Page(items=[Moment(1)], box=Box(Order(1)))", None),
        ([("Envelope",)], "Envelope(data=Refund(1))", "Envelope(data={'id': 1})"),
        ([("Envelope[dict]",)], "Envelope(data=Refund(1))", "Envelope(data={'id': 1})"),
        ([("Envelope[Slot[int]]",)], "Envelope(data=Moment(1))", "Envelope(data={'at': 1})"),
        (
            [("Envelope[Order]", "handle", "type='Envelope'")],
            "Envelope(data=Refund(1))",
            "Envelope(data=Order(1))",
        ),
    ],
)
def test_generic_model_reaches_a_handler_that_takes_what_it_holds(load, handlers, sent, arrived):
    moment = "@dataclass\nclass Moment:\n    at: int\n"
    shop = load(moment + "".join(consumer(*each) for each in handlers))

    assert not deliver(shop, evaluate(shop, sent))
    assert [body for _, body in shop.got] == [evaluate(shop, arrived or sent)]


@pytest.mark.parametrize("header", [None, "Refund", 7, []])
def test_generic_model_without_a_valid_header_is_read_as_the_annotation_says(load, header):
    shop = load(consumer("Envelope[Order]"))
    message = Message(b'{"data": {"id": 1}}', headers=header and {"x-holds": header})
    message.properties.type = "Envelope"

    assert not deliver(shop, message)
    assert shop.got == [("handle", shop.Envelope(data=shop.Order(1)))]


def test_header_of_a_generic_model_follows_the_body_when_a_handler_forwards(load):
    shop = load("")

    with MemoryBroker() as broker:
        publish(shop.Envelope(data=shop.Refund(1)), "first", headers={"shop": "north"})
        [first] = broker.published("first")
        publish(first, "same")
        publish(shop.Envelope(data={"id": 2}), "other", headers=first.headers)

    assert first.type == "Envelope"
    assert [each.headers for each in broker.published()] == [
        {"shop": "north", "x-holds": ["Refund"]},
        {"x-holds": ["Refund"]},
        {"shop": "north"},
    ]


@pytest.mark.parametrize(
    ("signature", "sent", "arrived"),
    [
        ("[T: Order](body: T)", "Order(1)", "Order(1)"),
        ("[T: 'Purchase'](body: T, message: Message)", "Order(1)", "Order(1)"),
        ("[T: (Order, Refund)](body: T)", "Refund(1)", "Refund(1)"),
        ("[T: Order](body: list[T])", "Order(1)", "[Order(1)]"),
        (
            "[T: Order](body: Envelope[T])",
            "Envelope[Order](data=Order(1))",
            "Envelope(data=Order(1))",
        ),
        ("[T: Order, R: Nope](body: T) -> R", "Order(1)", "Order(1)"),
        ("[T: str](body: T)", "'hi'", "'hi'"),
        ("(body: OldBound)", "Order(1)", "Order(1)"),
    ],
)
def test_type_parameter_of_a_handler_stands_for_its_bound(load, signature, sent, arrived):
    shop = load(
        "OldBound = TypeVar('OldBound', bound=Order)\n"
        f"@app.consumer('q')\ndef book{signature}: got.append(body)"
    )

    assert not deliver(shop, evaluate(shop, sent))
    assert shop.got == [evaluate(shop, arrived)]


def test_type_parameter_without_a_bound_is_refused(load):
    with pytest.raises(ConfigError, match="needs a type annotation"):
        MemoryBroker(load("@app.consumer('q')\ndef book[T](body: T): ...").app)


@pytest.mark.parametrize("rest", [("Envelope", "rest"), ("dict", "rest", "type='*'")])
def test_queued_messages_of_generic_models_keep_their_handlers(load, rest):
    shop = load(consumer("Envelope[Order]", "order") + consumer(*rest))
    types = ["Envelope[Order]", "Envelope"]

    assert not deliver(shop, *(Publishing({"data": {"id": 1}}, type=each) for each in types))
    assert [name for name, _ in shop.got] == ["order", "rest"]


@pytest.mark.parametrize(
    ("annotation", "value"),
    [
        ("OrRefund[Order]", "Refund(1)"),
        ("Many[Default]", "[Refund(1)]"),
        ("Tree[str | date]", "[[DAY]]"),
        ("Box[Order | Refund]", "Box(Refund(1))"),
        ("OldBox[OrRefund[Order]]", "OldBox(Refund(1))"),
        ("Box[Order] | Box[Refund]", "Box(Refund(1))"),
        ("Envelope[OrRefund[Order]]", "Envelope(data=Refund(1))"),
        ("Envelope[Order] | Envelope[Refund]", "Envelope(data=Refund(1))"),
        ("Slot", "{'at': DAY}"),
        ("Slot[Order | Refund]", "{'at': Refund(1)}"),
        ("OldSlot[str | date]", "{'at': DAY}"),
        ("Pair[str | date]", "Pair(DAY)"),
        ("Fields", "{'read_only': DAY}"),
        ("Fields", "{'nested': DAY}"),
        ("Fields", "{'extra': DAY}"),
        ("Constant", "Constant(DAY)"),
    ],
)
def test_task_refuses_an_argument_that_would_arrive_as_another_class(load, annotation, value):
    shop = load(
        "class Fields(TypedDict, total=False, extra_items=str | date):\n"
        "    read_only: ReadOnly[str | date]\n"
        "    nested: Annotated[NotRequired[ReadOnly['Maybe[str | date]']], 'note']\n"
        "@dataclass\n"
        "class Constant:\n"
        "    kind: ClassVar[Maybe[int]]\n"
        "    at: Final[str | date]\n" + task(annotation)
    )
    shop.DAY = DAY

    with MemoryBroker(shop.app), pytest.raises(TypeError, match="would arrive as"):
        shop.job.send(evaluate(shop, value))


@pytest.mark.parametrize(
    ("annotation", "value", "arrived"),
    [
        ("OrRefund[Order]", "Order(1)", "Order(1)"),
        ("Tree[Order]", "([Order(1)],)", "[[Order(1)]]"),
        ("OrderBox", "OrderBox(Order(1))", "OrderBox(Order(1))"),
        ("Box[Many[int]]", "Box((1,))", "Box([1])"),
        ("Wrapped[Order]", "Envelope(data={'id': 1})", "Envelope(data=Order(1))"),
        ("OldSlot[date]", "{'at': '2026-12-31'}", "{'at': date(2026, 12, 31)}"),
        ("Box[Annotated[str, AfterValidator(str.strip)]]", "Box(' a')", "Box('a')"),
        ("Maybe[Fraction]", "Fraction(1, 3)", "Fraction(1, 3)"),
    ],
)
def test_task_gets_an_argument_as_its_annotation_says(load, annotation, value, arrived):
    shop = load(task(annotation))

    with MemoryBroker(shop.app):
        shop.job.send(evaluate(shop, value))

    assert shop.got == [evaluate(shop, arrived)]


@pytest.mark.parametrize("define", [consumer, task])
def test_alias_may_name_a_class_that_is_defined_further_down(load, define):
    shop = load(define("Order | Broken[Order] | None") + "@dataclass\nclass Nope:\n    id: int")

    assert MemoryBroker(shop.app)


UNDEFINED = "name 'Nope' is not defined. Define or import"
NOT_INSTALLED = "No module named 'no_such_package'. Correct the import, or install"


@pytest.mark.parametrize("define", [consumer, task])
@pytest.mark.parametrize(
    ("annotation", "reason"),
    [
        ("Order | Nope | None", UNDEFINED),
        ("dict[str, Order | Nope]", UNDEFINED),
        ("Annotated[Nope, 3]", UNDEFINED),
        ("Maybe[Broken[Order]]", UNDEFINED),
        ("Gone", NOT_INSTALLED),
        ("Order | no_such_package.Gone", NOT_INSTALLED),
        ("Missing", "cannot import name 'Missing' from 'fractions'"),
        ("Maybe[Order, Refund]", "Maybe has too many type arguments."),
    ],
)
def test_error_shows_the_annotation_as_it_was_written(load, define, annotation, reason):
    with pytest.raises(ConfigError) as caught:
        MemoryBroker(load(define(annotation)).app)

    assert f"has the annotation {annotation}, which" in str(caught.value)
    assert reason in str(caught.value)
    assert ("TYPE_CHECKING" in str(caught.value)) == (reason == UNDEFINED)


@pytest.mark.parametrize("define", [consumer, task])
@pytest.mark.parametrize(
    "head", ["@dataclass\nclass A", "class A(TypedDict)", "class A(BaseModel)"]
)
@pytest.mark.parametrize(
    ("annotation", "reason"),
    [
        ("Order | Nope | None", "uses the undefined name 'Nope'"),
        ("Broken[Order]", "uses the undefined name 'Nope'"),
        ("Gone | None", NOT_INSTALLED),
    ],
)
def test_error_names_what_a_field_lacks(load, define, head, annotation, reason):
    with pytest.raises(ConfigError, match=f"has the annotation A, which .*{reason}"):
        MemoryBroker(load(f"{head}:\n    field: {annotation}\n{define('A')}").app)


@pytest.mark.parametrize("define", [consumer, task])
def test_error_names_the_line_at_which_a_lazy_import_fails(load, define, tmp_path, monkeypatch):
    (tmp_path / "faulty.py").write_text("Price = nope")
    monkeypatch.syspath_prepend(tmp_path)

    with pytest.raises(ConfigError, match=r"import raised NameError: .* \(.*faulty.py:1\)\.$"):
        MemoryBroker(load(f"lazy from faulty import Price\n{define('Price')}").app)
