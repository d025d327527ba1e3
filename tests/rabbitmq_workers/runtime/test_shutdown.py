"""SIGTERM: finish what is in flight, hand the rest back, exit 0."""

import signal
import time
from typing import Any

import pytest

from rabbitmq_workers.runtime.shutdown import DUPLICATE_SIGNAL_SECONDS
from tests.rabbitmq_workers.conftest import failed_deliveries
from tests.support.harness import WorkerHarness

pytestmark = pytest.mark.needs("broker")


def test_stopped_producer_waits_for_its_confirms(harness: WorkerHarness) -> None:
    producer = harness.start("produce", hint_kind="Deployment")
    producer.wait_for("confirmed")
    assert producer.stop() == 0
    assert harness.broker.depth(harness.queue) == len(producer.confirmed)


@pytest.mark.needs("rabbitmq-4.3")
def test_consumer_drain_finishes_running_and_requeues_prefetched(harness: WorkerHarness) -> None:
    produced = harness.produce(100)
    consumer = harness.start("run", prefetch=50, concurrency=4, seconds=0.3, handler="trial:slow")
    consumer.wait_for("handled")
    assert consumer.stop() == 0
    rest = harness.fetch(harness.queue)
    assert 4 <= len(consumer.handled) <= 16
    assert {properties.message_id for properties, _ in rest} == produced - set(consumer.handled)
    assert not [properties for properties, _ in rest if failed_deliveries(properties)]


def test_drain_fails_readiness_first_and_ignores_duplicate_signal(
    harness: WorkerHarness,
) -> None:
    harness.produce(1)
    consumer = harness.start("run", seconds=2, handler="trial:slow")
    consumer.until(lambda: consumer.metric("in_flight") == 1, "a handler at work")
    consumer.until(lambda: consumer.ask("/readyz") == (200, "ok\n"), "ready")
    consumer.signal(signal.SIGTERM)
    consumer.signal(signal.SIGTERM)
    consumer.until(lambda: consumer.ask("/readyz") == (503, "draining\n"), "draining")
    assert consumer.ask("/livez") == (200, "ok\n")
    assert consumer.exit_code() == 0


def test_shutdown_timeout_exits_with_4_and_requeues_message(
    harness: WorkerHarness,
) -> None:
    harness.produce(1)
    consumer = harness.start("run", shutdown_timeout=0.5, seconds=60, handler="trial:slow")
    consumer.until(lambda: consumer.metric("in_flight") == 1, "a handler at work")
    assert consumer.stop() == 4
    consumer.wait_for("undrained", in_flight=1)
    assert harness.start("run", count=1).exit_code() == 0


def test_later_second_signal_forces_immediate_exit(harness: WorkerHarness) -> None:
    harness.produce(1)
    consumer = harness.start("run", seconds=60, handler="trial:slow")
    consumer.until(lambda: consumer.metric("in_flight") == 1, "a handler at work")
    consumer.signal(signal.SIGTERM)
    consumer.until(lambda: consumer.ask("/readyz") == (503, "draining\n"), "draining")
    time.sleep(DUPLICATE_SIGNAL_SECONDS)
    assert consumer.stop() == 4


def test_worker_stopped_while_disconnected_exits_with_0(harness: WorkerHarness) -> None:
    consumer = harness.start("run", url="amqp://u:p@127.0.0.1:1")
    consumer.wait_for("disconnected", reason="unreachable")
    assert consumer.stop() == 0


@pytest.mark.parametrize("limit", [{"count": 2}, {"idle_exit": 3600}], ids=str)
def test_consumer_stopped_before_its_count_or_idle_exit_exits_with_4(
    harness: WorkerHarness, limit: dict[str, Any]
) -> None:
    harness.produce(1)
    consumer = harness.start("run", **limit)
    consumer.wait_for("handled")

    assert consumer.stop() == 4
    assert consumer.find("unfinished", level="warning")


def test_consumer_that_reaches_its_count_in_a_drain_exits_with_0(harness: WorkerHarness) -> None:
    harness.produce(1)
    consumer = harness.start("run", seconds=1, handler="trial:slow", count=1)
    consumer.until(lambda: consumer.metric("in_flight") == 1, "a handler at work")

    assert consumer.stop() == 0
    assert len(consumer.handled) == 1
