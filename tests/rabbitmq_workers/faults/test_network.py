"""Network faults, injected by a proxy between the workers and the broker."""

import pytest

from tests.rabbitmq_workers.faults.flow import Flow
from tests.support.fault_proxy import FaultProxy

pytestmark = [pytest.mark.needs("broker"), pytest.mark.slow]

BACK_WITHIN = 10.0
"""Seconds that workers get to recover. A connection attempt may first hang for two seconds."""


def test_the_network_goes_down_and_comes_back(flow: Flow, proxy: FaultProxy) -> None:
    producer, consumer = flow.start()
    proxy.down()
    for worker in (producer, consumer):
        worker.wait_for("disconnected", reason="connection_lost")
        worker.wait_for("disconnected", reason="unreachable")
    proxy.up()
    flow.wait_for_recovery(within=BACK_WITHIN)
    flow.stop_and_verify()


def test_connections_are_reset_with_the_window_full(flow: Flow, proxy: FaultProxy) -> None:
    producer, _ = flow.start(rate=0, max_unconfirmed=20)
    for _ in range(3):
        before = producer.sent
        proxy.cut()
        producer.until(lambda before=before: producer.sent > before + 100, "a new connection")
    proxy.cut()
    flow.wait_for_recovery(within=BACK_WITHIN)
    assert producer.metric("republished_total") > 0
    flow.stop_and_verify()


@pytest.mark.parametrize("way", ["to_broker", "from_broker"])
def test_the_network_is_a_black_hole(flow: Flow, proxy: FaultProxy, way: str) -> None:
    producer, consumer = flow.start(confirm_timeout=2)
    with proxy.black_hole(getattr(proxy, way)):
        # A broker that hears no heartbeats may hang up before the missing confirm is noticed.
        lost = producer.wait_for("disconnected")
        assert lost["reason"] in {"confirm_timeout", "connection_lost"}
        for worker in (producer, consumer):
            worker.wait_for("disconnected", reason="connect_timeout")
    flow.wait_for_recovery(within=BACK_WITHIN)
    flow.stop_and_verify()


def test_a_connection_hangs_but_new_ones_work(flow: Flow, proxy: FaultProxy) -> None:
    # With a short heartbeat, the broker would reset the connection before the producer closes it.
    producer, _ = flow.start(confirm_timeout=1, heartbeat=60)
    proxy.silence()
    flow.wait_for_recovery(within=1 + BACK_WITHIN)
    producer.wait_for("disconnected", reason="confirm_timeout")
    assert proxy.hung_up.wait(2), "the socket of the dead connection was never closed"
    flow.stop_and_verify()


def test_the_network_is_slower_than_the_producer(flow: Flow, proxy: FaultProxy) -> None:
    producer, consumer = flow.start(rate=0, max_unconfirmed=500, confirm_timeout=60)
    proxy.to_broker.bytes_per_second = proxy.from_broker.bytes_per_second = 200_000
    flow.wait_for_recovery(within=15.0)
    proxy.to_broker.bytes_per_second = proxy.from_broker.bytes_per_second = None
    for worker in (producer, consumer):
        assert not worker.find("disconnected")
    flow.stop_and_verify()
    assert flow.duplicates == 0


def test_every_connection_is_cut_in_the_middle_of_a_frame(flow: Flow, proxy: FaultProxy) -> None:
    workers = flow.start()
    producer, _ = workers
    proxy.to_broker.cut_after = proxy.from_broker.cut_after = 20_011
    before = producer.sent
    producer.until(lambda: producer.sent > before + 1000, "progress by small steps")
    # Both workers get cut: the producer while it sends messages, and the consumer while it receives
    # them. Confirms and acks alone are too few bytes to reach the limit.
    for worker in workers:
        assert worker.find("disconnected", reason="connection_lost")
    proxy.to_broker.cut_after = proxy.from_broker.cut_after = None
    flow.wait_for_recovery(within=BACK_WITHIN)
    flow.stop_and_verify()
