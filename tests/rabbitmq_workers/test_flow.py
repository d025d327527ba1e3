"""Messages flow from a producer to a consumer through a real broker."""

import json
import subprocess
import sys
from time import time

import pytest

from tests.rabbitmq_workers.conftest import failed_deliveries
from tests.support import program
from tests.support.harness import WorkerHarness

pytestmark = pytest.mark.needs("broker")


def test_each_produced_message_is_consumed_once(harness: WorkerHarness) -> None:
    produced = harness.produce(500)
    # Handlers finish out of order.
    consumer = harness.start("run", 0.01, handler="trial:slow", concurrency=8, count=500)
    assert consumer.exit_code() == 0
    assert len(produced) == 500
    assert consumer.handled == dict.fromkeys(produced, 1)
    assert harness.broker.depth(harness.queue) == 0


def test_audit_tracks_messages_with_custom_ids(harness: WorkerHarness) -> None:
    producer = harness.start("produce", source="sources:three")
    assert producer.exit_code() == 0
    consumer = harness.start("run", count=3)
    assert consumer.exit_code() == 0
    assert len(producer.confirmed) == 3
    assert consumer.handled == dict.fromkeys(producer.confirmed, 1)


def test_sample_consumer_is_the_default_and_takes_only_the_sample_producers_messages(
    harness: WorkerHarness,
) -> None:
    harness.publish(b'{"order": 1}')
    [id_] = harness.produce(1)

    consumer = harness.start("run", handler="")

    greeting = consumer.wait_for("received")
    assert (greeting["body"], greeting["id"]) == ("Hello World 1!", id_)
    assert "`handler`" in consumer.wait_for("dead_lettered")["detail"]
    assert [body for _, body in harness.fetch(harness.dead)] == [b'{"order": 1}']


def test_produced_message_has_default_properties(harness: WorkerHarness) -> None:
    before = int(time())
    [id_] = harness.produce(1)
    after = int(time())
    [(properties, body)] = harness.fetch(harness.queue)
    assert body == b"Hello World 1!"
    assert properties.message_id == id_
    assert properties.delivery_mode == 2
    assert properties.content_type == "text/plain"
    assert properties.app_id == "workers"
    assert properties.timestamp in range(before, after + 1)
    assert properties.headers is None


@pytest.mark.needs("rabbitmq-4.3")
def test_consumer_with_count_requeues_rest_without_failed_delivery(harness: WorkerHarness) -> None:
    harness.produce(150)
    consumer = harness.start("run", count=20, prefetch=100)
    assert consumer.exit_code() == 0
    assert len(consumer.handled) == 20
    rest = harness.fetch(harness.queue)
    assert len(rest) == 130
    assert not [properties for properties, _ in rest if failed_deliveries(properties)]


@pytest.mark.slow
def test_a_handler_slower_than_two_heartbeats_keeps_its_connection(harness: WorkerHarness) -> None:
    harness.produce(1)
    consumer = harness.start("run", count=1, heartbeat=1, seconds=4, handler="trial:slow")
    assert consumer.exit_code() == 0
    assert not consumer.find("disconnected")
    assert harness.broker.depth(harness.queue) == 0


def test_wait_exits_once_queue_exists(harness: WorkerHarness) -> None:
    harness.broker.delete(harness.queue)
    waiter = harness.start("wait")
    waiter.wait_for("disconnected", reason="no_queue")
    harness.declare()
    assert waiter.exit_code() == 0
    waiter.wait_for("found", queue=harness.queue)


@pytest.mark.slow
def test_wait_keeps_trying_every_few_seconds(harness: WorkerHarness) -> None:
    waiter = harness.start("wait", queue="no-such-queue")
    waiter.until(lambda: len(waiter.find("disconnected")) >= 7, "seven attempts")
    assert max(line["retry_in"] for line in waiter.find("disconnected")) <= 3


def test_wait_exits_with_1_after_timeout(harness: WorkerHarness) -> None:
    impatient = (
        "import sys, _workers_launcher; from rabbitmq_workers.cli import wait;"
        " wait.TIMEOUT_SECONDS = 1; sys.argv[1:] = ['wait']; _workers_launcher.main()"
    )
    variables = program.environment(MQ_URL=harness.broker.url(), MQ_QUEUE="no-such-queue")
    done = subprocess.run(
        [sys.executable, "-c", impatient],
        env=variables,
        capture_output=True,
        timeout=60,
        check=False,
    )

    last = json.loads(done.stdout.splitlines()[-1])
    assert (done.returncode, last["event"], last["queue"]) == (1, "gave_up", "no-such-queue")


def test_idle_exit_does_not_apply_while_disconnected(harness: WorkerHarness) -> None:
    consumer = harness.start("run", url="amqp://guest:guest@127.0.0.1:1/", idle_exit=0.1)
    for _ in range(3):
        consumer.lines.clear()
        consumer.wait_for("disconnected")
    assert not consumer.ended
