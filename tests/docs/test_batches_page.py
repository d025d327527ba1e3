"""The guide "Run a batch" works as written. tests/cluster runs it on Kubernetes."""

import re
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
import yaml

from chartproof import RenderOptions
from chartproof.chart.values import merge
from tests.chart.support.rendering import Render
from tests.rabbitmq_workers.conftest import harness as harness
from tests.support.guide import check_page, read_files, read_page, section
from tests.support.harness import WorkerHarness
from tests.support.worker_process import WorkerProcess

PAGE = read_page("guides/workers/batches.md")
FILES = read_files("guides/workers/batches.md")
ROWS = 1200


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[sqlite3.Connection]:
    """Write the page's files, and provide the database that they read."""
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    monkeypatch.setenv("PYTHONPATH", str(tmp_path))
    monkeypatch.chdir(tmp_path)

    with closing(sqlite3.connect("shop.db", isolation_level=None)) as shop:
        shop.execute("create table orders (id integer primary key, item text)")
        shop.execute("create table outbox (id integer primary key, body text, sent default false)")
        shop.execute("begin")
        shop.executemany("insert into orders (item) values (?)", [["teapot"]] * ROWS)
        shop.execute("commit")
        yield shop


def count_sent(shop: sqlite3.Connection) -> int:
    return int(shop.execute("select count(*) from outbox where sent").fetchone()[0])


def stop_at_first_confirm(producer: WorkerProcess) -> int:
    producer.wait_for("confirmed")
    return producer.stop()


@pytest.mark.needs("broker")
@pytest.mark.usefixtures("shop")
def test_command_publishes_every_row(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MQ_URL", harness.broker.url())
    page = section(PAGE, "Run it on your machine")
    page = page.replace("orders orders", f"orders {harness.queue}")

    assert check_page(page.replace("queue=orders", f"queue={harness.queue}"), tmp_path) == [0]
    assert harness.broker.depth(harness.queue) == ROWS


@pytest.mark.usefixtures("shop")
def test_test_of_the_source_passes() -> None:
    command = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", "test_backfill.py"]
    result = subprocess.run(command, capture_output=True, text=True, check=False)

    assert "1 passed" in result.stdout, result.stdout


def test_values_make_the_cron_job_that_the_commands_name(render: Render) -> None:
    batch, nightly = (yaml.safe_load(FILES[name]) for name in ("batch.yaml", "nightly.yaml"))

    by_hand, scheduled = (
        render(values, RenderOptions(release="demo")).get("CronJob", "producer")
        for values in (batch, merge(batch, nightly))
    )

    assert set(re.findall(r"(?m)^sh run-batch.sh (\S+)", PAGE)) == {by_hand.name}
    assert [each.body["spec"]["suspend"] for each in (by_hand, scheduled)] == [True, False]


def test_values_of_the_commands_make_the_cron_jobs_that_the_django_guide_names(render):
    django = read_page("guides/workers/django.md")
    files = read_files("guides/workers/django.md")
    values = yaml.safe_load(FILES["command.yaml"])
    for name in ("commands.yaml", "source.yaml"):
        values = merge(values, yaml.safe_load(files[name]))

    names = {each.name for each in render(values, RenderOptions(release="demo")).of_kind("CronJob")}

    started = re.findall(r"(?m)^sh run-batch.sh (\S+)", django)
    assert names == {*started, "demo-rabbitmq-workers-all-receipts"}


@pytest.mark.needs("broker")
@pytest.mark.usefixtures("shop")
@pytest.mark.parametrize(("module", "repeated"), [("backfill", 500), ("resuming", 0)])
def test_second_run_after_a_stop_repeats_rows_unless_the_source_resumes(
    harness: WorkerHarness, module: str, repeated: int
) -> None:
    source = f"{module}:orders"

    assert stop_at_first_confirm(harness.start("produce", source=source, rate=0.001)) == 4
    assert harness.start("produce", source=source).exit_code() == 0

    ids = [properties.message_id for properties, _ in harness.fetch(harness.queue)]
    assert set(ids) == {f"order-{row}" for row in range(1, ROWS + 1)}
    assert len(ids) == ROWS + repeated


@pytest.mark.needs("broker")
def test_outbox_marks_only_confirmed_rows_and_waits_for_more(
    harness: WorkerHarness, shop: sqlite3.Connection
) -> None:
    add_rows = "insert into outbox (body) select '{}' from orders limit ?"
    shop.execute(add_rows, [502])

    assert harness.start("produce", source="outbox:feed", count=501).exit_code() == 0
    assert count_sent(shop) == 500

    producer = harness.start("produce", source="outbox:feed", hint_kind="Deployment")
    producer.until(lambda: count_sent(shop) == 502, "the rest")
    shop.execute(add_rows, [1])
    producer.until(lambda: count_sent(shop) == 503, "a later row")

    assert producer.stop() == 0
    assert harness.broker.depth(harness.queue) == 504  # Row 501 was published twice.


@pytest.mark.needs("broker")
@pytest.mark.usefixtures("shop")
def test_source_that_publishes_to_an_exchange_succeeds_only_if_a_queue_is_bound(harness):
    recipe = Path("events.py")
    recipe.write_text(recipe.read_text().replace('"shop"', repr(harness.queue)))

    with harness.broker.channel() as channel:
        channel.exchange_declare(harness.queue, "topic", auto_delete=True)
    assert harness.start("produce", source="events:orders").exit_code() == 1

    with harness.broker.channel() as channel:
        channel.queue_bind(harness.queue, harness.queue, "order.*")
    producer = harness.start("produce", source="events:orders", rate=1)

    assert producer.exit_code() == 0
    assert producer.find("ended", confirmed=ROWS, source_ended=True)
    assert harness.broker.depth(harness.queue) == ROWS
