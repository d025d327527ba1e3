"""A consumer warns about queues that lose messages, and refuses a stream."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

import pytest

from devcluster.host.broker import CLIENT_SETTINGS, install_newest
from rabbitmq_workers.runtime.shutdown import Exit
from tests.support.broker import Broker
from tests.support.harness import WorkerHarness


def declare(harness: WorkerHarness, **arguments: Any) -> None:
    """Declare the queue again, without a dead-letter exchange."""
    harness.broker.delete(harness.queue)
    harness.broker.declare(harness.queue, **arguments)


@pytest.mark.needs("broker")
def test_auto_delete_queue_is_consumed_with_a_warning(
    harness: WorkerHarness,
) -> None:
    harness.broker.delete(harness.queue)
    with harness.broker.channel() as channel:
        channel.queue_declare(harness.queue, durable=True, auto_delete=True)
    harness.produce(200)
    consumer = harness.start("run", handler="trial:slow", seconds=0.01, count=200)
    assert consumer.exit_code() == 0
    assert len(consumer.handled) == 200
    assert consumer.find("auto_delete", queue=harness.queue)


@pytest.fixture
def lenient_harness() -> Iterator[WorkerHarness]:
    """Provide a broker that, like the chart's, accepts queues that aren't durable."""
    with Broker(replace(install_newest(), defaults="\n".join([*CLIENT_SETTINGS, ""]))) as broker:
        harness = WorkerHarness(broker)
        yield harness
        harness.end()


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_queue_that_is_not_durable_is_consumed_with_a_warning(
    lenient_harness: WorkerHarness,
) -> None:
    harness = lenient_harness
    with harness.broker.channel() as channel:
        channel.queue_declare(harness.queue, durable=False)
    harness.broker.declare(harness.dead)
    harness.produce(1)

    consumer = harness.start("run")

    consumer.until(lambda: consumer.find("not_durable", queue=harness.queue), "the warning", 30)
    consumer.until(lambda: consumer.handled, "the message")


@pytest.mark.needs("broker")
def test_a_stream_is_refused(harness: WorkerHarness) -> None:
    declare(harness, x_queue_type="stream")
    consumer = harness.start("run")
    assert consumer.exit_code() == Exit.REFUSED
    assert "is a stream" in consumer.find("refused")[0]["detail"]
