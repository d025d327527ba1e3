"""Each call of a handler has its own Sentry scope, context variables and log fields."""

import asyncio
import json
import logging
import subprocess
import sys
from collections.abc import Callable
from types import ModuleType
from typing import Any

import pytest

from rabbitmq_workers import Message
from rabbitmq_workers.telemetry import logs
from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.rabbitmq_workers.fake_queue import QUEUE, consume
from tests.support import program
from tests.support.sentry import SDK_VERSIONS, environment_with_sdk

WORKER = """
    import users

    app = App(lifespan=users.lifespan)
    app.consumer(FIRST, concurrency=1, retries=0)(users.{handler})
"""

IN_MEMORY = """
import users
from rabbitmq_workers import App
from rabbitmq_workers.testing import MemoryBroker

for handler in (users.handle, users.handle_async, users.handle_batch):
    app = App(lifespan=users.lifespan)
    app.consumer("names", retries=0)(handler)
    with MemoryBroker(app, raise_errors=False) as broker:
        broker.deliver("names", ["ann", "bob", "nobody"])
"""


def assert_each_error_has_only_its_own_scope(events: list[dict[str, Any]]) -> None:
    of_bob, of_nobody = events
    common_tags = {"queue", "handler", "set_by_module", "set_by_lifespan"}

    assert (of_bob["user"], of_bob["crumbs"]) == ({"username": "bob"}, ["met bob"])
    assert of_bob["tags"].keys() == common_tags | {"bob"}
    assert (of_nobody["user"], of_nobody["crumbs"]) == (None, [])
    assert of_nobody["tags"].keys() == common_tags


@pytest.mark.slow
@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    ("pool", "handler"),
    [
        ("threads", "handle"),
        ("threads", "handle_async"),
        ("threads", "handle_batch"),
        ("processes", "handle"),
    ],
)
def test_call_in_a_worker_inherits_nothing_from_earlier_calls(
    shop: AppHarness, pool: str, handler: str
) -> None:
    shop.first.publish(b"ann", b"bob", b"nobody")
    worker = shop.run(WORKER.format(handler=handler), pool=pool)
    worker.until(lambda: len(worker.find("sentry")) == 2, "two errors")

    assert_each_error_has_only_its_own_scope(worker.find("sentry"))
    line = worker.find("hello bob")[-1]
    assert (line["queue"], line["before"]) == (shop.first.queue, None)


@pytest.mark.parametrize("version", SDK_VERSIONS)
def test_error_under_memory_broker_has_only_its_own_sentry_scope(version: int) -> None:
    command = [sys.executable, "-c", IN_MEMORY]
    output = subprocess.check_output(command, env=environment_with_sdk(version), text=True)

    events = [json.loads(line) for line in output.splitlines()]
    for first in (0, 2, 4):
        assert_each_error_has_only_its_own_scope(events[first : first + 2])


def test_handler_runs_without_importing_sentry() -> None:
    source = """
import sys
from rabbitmq_workers import App
from rabbitmq_workers.testing import MemoryBroker

app = App()
app.consumer("names", retries=0)(lambda message: 1 / 0)
with MemoryBroker(app, raise_errors=False) as broker:
    assert broker.deliver("names", ["ann"]).dead
assert "sentry_sdk" not in sys.modules
"""
    subprocess.run([sys.executable, "-c", source], env=program.environment(), check=True)


def test_handler_runs_while_sentry_is_half_imported(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "sentry_sdk", ModuleType("sentry_sdk"))
    assert consume(lambda _message: None, ["ann"], retries=0).acked


def greet(_message: object) -> None:
    logging.getLogger("shop").warning("hello")


async def greet_in_a_thread(message: Message) -> None:
    await asyncio.to_thread(greet, message)


def greet_all(messages: list[Message]) -> None:
    greet(messages)


def greet_with_own_id(_message: Message) -> None:
    logging.getLogger("shop").warning("hello", extra={"id": 7})


@pytest.mark.parametrize(
    ("handler", "ids"),
    [
        (greet, ["test-1", "test-2"]),
        (greet_in_a_thread, ["test-1", "test-2"]),
        (greet_all, [None]),
        (greet_with_own_id, [7, 7]),
    ],
)
def test_json_line_of_a_handler_has_the_queue_and_the_message_id(
    caplog: pytest.LogCaptureFixture,
    monkeypatch: pytest.MonkeyPatch,
    handler: Callable[..., object],
    ids: list[object],
) -> None:
    monkeypatch.setattr(caplog.handler, "formatter", logs.JsonFormatter())
    consume(handler, ["ann", "bob"], concurrency=1)
    greet("outside a handler")

    lines = [json.loads(line) for line in caplog.text.splitlines()]
    *inside, outside = [line for line in lines if line["event"] == "hello"]
    assert [(line["queue"], line.get("id")) for line in inside] == [(QUEUE, id_) for id_ in ids]
    assert not outside.keys() & {"queue", "id"}


def test_human_line_of_a_handler_has_the_queue_and_the_message_id(
    caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(caplog.handler, "formatter", logs.HumanFormatter())
    consume(greet, ["ann"])
    assert f"hello  queue={QUEUE}  id=test-1  logger=shop" in caplog.text
