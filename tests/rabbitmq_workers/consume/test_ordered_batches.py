"""A batch handler keeps the order of a queue with a single active consumer, also after failures."""

from __future__ import annotations

import signal
from contextlib import closing
from random import Random
from time import sleep
from typing import Any

import pytest
from pika import BasicProperties

from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.rabbitmq_workers.consume.test_single_active import calls, declare
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess

pytestmark = [pytest.mark.needs("broker"), pytest.mark.parametrize("kind", ["classic", "quorum"])]

PRICES = """
app = App()

@app.consumer(FIRST, type="Price", single_active_consumer=True)
def store(prices: list[str]) -> None:
    say("stored", prices=prices)
"""


@pytest.fixture(autouse=True)
def _ordered_queue(harness: WorkerHarness, kind: str) -> None:
    declare(harness, kind)


def start(harness: WorkerHarness, **variables: Any) -> WorkerProcess:
    options = {"single_active_consumer": True, "batch": 10, "batch_wait": 0.05, **variables}
    return harness.start("run", handler="scripted:handle_batch", **options)


def wait_for_handled(workers: list[WorkerProcess], count: int) -> list[str]:
    """Wait until the calls that succeeded have had this many bodies, and return those in order."""

    def handled() -> list[str]:
        return [body for call in calls(workers) if call.get("handled") for body in call["bodies"]]

    wait_until(lambda: len(handled()) >= count)
    return handled()


def wait_for_retry(worker: WorkerProcess) -> None:
    worker.until(lambda: worker.metric("retried_total"), "a retry")


def test_later_messages_wait_for_the_retry_of_a_partial_batch(harness: WorkerHarness) -> None:
    harness.publish(b"first", b"flaky")
    worker = start(harness, backoff=1)
    wait_for_retry(worker)

    harness.publish(b"later-1", b"later-2")

    assert wait_for_handled([worker], 4) == ["first", "flaky", "later-1", "later-2"]


def test_later_messages_wait_for_a_retry_after_a_cut_connection(harness: WorkerHarness) -> None:
    harness.publish(b"flaky")
    with closing(FaultProxy(harness.broker.amqp_port)) as proxy:
        worker = start(harness, url=proxy.url, backoff=1, reconnect_wait=0.05)
        wait_for_retry(worker)

        proxy.cut()
        harness.publish(b"second")

        assert wait_for_handled([worker], 2) == ["flaky", "second"]


def test_rest_of_a_rejected_batch_waits_for_a_message_that_fails_alone(
    harness: WorkerHarness,
) -> None:
    harness.publish(b"reject", b"flaky", b"third")

    worker = start(harness, batch=3, batch_wait=1, backoff=0.2)

    assert wait_for_handled([worker], 2) == ["flaky", "third"]


def test_message_that_waited_does_not_inherit_the_attempts_of_an_equal_one(
    harness: WorkerHarness,
) -> None:
    harness.publish(b"flaky")
    worker = start(harness, retries=1, backoff=0.5)
    wait_for_handled([worker], 1)
    harness.publish(b"flaky other")
    worker.until(lambda: worker.metric("retried_total") == 2, "the second retry")

    harness.publish(b"flaky")

    assert wait_for_handled([worker], 3) == ["flaky", "flaky other", "flaky"]
    attempts = [call["attempts"] for call in worker.find("started", bodies=["flaky"])]
    assert attempts == [[1], [2], [1], [2]]


def test_message_of_an_unknown_type_holds_up_the_rest_of_its_batch(shop: AppHarness) -> None:
    for body, kind in [(b"first", "Price"), (b"second", "Stock"), (b"third", "Price")]:
        shop.first.publish(body, properties=BasicProperties(type=kind))

    worker = shop.run(PRICES, batch=3, batch_wait=1)

    worker.until(lambda: len(worker.find("failed")) >= 2, "the retry of the unknown type")
    assert [line["prices"] for line in worker.find("stored")] == [["first"]]


@pytest.mark.parametrize("ending", [signal.SIGTERM, signal.SIGKILL])
def test_next_worker_gets_a_retry_ahead_of_the_messages_that_joined_it(
    harness: WorkerHarness, ending: int
) -> None:
    harness.publish(b"bad")
    first = start(harness, retries=20, backoff=1)
    first.wait_for("failed")
    harness.publish(b"second", b"third")
    first.wait_for("batch_postponed", size=3)

    first.signal(ending)
    first.exit_code()
    second = start(harness, batch=3, batch_wait=1)

    assert second.wait_for("started")["bodies"] == ["bad", "second", "third"]


@pytest.mark.slow
def test_retry_that_has_expired_does_not_block_the_queue(harness: WorkerHarness) -> None:
    worker = start(harness, backoff=1.5)
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "a subscription")
    harness.publish(b"bad", properties=BasicProperties(expiration="1000"))
    worker.wait_for("failed")

    harness.publish(b"good")

    assert wait_for_handled([worker], 1) == ["good"]
    wait_until(lambda: harness.dead_letters == 1)


@pytest.mark.parametrize("backoff", [0, "0.2,0.01"])
def test_steady_stream_with_failures_keeps_its_order(
    harness: WorkerHarness, backoff: float | str
) -> None:
    random = Random(1)  # noqa: S311 - no secret
    actions = random.choices(["good", "flaky", "bad", "reject"], weights=[20, 2, 1, 1], k=200)
    bodies = [f"{action} {number}" for number, action in enumerate(actions)]
    worker = start(harness, batch=50, batch_wait=0.002, retries=3, backoff=backoff)
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "a subscription")

    with harness.broker.channel() as channel:
        for body in bodies:
            channel.basic_publish("", harness.queue, body.encode())
            sleep(random.uniform(0, 0.004))

    good = [body for body in bodies if body.startswith(("good", "flaky"))]
    assert wait_for_handled([worker], len(good)) == good
