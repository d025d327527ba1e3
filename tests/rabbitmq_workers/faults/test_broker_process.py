"""The broker ends, stops or freezes, and comes back."""

import pytest

from tests.rabbitmq_workers.faults.flow import Flow
from tests.support.frozen import frozen

pytestmark = [pytest.mark.needs("broker"), pytest.mark.slow]

BACK_WITHIN = 10.0
"""Seconds that workers get to recover once the broker is back. Its queues elect leaders first."""


def test_the_broker_is_killed_with_the_window_full(flow: Flow) -> None:
    producer, consumer = flow.start(rate=0, max_unconfirmed=20)
    flow.harness.broker.kill()
    for worker in (producer, consumer):
        worker.wait_for("disconnected")
    flow.harness.broker.start()
    flow.wait_for_recovery(within=BACK_WITHIN)
    assert producer.metric("republished_total") > 0
    flow.stop_and_verify()


def test_the_broker_is_stopped_and_started(flow: Flow) -> None:
    producer, consumer = flow.start()
    flow.harness.broker.stop()
    for worker in (producer, consumer):
        # The broker announces its shutdown with reply code 320, but may close the socket before
        # that arrives.
        assert worker.wait_for("disconnected")["reason"] in {"closed_by_broker", "connection_lost"}
    flow.harness.broker.start()
    flow.wait_for_recovery(within=BACK_WITHIN)
    flow.stop_and_verify()


def test_the_broker_freezes_past_the_heartbeat_timeout(flow: Flow) -> None:
    producer, consumer = flow.start(confirm_timeout=60)
    with frozen(flow.harness.broker.pid):
        for worker in (producer, consumer):
            lost = worker.wait_for("disconnected")
            assert lost["reason"] == "heartbeat"
            assert worker.ask("/livez") == (200, "ok\n")
            assert worker.ask("/readyz") == (503, "not connected\n")
    flow.wait_for_recovery(within=BACK_WITHIN)
    flow.stop_and_verify()


def test_the_broker_freezes_briefly(flow: Flow) -> None:
    producer, consumer = flow.start(confirm_timeout=60)
    with frozen(flow.harness.broker.pid):
        later = producer.metric("expected_published_total") + 90
        producer.until(lambda: producer.metric("expected_published_total") >= later, "a backlog")
        assert producer.metric("unconfirmed") > 0
    flow.wait_for_recovery(within=BACK_WITHIN)
    for worker in (producer, consumer):
        assert not worker.find("disconnected")
    flow.stop_and_verify()
    assert flow.duplicates == 0
