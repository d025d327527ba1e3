"""Workers are killed while they work, and handlers fail."""

import signal

import pytest

from tests.rabbitmq_workers.faults.flow import Flow
from tests.support.harness import RETRIES

pytestmark = pytest.mark.needs("broker")

START_WITHIN = 15.0
"""Seconds allowed for a new worker to start and get to its first message."""


def test_a_consumer_is_killed_in_a_handler(flow: Flow) -> None:
    producer = flow.produce()
    # The consumer is slower than the producer, so its handlers are running when the signal arrives.
    killed = flow.consume(seconds=0.2, handler="trial:slow", concurrency=10)
    producer.wait_for("confirmed")
    killed.until(lambda: killed.metric("in_flight") >= 10 and killed.handled, "handlers at work")
    killed.signal(signal.SIGKILL)
    killed.exit_code()
    second = flow.consume()
    flow.wait_for_recovery(within=START_WITHIN)
    assert sum(line["redelivered"] for line in second.find("handled")) >= 10
    flow.stop_and_verify(killed=(killed,))


def test_a_producer_is_killed(flow: Flow) -> None:
    killed, _ = flow.start(max_unconfirmed=500, rate=2000)
    killed.signal(signal.SIGKILL)
    killed.exit_code()
    flow.produce()
    flow.wait_for_recovery(within=START_WITHIN)
    flow.stop_and_verify(killed=(killed,))


def poison(instance: str, count: int) -> set[str]:
    """Return the IDs of the poison messages, whose bodies end in "3!"."""
    return {f"{instance}-{n}" for n in range(1, count + 1) if n % 10 == 3}


def test_poison_messages_arrive_with_a_high_prefetch(flow: Flow) -> None:
    producer = flow.produce(count=40)
    consumer = flow.consume(handler="trial:fail_on_poison", prefetch=50)
    assert producer.exit_code() == 0
    poison_ids = poison(producer.wait_for("confirmed")["instance"], 40)
    consumer.until(
        lambda: flow.harness.broker.depth(flow.harness.dead) == len(poison_ids), "dead letters"
    )
    flow.stop_and_verify(killed=(producer,), poison=poison_ids)
    assert len(consumer.handled) == 36
    assert len(consumer.find("failed")) == (RETRIES + 1) * len(poison_ids)


def test_messages_crash_their_consumer_with_a_high_prefetch(flow: Flow) -> None:
    # With this low limit, good messages that are prefetched with the crashing one would be
    # dead-lettered too, unless the worker isolates it.
    flow.harness.redeclare(delivery_limit=5)
    producer = flow.produce(count=20)
    assert producer.exit_code() == 0
    poison_ids = poison(producer.wait_for("confirmed")["instance"], 20)
    while flow.consume(handler="trial:die", prefetch=50):
        worker = flow.consumers[-1]
        worker.until(
            lambda worker=worker: worker.ended or flow.harness.dead_letters >= len(poison_ids),
            "an end, or dead letters",
        )
        if not worker.ended:
            break
        assert len(flow.consumers) <= 6 * len(poison_ids), "it is killed without an end"
    worker.wait_for("connected")
    flow.stop_and_verify(killed=(producer, *flow.consumers[:-1]), poison=poison_ids)
    assert len(flow.handled()) == 18
