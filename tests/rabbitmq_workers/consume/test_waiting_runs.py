"""A periodic run that waits for its handler neither resets nor raises its delivery count."""

import signal
from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from pika import BasicProperties

from rabbitmq_workers import Publisher
from rabbitmq_workers.handlers.periodic import create_run
from tests.rabbitmq_workers.consume.conftest import AppHarness, events
from tests.support.broker import OldBroker
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import DELIVERY_LIMIT, WorkerHarness
from tests.support.worker_process import WorkerProcess

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

APP = """
from pathlib import Path
import rabbitmq_workers.consume.consumer
rabbitmq_workers.consume.consumer.OVERLAP_WAIT_SECONDS = 0.2
app = App()
release = Path(__file__).with_name("release")

@app.periodic("@daily", queue=FIRST, retries=0)
def export(message: Message) -> None:
    say("started", id=message.id)
    while not release.exists():
        time.sleep(0.01)
    release.unlink()
    say("finished")

@app.periodic("@daily", queue=FIRST)
def heartbeat() -> None: ...
"""
DAY = 86_400


@pytest.fixture
def proxy(shop: AppHarness) -> Iterator[FaultProxy]:
    shop.first.declare_delay_queues()
    with closing(FaultProxy(shop.first.broker.amqp_port)) as proxy:
        yield proxy


@pytest.fixture(scope="module")
def old_broker() -> Iterator[OldBroker]:
    with OldBroker() as broker:
        yield broker


@pytest.fixture
def old_shop(old_broker: OldBroker, tmp_path: Path) -> Iterator[AppHarness]:
    """Provide a queue without delay queues, on a broker that counts a nack as a failure."""
    harness = WorkerHarness(old_broker)
    harness.declare()
    shop = AppHarness(harness, harness, tmp_path)
    yield shop
    shop.end()


def publish(shop: AppHarness, handler: str, *ids: str, stale_in: float = DAY) -> None:
    now = datetime.now(UTC)
    due_at, stale_at = now - timedelta(minutes=1), now + timedelta(seconds=stale_in)
    runs = [create_run(handler, run_id, due_at, stale_at) for run_id in ids]
    with Publisher(shop.first.broker.url()) as publisher:
        publisher.publish_many(runs, shop.first.queue)


def wait_for_count(worker: WorkerProcess, event: str, count: int, **fields: Any) -> None:
    worker.until(lambda: len(worker.find(event, **fields)) >= count, f"{event} number {count}", 30)


def finish_calls(shop: AppHarness, worker: WorkerProcess, count: int) -> None:
    """Let this many calls of `export` end, one after another."""
    for _ in range(count):
        finished = len(worker.find("finished"))
        (shop.folder / "release").touch()
        wait_for_count(worker, "finished", finished + 1)


def assert_heartbeats_run(shop: AppHarness, worker: WorkerProcess) -> None:
    for count in range(1, 6):
        publish(shop, "heartbeat", f"beat-{count}")
        wait_for_count(worker, "succeeded", 1, handler="heartbeat", id=f"beat-{count}")


def start_and_cut(shop: AppHarness, proxy: FaultProxy, stale_in: float = DAY) -> WorkerProcess:
    """Return a worker that is still busy with a run, and has received that run again."""
    worker = shop.run(APP, url=proxy.url)
    worker.wait_for("connected")
    publish(shop, "export", "daily", stale_in=stale_in)
    worker.wait_for("started")

    proxy.cut()
    worker.until(lambda: events(worker, "postponed", "skipped"), "the redelivery")
    return worker


@pytest.mark.needs("rabbitmq-4.3")
def test_run_that_loses_the_connection_in_every_call_ends_as_a_dead_letter(
    shop: AppHarness, proxy: FaultProxy
) -> None:
    limit = 5  # As in the chart, so that the last calls run in isolation.
    shop.first.redeclare(limit)
    worker = shop.run(APP, url=proxy.url, reconnect_wait=0.1)
    publish(shop, "export", "daily")

    for call in range(1, limit + 1):
        wait_for_count(worker, "started", call)
        proxy.cut()
        wait_for_count(worker, "connected", call + 1)
        publish(shop, "heartbeat", f"beat-{call}")  # It arrives after the redelivery.
        worker.wait_for("succeeded", id=f"beat-{call}")
        finish_calls(shop, worker, 1)
    wait_for_count(worker, "started", limit + 1)
    proxy.cut()

    worker.until(lambda: shop.first.dead_letters == 1, "a dead letter", 30)
    assert events(worker, "started", "finished") == ["started", "finished"] * limit + ["started"]


def test_run_whose_redeliveries_reach_another_busy_worker_ends_as_a_dead_letter(
    shop: AppHarness, proxy: FaultProxy
) -> None:
    limit = 2
    publish(shop, "export", "other")
    shop.run(APP.replace('"release"', '"never"')).wait_for("started")
    source = f"{APP}rabbitmq_workers.consume.failures.failure_path.MAX_LOST_CALLS = {limit}"
    worker = shop.run(source, url=proxy.url, reconnect_wait=0.1)
    publish(shop, "export", "daily")

    for call in range(1, limit + 1):
        wait_for_count(worker, "started", call)
        proxy.cut()
        wait_for_count(worker, "connected", call + 1)
        finish_calls(shop, worker, 1)

    wait_for_count(worker, "dead_lettered", 1, id="daily")
    assert (len(worker.find("started")), shop.first.dead_letters) == (limit, 1)


