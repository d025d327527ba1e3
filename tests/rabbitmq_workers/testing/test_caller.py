"""Where MemoryBroker runs handlers, and how a test gets its thread or loop back."""

import asyncio
import signal
import sqlite3
import time
from collections.abc import AsyncIterator
from contextlib import closing
from contextvars import ContextVar

import pytest

from rabbitmq_workers import App, HandlerTimeout, Message, publish, publishing
from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.testing.one_handler import deliver

tenant = ContextVar("tenant", default="nobody")


def spin(_message: Message) -> None:
    while True:
        time.sleep(0.01)


def test_plain_handler_uses_the_thread_bound_connection_of_the_test_in_order() -> None:
    with closing(sqlite3.connect(":memory:")) as database:
        database.execute("create table rows (body)")

        def store(body: str) -> None:
            database.execute("insert into rows values (?)", [body])

        deliver(store, "abcdefgh", concurrency=8)
        assert "".join(body for (body,) in database.execute("select * from rows")) == "abcdefgh"


def test_handler_and_test_do_not_share_context_variables() -> None:
    seen = []

    def handle(_message: Message) -> None:
        seen.append(tenant.get())
        tenant.set("handler")

    with MemoryBroker({"q": handle}) as broker:
        token = tenant.set("publisher")
        broker.deliver("q", ["one", "two"])
        seen.append(tenant.get())
        tenant.reset(token)

    assert seen == ["nobody", "nobody", "publisher"]


def test_timeout_interrupts_a_handler_in_the_thread_of_the_test() -> None:
    [result] = deliver(spin, ["one"], timeout=0.05, retries=1).results
    assert [type(attempt.error) for attempt in result.attempts] == [HandlerTimeout] * 2


async def hang(_message: Message) -> None:
    await asyncio.Event().wait()


@pytest.mark.parametrize("is_wrapped", [False, True], ids=["async", "behind a regular function"])
def test_timeout_cancels_an_async_handler(is_wrapped: bool) -> None:
    def wrapper(message: Message) -> object:
        return hang(message)

    [result] = deliver(wrapper if is_wrapped else hang, ["one"], timeout=0.05, retries=0).results
    assert [type(attempt.error) for attempt in result.attempts] == [HandlerTimeout]


def test_endless_handler_gives_the_thread_back_and_the_broker_goes_on() -> None:
    with MemoryBroker({"spin": spin, "fine": lambda _: None}, timeout=2) as broker:
        with pytest.raises(TimeoutError, match="'spin' didn't return within 2 s"):
            broker.deliver("spin", ["one", "two"])
        assert broker.deliver("fine", ["three"]).acked


@pytest.mark.parametrize("retries", [0, 10])
def test_ctrl_c_in_a_handler_ends_the_test_instead_of_failing_the_message(retries: int) -> None:
    calls = []

    def handle(body: str) -> None:
        calls.append(body)
        signal.default_int_handler(signal.SIGINT, None)

    with pytest.raises(KeyboardInterrupt):
        deliver(handle, ["one", "two"], retries=retries)
    assert (calls, publishing.replacements) == (["one"], [])


def test_handler_may_use_the_broker_without_waiting_for_itself() -> None:
    def forward(body: str) -> None:
        broker.publish(body, "second")

    with MemoryBroker({"first": forward, "second": lambda _: None}) as broker:
        broker.publish("one", "first")
        assert broker.consumed("second").acked


def test_handler_that_would_wait_for_the_broker_fails_instead_of_hanging() -> None:
    def forward(body: str) -> None:
        broker.deliver("q", [body])

    with MemoryBroker({"q": forward}) as broker, pytest.raises(RuntimeError, match="can't call"):
        broker.publish("one", "q")


def test_async_handler_and_lifespan_run_on_the_loop_of_the_test_and_leave_its_tasks() -> None:
    loops = []

    async def lifespan() -> AsyncIterator[None]:
        loops.append(asyncio.get_running_loop())
        yield
        loops.append(asyncio.get_running_loop())

    app = App(lifespan=lifespan)

    @app.consumer("async")
    async def handle(_message: Message) -> None:
        loops.append(asyncio.get_running_loop())

    @app.consumer("plain", retries=0)
    def forward(message: Message) -> None:
        asyncio.run(asyncio.sleep(0))  # As in a worker, no loop is running here.
        publish(message, "async")

    async def run_test() -> None:
        server = asyncio.create_task(asyncio.sleep(600))
        async with MemoryBroker(app) as broker:
            assert (await broker.deliver_async("plain", ["one"])).acked
            await asyncio.gather(*(broker.publish_async(body, "async") for body in "ab"))
            assert len(broker.consumed("async").acked) == 3
            publish("last", "async")

        assert loops == [asyncio.get_running_loop()] * 6
        assert not server.done()

    asyncio.run(run_test())


def test_many_tasks_that_wait_for_the_broker_leave_threads_for_its_handler() -> None:
    async def handle(_message: Message) -> None:
        await asyncio.to_thread(time.sleep, 0)

    async def run_test() -> None:
        async with MemoryBroker({"q": handle}) as broker:
            await asyncio.gather(*(broker.deliver_async("q", ["one"]) for _ in range(50)))
        assert len(broker.consumed("q").acked) == 50

    asyncio.run(run_test())


def test_cancelled_async_test_cancels_its_handler() -> None:
    async def run_test() -> None:
        started, ended = asyncio.Event(), asyncio.Event()

        async def hang(_message: Message) -> None:
            started.set()
            try:
                await asyncio.sleep(600)
            finally:
                ended.set()

        async with MemoryBroker({"q": hang}, timeout=600) as broker:
            waiting = asyncio.create_task(broker.publish_async("one", "q"))
            await started.wait()
            waiting.cancel()
            await asyncio.wait_for(ended.wait(), 60)

    asyncio.run(run_test())


def test_call_that_would_block_or_miss_the_loop_of_the_test_names_the_async_form() -> None:
    broker = MemoryBroker({"q": lambda _: None})

    async def misuse() -> None:
        with pytest.raises(RuntimeError, match="async with"), broker:
            pass

        async with broker:
            publish("one", "q")
            with pytest.raises(RuntimeError, match="join_async"):
                broker.consumed("q")

    asyncio.run(misuse())
    with broker, pytest.raises(RuntimeError, match="async with"):
        asyncio.run(broker.publish_async("two", "q"))
