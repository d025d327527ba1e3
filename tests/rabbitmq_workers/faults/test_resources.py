"""The broker runs out of memory: publishers are held back, consumers go on."""

import signal
from collections.abc import Iterator
from contextlib import closing, contextmanager

import pytest

from tests.rabbitmq_workers.faults.flow import RATE, Flow
from tests.support.broker import Broker
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.own_queue import handled, start
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.needs("broker"), pytest.mark.slow]

BLOCKED = (503, "blocked by the broker\n")
BACK_WITHIN = 10.0
HELD_S = 13
"""Seconds that the alarm must last to outlast two of pika's heartbeat checks.

With a heartbeat of 1 s, pika checks for traffic every 6 s. Without traffic, it would close the
connection by the second check.
"""


def test_an_alarm_is_raised_and_cleared(flow: Flow) -> None:
    # The confirm timeout is shorter than the alarm: a blocked producer must not mistake the missing
    # confirms for a dead broker.
    producer, consumer = flow.start(confirm_timeout=1)
    flow.harness.broker.ctl("set_vm_memory_high_watermark", "0")
    try:
        producer.wait_for("blocked")
        producer.until(lambda: producer.ask("/readyz") == BLOCKED, "unreadiness")
        assert producer.ask("/livez") == (200, "ok\n")
        assert consumer.ask("/readyz") == (200, "ok\n")
        before = producer.sent
        producer.until(
            lambda: producer.metric("backpressure_seconds_total", reason="blocked") > HELD_S,
            "a long pause",
        )
        assert producer.sent == before
        assert producer.metric("expected_published_total") > before + RATE
        # What a source has yielded is still published after SIGTERM.
        stopped = flow.harness.start(
            "produce", source="sources:three_at_once", hint_kind="Deployment"
        )
        stopped.wait_for("blocked")
        stopped.signal(signal.SIGTERM)
    finally:
        flow.harness.broker.ctl("set_vm_memory_high_watermark", "0.6")
    assert stopped.exit_code() == 0
    assert len(stopped.confirmed) == 3
    flow.wait_for_recovery(within=BACK_WITHIN)
    producer.until(lambda: producer.ask("/readyz") == (200, "ok\n"), "readiness")
    for worker in (producer, consumer):
        assert not worker.find("disconnected")
    flow.stop_and_verify()
    assert flow.duplicates == 0


@contextmanager
def alarm(broker: Broker) -> Iterator[None]:
    broker.ctl("set_vm_memory_high_watermark", "0")
    try:
        yield
    finally:
        broker.ctl("set_vm_memory_high_watermark", "0.6")


def test_message_that_fails_during_an_alarm_is_rejected_only_on_proof_of_a_route(
    harness: WorkerHarness,
) -> None:
    broker = harness.broker
    left_alone, ordered, managed = (WorkerHarness(broker) for _ in range(3))
    for each in (left_alone, ordered):
        broker.declare(each.queue, x_queue_type="quorum")
        broker.declare(each.dead)
    managed.declare()
    with broker.channel() as channel:
        channel.exchange_declare(managed.dead, "fanout")
        channel.exchange_declare(left_alone.dead, "fanout")

    rejected = {b"reject %d" % number for number in range(20)}
    hinted = {"hint_dead_letters": "policy", "inspect_queue": False}
    variables = [{}, hinted, hinted, {"single_active_consumer": True}]
    queues = [harness, managed, left_alone, ordered]
    for each in queues:
        each.publish(*rejected, b"good")

    with alarm(broker):
        with broker.channel() as channel:
            channel.exchange_delete(left_alone.dead)  # as the reconciler does after an upgrade
        *flowing, stopped = workers = [
            each.start("run", handler="scripted:handle", **more)
            for each, more in zip(queues, variables, strict=True)
        ]
        for worker in flowing:
            worker.wait_for("finished", body="good")
        for worker in flowing[:2]:
            worker.until(lambda worker=worker: len(worker.find("given_up")) == 20, "the rejects")
        stopped.wait_for("held_up")
        assert stopped.ask("/readyz")[0] == 503

    stopped.wait_for("finished", body="good")
    assert stopped.ask("/readyz")[0] == 200
    for each, worker in zip(queues, workers, strict=True):
        wait_until(lambda each=each: each.dead_letters >= len(rejected))
        assert bool(worker.find("given_up")) == (each in (harness, managed))
    for each in (left_alone, ordered):
        assert {body for _, body in each.fetch(each.dead)} == rejected
    for each in (left_alone, ordered, managed):
        each.end()


def test_cuts_within_a_disk_alarm_neither_freeze_the_worker_nor_lose_a_message(
    broker: Broker,
) -> None:
    own = WorkerHarness(broker)
    broker.declare(own.queue, x_queue_type="quorum")
    broker.declare(own.dead)
    own.declare_delay_queues()
    failing = {b"bad %d" % number for number in range(5)} | {b"reject"}
    backlog = {f"good {number}" for number in range(300)}
    own.publish(*failing, *map(str.encode, backlog))

    with closing(FaultProxy(broker.amqp_port)) as proxy:
        broker.ctl("set_disk_free_limit", "1000000GB")
        try:
            wait_until(lambda: broker.ask("/api/health/checks/alarms")[0] == 503)
            worker = start(own, url=proxy.url, reconnect_wait=0.05)
            for calls in (1, 2):
                worker.until(lambda n=calls: len(worker.find("started", body="reject")) >= n, "it")
                proxy.cut()
            worker.until(
                lambda: len(worker.find("started", body="reject")) == 3, "a third call", 60
            )
            wait_until(lambda: backlog <= set(handled(worker)))
        finally:
            broker.ctl("set_disk_free_limit", "50MB")

        dead: set[bytes] = set()
        wait_until(lambda: dead.update(body for _, body in own.fetch(own.dead)) or dead == failing)
    own.end()
