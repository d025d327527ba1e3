"""The migrations of databases.md, and django.md's task that is sent after the commit."""

import re
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.docs.test_databases_page import DJANGO_PROJECT, queue  # noqa: F401 - a fixture
from tests.support.guide import File, read_files, read_page, section, steps
from tests.support.harness import WorkerHarness
from tests.support.postgres import Postgres

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker", "packages", "namespaces")]

PAGE = read_page("guides/workers/databases.md")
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
# Slow for the same reason. A process that didn't wait for the lock would find the table, and fail.
ALEMBIC_MIGRATION = """\
from alembic import op
revision, down_revision = {revision!r}, {parent!r}
def upgrade():
    op.execute("create table {revision} (id integer)")
    op.execute("select pg_sleep(1)")
"""


def migrate_script(heading: str) -> File:
    """Return the file `migrate.py` under a heading. The page has one for each framework."""
    (script,) = (step for step in steps(section(PAGE, heading)) if isinstance(step, File))
    return script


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
        "migrate.py": migrate_script("With Django").text,
        "ordering.py": DJANGO_RECIPES["ordering.py"],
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


def create_alembic_project(folder: Path, url: str) -> None:
    """Start from Alembic's own template, and follow the page."""
    init = [sys.executable, "-m", "alembic", "init", "migrations"]
    subprocess.run(init, cwd=folder, check=True, capture_output=True)
    settings = folder / "alembic.ini"
    settings.write_text(re.sub(r"(?m)^(sqlalchemy.url =).*", rf"\1 {url}", settings.read_text()))

    migrate_script("With Alembic").write(folder)

    with_lock = re.findall(r"(?s)```python\n(with context.*?)```", section(PAGE, "With Alembic"))[0]
    without_lock = re.sub(r".*pg_advisory.*\n", "", with_lock)
    online_call, locked_call = (textwrap.indent(it, " " * 8) for it in (without_lock, with_lock))
    env = folder / "migrations/env.py"
    assert online_call in env.read_text()
    env.write_text(env.read_text().replace(online_call, locked_call))


def add_migration(folder: Path, revision: str, parent: str | None) -> Path:
    path = folder / f"migrations/versions/{revision}.py"
    path.write_text(ALEMBIC_MIGRATION.format(revision=revision, parent=parent))
    return path


def test_alembic_migrates_once_for_three_pods_and_lets_the_older_code_start(
    postgres: Postgres, tmp_path: Path
) -> None:
    create_alembic_project(tmp_path, postgres.url.replace("postgresql:", "postgresql+psycopg:"))
    add_migration(tmp_path, "orders", None)
    newest = add_migration(tmp_path, "invoices", "orders")
    command = [sys.executable, "migrate.py"]

    def migrate() -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)

    pods = [subprocess.Popen(command, cwd=tmp_path) for _ in range(3)]
    assert [pod.wait() for pod in pods] == [0, 0, 0]
    assert postgres.execute("select version_num from alembic_version") == [("invoices",)]

    newest.unlink()
    rolled_back = migrate()
    assert rolled_back.returncode == 0, rolled_back.stderr
    assert "Can't locate revision identified by 'invoices'" in rolled_back.stdout

    add_migration(tmp_path, "invoices", "orders")
    add_migration(tmp_path, "refunds", "orders")
    two_heads = migrate()
    assert two_heads.returncode == 1
    assert "Multiple head revisions" in two_heads.stderr

    postgres.stop()
    without_database = migrate()
    assert without_database.returncode == 1
    assert "OperationalError" in without_database.stderr
