"""The Django recipes of web-app.md. tests/cluster/test_tutorial.py has the rest."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.docs.test_databases_page import DJANGO_PROJECT, queue  # noqa: F401 - a fixture
from tests.support.guide import File, read_files
from tests.support.harness import WorkerHarness
from tests.support.postgres import Postgres

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker", "packages", "namespaces")]

RECIPES = read_files("guides/workers/web-app.md")
DJANGO_RECIPES = read_files("guides/workers/django.md")
# This migration is slow, so that every process would run it if none waited for the lock. Its index
# waits for all running queries, and so deadlocks with a query that waits for the lock.
MIGRATION = """\
from django.db import migrations
class Migration(migrations.Migration):
    atomic = False
    operations = [
        migrations.RunSQL("create table orders (id integer primary key, item text not null)"),
        migrations.RunSQL("select pg_sleep(2)"),
        migrations.RunSQL("create index concurrently by_item on orders (item)"),
    ]
"""
IS_INDEX_VALID = "select indisvalid from pg_index where indexrelid = 'by_item'::regclass"
REQUESTS = """\
import contextlib, worker
from django.db import transaction
from ordering import place

with contextlib.suppress(RuntimeError), transaction.atomic():
    place(1, "cup")
    raise RuntimeError
place(2, "cup")
"""


@pytest.fixture
def postgres(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Postgres]:
    database = Postgres(tmp_path_factory.mktemp("postgres"))
    database.start()
    yield database
    database.stop()


def test_simultaneous_migrations_succeed_and_only_a_committed_order_is_published(
    postgres: Postgres,
    queue: WorkerHarness,  # noqa: F811
    tmp_path: Path,
) -> None:
    files = DJANGO_PROJECT | {
        "store/migrations/__init__.py": "",
        "store/migrations/0001_orders.py": MIGRATION,
        "migrate.py": RECIPES["migrate.py"],
        "ordering.py": RECIPES["ordering.py"],
        "jobs.py": DJANGO_RECIPES["jobs.py"],
        "worker.py": DJANGO_RECIPES["worker.py"],
        "store/tasks.py": DJANGO_RECIPES["store/tasks.py"].replace('"mail"', repr(queue.queue)),
    }
    for name, text in files.items():
        File(name, text).write(tmp_path)
    secret = {"PGPORT": str(postgres.port)}  # The page's Secret has the database's address.

    def start(*words: str, **variables: str) -> subprocess.Popen[bytes]:
        return subprocess.Popen([sys.executable, *words], cwd=tmp_path, env=secret | variables)

    pods = [start("migrate.py") for _ in range(3)]
    assert [pod.wait() for pod in pods] == [0, 0, 0]
    assert postgres.execute(IS_INDEX_VALID) == [(True,)]

    assert start("-c", REQUESTS, MQ_URL=queue.broker.url()).wait() == 0
    assert postgres.execute("select id from orders") == [(2,)]
    assert [body for _, body in queue.fetch(queue.queue)] == [b'{"id":2}']