@pytest.mark.parametrize("cuts", [4, 6])
def test_run_with_many_cuts_during_one_call_is_repeated_beside_the_other_handler(
    shop: AppHarness, proxy: FaultProxy, cuts: int
) -> None:
    shop.first.redeclare(5)  # As in the chart.
    # With a shorter wait, the cuts would often hit the run on its way through the worker.
    source = f"{APP}rabbitmq_workers.consume.consumer.OVERLAP_WAIT_SECONDS = 1"
    worker = shop.run(source, url=proxy.url, reconnect_wait=0.1)
    publish(shop, "export", "daily")
    worker.wait_for("started")

    for cut in range(1, cuts + 1):
        proxy.cut()
        wait_for_count(worker, "connected", cut + 1)
        worker.until(lambda: shop.first.delayed("5s"), "the redelivery in the delay queue", 30)
        # Otherwise every cut could come before the worker has acknowledged the copy's original.
        publish(shop, "heartbeat", f"after-cut-{cut}")
        wait_for_count(worker, "succeeded", 1, id=f"after-cut-{cut}")
    finish_calls(shop, worker, 1)

    wait_for_count(worker, "started", 2)
    assert_heartbeats_run(shop, worker)
    assert (worker.find("isolating"), shop.first.dead_letters) == ([], 0)


def test_two_overlapping_runs_that_crash_their_pods_end_as_dead_letters(shop: AppHarness) -> None:
    shop.first.declare_delay_queues()
    source = f"{APP}rabbitmq_workers.consume.failures.failure_path.MAX_LOST_CALLS = 2"
    pods = {}
    for run in "ab":
        publish(shop, "export", run)
        pods[run] = shop.run(source, log_level="debug")
        wait_for_count(pods[run], "started", 1, id=run)

    for run, other in ("ab", "ba"):
        pods[run].signal(signal.SIGKILL)
        wait_for_count(pods[other], "postponed", 1, id=run)
        pods[run] = shop.run(source, log_level="debug")
        wait_for_count(pods[run], "started", 1, id=run)

    pods["a"].signal(signal.SIGKILL)
    wait_for_count(pods["b"], "dead_lettered", 1, id="a")
    pods["b"].signal(signal.SIGKILL)
    survivor = shop.run(source)
    wait_for_count(survivor, "dead_lettered", 1, id="b")

    assert not survivor.find("started")
    for properties, _ in shop.first.fetch(shop.first.dead):
        assert "x-carried-delivery-count" not in (properties.headers or {})


def test_retry_of_a_run_starts_without_the_carried_delivery_count(shop: AppHarness) -> None:
    source = APP.replace("-> None: ...", "-> None: raise ValueError")
    properties = BasicProperties(type="heartbeat", headers={"x-carried-delivery-count": 5})
    shop.first.publish(b"{}", properties=properties)

    worker = shop.run(source, retries=1)

    worker.wait_for("dead_lettered", attempts=2)
    assert len(worker.find("isolating")) == 1


def test_run_with_too_many_lost_calls_reaches_a_handler_that_is_not_periodic(
    shop: AppHarness,
) -> None:
    """The broker keeps the carried count when it dead-letters a run itself."""
    source = """
app = App()

@app.consumer(FIRST)
def record_failure(message: Message) -> None:
    say("recorded")
"""
    properties = BasicProperties(type="export", headers={"x-carried-delivery-count": 6})
    shop.first.publish(b"{}", properties=properties)

    worker = shop.run(source)

    worker.wait_for("recorded")
    assert shop.first.dead_letters == 0


def test_heartbeat_runs_after_a_cut_and_a_shutdown_gives_the_waiting_runs_back(
    shop: AppHarness, proxy: FaultProxy
) -> None:
    worker = start_and_cut(shop, proxy)
    publish(shop, "export", "next")
    assert_heartbeats_run(shop, worker)

    worker.signal(signal.SIGTERM)
    worker.until(lambda: shop.first.broker.depth(shop.first.queue) == 2, "both runs in the queue")
    finish_calls(shop, worker, 1)

    assert worker.exit_code() == 0
    assert (len(worker.find("started")), shop.first.dead_letters) == (1, 0)


def test_redelivery_that_waits_for_its_first_call_is_skipped_once_it_is_stale(
    shop: AppHarness, proxy: FaultProxy
) -> None:
    worker = start_and_cut(shop, proxy, stale_in=4)

    worker.wait_for("skipped", id="daily")
    assert events(worker, "started", "finished") == ["started"]


def test_heartbeat_runs_beside_three_redelivered_runs(shop: AppHarness) -> None:
    shop.first.declare_delay_queues()
    publish(shop, "export", *"abc")
    with shop.first.broker.channel() as channel:
        assert all(channel.basic_get(shop.first.queue)[0] for _ in "abc")

    worker = shop.run(APP)

    wait_for_count(worker, "postponed", 2)
    assert_heartbeats_run(shop, worker)
    finish_calls(shop, worker, 3)
    assert sorted(line["id"] for line in worker.find("started")) == [*"abc"]


def test_runs_without_delay_queues_outwait_the_delivery_limit_and_let_a_heartbeat_pass(
    old_shop: AppHarness,
) -> None:
    publish(old_shop, "export", *"abc")

    worker = old_shop.run(APP)

    wait_for_count(worker, "postponed", DELIVERY_LIMIT + 2, id="b")
    assert_heartbeats_run(old_shop, worker)
    finish_calls(old_shop, worker, 3)
    assert sorted(line["id"] for line in worker.find("started")) == [*"abc"]
