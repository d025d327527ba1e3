"""A batch handler keeps the order of a queue with a single active consumer, also after failures."""

import signal
from contextlib import ExitStack, closing
from random import Random
from time import sleep
from typing import Any

import pytest
from pika import BasicProperties

from tests.rabbitmq_workers.consume.conftest import AppHarness, events
from tests.rabbitmq_workers.consume.test_single_active import declare
from tests.support.broker import OldBroker
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

PRICES = """
from dataclasses import dataclass

@dataclass
class Price:
    cents: int

app = App()

@app.consumer(FIRST, type="Price", single_active_consumer=True)
def store(prices: list[Price]) -> None:
    say("stored", cents=[price.cents for price in prices])
"""
SHORT_WAIT = """
from rabbitmq_workers.consume import ordered_batches
ordered_batches.RETURN_SECONDS = 0.2
"""


@pytest.fixture(params=["classic", "quorum"])
def ordered(request: pytest.FixtureRequest, harness: WorkerHarness) -> WorkerHarness:
    declare(harness, request.param)
    return harness


def start(harness: WorkerHarness, **variables: Any) -> WorkerProcess:
    options = {"single_active_consumer": True, "batch": 10, "batch_wait": 0.05, **variables}
    return harness.start("run", handler="scripted:handle_batch", **options)


def wait_for_handled(worker: WorkerProcess, count: int) -> list[str]:
    """Wait until the calls that succeeded have had this many bodies, and return those in order."""

    def handled() -> list[str]:
        return [body for call in worker.find("finished", handled=True) for body in call["bodies"]]

    wait_until(lambda: len(handled()) >= count)
    return handled()


def wait_for_retry(worker: WorkerProcess) -> None:
    worker.until(lambda: worker.metric("retried_total"), "a retry")


def test_later_messages_wait_for_the_retry_of_a_partial_batch(ordered: WorkerHarness) -> None:
    ordered.publish(b"first", b"flaky")
    worker = start(ordered, backoff=1)
    wait_for_retry(worker)

    ordered.publish(b"later-1", b"later-2")

    assert wait_for_handled(worker, 4) == ["first", "flaky", "later-1", "later-2"]


def test_later_messages_wait_for_a_retry_after_a_cut_connection(ordered: WorkerHarness) -> None:
    ordered.publish(b"flaky")
    with closing(FaultProxy(ordered.broker.amqp_port)) as proxy:
        worker = start(ordered, url=proxy.url, backoff=1, reconnect_wait=0.05)
        wait_for_retry(worker)

        proxy.cut()
        ordered.publish(b"second")

        wait_until(lambda: "second" in wait_for_handled(worker, 2))  # A cut may cause a repeat.
        assert wait_for_handled(worker, 2)[0] == "flaky"


def test_rest_of_a_rejected_batch_waits_for_the_retry_of_a_message_that_fails_alone(
    ordered: WorkerHarness,
) -> None:
    ordered.publish(b"reject", b"flaky", b"third")

    worker = start(ordered, batch=3, batch_wait=1, backoff=0.2)

    assert wait_for_handled(worker, 2) == ["flaky", "third"]


def test_message_without_an_id_that_waited_behind_a_retry_starts_at_attempt_1(
    ordered: WorkerHarness,
) -> None:
    ordered.publish(b"flaky")
    worker = start(ordered, retries=1, backoff=0.5)
    wait_for_handled(worker, 1)
    ordered.publish(b"flaky other")
    worker.until(lambda: worker.metric("retried_total") == 2, "the second retry")

    ordered.publish(b"flaky")

    assert wait_for_handled(worker, 3) == ["flaky", "flaky other", "flaky"]
    attempts = [call["attempts"] for call in worker.find("started", bodies=["flaky"])]
    assert attempts == [[1], [2], [1], [2]]


