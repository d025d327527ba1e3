"""Retries and dead letters, on a real broker."""

import socket
import struct
from datetime import datetime
from typing import Any

import pytest
from pika import BasicProperties

from rabbitmq_workers.amqp.properties import keep_raw_properties
from tests.rabbitmq_workers.conftest import failed_deliveries
from tests.rabbitmq_workers.raw_headers import RawHeaders
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

RUNNERS: dict[str, dict[str, Any]] = {
    "threads": {"concurrency": 8},
    "asyncio": {"handler": "scripted:handle_async"},
    "processes": {"pool": "processes", "concurrency": 2},
}


def start(harness: WorkerHarness, **variables: Any) -> WorkerProcess:
    """Start a consumer whose handler does what each body says."""
    given = {"handler": "scripted:handle", **variables}
    return harness.start("run", **given)


def handled(consumer: WorkerProcess) -> list[str]:
    return [line["body"] for line in consumer.find("finished", handled=True)]


def dead_letter(harness: WorkerHarness) -> tuple[Any, bytes]:
    """Wait for the one dead letter, and take it."""
    wait_until(lambda: harness.dead_letters)
    [found] = harness.fetch(harness.dead)
    return found


def test_good_messages_overtake_the_retries_of_bad_ones(harness: WorkerHarness) -> None:
    harness.declare_delay_queues()
    harness.publish(*[b"bad"] * 15, *[b"good"] * 30)
    consumer = start(harness, retries=3, backoff="60,600")
    consumer.until(lambda: len(handled(consumer)) == 30, "all good messages")
    consumer.until(lambda: len(consumer.find("failed")) == 15, "one failure each")
    assert consumer.find("failed")[0]["retry"] == "1 of 3 in 60 s, the last retry in 21 min"
    wait_until(lambda: harness.delayed("1m") == 15)
    assert harness.dead_letters == 0


def test_outage_that_outlasts_the_retries_leaves_a_ready_worker_and_every_dead_letter(
    harness: WorkerHarness,
) -> None:
    harness.publish(*[b"bad"] * 100)
    consumer = start(harness, retries=1)

    wait_until(lambda: harness.dead_letters == 100)
    consumer.until(lambda: consumer.ask("/readyz") == (200, "ok\n"), "readiness")

    harness.publish(b"good")
    consumer.until(lambda: handled(consumer), "the good message")
    assert len(consumer.find("started", body="bad")) == 200


@pytest.mark.parametrize("runner", RUNNERS.values(), ids=list(RUNNERS))
def test_last_failure_is_recorded_on_dead_letter_and_reported_once(
    harness: WorkerHarness, runner: dict[str, Any]
) -> None:
    handler = runner.get("handler", "scripted:handle").replace("scripted", "monitored")
    name = handler.partition(":")[2]
    harness.publish(b"bad")
    consumer = start(harness, retries=2, **{**runner, "handler": handler})
    properties, body = dead_letter(harness)
    assert consumer.stop() == 0
    headers = properties.headers
    assert 'raise KeyError("price")' in headers.pop("x-exception-stacktrace")
    assert headers.pop("x-exception-location").startswith("scripted.py:")
    assert isinstance(headers.pop("x-failed-at"), datetime)
    assert headers == {
        "x-exception-type": "KeyError",
        "x-exception-message": "'price'",
        "x-attempts": 3,
        "x-republished": True,
        "x-failed-by": socket.gethostname(),
        "x-failed-queue": harness.queue,
        "x-failed-handler": name,
        "x-original-exchange": "",
        "x-original-routing-key": harness.queue,
    }
    assert (body, harness.broker.depth(harness.queue)) == (b"bad", 0)
    assert ["traceback" in line for line in consumer.find("failed")] == [True, False, False]
    assert 'raise KeyError("price")' in consumer.find("failed")[0]["traceback"]
    assert len(consumer.find("dead_lettered")) == 1
    assert [line["is_last"] for line in consumer.find("started")] == [False, False, True]
    [event] = consumer.find("sentry")
    assert (event["type"], event["functions"][-1]) == ("KeyError", "finish")
    assert event["tags"] == {"queue": harness.queue, "handler": name}


def test_delay_queue_counts_attempts_and_keeps_the_origin(
    harness: WorkerHarness,
) -> None:
    harness.declare_delay_queues()
    with harness.broker.channel() as channel:
        channel.queue_bind(harness.queue, "amq.topic", harness.queue + ".*")
        channel.basic_publish("amq.topic", harness.queue + ".paid", b"bad")
    consumer = start(harness, retries=2, backoff=0.05)
    headers = dead_letter(harness)[0].headers
    assert [line["attempt"] for line in consumer.find("started")] == [1, 2, 3]
    origin = headers["x-original-exchange"], headers["x-original-routing-key"]
    assert origin == ("amq.topic", harness.queue + ".paid")
    assert "x-death" not in headers
    assert headers["x-attempts"] == 3
    assert (harness.broker.depth(harness.queue), harness.delayed("5s")) == (0, 0)


def test_int16_header_is_unchanged_by_retry_and_dead_letter(
    harness: WorkerHarness,
) -> None:
    harness.declare_delay_queues()
    header = b"\x01ns" + struct.pack(">h", 7)
    harness.publish(b"bad \xff", properties=RawHeaders(header))
    start(harness, retries=1, backoff=0.05)
    with keep_raw_properties():
        properties, body = dead_letter(harness)
    assert (header in properties.encoded, body) == (True, b"bad \xff")


