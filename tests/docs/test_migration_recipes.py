"""The migrations of databases.md, and django.md's task that is sent after the commit."""

import re
import subprocess
import sys
import textwrap
from collections.abc import Callable, Iterator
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
URL_FROM_ENVIRONMENT = """\
import os
config.set_main_option("sqlalchemy.url", os.environ["DATABASE_URL"])
"""
FLASK_APP = """\
import os, flask, flask_migrate, flask_sqlalchemy
flask_app = flask.Flask(__name__)
flask_app.config["SQLALCHEMY_DATABASE_URI"] = os.environ["DATABASE_URL"]
flask_migrate.Migrate(flask_app, flask_sqlalchemy.SQLAlchemy(flask_app))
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


def create_alembic_project(folder: Path) -> None:
    """Start from Alembic's own template, with a URL that env.py sets."""
    init = [sys.executable, "-m", "alembic", "init", "migrations"]
    subprocess.run(init, cwd=folder, check=True, capture_output=True)
    line = "config = context.config\n"
    replace_in(folder / "migrations/env.py", line, line + URL_FROM_ENVIRONMENT)
    migrate_script("With Alembic").write(folder)


def create_flask_project(folder: Path) -> None:
    """Start from Flask-Migrate's own template, and change the script as the page says."""
    (folder / "web.py").write_text(FLASK_APP)
    init = [sys.executable, "-m", "flask", "--app=web", "db", "init"]
    subprocess.run(init, cwd=folder, check=True, capture_output=True)
    migrate_script("With Alembic").write(folder)
    replace_in(folder / "migrate.py", 'config = Config("alembic.ini")\n', snippet("from web"))


def add_lock(folder: Path) -> None:
    with_lock = textwrap.indent(snippet("with context"), " " * 8)
    replace_in(folder / "migrations/env.py", re.sub(r".*pg_advisory.*\n", "", with_lock), with_lock)


def snippet(start: str) -> str:
    """Return the Python block of the Alembic recipe that starts with these words."""
    (block,) = re.findall(rf"(?s)```python\n({start}.*?)```", section(PAGE, "With Alembic"))
    return str(block)


def replace_in(file: Path, old: str, new: str) -> None:
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def add_migration(folder: Path, revision: str, parent: str | None) -> Path:
    path = folder / f"migrations/versions/{revision}.py"
    path.write_text(ALEMBIC_MIGRATION.format(revision=revision, parent=parent))
    return path


@pytest.mark.parametrize(
    ("create_project", "tool"),
    [
        (create_alembic_project, "alembic"),
        pytest.param(create_flask_project, "flask --app=web db", marks=pytest.mark.extended),
    ],
)
def test_alembic_migrates_once_for_three_pods_and_skips_no_migration_after_a_rollback(
    postgres: Postgres,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    create_project: Callable[[Path], None],
    tool: str,
) -> None:
    monkeypatch.setenv("DATABASE_URL", postgres.url.replace("postgresql:", "postgresql+psycopg:"))
    create_project(tmp_path)
    add_lock(tmp_path)
    add_migration(tmp_path, "orders", None)
    invoices = add_migration(tmp_path, "invoices", "orders")

    def run(words: str, code: int = 0) -> str:
        command = [sys.executable, *words.split()]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
        assert done.returncode == code, done.stdout + done.stderr
        return done.stdout + done.stderr

    pods = [subprocess.Popen([sys.executable, "migrate.py"], cwd=tmp_path) for _ in range(3)]
    assert [pod.wait() for pod in pods] == [0, 0, 0]
    assert postgres.execute("select version_num from alembic_version") == [("invoices",)]

    invoices.unlink()  # A rollback.
    assert "Can't locate revision identified by 'invoices'" in run("migrate.py")

    refunds = add_migration(tmp_path, "refunds", "orders")  # A version after `git revert`.
    assert "Restore the missing migration" in run("migrate.py", 1)

    add_migration(tmp_path, "invoices", "orders")
    assert "Multiple head revisions" in run("migrate.py", 1)

    run(f"-m {tool} merge heads")
    run("migrate.py")
    assert postgres.execute("select * from refunds") == []
    # The record is no table, which the next generated migration would drop.
    tables = postgres.execute("select relname from pg_stat_user_tables order by 1")
    assert tables == [("alembic_version",), ("invoices",), ("orders",), ("refunds",)]

    for migration in {*refunds.parent.glob("*.py")} - {invoices, invoices.with_stem("orders")}:
        migration.unlink()
    assert "Not migrating" in run("migrate.py")

    postgres.stop()
    assert "OperationalError" in run("migrate.py", 1)


def test_alembic_recipe_needs_no_postgresql_apart_from_the_lock(tmp_path, monkeypatch):
    monkeypatch.setenv("DATABASE_URL", "sqlite:///shop.db")
    create_alembic_project(tmp_path)
    add_migration(tmp_path, "orders", None)
    invoices = add_migration(tmp_path, "invoices", "orders")
    for migration in invoices.parent.glob("*.py"):
        replace_in(migration, "pg_sleep(1)", "1")

    subprocess.run([sys.executable, "migrate.py"], cwd=tmp_path, check=True)
    invoices.unlink()
    subprocess.run([sys.executable, "migrate.py"], cwd=tmp_path, check=True)
