"""Defining an app, and the context around each message."""

import subprocess
import sys
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, nullcontext, suppress
from pathlib import Path
from typing import Any

import pytest

from rabbitmq_workers import App, ConfigError, Message, Reject
from rabbitmq_workers.testing import MemoryBroker
from tests.support import program


def book(body: str) -> str:
    return body.upper()


def test_decorated_function_stays_the_same_function() -> None:
    assert App().consumer("orders")(book) is book


@pytest.mark.parametrize(
    ("options", "error"),
    [
        ({"queue": book}, '@app.consumer needs the name of a queue, as in @app.consumer("orders")'),
        ({"queue": ""}, "The queue name is empty"),
        ({"queue": "amq.x"}, "RabbitMQ reserves"),
        ({"exchange": "orders.dead"}, "another queue, such as 'orders.failures'"),
        ({"concurrency": 0}, "concurrency=0 is invalid. It should be greater than or equal to 1"),
        ({"timeout": "5"}, "timeout='5' is invalid. It should be a valid number"),
        ({"retries": True}, "retries=True is invalid. It should be a valid integer"),
        ({"pool": "gevent"}, "pool='gevent' is invalid. It should be 'threads' or 'processes'"),
        ({"routing_key": "a"}, "has a routing_key but no exchange"),
    ],
)
def test_invalid_option_is_named_as_written(options: dict[str, Any], error: str) -> None:
    with pytest.raises(ConfigError) as caught:
        App().consumer(**{"queue": "orders", **options})
    assert error in str(caught.value)


@pytest.mark.parametrize(
    ("source", "error"),
    [
        (
            "@app.consumer('a')\ndef one(x: str): ...\n@app.consumer('a')\ndef two(x: str): ...",
            "The handlers 'one' (shop.py:3) and 'two' (shop.py:5) would get the same messages. Give"
            " one of them its own queue. To share a queue, each handler needs a type= that its"
            " messages are published with, or an exchange= and a routing_key=, and 'one' has"
            " neither.",
        ),
        (
            "@app.consumer('a', batch=5)\ndef one(body: str): ...",
            "The option batch is set, but the handler 'one' (shop.py:3) takes one message at a"
            " time. Remove the option, or annotate the handler's first parameter as a list, such as"
            " list[dict].",
        ),
        (
            "@app.consumer('a')\ndef one(order): ...",
            "The parameter 'order' of the handler 'one' (shop.py:3) needs a type annotation, such"
            " as dict for a JSON body, or str for text.",
        ),
        (
            "",
            "The app has no handlers. Add one with @app.task or @app.consumer. If your handlers are"
            " in other modules, write a module that imports the app and those modules, and load the"
            " app from there.",
        ),
    ],
)
def test_invalid_app_is_one_line_and_exits_with_2(tmp_path: Path, source: str, error: str) -> None:
    (tmp_path / "shop.py").write_text(
        f"import rabbitmq_workers\napp = rabbitmq_workers.App()\n{source}"
    )
    done = program.run("run", "shop:app", PYTHONPATH=tmp_path, MQ_URL="amqp://u:p@h")
    assert done.stderr.replace(f"{tmp_path}/", "") == f"{error}\n"
    assert done.returncode == 2


def test_python_m_workers_describes_an_app_without_publishing(tmp_path: Path) -> None:
    (tmp_path / "shop.py").write_text(
        "from __future__ import annotations\n"
        "import dataclasses, rabbitmq_workers\n"
        "rabbitmq_workers.publish('at import', 'news')\n"
        "app = rabbitmq_workers.App()\n"
        "@app.consumer('orders')\n"
        "def book(order: Order): ...\n"
        "@dataclasses.dataclass\n"
        "class Order: id: int\n"
    )
    done = subprocess.run(
        [sys.executable, "-m", "rabbitmq_workers", "definitions", "shop:app"],
        cwd=tmp_path,
        env=program.environment(MQ_URL="amqp://u:p@127.0.0.1:1"),
        capture_output=True,
        text=True,
        check=True,
    )
    assert '"orders.dead"' in done.stdout


