"""The built package's type hints accept valid user code and refuse invalid code."""

import os
import subprocess
import sys
import zipfile
from collections import Counter
from pathlib import Path
from textwrap import dedent

import pytest

from tests.support.words import Words

APPS = Path(__file__).parents[2] / "apps"

TASKS = """\
        from datetime import date
        from functools import partial

        from rabbitmq_workers import App, Message

        app = App()

        @app.task("mail")
        def welcome(user: int, lang: str = "en", *, day: date | None = None) -> int:
            return user

        @app.task("reports", retries=3)
        async def report(message: Message, user: int) -> str:
            return "done"

"""
RIGHT_CALLS = """\
        welcome.send(7)
        welcome.send(user=7, lang="de", day=date.today())
        welcome.using(delay=60, timeout=1).send(7, "de")
        partial(welcome.send, 7)()
        number: int = welcome(7)
        report.send(7)
        delay = welcome.using(delay=60).message(7, lang="de").delay

        async def view() -> str:
            await welcome.send_async(7)
            await report.using(id="report-7").send_async(user=7)
            return await report(Message(b""), 7)
"""
WRONG_CALLS = [
    'welcome.send("7")',
    "welcome.send()",
    'welcome.message("7")',
    'welcome.send(7, language="de")',
    'welcome.send(7, "de", None)',
    'welcome.using(delay=60).send("7")',
    "welcome.using(countdown=60).send(7)",
    'partial(welcome.send, "7")',
    'pending = welcome.send_async("7")',
    'report.send(Message(b""))',
    "text: str = welcome(7)",
]

GOOD = {
    "tasks": TASKS + RIGHT_CALLS,
    "a reply": """\
        from rabbitmq_workers import Message, publish

        def answer(message: Message) -> None:
            if message.reply_to is not None:
                publish("pong", message.reply_to, correlation_id=message.correlation_id)
    """,
    "an app with its lifespan and tests": """\
        from collections.abc import AsyncIterator
        from contextlib import asynccontextmanager, nullcontext
        from dataclasses import dataclass

        import rabbitmq_workers
        from rabbitmq_workers.testing import MemoryBroker

        @dataclass(frozen=True)
        class Order:
            id: int

        @asynccontextmanager
        async def lifespan() -> AsyncIterator[None]:
            yield

        app = rabbitmq_workers.App(lifespan=lifespan, message_context=nullcontext)

        @app.consumer("orders", timeout=3)
        def book(order: Order, message: rabbitmq_workers.Message) -> int:
            rabbitmq_workers.publish(order, "receipts")
            rabbitmq_workers.publish({"id": order.id}, "receipts", id=message.id)
            return order.id

        number: int = book(Order(1), rabbitmq_workers.Message(b""))
        with MemoryBroker(app) as broker:
            orders: list[Order] = broker.published("receipts", Order)
        """,
    "a test": """\
        from rabbitmq_workers import Message, Publishing, publish_many
        from rabbitmq_workers.testing import MemoryBroker

        def handle(message: Message) -> None: ...
        def store(messages: list[Message]) -> None: ...
        def feed() -> list[Publishing | str | bytes]:
            return [Publishing("one", id="a", headers={"n": 1}), "two", b"three"]

        broker = MemoryBroker({"one": handle, "many": store})
        acked: list[Message] = broker.deliver("one", ["a", b"b", Message(b"c")]).acked
        first: BaseException | None = broker.deliver("many", ["a"]).results[0].attempts[0].error
        publish_many(feed(), "one")
        """,
}
BAD = {
    **{call: f"{TASKS}        {call}\n" for call in WRONG_CALLS},
    "a handler called with another type": """\
        import rabbitmq_workers
        @rabbitmq_workers.App().consumer("orders")
        def handle(body: bytes) -> None: ...
        handle("one")
        """,
    "a number to publish": """\
        import rabbitmq_workers
        rabbitmq_workers.publish(7, "orders")
        """,
    "a source of numbers": """\
        from rabbitmq_workers import Source
        def feed() -> list[int]:
            return [1]
        source: Source = feed
        """,
    "a test of what is no handler": """\
        from rabbitmq_workers.testing import MemoryBroker
        MemoryBroker({"orders": "orders:handle"})
        """,
    "an id taken for a number": """\
        from rabbitmq_workers import Message
        def handle(message: Message) -> int:
            return message.id
        """,
}


@pytest.fixture(scope="module")
def built(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Build the wheel and unpack it."""
    folder = tmp_path_factory.mktemp("wheel")
    python = os.environ.get("TEST_BUILD_PYTHON", sys.executable)  # See drills/lowest_versions.py.
    building: Words = [python, "-m", "hatchling", "build", "-t", "wheel", "-d", folder]
    subprocess.run(building, cwd=APPS, check=True, capture_output=True)
    [wheel] = folder.glob("*.whl")
    zipfile.ZipFile(wheel).extractall(folder / "site")
    return folder / "site"


@pytest.fixture(scope="module")
def errors(built: Path, tmp_path_factory: pytest.TempPathFactory) -> Counter[str]:
    """Provide the number of errors that a strict mypy finds in each text, by the text's name."""
    folder = tmp_path_factory.mktemp("users")
    files = {f"users_own_{at}.py": name for at, name in enumerate(GOOD | BAD)}
    for file, name in files.items():
        (folder / file).write_text(dedent((GOOD | BAD)[name]))
    done = subprocess.run(
        [sys.executable, "-m", "mypy", "--strict", "--follow-imports=silent", *files],
        cwd=folder,
        env={**os.environ, "MYPYPATH": str(built)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 1, done.stdout + done.stderr
    error_lines = [line for line in done.stdout.splitlines() if ": error: " in line]
    return Counter(files[line.partition(":")[0]] for line in error_lines)


@pytest.mark.parametrize("name", GOOD)
@pytest.mark.slow
def test_valid_examples_pass_strict_type_check(name: str, errors: Counter[str]) -> None:
    assert errors[name] == 0


@pytest.mark.parametrize("name", BAD)
def test_invalid_examples_fail_type_check(name: str, errors: Counter[str]) -> None:
    assert errors[name] == 1


def test_built_package_includes_py_typed(built: Path) -> None:
    assert (built / "rabbitmq_workers/py.typed").is_file()
    assert (built / "rabbitmq_workers/testing/__init__.py").is_file()
