"""A periodic handler that is still running takes no second slot, and its next run isn't lost."""

from contextlib import closing
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from rabbitmq_workers import Publisher, Publishing
from rabbitmq_workers.handlers.periodic import create_run
from tests.rabbitmq_workers.consume.conftest import AppHarness, events
from tests.support import program
from tests.support.fault_proxy import FaultProxy
from tests.support.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

APP = """
import rabbitmq_workers.consume.consumer
rabbitmq_workers.consume.consumer.OVERLAP_WAIT_SECONDS = 0.2
app = App()

@app.periodic("@daily", queue=FIRST, retries=0)
{kind} export(message: Message) -> None:
    if message.id == "broken" and "x-redrives" not in message.headers:
        raise ValueError
    say("started", id=message.id, attempt=message.attempt)
    while not os.path.exists({release!r}):
        {sleep}(0.01)
    say("finished")

@app.periodic("@daily", queue=FIRST)
{kind} heartbeat() -> None: ...
"""
DAY = 86_400


def start(shop: AppHarness, is_async: bool = False, **variables: Any) -> WorkerProcess:
    """Start a worker whose `export` runs until `release` is called."""
    shop.first.declare_delay_queues()
    kind, sleep = ("async def", "await asyncio.sleep") if is_async else ("def", "time.sleep")
    source = APP.format(kind=kind, sleep=sleep, release=str(shop.folder / "release"))
    worker = shop.run(source, **variables)
    worker.wait_for("connected")
    return worker


def release(shop: AppHarness) -> None:
    (shop.folder / "release").touch()


def run(name: str, run_id: str, stale_in: float = DAY) -> Publishing:
    now = datetime.now(UTC)
    return create_run(name, run_id, now - timedelta(minutes=1), now + timedelta(seconds=stale_in))


def publish(shop: AppHarness, *runs: Publishing) -> None:
    with Publisher(shop.first.broker.url()) as publisher:
        publisher.publish_many(runs, shop.first.queue)


def assert_ran_in_turns(worker: WorkerProcess, *ids: str) -> None:
    """Wait until these runs of `export` have ended, and check that none overlapped or retried."""
    worker.until(lambda: len(worker.find("finished")) >= len(ids), "the end of all runs")
    assert events(worker, "started", "finished") == ["started", "finished"] * len(ids)
    assert sorted(line["id"] for line in worker.find("started", attempt=1)) == sorted(ids)


@pytest.mark.parametrize(
    "options",
    [
        {},
        {"is_async": True},
        {"concurrency": 3, "prefetch": 12},
        pytest.param({"pool": "processes"}, marks=pytest.mark.slow),
    ],
    ids=str,
)
def test_slow_handler_leaves_room_for_the_others_and_then_gets_its_waiting_runs(
    shop: AppHarness, options: dict[str, Any]
) -> None:
    worker = start(shop, **options)

    publish(shop, *(run("export", day) for day in "abcd"), run("heartbeat", "beat"))

    worker.until(lambda: worker.find("succeeded", id="beat", level="info"), "a heartbeat", 30)
    release(shop)
    assert_ran_in_turns(worker, *"abcd")
    assert [line["id"] for line in worker.find("postponed")] == ["b", "c", "d"]


def test_waiting_run_is_skipped_once_the_next_run_is_due(shop: AppHarness) -> None:
    worker = start(shop)

    publish(shop, run("export", "running"), run("export", "late", stale_in=1))

    worker.wait_for("skipped", id="late")
    release(shop)
    assert_ran_in_turns(worker, "running")
    assert worker.stop() == 0
    assert (shop.first.broker.depth(shop.first.queue), shop.first.delayed("5s")) == (0, 0)


def test_current_run_behind_stale_ones_starts_without_a_wait(shop: AppHarness) -> None:
    release(shop)
    publish(shop, *(run("export", day, stale_in=-1) for day in "abc"), run("export", "today"))

    worker = start(shop, prefetch=10)

    assert_ran_in_turns(worker, "today")
    assert events(worker, "skipped", "postponed") == ["skipped"] * 3


def test_run_that_is_redelivered_after_a_cut_connection_waits_for_its_first_call(
    shop: AppHarness,
) -> None:
    with closing(FaultProxy(shop.first.broker.amqp_port)) as proxy:
        worker = start(shop, url=proxy.url)
        publish(shop, run("export", "daily"))
        worker.wait_for("started")

        proxy.cut()

        worker.wait_for("postponed", id="daily")
        release(shop)
        assert_ran_in_turns(worker, "daily", "daily")


def test_triggered_and_redriven_runs_wait_and_are_not_skipped(shop: AppHarness) -> None:
    url = shop.first.broker.url()
    worker = start(shop)
    publish(shop, run("export", "broken", stale_in=2))
    worker.wait_for("dead_lettered")
    # This run turns stale after the dead letter has.
    publish(shop, run("export", "running"), run("export", "late", stale_in=2))
    worker.wait_for("skipped", id="late")

    program.run("dead", "redrive", shop.first.queue, MQ_URL=url)
    program.run("trigger", "shop:app", "export", MQ_URL=url, PYTHONPATH=shop.folder)

    def waiting() -> set[str]:
        return {line["id"] for line in worker.find("postponed")} - {"late"}

    worker.until(lambda: len(waiting()) == 2, "both waits")
    release(shop)
    assert_ran_in_turns(worker, "running", *waiting())
    assert "broken" in waiting()
