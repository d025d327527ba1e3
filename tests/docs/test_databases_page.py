"""The apps of docs/workers/databases.md survive a restart of a real PostgreSQL."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from tests.docs.conftest import REPOSITORY
from tests.docs.guide import File, steps
from tests.rabbitmq_workers.conftest import WorkerHarness
from tests.rabbitmq_workers.worker_process import WorkerProcess
from tests.support.postgres import Postgres
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from tests.support.broker import Broker

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker", "packages")]

PAGE = (REPOSITORY / "docs/workers/databases.md").read_text("utf-8")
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
    for file, text in {"shop.py": source, **DJANGO_PROJECT}.items():
        (tmp_path / file).parent.mkdir(exist_ok=True)
        (tmp_path / file).write_text(text)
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
