"""MemoryBroker runs a source as `workers produce` does."""

import asyncio
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from contextvars import ContextVar
from decimal import Decimal
from itertools import count

import pytest

from rabbitmq_workers import BadMessageError, ConfigError, Publishing, UnroutableError
from rabbitmq_workers.testing import MemoryBroker
from rabbitmq_workers.testing.producer import Source
from tests.rabbitmq_workers.user_code import async_sources, sources


def test_messages_and_batches_of_a_source_reach_the_handler_in_order() -> None:
    booked: list[tuple[int, ...]] = []

    def book(row: tuple[int, ...]) -> None:
        booked.append(row)

    def rows() -> Iterator[object]:
        yield Publishing([1, 2], id="row-1")
        yield []
        yield [[3], [4]]

    with MemoryBroker({"orders": book}) as broker:
        broker.produce(rows, "orders")

        assert booked == [(1, 2), (3,), (4,)]
        assert broker.published("orders")[0].id == "row-1"


def test_async_test_runs_a_source_for_an_async_handler() -> None:
    booked: list[bytes] = []

    async def book(body: bytes) -> None:
        booked.append(body)

    async def test() -> None:
        async with MemoryBroker({"orders": book}) as broker:
            await broker.produce_async(sources.three, "orders")
            assert booked == [b"one", b"two", b"three"]

    asyncio.run(test())


@pytest.mark.parametrize(("limit", "expected"), [(3, [0]), (4, [0, 2])])
def test_count_stops_an_endless_source_which_resumes_only_after_a_whole_list(
    limit: int, expected: list[int]
) -> None:
    marked = []

    def outbox() -> Iterator[list[str]]:
        for first in count(0, 2):
            yield [str(first), str(first + 1)]
            marked.append(first)

    with MemoryBroker() as broker:
        broker.produce(outbox, "orders", count=limit)

    assert len(broker.published("orders")) == limit
    assert marked == expected


@pytest.mark.parametrize(("source", "limit"), [(sources.polls, 0), (sources.until_shutdown, 1)])
def test_source_that_never_ends_or_never_yields_again_fails_at_the_timeout(
    source: Source, limit: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sources, "is_shutting_down", lambda: False)

    with MemoryBroker(timeout=0.05) as broker, pytest.raises(TimeoutError, match="pass count"):
        broker.produce(source, "orders", count=limit)


def test_error_of_a_source_is_raised_in_the_test_after_its_earlier_messages() -> None:
    with MemoryBroker() as broker, pytest.raises(ValueError, match="row 201 is spoilt"):
        broker.produce(sources.breaks_after_two_hundred, "orders")

    assert len(broker.published("orders")) == 200


def returning(result):
    def source():
        yield "first"
        return result

    return source


@pytest.mark.parametrize(
    "rest", [["last"], ("last",), b"last", Publishing("last"), iter(["last"]), sources.three()]
)
def test_generator_that_returns_messages_fails_the_test(rest):
    with MemoryBroker() as broker, pytest.raises(ConfigError, match="which was not published"):
        broker.produce(returning(rest), "orders")


@pytest.mark.parametrize(
    "result", [None, 0, 1200, 2.5, Decimal(3), True, [], (), "done", {"rows": 1}]
)
def test_generator_that_returns_a_summary_or_nothing_publishes_only_what_it_yields(result):
    with MemoryBroker() as broker:
        broker.produce(returning(result), "orders")

    assert len(broker.published("orders")) == 1


@pytest.mark.parametrize(
    ("source", "queue", "error", "text"),
    [
        (sources.yields_a_row, "orders", BadMessageError, "A yielded list is a batch"),
        (sources.three, "order", UnroutableError, "'order' doesn't exist"),
        (sources.nothing, "orders", ConfigError, "returned None"),
        (sources.later, "orders", ConfigError, "is async"),
        (sources.three(), "orders", ConfigError, "is of type generator"),
    ],
)
def test_mistake_that_stops_the_real_producer_fails_the_test(
    source: object, queue: str, error: type[Exception], text: str
) -> None:
    with MemoryBroker(queues=["orders"]) as broker, pytest.raises(error, match=text):
        broker.produce(source, queue)


def in_regular_test(broker, source, **options):
    with broker:
        broker.produce(source, "orders", **options)


def in_async_test(broker, source, **options):
    async def test():
        async with broker:
            await broker.produce_async(source, "orders", **options)

    asyncio.run(test())


in_each_test = pytest.mark.parametrize("produce", [in_regular_test, in_async_test])


@in_each_test
@pytest.mark.parametrize("eager", [False, True])
def test_async_source_shares_the_tests_thread_and_context(produce, eager):
    booked = []
    shop = ContextVar("shop")
    shop.set("north")

    async def book(text: str):
        booked.append(text)

    async def rows(database):
        yield database.execute("select 'row'").fetchone()[0]
        shop.set(f"{shop.get()}-east")
        yield []
        yield [shop.get()]

    with closing(sqlite3.connect(":memory:")) as database:
        produce(MemoryBroker({"orders": book}, eager=eager), lambda: rows(database))

    assert booked == ["row", "north-east"]


def test_async_source_runs_on_the_loop_of_an_async_test():
    async def test():
        loop = asyncio.get_running_loop()

        async def rows():
            yield str(asyncio.get_running_loop() is loop)

        async with MemoryBroker() as broker:
            await broker.produce_async(rows, "orders")
        assert broker.published("orders", str) == ["True"]

    asyncio.run(test())


@pytest.mark.parametrize("source", [sources.three, async_sources.breaks])
def test_async_test_without_handlers_may_call_the_regular_method(source):
    async def test():
        in_regular_test(broker := MemoryBroker(), source, count=1)
        return broker.published("orders")

    assert len(asyncio.run(test())) == 1


@in_each_test
def test_function_may_return_any_async_iterable(produce):
    def lines():
        class Cursor:
            async def __aiter__(self):
                yield "one"

        return Cursor()

    produce(broker := MemoryBroker(), lines)

    assert broker.published("orders", str) == ["one"]


@in_each_test
@pytest.mark.parametrize(("limit", "marked"), [(199, "100 closed"), (200, "200 closed")])
def test_count_stops_and_closes_an_async_source(produce, limit, marked, tmp_path, monkeypatch):
    monkeypatch.setenv("TRIAL_NOTED", str(tmp_path / "noted"))

    produce(broker := MemoryBroker(), async_sources.outbox, count=limit)

    assert len(broker.published("orders")) == limit
    assert (tmp_path / "noted").read_text() == marked


async def waits_forever():
    yield "one"
    await asyncio.Event().wait()


async def polls_forever():
    while True:
        yield []


@in_each_test
@pytest.mark.parametrize("source", [waits_forever, polls_forever])
def test_async_source_that_never_ends_fails_at_the_timeout(produce, source):
    with pytest.raises(TimeoutError, match="pass count"):
        produce(MemoryBroker(timeout=0.05), source)


@in_each_test
@pytest.mark.parametrize(
    ("source", "error"),
    [(async_sources.breaks, ValueError), (async_sources.yields_a_number, BadMessageError)],
)
def test_error_of_an_async_source_is_raised_in_the_test(produce, source, error):
    with pytest.raises(error):
        produce(broker := MemoryBroker(), source)

    assert len(broker.published("orders")) == 1
