"""The apps of docs/guides/workers/databases.md on a real PostgreSQL: in a worker, and in tests."""

from __future__ import annotations

import asyncio
import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import asyncpg  # type: ignore[import-untyped]
import pytest

from rabbitmq_workers.testing import MemoryBroker
from tests.docs.guide import File, read_page, steps
from tests.rabbitmq_workers.conftest import WorkerHarness
from tests.rabbitmq_workers.worker_process import WorkerProcess
from tests.support.postgres import Postgres
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from tests.support.broker import Broker

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker", "packages", "namespaces")]

PAGE = read_page("guides/workers/databases.md")
APPS = {step.name: step.text for step in steps(PAGE) if isinstance(step, File)}
CUT_CONNECTIONS = """
select pg_terminate_backend(pid) from pg_stat_activity
where pid <> pg_backend_pid() and backend_type = 'client backend'
"""
DJANGO_PROJECT = {
    "store/__init__.py": "",
    "store/models.py": """\
from django.db import models
class Booking(models.Model):
    id = models.IntegerField(primary_key=True)
    item = models.TextField()
    class Meta:
        db_table = "orders"
""",
    "store/settings.py": """\
import os
INSTALLED_APPS = ["store"]
DATABASES = {"default": {
    "ENGINE": "django.db.backends.postgresql", "NAME": "postgres", "USER": "postgres",
    "HOST": "127.0.0.1", "PORT": os.environ["PGPORT"], "CONN_MAX_AGE": None,
}}
""",
}
DJANGO_TESTS = f"""\
from django.test import TestCase
from rabbitmq_workers import App, publish
from rabbitmq_workers.testing import MemoryBroker
from shop import Booking, Order, app, transaction

{PAGE[PAGE.index("class BookingTest") :].partition("```")[0]}

mixed = App()

@mixed.consumer("plain", retries=0)
def copy(id: str) -> None:
    Booking.objects.create(id=2, item=Booking.objects.get(id=id).item)
    transaction.on_commit(lambda: publish("3", "committed"))
    publish("2", "async")

@mixed.consumer("async", retries=0)
async def copy_async(id: str) -> None:
    await Booking.objects.acreate(id=3, item=(await Booking.objects.aget(id=id)).item)

@mixed.consumer("committed", retries=0)
def delete(id: str) -> None:
    Booking.objects.filter(id=1).delete()

class FixturesTest(TestCase):
    @classmethod
    def setUpTestData(cls):
        Booking.objects.create(id=1, item="teapot")

    def test_handler_sees_the_fixture(self):
        with MemoryBroker(app) as broker:
            assert broker.deliver("orders", [Order(id=1, item="cup")]).acked
        assert Booking.objects.get().item == "teapot"

    def test_both_kinds_in_a_plain_test(self):
        with MemoryBroker(mixed) as broker, self.captureOnCommitCallbacks(execute=True):
            broker.publish("1", "plain")
        assert sorted(Booking.objects.values_list("id", "item")) == [(2, "teapot"), (3, "teapot")]

    async def test_both_kinds_in_an_async_test(self):
        async with MemoryBroker(mixed) as broker:
            await broker.publish_async("1", "plain")
        assert await Booking.objects.filter(item="teapot").acount() == 3

class LastTest(TestCase):
    def test_no_write_has_leaked(self):
        assert not Booking.objects.exists()
"""


@pytest.fixture(scope="module")
def postgres(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Postgres]:
    database = Postgres(tmp_path_factory.mktemp("postgres"))
    database.start()
    database.execute(PAGE.partition("```sql\n")[2].partition("```")[0])
    yield database
    database.stop()


@pytest.fixture
def queue(broker: Broker) -> Iterator[WorkerHarness]:
    harness = WorkerHarness(broker, delivery_limit=-1)
    harness.declare()
    yield harness
    harness.end()


def write_project(folder: Path, files: dict[str, str]) -> None:
    for file, text in (files | DJANGO_PROJECT).items():
        (folder / file).parent.mkdir(exist_ok=True)
        (folder / file).write_text(text)


def test_handlers_share_the_transaction_of_a_django_test_case(
    postgres: Postgres, tmp_path: Path
) -> None:
    write_project(tmp_path, {"shop.py": APPS["with_django.py"], "test_shop.py": DJANGO_TESTS})

    done = subprocess.run(
        [sys.executable, "-m", "django", "test", "--settings=store.settings", "--noinput"],
        cwd=tmp_path,
        env={**os.environ, "PGPORT": str(postgres.port)},
        capture_output=True,
        text=True,
        timeout=120,
    )

    assert done.returncode == 0, done.stderr
    assert "Ran 5 tests" in done.stderr


def test_async_handler_uses_the_connection_of_an_async_test(postgres: Postgres) -> None:
    async def run_test() -> list[str]:
        connection = await asyncpg.connect(postgres.url)
        await connection.execute("begin; delete from orders")

        async def book(item: str) -> None:
            await connection.execute("insert into orders values (1, $1)", item)

        async with MemoryBroker({"orders": book}) as broker:
            await broker.publish_async("cup", "orders")

        rows = await connection.fetch("select item from orders")
        await connection.close()
        return [row["item"] for row in rows]

    assert asyncio.run(run_test()) == ["cup"]


@pytest.mark.parametrize("name", APPS)
def test_app_books_every_order_once_across_cut_connections_and_a_restart(
    name: str, postgres: Postgres, queue: WorkerHarness, tmp_path: Path
) -> None:
    def publish(first: int) -> None:
        numbers = [*range(first, first + 10), first]  # The last is a duplicate.
        queue.publish(*(json.dumps({"id": each, "item": "cup"}).encode() for each in numbers))

    def wait_for_rows(count: int) -> None:
        wait_until(
            lambda: postgres.execute("select count(*) from orders") == [(count,)], every_s=0.1
        )

    source = APPS[name].replace('consumer("orders"', f"consumer({queue.queue!r}")
    write_project(tmp_path, {"shop.py": source})
    postgres.execute("delete from orders")
    scheme = "postgresql+psycopg" if "sqlalchemy" in name else "postgresql"
    worker = WorkerProcess(
        "run shop:app",
        {"url": queue.broker.url(), "health_port": 0, "backoff": 0.2},
        PYTHONPATH=str(tmp_path),
        DATABASE_URL=postgres.url.replace("postgresql", scheme),
        DJANGO_SETTINGS_MODULE="store.settings",
        PGPORT=str(postgres.port),
    )
    try:
        worker.wait_for("connected")
        publish(0)
        wait_for_rows(10)
        assert postgres.execute(CUT_CONNECTIONS)
        publish(10)
        wait_for_rows(20)
        postgres.stop()
        failures = len(worker.find("failed"))
        publish(20)
        worker.until(lambda: len(worker.find("failed")) > failures, "a failure")
        postgres.start()
        wait_for_rows(30)
        assert worker.stop() == 0
    finally:
        worker.end()
    assert queue.dead_letters == 0
