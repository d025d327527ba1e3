"""The Django recipes of web-app.md. tests/cluster/test_tutorial.py has the rest."""

from __future__ import annotations

import os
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
TASKS = read_files("guides/workers/django.md")["store/tasks.py"]
# This migration is slow, so that two processes would both run it if neither waited for the lock.
MIGRATION = """\
from django.db import migrations
class Migration(migrations.Migration):
    operations = [
        migrations.RunSQL("create table orders (id integer primary key, item text not null)"),
        migrations.RunSQL("select pg_sleep(2)"),
    ]
"""
REQUESTS = """\
import contextlib, django
django.setup()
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
        "jobs.py": "from rabbitmq_workers import App\napp = App()\n",
        "store/tasks.py": TASKS.replace('"mail"', repr(queue.queue)),
    }
    for name, text in files.items():
        File(name, text).write(tmp_path)
    environment = os.environ | {
        "DJANGO_SETTINGS_MODULE": "store.settings",
        "PGPORT": str(postgres.port),
        "MQ_URL": queue.broker.url(),
    }

    def start(*words: str) -> subprocess.Popen[bytes]:
        return subprocess.Popen([sys.executable, *words], cwd=tmp_path, env=environment)

    pods = [start("migrate.py"), start("migrate.py")]
    assert [pod.wait() for pod in pods] == [0, 0]

    assert start("-c", REQUESTS).wait() == 0
    assert postgres.execute("select id from orders") == [(2,)]
    assert [body for _, body in queue.fetch(queue.queue)] == [b'{"id":2}']