def test_dead_letter_neither_expires_nor_reaches_cc_again(harness: WorkerHarness) -> None:
    given = BasicProperties(expiration="60000", user_id="guest", headers={"CC": ["elsewhere"]})
    harness.publish(b"reject", properties=given)
    start(harness)
    properties, _ = dead_letter(harness)
    assert (properties.expiration, properties.user_id) == (None, None)
    moved = {"x-original-expiration": "60000", "x-original-user-id": "guest"}
    assert properties.headers.items() >= moved.items()
    assert properties.headers["x-original-cc"] == ["elsewhere"]
    assert "CC" not in properties.headers


@pytest.mark.parametrize(("padding", "annotated"), [(126_000, True), (130_800, False)])
def test_huge_error_is_cut_to_fit_the_frame(
    harness: WorkerHarness, padding: int, annotated: bool
) -> None:
    harness.publish(b"noisy", properties=BasicProperties(headers={"padding": "x" * padding}))
    consumer = start(harness, retries=0)
    assert ("x-exception-type" in dead_letter(harness)[0].headers) == annotated
    assert not consumer.find("disconnected")


@pytest.mark.parametrize(
    "target", [{"dead_letter_routing_key": "missing"}, {"dead_letter_exchange": "missing"}]
)
def test_message_is_left_to_the_broker_on_request_if_its_copy_is_refused(
    harness: WorkerHarness, target: dict[str, str]
) -> None:
    harness.publish(b"reject")
    consumer = start(harness, dead_letters="broker", **target)
    assert dead_letter(harness)[0].headers["x-first-death-reason"] == "rejected"
    assert "missing" in consumer.wait_for("given_up")["reason"]
    assert not consumer.find("dead_lettered")
    assert consumer.metric("dead_lettered_total") == 0


@pytest.mark.slow
def test_message_is_rejected_if_its_copy_is_not_confirmed(harness: WorkerHarness) -> None:
    proxy = FaultProxy(harness.broker.amqp_port)
    consumer = start(harness, url=proxy.url)
    consumer.wait_for("connected")
    proxy.to_broker.cut_after = 5000  # Only the dead letter's copy is that large.
    harness.publish(b"reject " + b"x" * 10_000)
    assert dead_letter(harness)[0].headers["x-first-death-reason"] == "rejected"
    assert "didn't confirm" in consumer.wait_for("given_up")["reason"]
    assert not consumer.find("dead_lettered")
    assert consumer.metric("dead_lettered_total") == 0
    proxy.close()


@pytest.mark.needs("rabbitmq-4.3")
def test_worker_without_delay_queues_waits_and_warns(harness: WorkerHarness) -> None:
    harness.publish(b"bad", b"good")
    consumer = start(harness, backoff=300)
    consumer.wait_for("no_delay_queues")
    consumer.until(lambda: handled(consumer), "the good message")
    assert consumer.stop() == 0
    assert len(consumer.find("failed")) == 1
    wait_until(lambda: harness.broker.depth(harness.queue))
    assert [failed_deliveries(each) for each, _ in harness.fetch(harness.queue)] == [0]


def test_worker_counts_attempts_on_a_classic_queue(harness: WorkerHarness) -> None:
    harness.replace_queue(x_queue_type="classic")
    forged = BasicProperties(message_id="a", headers={"x-delivery-count": 1})
    harness.publish(b"bad", properties=forged)
    start(harness, retries=2, backoff=0.05)
    assert dead_letter(harness)[0].headers["x-attempts"] == 3


@pytest.mark.slow
# With a prefetch above 1, the timeout closes the channel, which counts as one failed delivery.
@pytest.mark.parametrize(("prefetch", "limit"), [(1, 0), (4, 1)])
def test_message_that_outlasts_the_consumer_timeout_is_dead_lettered(
    harness: WorkerHarness, prefetch: int, limit: int
) -> None:
    # Allow 5 s: the timeout also covers the dead letter's confirm, which is slow on a busy disk.
    harness.replace_queue(x_queue_type="quorum", x_consumer_timeout=5000, x_delivery_limit=limit)
    harness.publish(b"slow 60")
    # No retry: RabbitMQ 4.3.6 can lose the timer of a delivery that follows a settled one.
    consumer = start(harness, retries=0, prefetch=prefetch, reconnect_wait=0.1)
    assert dead_letter(harness)[1] == b"slow 60"
    assert "consumer timeout" in consumer.wait_for("timeout")["detail"]


@pytest.mark.slow
def test_crashing_message_does_not_dead_letter_prefetched_messages(harness: WorkerHarness) -> None:
    harness.redeclare(delivery_limit=5)
    good = [b"good %d" % number for number in range(9)]
    harness.publish(b"crash", *good)
    consumers: list[WorkerProcess] = []
    while not harness.dead_letters:
        consumers.append(start(harness, retries=1))
        wait_until(lambda: consumers[-1].ended or harness.dead_letters)
    consumers.append(start(harness, retries=1))
    wait_until(lambda: len({body for each in consumers for body in handled(each)}) == len(good))
    assert [body for _, body in harness.fetch(harness.dead)] == [b"crash"]
