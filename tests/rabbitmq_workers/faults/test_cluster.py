"""Workers on a cluster of three brokers, which are restarted, killed or partitioned."""

from collections.abc import Iterator

import pytest

from tests.rabbitmq_workers.faults.conftest import DELIVERY_LIMIT, WAIT
from tests.rabbitmq_workers.faults.flow import Flow
from tests.support.broker_cluster import BrokerCluster, running
from tests.support.harness import WorkerHarness

pytestmark = [pytest.mark.needs("broker", "namespaces"), pytest.mark.slow]

ELECTED_WITHIN = 25.0
"""Seconds allowed after a broker is lost, for the others to notice and elect a new leader."""
NOTICED_WITHIN = 28.0
"""Seconds allowed after a silent partition, which Erlang notices after about NET_TICK_SECONDS."""


@pytest.fixture(scope="module")
def brokers() -> Iterator[BrokerCluster]:
    """Provide a cluster of three brokers."""
    with running() as brokers:
        yield brokers


@pytest.fixture
def flow(brokers: BrokerCluster) -> Iterator[Flow]:
    """Provide workers on a queue with a replica on each of the three brokers."""
    harness = WorkerHarness(
        brokers.members[0], network=brokers.network, delivery_limit=DELIVERY_LIMIT
    )
    harness.declare()
    brokers.settle()
    given = {"url": brokers.url, "reconnect_wait": WAIT, "heartbeat": 1, "connect_timeout": 2}
    yield Flow(harness, {**given, "confirm_timeout": 3})
    harness.end()


def test_the_brokers_restart_one_at_a_time(flow: Flow, brokers: BrokerCluster) -> None:
    flow.start()
    for member in brokers.members:
        brokers.settle()
        leads = brokers.leader(flow.harness.queue) is member
        member.kill() if leads else member.stop()
        try:
            flow.wait_for_recovery(within=ELECTED_WITHIN)
        finally:
            member.start()  # The next tests need all three.
    brokers.settle()
    flow.stop_and_verify()


def test_a_broker_with_a_producer_is_partitioned_from_its_peers(
    flow: Flow, brokers: BrokerCluster
) -> None:
    # Connect a consumer to each broker, because the one on the partitioned broker gets no messages
    # and no error.
    for member in brokers.members:
        flow.consume(url=member.url())
    producer = flow.produce()
    theirs = brokers.at(producer.wait_for("connected")["broker"])
    producer.wait_for("confirmed")
    with brokers.namespaces.pulled(theirs.name, "cluster"):
        flow.wait_for_recovery(within=NOTICED_WITHIN)
        producer.wait_for("disconnected", reason="confirm_timeout")
    brokers.settle()
    flow.wait_for_recovery(within=ELECTED_WITHIN)
    flow.stop_and_verify()


def test_workers_notice_a_lost_node_before_pika_does(flow: Flow, brokers: BrokerCluster) -> None:
    member = brokers.members[0]
    flow.settings |= {"url": member.url(), "heartbeat": 10, "confirm_timeout": 30}
    asynchronous = flow.consume(handler="trial:nothing_async")
    workers = [asynchronous, *flow.start()]
    asynchronous.wait_for("handled")

    with brokers.namespaces.pulled(member.name, "clients"):
        for worker in workers:
            assert "answered no TCP packet for 10 s" in worker.wait_for("disconnected")["detail"]

    flow.wait_for_recovery(within=ELECTED_WITHIN)
    flow.stop_and_verify()


def test_workers_are_cut_off_from_their_broker(flow: Flow, brokers: BrokerCluster) -> None:
    producer, consumer = flow.start()
    for worker in (producer, consumer):
        before = worker.find("connected")
        theirs = brokers.at(before[-1]["broker"])
        with brokers.namespaces.pulled(theirs.name, "clients"):
            worker.until(
                lambda worker=worker, before=before: len(worker.find("connected")) > len(before),
                "another broker",
            )
            assert brokers.at(worker.find("connected")[-1]["broker"]) is not theirs
    flow.wait_for_recovery(within=ELECTED_WITHIN)
    flow.stop_and_verify()