class Database:
    """Keeps rows, unless their transaction sees an exception."""

    def __init__(self) -> None:
        self.rows: list[str] = []
        self.pending: list[str] = []

    @contextmanager
    def transaction(self) -> Iterator[None]:
        self.pending = []
        yield
        if "unique" in self.pending:
            raise OSError("the commit failed")
        self.rows += self.pending

    @asynccontextmanager
    async def async_transaction(self) -> AsyncIterator[None]:
        with self.transaction():
            yield


@pytest.mark.parametrize("kind", ["plain", "async", "async handler", "returns a coroutine"])
def test_message_context_commits_only_what_is_acknowledged(kind: str) -> None:
    database = Database()

    def write(body: str) -> None:
        database.pending.append(body)
        if body == "bad":
            raise KeyError(body)

    async def write_async(body: str) -> None:
        write(body)

    def write_later(body: str) -> object:
        return write_async(body)

    app = App(
        message_context=database.async_transaction if kind == "async" else database.transaction
    )
    handlers: dict[str, Any] = {"plain": write, "returns a coroutine": write_later}
    app.consumer("rows", concurrency=1, retries=0)(handlers.get(kind, write_async))
    with MemoryBroker(app, raise_errors=False) as broker:
        consumed = broker.deliver("rows", ["good", "bad", "unique"])
    assert database.rows == ["good"]
    assert [each.body for each in consumed.dead] == [b"bad", b"unique"]


@pytest.mark.parametrize("is_async", [False, True])
def test_failed_batch_rolls_back_and_commits_its_good_messages_once(is_async: bool) -> None:
    database = Database()
    app = App(message_context=database.transaction)

    def write(bodies: list[str]) -> None:
        database.pending += bodies
        if "bad" in bodies:
            raise Reject("no")

    async def write_async(bodies: list[str]) -> None:
        write(bodies)

    app.consumer("rows", retries=0)(write_async if is_async else write)
    with MemoryBroker(app, raise_errors=False) as broker:
        assert len(broker.deliver("rows", ["one", "bad", "two", "bad"]).acked) == 2
    assert database.rows == ["one", "two"]


@pytest.mark.parametrize("is_async", [False, True])
def test_message_context_cannot_suppress_a_failure(is_async: bool) -> None:
    seen = []

    def fail(body: str) -> None:
        raise KeyError(body)

    async def fail_async(body: str) -> None:
        fail(body)

    def swallow(message: Message) -> Iterator[None]:
        seen.append(message.attempt)
        with suppress(Exception):
            yield

    app = App(message_context=swallow)
    app.consumer("rows", retries=1)(fail_async if is_async else fail)
    with MemoryBroker(app, raise_errors=False) as broker:
        assert broker.deliver("rows", ["one"]).dead
    assert seen == [1, 2]


def test_assigning_a_message_context_fails_instead_of_doing_nothing() -> None:
    app = App()
    with pytest.raises(ConfigError, match=r"Pass it .* as in App\(message_context=...\)"):
        app.message_context = nullcontext


def test_sync_handler_with_async_message_context_is_refused() -> None:
    app = App(message_context=Database().async_transaction)
    app.consumer("fine", message_context=nullcontext)(book)
    MemoryBroker(app)
    app.consumer("orders")(book)
    with pytest.raises(
        ConfigError, match=r"'book' .* is a regular function, but its message context"
    ):
        MemoryBroker(app)


def test_periodic_handler_with_an_unannotated_parameter_is_not_told_to_annotate_it() -> None:
    app = App()
    app.periodic("@daily", queue="periodic", name="digest")(lambda day: day)
    with pytest.raises(ConfigError, match=r"takes \(day\), but a scheduled run has no arguments"):
        MemoryBroker(app)
