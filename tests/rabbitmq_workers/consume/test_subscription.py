"""A consumer warns about queues that lose messages, and refuses a stream."""

from __future__ import annotations

from typing import Any

import pytest

from rabbitmq_workers.runtime.shutdown import Exit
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


@pytest.mark.needs("broker")
def test_a_stream_is_refused(harness: WorkerHarness) -> None:
    declare(harness, x_queue_type="stream")
    consumer = harness.start("run")
    assert consumer.exit_code() == Exit.REFUSED
    assert "is a stream" in consumer.find("refused")[0]["detail"]


@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    "arguments",
    [
        {"x_dead_letter_exchange": "not-there"},
        {"x_dead_letter_exchange": "", "x_dead_letter_routing_key": "not-there"},
    ],
)
def test_missing_dead_letter_target_gets_a_warning(
    harness: WorkerHarness, arguments: dict[str, str]
) -> None:
    declare(harness, x_queue_type="quorum", **arguments)
    warning = harness.start("run").wait_for("no_dead_letters")
    assert "names 'not-there', which doesn't exist" in warning["detail"]


@pytest.mark.needs("broker")
def test_queue_without_dead_letter_exchange_gets_a_warning(harness: WorkerHarness) -> None:
    declare(harness, x_queue_type="quorum")
    harness.broker.delete(harness.dead)
    assert harness.start("run").wait_for("no_dead_letters")["queue"] == harness.queue
