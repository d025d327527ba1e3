"""The queue or its whole virtual host is deleted, and then created again."""

import signal
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from tests.rabbitmq_workers.faults.flow import Flow
from tests.support.harness import WorkerHarness
from tests.support.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

BACK_WITHIN = 10.0


@contextmanager
def nothing_in_flight(
    flow: Flow, producer: WorkerProcess, consumer: WorkerProcess
) -> Iterator[None]:
    """Suspend the producer and let the consumer empty the queue, so that a delete loses nothing.

    The producer notices what happened only after it resumes.
    """
    producer.signal(signal.SIGSTOP)
    try:
        consumer.until(
            lambda: (
                not flow.harness.broker.depth(flow.harness.queue)
                and not consumer.metric("in_flight")
            ),
            "an empty queue",
        )
        yield
    finally:
        producer.signal(signal.SIGCONT)


def test_the_queue_is_deleted(flow: Flow) -> None:
    producer, consumer = flow.start()
    with nothing_in_flight(flow, producer, consumer):
        flow.harness.broker.delete(flow.harness.queue)
        consumer.wait_for("disconnected", reason="cancelled")
    consumer.wait_for("disconnected", reason="no_queue")
    producer.wait_for("held", reason="messages reach no queue")
    assert producer.ask("/readyz") == (503, "messages reach no queue\n")
    assert producer.metric("returned_total") > 0
    flow.harness.declare()
    flow.wait_for_recovery(within=BACK_WITHIN)
    producer.wait_for("released")
    flow.stop_and_verify()


@pytest.fixture
def vhost(flow: Flow, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """Provide a separate virtual host for the test's workers."""
    broker = flow.harness.broker
    name = f"vhost-{flow.harness.queue}"
    monkeypatch.setattr(broker, "vhost", name)
    make(flow.harness, name)
    yield name
    broker.delete_vhost(name)


def make(harness: WorkerHarness, vhost: str) -> None:
    """Make a virtual host with the queues."""
    harness.broker.add_vhost(vhost)
    harness.declare()


def test_the_virtual_host_is_removed(flow: Flow, vhost: str) -> None:
    producer, consumer = flow.start()
    with nothing_in_flight(flow, producer, consumer):
        flow.harness.broker.delete_vhost(vhost)
    for worker in (producer, consumer):
        worker.wait_for("disconnected", reason="refused")
    make(flow.harness, vhost)
    flow.wait_for_recovery(within=BACK_WITHIN)
    flow.stop_and_verify()
