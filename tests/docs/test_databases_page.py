"""The apps of databases.md and django.md on PostgreSQL: in a worker, and in tests."""

import asyncio
import copy
import json
import os
import subprocess
import sys
import time
import tomllib
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import TYPE_CHECKING, Any
from uuid import uuid4

import asyncpg
import pytest
import yaml
from pika import BasicProperties

from devcluster import REPOSITORY
from devcluster.host.process_group import ProcessGroup
from rabbitmq_workers import Publisher
from rabbitmq_workers.consume.reports import describe
from rabbitmq_workers.testing import MemoryBroker
from tests.docs.projects import copy_project
from tests.support.environments import python_with
from tests.support.guide import File, read_files, read_page
from tests.support.harness import WorkerHarness
from tests.support.postgres import Postgres
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess

if TYPE_CHECKING:
    from tests.support.broker import Broker

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker", "packages", "namespaces")]
EXTENDED = pytest.mark.extended

PAGE = read_page("guides/workers/databases.md")
RECIPES = read_files("guides/workers/databases.md") | read_files("guides/workers/django.md")
TASKS_SETTING = RECIPES.pop("store/settings.py")
OTHER_CONNECTIONS = """
from pg_stat_activity where pid <> pg_backend_pid() and backend_type = 'client backend'
"""
REPORT = "select status, percent, result from reports_report"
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
# The files that the page leaves for the reader to write. The job pauses at the point that the
# variable STALL names, so that a test can interrupt it there.
OWN_FILES = DJANGO_PROJECT | {
    "imports/__init__.py": "",
    "reports/__init__.py": "",
    "receipts/__init__.py": "",
    "store/settings.py": DJANGO_PROJECT["store/settings.py"]
    + """\
INSTALLED_APPS += ["imports", "reports", "receipts"]
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
EMAIL_BACKEND = "store.mail.Backend"
""",
    "store/models.py": """\
from django.db import models
class Booking(models.Model):
    id = models.IntegerField(primary_key=True)
    item = models.TextField()
    is_reminded = models.BooleanField(db_default=False)
    class Meta:
        db_table = "orders"
""",
    "store/mail.py": """\
import os, pathlib, time
from django.core.mail.backends.base import BaseEmailBackend

def stall(moment):
    if moment == os.environ.get("STALL"):
        pathlib.Path(os.environ["FOLDER"], "stalled").touch()
        while not pathlib.Path(os.environ["FOLDER"], "resume").exists():
            time.sleep(0.02)

class Backend(BaseEmailBackend):
    def send_messages(self, mails):
        stall(f"before {mails[0].subject}")
        with pathlib.Path(os.environ["FOLDER"], "mails").open("a") as sent:
            print(mails[0].subject, file=sent)
        stall(f"after {mails[0].subject}")
""",
    "reports/sales.py": """\
import os
from store.mail import stall

def count_sales(month):
    stall(f"month {month}")
    if os.environ.get("BROKEN"):
        raise ValueError
    return 10 * month
""",
}
FLASK_PROJECT = """\
import os
from flask import Flask
from flask_sqlalchemy import SQLAlchemy

flask_app = Flask(__name__)
flask_app.config["SQLALCHEMY_DATABASE_URI"] = os.environ["DATABASE_URL"]
db = SQLAlchemy(flask_app)

class Entry:
    id = db.Column(db.Integer, primary_key=True)
    amount = db.Column(db.Integer)

class Order(Entry, db.Model):
    __tablename__ = "orders"

class Refund(Entry, db.Model):
    __tablename__ = "refunds"

with flask_app.app_context():
    db.create_all()
"""
DJANGO_HANDLER = """\
from jobs import app
from store.models import Booking

@app.consumer("orders")
def book(order: dict) -> None:
    Booking.objects.get_or_create(id=order["id"], defaults={"item": order["item"]})
"""
WEB_SETTINGS = """\
SECRET_KEY = "secret"
ROOT_URLCONF = "store.urls"
MIDDLEWARE = ["django.middleware.common.CommonMiddleware"]
"""
ENQUEUE = """\
import contextlib, datetime, worker
from django.db import transaction
from store.native import add, add_async, describe

with contextlib.suppress(RuntimeError), transaction.atomic():
    add.enqueue(404)
    raise RuntimeError
with transaction.atomic():
    {calls}
"""
START_REPORT = """\
import time, worker
from django.db import transaction
from reports.tasks import start_report

with transaction.atomic():
    start_report()
    time.sleep(0.3)  # A message that is sent too early overtakes the commit.
"""
LEAVES_A_TRANSACTION_OPEN = """\
import gc, os, psycopg
from rabbitmq_workers import App, Message

gc.disable()
app = App()

@app.consumer("orders")
def book(message: Message) -> None:
    connection = psycopg.connect(os.environ["DATABASE_URL"])
    connection.execute("update orders set attempt = %s", [message.attempt])
    if message.attempt == 1:
        raise ConnectionError
    connection.commit()
"""
HANGING_TASKS = """\
import asyncio, time
from asgiref.sync import sync_to_async
from django.tasks import task

@task
async def wait():
    await asyncio.Event().wait()

@task
async def poll():
    await sync_to_async(poll_forever)()

def poll_forever():
    while True: time.sleep(0.01)
"""
IMMEDIATE_TEST = """\
from django.test import TestCase
from store.models import Booking
from store.native import add

class ImmediateTest(TestCase):
    @classmethod
    def setUpTestData(cls):
        add.using(queue_name="mail").enqueue(7)

    def test_task_has_run(self):
        assert Booking.objects.get().id == 7
"""
DJANGO_TESTS = """\
from django.db import transaction
from django.test import TestCase
from rabbitmq_workers import App, publish
from rabbitmq_workers.testing import MemoryBroker
from imports.tasks import import_order
from jobs import app
from store.models import Booking
from store.tasks import book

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
        with MemoryBroker(app):
            book.send(1, "cup")
            import_order.send(1, "cup")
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
    yield database
    database.stop()


@pytest.fixture
def queue(broker: Broker) -> Iterator[WorkerHarness]:
    harness = WorkerHarness(broker, delivery_limit=-1)
    harness.declare()
    yield harness
    harness.end()


class Shop:
    """The page's files in a folder, with an empty database and a virtual host of their own."""

    def __init__(self, folder: Path, postgres: Postgres, broker: Broker) -> None:
        self.folder = folder
        self.broker = broker
        self.workers: list[WorkerProcess] = []
        self.interpreter = sys.executable
        self.environment = {
            "PYTHONPATH": str(folder),
            "FOLDER": str(folder),
            "DJANGO_SETTINGS_MODULE": "store.settings",
            "PGPORT": str(postgres.port),
            "MQ_URL": broker.url(),
        }

    def python(self, *words: str) -> str:
        """Run Python in the project, and return its output."""
        done = subprocess.run(
            [self.interpreter, *words],
            cwd=self.folder,
            env=os.environ | self.environment,
            capture_output=True,
            text=True,
            timeout=120,
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout + done.stderr

    def start(self, module: str = "worker", **environment: str) -> WorkerProcess:
        """Start a worker that retries quickly, and wait until it consumes."""
        settings = {"health_port": 0, "backoff": 0.2}
        worker = WorkerProcess(
            f"run {module}:app", settings, None, **self.environment, **environment
        )
        self.workers.append(worker)
        worker.wait_for("connected")
        return worker

    def send(self, queue: str, task: str | None, *calls: dict[str, Any]) -> None:
        """Publish a message for each call."""
        with self.broker.channel() as channel:
            channel.confirm_delivery()
            for call in calls:
                channel.basic_publish("", queue, json.dumps(call), BasicProperties(type=task))

    def mails(self) -> list[str]:
        """Return the subjects of the mails that were sent."""
        return (self.folder / "mails").read_text().splitlines()

    def wait_until_stalled(self) -> None:
        """Wait until a job has paused at the point that STALL names."""
        wait_until((self.folder / "stalled").exists)


@pytest.fixture
def shop(tmp_path: Path, postgres: Postgres, broker: Broker) -> Iterator[Shop]:
    for name, text in (OWN_FILES | RECIPES | {"mails": ""}).items():
        File(name, text).write(tmp_path)
    postgres.execute("drop schema public cascade; create schema public")

    own = copy.copy(broker)
    own.vhost = uuid4().hex
    broker.add_vhost(own.vhost)
    for name in ("orders", "mail", "imports", "reports", "reports.failures", "receipts"):
        own.declare(name, x_queue_type="quorum")
        own.declare(f"{name}.dead")
    with own.channel() as channel:
        channel.exchange_declare("reports.dead", "fanout", durable=True)
        channel.queue_bind("reports.failures", "reports.dead")

    shop = Shop(tmp_path, postgres, own)
    yield shop
    for worker in shop.workers:
        worker.end()
    broker.delete_vhost(own.vhost)


@pytest.fixture
def django_shop(shop: Shop) -> Shop:
    shop.python("-m", "django", "migrate", "--run-syncdb")
    return shop


@pytest.fixture
def django_6_shop(shop: Shop) -> Shop:
    """Add samples/django and the backend's setting, with pytest-django."""
    workers = tomllib.loads((REPOSITORY / "apps/pyproject.toml").read_text())["project"]
    libraries = ["django>=6", "psycopg[binary]", "pytest-django", *workers["dependencies"]]
    shop.interpreter = str(python_with(*libraries))
    shop.environment["PYTHONPATH"] += f":{REPOSITORY}/apps"

    copy_project("django", shop.folder)
    File("store/settings.py", WEB_SETTINGS + TASKS_SETTING, is_appended=True).write(shop.folder)
    shop.python("-m", "django", "migrate", "--run-syncdb")
    return shop


def wait_for_rows(postgres: Postgres, query: str, *rows: tuple[object, ...]) -> None:
    wait_until(lambda: postgres.execute(query) == list(rows), every_s=0.1)


def test_handlers_share_the_transaction_of_a_django_test_case(shop: Shop) -> None:
    (shop.folder / "test_shop.py").write_text(DJANGO_TESTS)
    assert "Ran 5 tests" in shop.python("-m", "django", "test", "--noinput")


@pytest.mark.parametrize(
    ("pool", "moment", "repeated"),
    [("threads", "before", []), ("threads", "after", [38]), ("processes", "before", [])],
)
def test_django_job_that_gets_sigterm_repeats_only_a_mail_that_is_sent_and_not_yet_marked(
    django_shop: Shop, postgres: Postgres, pool: str, moment: str, repeated: list[int]
) -> None:
    postgres.execute("insert into orders select generate_series(1, 60), 'cup'")
    stall = f"{moment} Order 38 is due"
    first = django_shop.start(MQ_POOL=pool, MQ_SHUTDOWN_TIMEOUT="1", STALL=stall)
    django_shop.send("mail", "remind", {})
    django_shop.wait_until_stalled()

    first.stop()
    django_shop.start()
    wait_for_rows(postgres, "select count(*) from orders where is_reminded", (60,))

    expected = [f"Order {number} is due" for number in [*range(1, 61), *repeated]]
    assert sorted(django_shop.mails()) == sorted(expected)


def test_django_task_that_is_sent_after_an_insert_finds_its_row(django_shop: Shop) -> None:
    worker = django_shop.start()

    django_shop.send("orders", "book", *({"id": each, "item": "cup"} for each in range(50)))
    wait_until(lambda: len(django_shop.mails()) == 50)

    assert worker.stop() == 0
    assert worker.find("failed") == []


def test_management_command_and_source_each_send_a_task_for_every_row(
    django_shop: Shop, postgres: Postgres
) -> None:
    postgres.execute("insert into orders select generate_series(1, 30), 'cup'")
    source = yaml.safe_load(RECIPES["source.yaml"])["workers"]["all-receipts"]
    django_shop.environment["MQ_RATE"] = str(source["rate"])

    django_shop.python("-m", "django", "receipts", "--first-id=21")
    django_shop.python("-m", "rabbitmq_workers", "produce", source["source"], source["queue"])

    django_shop.start()
    wait_until(lambda: len(django_shop.mails()) == 40)
    expected = [f"Receipt {number}" for number in [*range(21, 31), *range(1, 31)]]
    assert django_shop.mails() == expected


def test_django_connection_is_closed_after_a_task_unless_the_settings_keep_it(
    django_shop: Shop, postgres: Postgres
) -> None:
    File("store/settings.py", 'DATABASES["default"]["CONN_MAX_AGE"] = 0', True).write(
        django_shop.folder
    )
    worker = django_shop.start(MQ_RETRIES="0")

    django_shop.send("mail", "confirm", {"id": 404})
    worker.until(lambda: "DoesNotExist" in str(worker.lines), "a failure")

    wait_for_rows(postgres, f"select pid {OTHER_CONNECTIONS}")


def test_report_shows_its_progress_then_its_result_and_ignores_a_duplicate(
    django_shop: Shop, postgres: Postgres
) -> None:
    worker = django_shop.start(STALL="month 7")
    django_shop.python("-c", START_REPORT)
    django_shop.wait_until_stalled()
    assert postgres.execute(REPORT) == [("running", 50, None)]

    (django_shop.folder / "resume").touch()
    done = ("done", 100, list(range(10, 130, 10)))
    wait_for_rows(postgres, REPORT, done)
    assert worker.stop() == 0
    assert worker.find("failed") == []

    [(report_id,)] = postgres.execute("select id from reports_report")
    with Publisher(django_shop.broker.url()) as publisher:
        publisher.publish({}, "reports", type="build_report", id=report_id)
    assert django_shop.start(BROKEN="1", MQ_COUNT="1").exit_code() == 0
    assert postgres.execute(REPORT) == [done]


@pytest.mark.parametrize("fault", [{"BROKEN": "1"}, {"STALL": "month 1"}])
def test_report_that_raises_or_times_out_is_marked_as_failed(
    django_shop: Shop, postgres: Postgres, fault: dict[str, str]
) -> None:
    django_shop.python("-c", START_REPORT)
    queues = {"reports": {"MQ_RETRIES": 0, "MQ_TIMEOUT": 1}, "reports.failures": {}}
    django_shop.start(MQ_QUEUES=json.dumps(queues), **fault)
    wait_for_rows(postgres, REPORT, ("failed", 0, None))


def test_retry_gets_the_lock_of_a_transaction_that_its_first_attempt_left_open(
    shop: Shop, postgres: Postgres
) -> None:
    postgres.execute("create table orders as select 0 as attempt")
    File("careless.py", LEAVES_A_TRANSACTION_OPEN).write(shop.folder)
    shop.start("careless", DATABASE_URL=postgres.url)

    shop.send("orders", None, {})
    wait_for_rows(postgres, "select attempt from orders", (2,))


def test_async_handler_uses_the_connection_of_an_async_test(postgres: Postgres) -> None:
    async def run_test() -> list[str]:
        connection = await asyncpg.connect(postgres.url)
        await connection.execute("begin; create temporary table orders (id integer, item text)")

        async def book(item: str) -> None:
            await connection.execute("insert into orders values (1, $1)", item)

        async with MemoryBroker({"orders": book}) as broker:
            await broker.publish_async("cup", "orders")

        rows = await connection.fetch("select item from orders")
        await connection.close()
        return [row["item"] for row in rows]

    assert asyncio.run(run_test()) == ["cup"]


def test_error_of_asyncpg_is_located_at_the_line_that_queries(postgres: Postgres) -> None:
    async def divide(connection: Any) -> None:
        await connection.execute("select 1 / 0")

    async def run_test() -> None:
        connection = await asyncpg.connect(postgres.url)
        try:
            await divide(connection)
        finally:
            await connection.close()

    with pytest.raises(asyncpg.DivisionByZeroError) as raised:
        asyncio.run(run_test())

    line = divide.__code__.co_firstlineno + 1
    assert describe(raised.value).location == f"test_databases_page.py:{line}"


@pytest.mark.parametrize(
    ("module", "queue", "task", "pool"),
    [
        ("with_sqlalchemy", "orders", None, "threads"),
        ("with_asyncpg", "orders", None, "threads"),
        ("worker", "orders", "book", "threads"),
        ("worker", "orders", "book", "processes"),
        ("worker", "imports", "import_order", "threads"),
    ],
)
def test_app_books_every_order_once_across_cut_connections_and_a_restart(
    module: str, queue: str, task: str | None, pool: str, postgres: Postgres, shop: Shop
) -> None:
    def publish(first: int) -> None:
        numbers = [*range(first, first + 10), first]  # The last is a duplicate.
        shop.send(queue, task, *({"id": each, "item": "cup"} for each in numbers))

    if module == "worker":
        shop.python("-m", "django", "migrate", "--run-syncdb")
    else:
        postgres.execute(PAGE.partition("```sql\n")[2].partition("```")[0])
    scheme = "postgresql+psycopg" if "sqlalchemy" in module else "postgresql"
    url = postgres.url.replace("postgresql", scheme)
    worker = shop.start(module, DATABASE_URL=url, MQ_POOL=pool)
    count = "select count(*) from orders"

    publish(0)
    wait_for_rows(postgres, count, (10,))

    assert postgres.execute(f"select pg_terminate_backend(pid) {OTHER_CONNECTIONS}")
    publish(10)
    wait_for_rows(postgres, count, (20,))

    postgres.stop()
    failures = len(worker.find("failed"))
    publish(20)
    worker.until(lambda: len(worker.find("failed")) > failures, "a failure")
    postgres.start()
    wait_for_rows(postgres, count, (30,))

    assert worker.stop() == 0
    assert worker.find("dead_lettered") == []


def test_flask_handlers_store_200_rows_from_two_busy_queues(shop: Shop, postgres: Postgres) -> None:
    File("web.py", FLASK_PROJECT).write(shop.folder)
    shop.broker.declare("refunds", x_queue_type="quorum")
    shop.broker.declare("refunds.dead")
    for name in ("orders", "refunds"):
        shop.send(name, None, *({"id": each, "amount": 30} for each in range(100)))

    url = postgres.url.replace("postgresql", "postgresql+psycopg")
    worker = shop.start("ledger", DATABASE_URL=url)

    counts = "select (select count(*) from orders), (select count(*) from refunds)"
    wait_for_rows(postgres, counts, (100, 100))
    assert worker.stop() == 0
    assert worker.find("failed") == []


def test_django_handler_survives_a_dropped_connection(
    django_shop: Shop, postgres: Postgres
) -> None:
    File("store/tasks.py", DJANGO_HANDLER).write(django_shop.folder)
    django_shop.start()
    django_shop.send("orders", None, {"id": 1, "item": "cup"})
    wait_for_rows(postgres, "select count(*) from orders", (1,))

    assert postgres.execute(f"select pg_terminate_backend(pid) {OTHER_CONNECTIONS}")
    django_shop.send("orders", None, {"id": 2, "item": "cup"}, {"id": 3, "item": "cup"})

    wait_for_rows(postgres, "select count(*) from orders", (3,))


def test_django_projects_own_suite_passes_and_leaves_the_real_database_alone(
    django_6_shop: Shop, postgres: Postgres
) -> None:
    postgres.execute("insert into orders values (1, 'cup')")
    assert "27 passed" in django_6_shop.python("-m", "pytest", "-q")

    File("immediate.py", IMMEDIATE_TEST).write(django_6_shop.folder)
    command = ["django", "test", "--settings", "store.ci_settings", "immediate"]
    assert "Ran 1 test" in django_6_shop.python("-m", *command)

    assert postgres.execute("select id, item from orders") == [(1, "cup")]


@pytest.mark.parametrize(
    ("name", "in_options", "variables", "line"),
    [
        pytest.param("wait", 1, {}, 7, id="OPTIONS"),
        pytest.param("wait", None, {"MQ_TIMEOUT": "1"}, 7, id="MQ_TIMEOUT", marks=EXTENDED),
        pytest.param("wait", 1, {"MQ_POOL": "processes"}, 7, id="processes", marks=EXTENDED),
        pytest.param("poll", 1, {}, 11, id="sync_to_async", marks=EXTENDED),
    ],
)
def test_djangos_async_task_that_hangs_is_a_dead_letter_with_its_line_and_its_timeout(
    django_6_shop: Shop, name: str, in_options: float | None, variables: dict[str, str], line: int
) -> None:
    shop = django_6_shop
    options = f'TASKS["default"]["OPTIONS"] |= {{"retries": 0, "timeout": {in_options}}}'
    File("store/settings.py", options, is_appended=True).write(shop.folder)
    File("store/tasks.py", HANGING_TASKS).write(shop.folder)
    for queue in ("default", "default.dead"):
        shop.broker.declare(queue, x_queue_type="quorum")
    shop.send("default", f"store.tasks.{name}", {"args": [], "kwargs": {}})

    command = ["-m", "rabbitmq_workers", "run", "worker:app", "default"]
    shop.environment |= {"MQ_HEALTH_PORT": "0", "MQ_IDLE_EXIT": "0.2", **variables}
    assert "restarting" not in shop.python(*command)

    letter = shop.python("-m", "rabbitmq_workers", "dead", "show", "default")
    assert "HandlerTimeout: The handler ran longer than its timeout of 1 s." in letter
    assert f'tasks.py", line {line}, in {name}' in letter


def test_djangos_own_tasks_run_once_wait_survive_a_restart_and_return_from_the_dead(
    django_6_shop: Shop, postgres: Postgres, tmp_path_factory: pytest.TempPathFactory
) -> None:
    shop, workers = django_6_shop, ("-m", "rabbitmq_workers")
    log = tmp_path_factory.mktemp("dev") / "log"
    ids = "select id from orders order by id"

    def enqueue(calls: str) -> None:
        shop.python("-c", ENQUEUE.format(calls=calls))

    postgres.stop()
    try:
        values = yaml.safe_load(shop.python(*workers, "values", "worker:app", "--no-code"))
    finally:
        postgres.start()
    assert {"default", "mail"} <= set(values["consumer"]["queues"])

    management = f"--management=http://127.0.0.1:{shop.broker.management_port}"
    dev = [shop.interpreter, *workers, "dev", "worker:app", "--url", shop.broker.url(), management]
    with closing(ProcessGroup()) as group, log.open("wb") as output:
        process = group.start(dev, shop.environment, shop.folder, output)
        wait_until(lambda: "connected" in log.read_text() or process.poll() is not None)
        assert process.poll() is None, log.read_text()

        due = time.time() + 8
        run_after = f"datetime.datetime.fromtimestamp({due}, datetime.UTC)"
        enqueue(
            f"add.enqueue(1), add_async.enqueue(2), add.using(run_after={run_after}).enqueue(3)"
        )
        wait_for_rows(postgres, ids, (1,), (2,), (3,))
        assert postgres.execute("select item::float from orders where id = 3")[0][0] >= due

        postgres.stop()
        postgres.start()
        enqueue(
            "add.enqueue(4), add_async.enqueue(5), describe.using(queue_name='mail').enqueue(6)"
        )
        wait_for_rows(postgres, ids, (1,), (2,), (3,), (4,), (5,))
        wait_until(lambda: shop.broker.depth("mail.dead") == 1, every_s=0.2)

        postgres.execute("insert into orders values (6, 'cup')")
        assert "moved 1" in shop.python(*workers, "dead", "redrive", "mail")
        wait_for_rows(postgres, "select item from orders where id = 6", ("attempt 1 on mail",))
        process.terminate()
        process.wait(60)

    assert "IntegrityError" not in log.read_text()