@pytest.mark.parametrize(
    ("body", "kind", "pool"),
    [(b'{"cents": 2}', "Stock", "threads"), (b'{"euros": 2}', "Price", "processes")],
)
def test_unknown_type_or_wrong_field_holds_up_the_rest_of_its_batch(
    shop: AppHarness, body: bytes, kind: str, pool: str
) -> None:
    declare(shop.first, "quorum")
    shop.first.publish(b'{"cents": 1}', properties=BasicProperties(type="Price"))
    shop.first.publish(body, properties=BasicProperties(type=kind))
    shop.first.publish(b'{"cents": 3}', properties=BasicProperties(type="Price"))

    worker = shop.run(PRICES, batch=3, batch_wait=1, pool=pool)

    worker.until(lambda: worker.find("dead_lettered") and worker.find("stored"), "a dead letter")
    worker.until(lambda: 3 in worker.find("stored")[-1]["cents"], "the last price")
    assert [line["cents"] for line in worker.find("stored")] == [[1], [3]]
    assert events(worker, "stored", "failed")[-2:] == ["failed", "stored"]
    assert [dead for _, dead in shop.first.fetch(shop.first.dead)] == [body]


@pytest.mark.parametrize("ending", [signal.SIGTERM, signal.SIGKILL])
def test_next_worker_gets_a_retry_ahead_of_the_messages_that_joined_it(
    ordered: WorkerHarness, ending: int
) -> None:
    ordered.publish(b"bad")
    with closing(FaultProxy(ordered.broker.amqp_port)) as proxy:
        first = start(ordered, url=proxy.url, retries=5, backoff="0.5,60")
        wait_for_retry(first)

        ordered.publish(b"second")
        with proxy.black_hole(proxy.from_broker):  # "third" is on its way when the retry is due.
            ordered.publish(b"third")
            sleep(0.8)

        first.until(lambda: first.metric("retried_total") > 1, "the second retry")
        first.signal(ending)
        first.exit_code()

    second = start(ordered, batch=3, batch_wait=1)
    assert second.wait_for("started")["bodies"] == ["bad", "second", "third"]


@pytest.mark.slow
def test_waiting_behind_a_retry_does_not_use_up_the_delivery_limit_of_an_old_broker() -> None:
    with OldBroker() as broker, ExitStack() as stack:
        old = WorkerHarness(broker)
        stack.callback(old.end)
        old.declare()
        old.replace_queue(x_queue_type="quorum", x_single_active_consumer=True, x_delivery_limit=2)
        old.publish(b"bad 1")
        worker = start(old, retries=2, backoff="0.5,0")
        wait_for_retry(worker)

        old.publish(b"bad 2", b"good")

        worker.until(lambda: len(worker.find("dead_lettered")) == 2, "both dead letters")
        assert wait_for_handled(worker, 1) == ["good"]


def test_retry_that_has_expired_does_not_block_the_queue(shop: AppHarness) -> None:
    declare(shop.first, "quorum")
    worker = shop.run(PRICES + SHORT_WAIT, backoff=1.5)
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "a subscription")
    shop.first.publish(b"{}", properties=BasicProperties(type="Price", expiration="1000"))
    worker.wait_for("failed")

    shop.first.publish(b'{"cents": 1}', properties=BasicProperties(type="Price"))

    worker.wait_for("stored", cents=[1])
    wait_until(lambda: shop.first.dead_letters == 1)


@pytest.mark.parametrize("backoff", [0, "0.2,0.01"])
def test_steady_stream_with_failures_keeps_its_order(
    ordered: WorkerHarness, backoff: float | str
) -> None:
    random = Random(1)  # noqa: S311 - no secret
    actions = random.choices(["good", "flaky", "bad", "reject"], weights=[20, 2, 1, 1], k=200)
    bodies = [f"{action} {number}" for number, action in enumerate(actions)]
    worker = start(ordered, batch=50, batch_wait=0.002, retries=3, backoff=backoff)
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "a subscription")

    with ordered.broker.channel() as channel:
        for body in bodies:
            channel.basic_publish("", ordered.queue, body.encode())
            sleep(random.uniform(0, 0.004))

    good = [body for body in bodies if body.startswith(("good", "flaky"))]
    assert wait_for_handled(worker, len(good)) == good
