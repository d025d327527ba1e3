"""The broker runs out of memory: publishers are held back, consumers go on."""

import signal
from typing import Any

import pytest

from tests.rabbitmq_workers.faults.flow import RATE, Flow
from tests.support.harness import WorkerHarness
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


def test_message_that_fails_during_an_alarm_is_rejected_only_if_its_queue_dead_letters(
    harness: WorkerHarness,
) -> None:
    plain = WorkerHarness(harness.broker)
    harness.broker.declare(plain.queue)
    for each in (harness, plain):
        each.publish(b"reject")

    hinted: dict[str, Any] = {"hint_dead_letters": "broker", "inspect_queue": False}
    harness.broker.ctl("set_vm_memory_high_watermark", "0")
    try:
        managed = harness.start("run", handler="scripted:handle", **hinted)
        left_alone = plain.start("run", handler="scripted:handle", **hinted)
        managed.wait_for("given_up")
        left_alone.wait_for("kept")
    finally:
        harness.broker.ctl("set_vm_memory_high_watermark", "0.6")

    assert left_alone.stop() == 0
    wait_until(lambda: harness.dead_letters and harness.broker.depth(plain.queue))
    plain.end()
