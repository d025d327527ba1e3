"""Annotations that decorators hide, or that only type checkers can resolve."""

import sys
from collections.abc import Callable
from dataclasses import dataclass
from functools import wraps
from types import ModuleType
from typing import Any, TypeVar

import pytest

from rabbitmq_workers import ConfigError, Message
from rabbitmq_workers.produce.source import load_source
from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.fake_queue import consume

Function = Callable[..., Any]
Job = TypeVar("Job")


@dataclass
class Order:
    id: int


def with_star(function: Function) -> Function:
    def wrapper(*args: Any, **kwargs: Any) -> Any:
        return function(*args, **kwargs)

    return wrapper


def with_star_async(function: Function) -> Function:
    async def wrapper(*args: Any) -> Any:
        return function(*args)

    return wrapper


def with_no_annotation(function: Function) -> Function:
    return lambda job: function(job)


def with_any(function: Function) -> Function:
    def wrapper(job: Any) -> Any:
        return function(job)

    return wrapper


def with_type_variable(function: Function) -> Function:
    def wrapper(job: Job) -> Job:
        function(job)
        return job

    return wrapper


class WithObject:
    def __init__(self, function: Function) -> None:
        self.function = function

    def __call__(self, job: object) -> Any:
        return self.function(job)


def with_wraps(function: Function) -> Function:
    return wraps(function)(with_star(function))


def with_own_parser(function: Function) -> Function:
    def wrapper(message: Message) -> Any:
        return function(Order(len(message.body) - 1))

    return wrapper


@pytest.mark.parametrize(
    "decorator",
    [
        with_star,
        with_star_async,
        with_no_annotation,
        with_any,
        with_type_variable,
        WithObject,
        lambda function: with_wraps(with_any(function)),
        lambda function: with_any(with_any(function)),
    ],
)
def test_decorator_without_wraps_is_refused_at_start_up(decorator: Function) -> None:
    def book(_order: Order) -> None: ...

    error = r"test_annotations\.py:\d+.* decorator's wrapper, put @functools\.wraps on it"
    with pytest.raises(ConfigError, match=error):
        consume(decorator(book), [])
    with pytest.raises(ConfigError, match=error):
        MemoryBroker({"orders": decorator(book)})


@pytest.mark.parametrize("decorator", [with_wraps, with_own_parser])
def test_decorator_that_says_what_it_takes_passes_the_payload_on(decorator: Function) -> None:
    got = []

    def book(order: Order) -> None:
        got.append(order)

    consume(decorator(book), [Order(7)])
    assert got == [Order(7)]


FOR_CHECKERS = """
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING
import rabbitmq_workers

if TYPE_CHECKING:
    from collections.abc import Iterator
    from decimal import Decimal
    from rabbitmq_workers import App, Message

@contextmanager
def lifespan(app: App) -> Iterator[None]:
    yield

def transaction(message: Message) -> Iterator[None]:
    yield

app = rabbitmq_workers.App(lifespan=lifespan, message_context=transaction)

@app.consumer("orders")
def book(order: Order, delivery: Message, discount: Decimal = 0) -> Decimal:
    print("booked", order, delivery.id)

@app.consumer("batches")
def store(orders: list[Order | None], messages: list[Message]) -> Decimal: ...

@dataclass
class Order:
    id: int

def pay(amount: Decimal) -> None: ...

def feed(start: Decimal = 0) -> Iterator[str]:
    yield "one"
"""


@pytest.mark.parametrize("header", ["", "from __future__ import annotations"])
def test_only_the_payloads_annotation_must_exist_at_run_time(
    header: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    shop = ModuleType("shop")
    monkeypatch.setitem(sys.modules, "shop", shop)
    exec(compile(header + FOR_CHECKERS, "shop.py", "exec", dont_inherit=True), vars(shop))  # noqa: S102

    with MemoryBroker(shop.app) as broker:
        broker.deliver("orders", [{"id": 7}])

    assert "booked Order(id=7) test-1" in capsys.readouterr().out
    assert list(load_source("shop:feed")()) == ["one"]
    with pytest.raises(ConfigError, match=r"'amount' .* annotation Decimal, .* name 'Decimal' is"):
        MemoryBroker({"payments": shop.pay})
