"""A handler on NAME.dead, which has no dead-letter queue behind it, loses no message."""

from collections.abc import Iterator

import pytest
from pika import BasicProperties

from rabbitmq_workers import App, Message, Reject
from rabbitmq_workers.testing import MemoryBroker
from tests.support import program
from tests.support.harness import WorkerHarness
from tests.support.own_queue import companions, start_as_told
from tests.support.waiting import wait_until


@pytest.fixture
def dead(harness: WorkerHarness) -> Iterator[WorkerHarness]:
    """Provide the dead-letter queue of `harness`, as a queue to consume."""
    dead = WorkerHarness(harness.broker, queue=harness.dead)
    yield dead
    dead.end()


@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    ("body", "retries"),
    [(b"bad", 2), (b"reject", 2), (b"reject", -1)],
    ids=["its retries end", "Reject", "Reject without a limit, as under the chart"],
)
def test_dead_letter_that_fails_for_good_is_kept_with_its_cause(
    dead: WorkerHarness, body: bytes, retries: int
) -> None:
    dead.declare_delay_queues()
    dead.publish(body, properties=BasicProperties(headers={"x-exception-type": "OSError"}))
    consumer = dead.start("run", handler="scripted:handle", retries=retries)
    consumer.until(lambda: consumer.find("kept") or consumer.find("given_up"), "its end")
    assert consumer.stop() == 0

    [(properties, kept)] = dead.fetch(f"{dead.queue}.delay.10m")
    assert kept == body
    assert (properties.headers or {})["x-exception-type"] == "OSError"


@pytest.mark.needs("broker")
def test_dead_letter_queue_needs_only_delay_queues(dead: WorkerHarness) -> None:
    dead.publish(b"reject")
    start_as_told(dead)

    assert dead.dead not in companions(dead)
    wait_until(lambda: dead.delayed("10m") == 1)


@pytest.mark.needs("broker")
def test_queue_that_only_ends_in_dead_uses_its_own_dead_letter_queue(dead: WorkerHarness) -> None:
    dead.broker.declare(dead.dead, x_queue_type="quorum")
    dead.publish(b"bad")
    consumer = dead.start("run", handler="scripted:handle")

    consumer.wait_for("dead_lettered")
    assert dead.dead_letters == 1


@pytest.mark.needs("broker")
def test_dead_letter_that_waited_for_a_retry_is_redriven_to_its_first_queue(
    harness: WorkerHarness, dead: WorkerHarness
) -> None:
    dead.declare_delay_queues()
    cause = {"x-exception-type": "OSError", "x-failed-queue": harness.queue}
    dead.publish(b"bad", properties=BasicProperties(headers=cause))
    consumer = dead.start("run", handler="scripted:handle", retries=-1, backoff=1)
    consumer.wait_for("failed")
    assert consumer.stop() == 0
    wait_until(lambda: harness.dead_letters)

    done = program.run(
        "dead", "redrive", harness.queue, "--cause", "OSError", MQ_URL=harness.broker.url()
    )
    assert done.stdout == f"moved 1 from {harness.dead}: 1 to {harness.queue}\n"


def test_memory_broker_reports_a_dead_letter_that_fails_again() -> None:
    app = App()

    @app.consumer("orders")
    @app.consumer("orders.dead")
    def refuse(_message: Message) -> None:
        raise Reject("no such shop")

    with MemoryBroker(app) as broker:
        broker.publish(b"one", "orders")
    assert [message.body for message in broker.consumed("orders.dead").dead] == [b"one"]
