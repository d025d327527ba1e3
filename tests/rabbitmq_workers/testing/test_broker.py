"""A whole app in memory."""

import asyncio
import sys
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta
from threading import Event
from typing import TYPE_CHECKING

import pytest

import rabbitmq_workers
from rabbitmq_workers import (
    App,
    ConfigError,
    LifespanError,
    Message,
    Publishing,
    Reject,
    Retry,
    UnroutableError,
)
from rabbitmq_workers.errors import InvalidPayloadError, MalformedPayloadError, UnknownTypeError
from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.testing.one_handler import deliver
from tests.support.harness import WorkerHarness

if TYPE_CHECKING:
    from tests.support.broker import Broker


@dataclass
class Order:
    id: int


@pytest.fixture
def log() -> list[str]:
    return []


@pytest.fixture
def app(log: list[str]) -> App:
    def lifespan() -> Iterator[None]:
        log.append("opened")
        yield
        log.append("closed")

    app = App(lifespan=lifespan)

    @app.consumer("orders", retries=3, backoff=3600, pool="processes")
    def book(order: Order) -> None:
        rabbitmq_workers.publish(Order(10 // order.id), "order.placed", "shop")

    @app.consumer("mails", exchange="shop", routing_key="order.*", batch_wait=3600)
    async def send(orders: list[Order]) -> None:
        log.extend(f"mail {order.id}" for order in orders)

    return app


def test_messages_flow_between_handlers_within_each_lifespan(app: App, log: list[str]) -> None:
    for _ in range(2):
        with MemoryBroker(app) as broker:
            broker.publish(Order(2), "orders")
            assert broker.published("order.placed", Order, exchange="shop") == [Order(5)]
    assert log == ["opened", "mail 5", "closed"] * 2


def test_retries_do_not_wait_and_end_in_a_dead_letter(app: App) -> None:
    with MemoryBroker(app, raise_errors=False) as broker:
        broker.publish(Order(0), "orders")
    [result] = broker.consumed("orders").results
    assert (len(result.attempts), result.reason) == (4, "delivery_limit")


@pytest.mark.parametrize("error", [AssertionError("no"), Retry(after=60), SystemExit(0)], ids=repr)
def test_error_that_makes_a_dead_letter_is_raised_once_after_all_messages(error: Exception) -> None:
    def handle(body: str) -> None:
        if body == "bad":
            raise error

    with MemoryBroker({"q": handle}) as broker, pytest.raises(type(error), match="raise_errors="):
        broker.deliver("q", ["bad", "good"])
    assert [history.acked for history in broker.consumed("q").results] == [False, True]


@pytest.mark.parametrize(
    ("message", "error"),
    [
        (Publishing({"id": 1}, type="Refund"), UnknownTypeError),
        (Publishing({"id": "one"}), InvalidPayloadError),
        (Publishing("no JSON"), MalformedPayloadError),
    ],
)
def test_message_that_reaches_no_handler_fails_the_test(
    app: App, message: Publishing, error: type[Exception]
) -> None:
    with pytest.raises(error), MemoryBroker(app) as broker:
        broker.deliver("orders", [message])


def test_web_app_that_swallows_exceptions_cannot_hide_a_failure(app: App, log: list[str]) -> None:
    with pytest.raises(ZeroDivisionError), MemoryBroker(app), suppress(Exception):
        rabbitmq_workers.publish(Order(0), "orders")
    assert log == ["opened", "closed"]


def test_failure_of_a_downstream_handler_fails_an_async_test() -> None:
    def forward(body: str) -> None:
        with suppress(Exception):
            rabbitmq_workers.publish(body, "second")

    async def fail(body: str) -> None:
        raise KeyError(body)

    async def run_test() -> None:
        async with MemoryBroker({"first": forward, "second": fail}) as broker:
            with pytest.raises(KeyError, match="attempt 1 of a message in 'second'"):
                await broker.publish_async("one", "first")

    asyncio.run(run_test())


@pytest.mark.parametrize("is_async", [False, True])
def test_pytest_fail_ends_even_a_test_that_allows_dead_letters(is_async: bool) -> None:
    def fail(message: Message) -> None:
        pytest.fail(f"attempt {message.attempt}.")

    async def fail_async(message: Message) -> None:
        fail(message)

    with pytest.raises(pytest.fail.Exception, match=r"attempt 1\."):
        deliver(fail_async if is_async else fail, ["one"])


def test_reject_and_a_retry_that_succeeds_are_not_raised() -> None:
    def handle(body: str, message: Message) -> None:
        if body == "unwanted":
            raise Reject("unwanted")
        if message.attempt == 1:
            raise Retry

    with MemoryBroker({"q": handle}) as broker:
        consumed = broker.deliver("q", ["unwanted", "flaky"])
    assert [history.reason for history in consumed.results] == ["rejected", None]


def test_error_is_raised_even_if_the_retry_finds_the_work_marked_as_done() -> None:
    done = set()

    def handle(body: str) -> None:
        if body not in done:
            done.add(body)
            raise NameError("typo")

    with MemoryBroker({"q": handle}) as broker, pytest.raises(NameError) as raised:
        broker.publish("one", "q")

    assert broker.consumed("q").acked
    assert raised.value.__notes__[0].startswith("This failed attempt 1 of a message in 'q'.")


def test_error_of_a_batch_is_raised_even_if_each_message_succeeds_alone() -> None:
    def store(rows: list[str]) -> None:
        [_only] = rows

    with MemoryBroker({"q": store}) as broker, pytest.raises(ValueError, match="too many"):
        broker.deliver("q", ["one", "two"])


@pytest.mark.parametrize(("is_single_active", "expected"), [(False, "aba"), (True, "aab")])
def test_retry_keeps_its_place_only_on_a_single_active_queue(
    is_single_active: bool, expected: str, log: list[str]
) -> None:
    def handle(body: str) -> None:
        log.append(body)
        if log == ["a"]:
            raise Retry

    deliver(handle, ["a", "b"], single_active_consumer=is_single_active)
    assert "".join(log) == expected


def test_prefetch_on_a_single_active_queue_is_refused_as_in_a_worker() -> None:
    def handle(_body: str) -> None: ...

    with pytest.raises(ConfigError, match="Remove prefetch"):
        deliver(handle, ["a"], single_active_consumer=True, prefetch=10)


def test_delayed_message_waits_until_the_test_has_advanced_by_its_delay(log: list[str]) -> None:
    def handle(step: str) -> None:
        log.append(step)
        if step == "place":
            rabbitmq_workers.publish("expire", "orders", delay=1800)

    with MemoryBroker({"orders": handle}) as broker:
        broker.publish("place", "orders")
        broker.advance(1799.999)
        broker.publish("pay", "orders", delay=0)
        assert log == ["place", "pay"]

        broker.advance(timedelta(milliseconds=1))
        assert log == ["place", "pay", "expire"]


def test_message_with_a_negative_delay_is_handled_at_once() -> None:
    with MemoryBroker({"orders": lambda _message: None}) as broker:
        broker.publish("late", "orders", delay=-1)

        assert len(broker.consumed("orders").acked) == 1


def test_handler_that_schedules_itself_runs_once_per_delay_and_not_at_the_end() -> None:
    async def poll(body: str) -> None:
        await rabbitmq_workers.publish_async(body, "q", delay=60)

    async def run_test() -> None:
        async with MemoryBroker({"q": poll}) as broker:
            assert not (await broker.deliver_async("q", [Publishing("one", delay=60)])).acked
            await broker.advance_async(180)
        assert len(broker.consumed("q").results) == 3

    asyncio.run(run_test())


def test_message_of_another_thread_is_handled_before_the_block_ends(
    app: App, log: list[str]
) -> None:
    with MemoryBroker(app), ThreadPoolExecutor() as web:
        web.submit(rabbitmq_workers.publish, Order(1), "orders").result()
    assert log == ["opened", "mail 10", "closed"]


def test_misspelled_queue_raises(app: App) -> None:
    with MemoryBroker(app) as broker:
        with pytest.raises(UnroutableError, match=r"'ordres' .*\n.* has the queues orders, mails"):
            broker.publish(Order(1), "ordres")
        with pytest.raises(UnroutableError, match="the body first, and then the queue"):
            broker.publish("orders", "teapot")
        with pytest.raises(KeyError, match="ordres"):
            broker.consumed("ordres")


def test_periodic_handler_runs_with_retries_and_its_messages_are_handled() -> None:
    app = App()
    calls: list[object] = []

    @app.consumer("jobs")
    def book(order: Order) -> None:
        calls.append(order)

    @app.periodic("0 3 * * *", queue="periodic", name="digest", retries=1)
    def send_digest(message: Message) -> None:
        calls.append(message.attempt)
        rabbitmq_workers.publish(Order(10 // (message.attempt - 1)), "jobs")

    async def trigger_async() -> None:
        async with MemoryBroker(app, raise_errors=False) as broker:
            assert (await broker.trigger_async("digest")).acked

    with MemoryBroker(app, raise_errors=False) as broker:
        assert broker.trigger("digest").acked
        with pytest.raises(KeyError, match=r"no periodic handler 'book'.* are: digest"):
            broker.trigger("book")
    asyncio.run(trigger_async())

    assert calls == [1, 2, Order(10)] * 2


def test_frozen_clock_stops_neither_a_partial_batch_nor_the_timeout(
    app: App, log: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    async def hang(_message: Message) -> None:
        await asyncio.Event().wait()

    for name, module in list(sys.modules.items()):  # As freezegun does.
        if name.startswith("rabbitmq_workers.") and hasattr(module, "monotonic"):
            monkeypatch.setattr(module, "monotonic", lambda: 1000.0)

    with MemoryBroker(app, raise_errors=False) as broker:
        broker.deliver("orders", [Order(1), Order(0), Order(2)])
    assert log == ["opened", "mail 10", "mail 5", "closed"]

    with pytest.raises(TimeoutError), MemoryBroker({"q": hang}, timeout=0.1) as broker:
        broker.publish("one", "q")


def test_publish_outside_the_block_raises(app: App) -> None:
    with pytest.raises(RuntimeError, match="with MemoryBroker"):
        MemoryBroker(app).publish(Order(1), "orders")


def test_failing_lifespan_raises_with_its_cause_and_ends_the_capture() -> None:
    app = App(lifespan=lambda: open("/no/such/file"))  # noqa: PTH123, SIM115
    app.consumer("orders")(print)
    with pytest.raises(LifespanError) as caught, MemoryBroker(app):
        pass
    assert isinstance(caught.value.__cause__, FileNotFoundError)
    assert not rabbitmq_workers.publishing.replacements


def test_endless_retries_and_cycles_raise_instead_of_hanging(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("rabbitmq_workers.testing.broker.MAX_ROUNDS", 5)
    app = App()
    app.consumer("forever", retries=-1)(lambda _: 1 / 0)
    app.consumer("echo")(lambda message: rabbitmq_workers.publish(message, "echo"))
    with pytest.raises(RuntimeError, match="failed 1000 times"), MemoryBroker(app) as broker:
        broker.publish("one", "forever")
    with pytest.raises(TimeoutError, match="after 5 rounds"), MemoryBroker(app) as broker:
        broker.publish("one", "echo")


@pytest.mark.needs("broker")
def test_nothing_reaches_the_broker_in_mq_url_until_the_test_ends(
    broker: Broker, harness: WorkerHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MQ_URL", broker.url())
    late, released = Future[None](), Event()

    def publish(_message: Message | None = None) -> None:
        with rabbitmq_workers.Publisher(broker.url()) as own:
            own.publish("one", harness.queue)

    def outlive() -> None:
        released.wait()
        publish()
        late.set_result(None)

    async def hang(_message: Message) -> None:
        await asyncio.to_thread(outlive)

    with MemoryBroker({"in": publish}, queues=[harness.queue]) as memory:
        memory.deliver("in", ["one"])
    assert len(memory.published()) == 1
    memory = MemoryBroker({"in": hang}, queues=[harness.queue], timeout=0.2)
    with pytest.raises(TimeoutError), memory:
        memory.deliver("in", ["one"])
    released.set()
    late.result(30)
    assert broker.depth(harness.queue) == 0
    publish()
    assert broker.depth(harness.queue) == 1
