"""Delays, Retry, shutdowns and schema changes, on real brokers."""

import json
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

import pytest
from pika import BasicProperties
from pika.frame import Method
from pika.spec import Basic

from rabbitmq_workers import Publisher, Publishing, UnroutableError
from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.support.broker import Broker, OldBroker
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")

TIMED = """
    app = App()

    def handle(job: dict, message: Message):
        if message.attempt == 1:
            say("first", number=job["number"], late=time.time() - job["due_at"])
            say("failing", number=job["number"], at=time.time())
            raise rabbitmq_workers.Retry(after=0.3)
        say("second", number=job["number"], attempt=message.attempt, at=time.time())

    app.consumer(FIRST)(handle)
    app.consumer(SECOND)(handle)
"""
POLLING = """
    app = App()

    @app.consumer(FIRST, retries=0)
    def export(message: Message):
        say("started", attempt=message.attempt)
        while not rabbitmq_workers.is_shutting_down():
            time.sleep(0.01)
        raise InterruptedError
"""
TYPED = """
    from dataclasses import dataclass

    @dataclass
    class Order:
        currency: str

    app = App()

    @app.consumer(FIRST, backoff=600)
    def book(order: Order): ...
"""


@pytest.fixture(params=["newest", pytest.param("3.13", marks=pytest.mark.slow)])
def both_types(
    request: pytest.FixtureRequest, broker: Broker, tmp_path: Path
) -> Iterator[AppHarness]:
    """Provide a quorum queue and a classic one with their delay queues, on each version."""
    with ExitStack() as stack:
        if request.param == "3.13":
            broker = stack.enter_context(OldBroker())

        shop = AppHarness(WorkerHarness(broker), WorkerHarness(broker), tmp_path)
        stack.callback(shop.first.end)
        stack.callback(shop.end)
        for harness, kind in ((shop.first, "quorum"), (shop.second, "classic")):
            broker.declare(harness.queue, x_queue_type=kind)
            broker.declare(harness.dead)
            harness.declare_delay_queues()
        yield shop


@pytest.mark.slow
def test_delays_and_retries_are_never_early_on_either_queue_type(both_types: AppHarness) -> None:
    worker = both_types.run(TIMED)
    delays = [0, 0.2, 1, 5.3]  # The last takes two hops through the same delay queue.
    with Publisher(both_types.first.broker.url()) as publisher:
        for number, delay in enumerate(delays * 2):
            harness = both_types.first if number < len(delays) else both_types.second
            job = {"number": number, "due_at": time.time() + delay}
            publisher.publish(job, harness.queue, delay=delay)

    worker.until(lambda: len(worker.find("second", attempt=2)) == 8, "every retry")
    assert [line["late"] >= 0 for line in worker.find("first")] == [True] * 8
    for line in worker.find("second"):
        [failing] = worker.find("failing", number=line["number"])
        assert line["at"] >= failing["at"] + 0.3
    assert [line["level"] for line in worker.find("retry")] == ["info"] * 8


def test_early_message_is_delayed_again_unparsed_and_at_no_cost(shop: AppHarness) -> None:
    shop.first.declare_delay_queues()
    given = {"x-due-at": int(time.time() + 900) * 1000, "x-retries": 1}
    traces = {"x-death": [{"queue": "old", "reason": "expired"}], "x-delivery-count": 3}
    shop.first.publish(b"not JSON", properties=BasicProperties(headers=given | traces))
    worker = shop.run(TYPED)

    wait_until(lambda: shop.first.delayed("10m"))
    assert worker.stop() == 0
    [(properties, _)] = shop.first.fetch(f"{shop.first.queue}.delay.10m")
    headers = properties.headers or {}
    assert headers.items() >= given.items()
    assert "x-death" not in headers
    assert not headers.get("x-delivery-count")
    assert (shop.first.broker.depth(shop.first.queue), shop.first.dead_letters) == (0, 0)


def test_new_worker_widens_its_prefetch_on_messages_that_are_not_due(
    harness: WorkerHarness,
) -> None:
    harness.declare_delay_queues()
    early = BasicProperties(headers={"x-due-at": int(time.time() + 900) * 1000})
    harness.publish(*[b"early"] * 50, properties=early)

    with closing(FaultProxy(harness.broker.amqp_port)) as proxy:
        proxy.to_broker.record = sent = bytearray()
        harness.start("run", url=proxy.url, prefetch=20)
        wait_until(lambda: harness.delayed("10m") == 50)

    assert Method(1, Basic.Qos(prefetch_count=20)).marshal() in sent


def test_wrong_shape_is_an_error_and_waits_but_malformed_body_is_dead_lettered(
    shop: AppHarness,
) -> None:
    shop.first.declare_delay_queues()
    shop.first.publish(json.dumps({"amount": 1}).encode(), b"{")
    worker = shop.run(TYPED)

    assert "currency: Field required" in worker.wait_for("failed", level="error")["detail"]
    assert "MalformedPayloadError" in worker.wait_for("dead_lettered", attempts=1)["detail"]
    wait_until(lambda: shop.first.delayed("10m") == 1)


@pytest.mark.parametrize(
    "variables", [{}, {"pool": "processes"}, {"single_active_consumer": True}], ids=str
)
def test_shutdown_costs_no_attempt(shop: AppHarness, variables: dict[str, Any]) -> None:
    shop.first.publish(b"job")
    for _ in range(2):
        worker = shop.run(POLLING, **variables)
        assert worker.wait_for("started")["attempt"] == 1
        assert worker.stop() == 0
        assert len(worker.find("interrupted")) == 1

    wait_until(lambda: shop.first.broker.depth(shop.first.queue) == 1)
    assert shop.first.dead_letters == 0


def test_delay_is_refused_for_a_queue_without_delay_queues(harness: WorkerHarness) -> None:
    with (
        Publisher(harness.broker.url()) as publisher,
        pytest.raises(UnroutableError, match="can't be delayed"),
    ):
        publisher.publish_many([Publishing("later", delay=60)], harness.queue, mandatory=False)
    assert harness.broker.depth(harness.queue) == 0


def test_retry_without_delay_queues_pushes_no_message_out_of_a_full_queue(
    harness: WorkerHarness,
) -> None:
    # By default, a full queue drops its oldest message, which a copy of the retry would cause.
    harness.replace_queue(x_queue_type="quorum", x_max_length=3, x_delivery_limit=25)
    harness.publish(b"flaky")
    worker = harness.start("run", handler="scripted:handle", prefetch=1, retries=1, backoff=1)
    worker.wait_for("no_delay_queues")
    for body in (b"a", b"b", b"c"):
        harness.publish(body)

    worker.wait_for("finished", body="c")

    assert {line["body"] for line in worker.find("finished")} == {"flaky", "a", "b", "c"}
