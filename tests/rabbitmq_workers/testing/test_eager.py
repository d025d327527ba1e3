"""`MemoryBroker(eager=True)`, for tests that were written for Celery's `task_always_eager`."""

import asyncio
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext, suppress

import pytest

from rabbitmq_workers import App, WorkersError, publish, publish_async
from rabbitmq_workers.testing import MemoryBroker


def crash(body: str) -> None:
    raise NameError(body)


def test_message_and_what_it_causes_are_handled_before_publish_returns() -> None:
    handled: list[str] = []

    def forward(body: str) -> None:
        publish(body, "second")

    def keep(body: str) -> None:
        handled.append(body)

    with MemoryBroker({"first": forward, "second": keep}, eager=True):
        publish("one", "first")
        assert handled == ["one"]


def test_delayed_message_still_waits_for_its_time() -> None:
    with MemoryBroker({"q": crash}, eager=True) as broker:
        publish("one", "q", delay=60)
    assert not broker.consumed("q").results


def test_first_error_is_raised_at_the_end_even_if_a_view_swallows_exceptions() -> None:
    def view() -> None:
        for body in ("one", "two"):
            with suppress(Exception):
                publish(body, "q")

    with pytest.raises(NameError, match="one"), MemoryBroker({"q": crash}, eager=True):
        view()


def test_handler_error_is_shown_with_the_assertion_failure_that_it_caused() -> None:
    def run_test() -> None:
        with MemoryBroker({"q": crash}, eager=True):
            publish("one", "q")
            raise AssertionError("no mail was sent")

    with pytest.raises(NameError) as raised:
        run_test()
    assert "no mail was sent" in str(raised.value.__context__)


def test_message_of_the_lifespan_waits_until_it_has_started() -> None:
    events = []

    def lifespan() -> Iterator[None]:
        publish("warm up", "q")
        events.append("started")
        yield

    app = App(lifespan=lifespan)

    @app.consumer("q")
    def handle(body: str) -> None:
        events.append(body)

    with MemoryBroker(app, eager=True):
        pass
    assert events == ["started", "warm up"]


def test_thread_of_a_handler_publishes_without_waiting_for_that_handler() -> None:
    def fan_out(body: str) -> None:
        with ThreadPoolExecutor() as pool:
            pool.submit(publish, body, "second").result(timeout=60)

    with MemoryBroker({"first": fan_out, "second": lambda _: None}, eager=True) as broker:
        publish("one", "first")
    assert broker.consumed("second").acked


def test_only_a_publish_that_blocks_the_handlers_event_loop_waits() -> None:
    handled: list[str] = []

    async def keep(body: str) -> None:
        handled.append(body)

    async def run_test() -> None:
        async with MemoryBroker({"q": keep}, eager=True):
            await publish_async("async view", "q")
            assert handled == ["async view"]

            publish("blocking", "q")
            assert handled == ["async view"]

            await asyncio.to_thread(publish, "plain view", "q")
            assert handled == ["async view", "blocking", "plain view"]

    asyncio.run(run_test())


@pytest.mark.parametrize("block", ["with", "async with"])
def test_each_of_many_simultaneous_requests_waits_for_its_task_and_the_next(block: str) -> None:
    handled: list[str] = []

    async def forward(body: str) -> None:
        await asyncio.sleep(0.001)
        await publish_async(body, "second")

    def keep(body: str) -> None:
        handled.append(body)

    async def request(number: int) -> None:
        await asyncio.sleep(number / 2000)
        await publish_async(str(number), "first")
        assert str(number) in handled

    async def serve() -> None:
        async with broker if block == "async with" else nullcontext():
            await asyncio.gather(*map(request, range(40)))

    broker = MemoryBroker({"first": forward, "second": keep}, eager=True)
    with broker if block == "with" else nullcontext():
        asyncio.run(serve())
    assert len(handled) == 40


def test_error_of_an_async_views_task_is_raised_at_the_end() -> None:
    with pytest.raises(NameError, match="one"), MemoryBroker({"q": crash}, eager=True):
        asyncio.run(publish_async("one", "q"))


@pytest.mark.parametrize("queue", ["mail", "another"])
def test_task_that_is_imported_inside_the_block_fails_with_advice_to_import_it(queue: str) -> None:
    def late() -> None:
        pass

    app = App()
    app.consumer("mail", type="crash")(crash)
    with pytest.raises(WorkersError, match="Import each handler"), MemoryBroker(app, eager=True):
        app.task(queue)(late).send()
