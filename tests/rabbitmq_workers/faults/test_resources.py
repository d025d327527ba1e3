"""The broker runs out of memory: publishers are held back, consumers go on."""

from __future__ import annotations

import signal

import pytest

from tests.rabbitmq_workers.faults.flow import RATE, Flow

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
