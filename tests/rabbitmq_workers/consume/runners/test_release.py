"""What a failed handler held is freed at once, and what others still need is not."""

import asyncio
import json
from typing import Any

import pytest

from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.rabbitmq_workers.fake_queue import consume

FAILURES = ["upload", "reject", "retry", "thread", "frozen", "exit", "publish", "validator"]
CASES = {
    "plain": ("app.consumer(FIRST)(plain)", FAILURES),
    "async": ("app.consumer(FIRST)(awaited)", [*FAILURES, "httpx", "group"]),
    "process": ("app.consumer(FIRST, pool='processes')(wrapped)", ["upload"]),
    "batch": ("app.consumer(FIRST, batch_wait=0.05)(batch)", ["upload", "exit", "retry"]),
    "task": ("app.task(FIRST, message_context=suppressing)(task)", ["upload"]),
    "timeout": ("app.consumer(FIRST, timeout=0.5)(plain)", ["hang"]),
    "async timeout": ("app.consumer(FIRST, timeout=0.5)(awaited)", ["hang"]),
    "sentry": ("import monitored; app.consumer(FIRST)(plain)", ["upload", "session"]),
}


@pytest.mark.slow
@pytest.mark.needs("broker")
@pytest.mark.parametrize(("registration", "actions"), CASES.values(), ids=list(CASES))
def test_file_of_a_failed_handler_is_freed_without_the_collector(
    shop: AppHarness, registration: str, actions: list[str]
) -> None:
    def send(*actions: str) -> None:
        shop.first.publish(*(json.dumps({"action": action}).encode() for action in actions))

    send(*actions)
    source = f"from holding import *\napp = App()\n{registration}"
    worker = shop.run(source, retries=0, concurrency=1)
    worker.until(lambda: len(worker.find("dead_lettered")) == len(actions), "dead letters")

    send("succeed", "count")
    counted = worker.wait_for("counted")
    assert (counted["opened"], counted["alive"]) == (sorted(actions), [])
    if "monitored" in registration:
        assert {"file", "url"} <= set(worker.wait_for("sentry")["variables"])


def test_background_coroutine_survives_handing_its_error_to_a_handler() -> None:
    questions: asyncio.Queue[tuple[str, asyncio.Future[int]]] = asyncio.Queue()
    servers: list[asyncio.Task[None]] = []

    async def serve() -> None:
        while True:
            text, answer = await questions.get()
            try:
                answer.set_result(int(text))
            except ValueError as error:
                answer.set_exception(error)

    async def handle(body: str) -> None:
        if not servers:
            servers.append(asyncio.create_task(serve()))
        answer: asyncio.Future[int] = asyncio.Future()
        questions.put_nowait((body, answer))
        await answer

    consumed = consume(handle, ["one", "2"], retries=0, concurrency=1)
    assert [message.body for message in consumed.acked] == [b"2"]


def test_error_that_is_its_own_cause_fails_only_its_message() -> None:
    def handle(body: str) -> None:
        if body == "bad":
            error = ValueError()
            raise error from error

    assert len(consume(handle, ["bad", "good"], retries=0).acked) == 1


def test_memory_broker_keeps_a_handlers_variables_for_pytest() -> None:
    def handle(order: dict[str, Any]) -> None:
        order["price"]

    with pytest.raises(KeyError) as caught, MemoryBroker({"orders": handle}) as broker:
        broker.publish({"id": 7}, "orders")
    assert caught.traceback[-1].locals == {"order": {"id": 7}}
