"""One of three brokers after the other is restarted or killed, or one is cut off."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.apps.conftest import Bench
from tests.apps.faults.conftest import DELIVERY_LIMIT, WAIT
from tests.apps.faults.flow import Flow
from tests.apps.faults.trio import Trio, running

pytestmark = [pytest.mark.needs("broker", "cables"), pytest.mark.slow]

ELECTED_WITHIN = 25.0
"""Seconds from the loss of a broker: the others have to miss it and to elect a leader."""
NOTICED_WITHIN = 28.0
"""Seconds for those that are cut off without a word: Erlang has to miss its ticks (trio.TICK_S)."""


@pytest.fixture(scope="module")
def trio() -> Iterator[Trio]:
    """Give a cluster of three."""
    with running() as trio:
        yield trio


@pytest.fixture
def flow(trio: Trio) -> Iterator[Flow]:
    """Give workers on a queue that all three brokers have."""
    bench = Bench(trio.members[0], network=trio.network, delivery_limit=DELIVERY_LIMIT)
    bench.declare()
    trio.settle()
    given = {"url": trio.url, "reconnect_wait": WAIT, "heartbeat": 1, "connect_timeout": 2}
    yield Flow(bench, {**given, "confirm_timeout": 3})
    bench.end()


def test_the_brokers_restart_one_at_a_time(flow: Flow, trio: Trio) -> None:
    flow.starts()
    for member in trio.members:
        trio.settle()
        leads = trio.leader(flow.bench.queue) is member
        member.kill() if leads else member.stop()
        flow.recovers(within=ELECTED_WITHIN)
        member.start()
    trio.settle()
    flow.ends()


def test_a_broker_with_a_producer_is_partitioned_from_its_peers(flow: Flow, trio: Trio) -> None:
    # A consumer on each: one whose broker is cut off hears nothing, and cannot tell why.
    for member in trio.members:
        flow.consume(url=member.url())
    producer = flow.produce()
    theirs = trio.at(producer.wait_for("connected")["broker"])
    producer.wait_for("confirmed")
    with trio.cables.pulled(theirs.name, "cluster"):
        flow.recovers(within=NOTICED_WITHIN)
        producer.wait_for("disconnected", reason="confirm_timeout")
    trio.settle()
    flow.recovers(within=ELECTED_WITHIN)
    flow.ends()


def test_workers_are_cut_off_from_their_broker(flow: Flow, trio: Trio) -> None:
    producer, consumer = flow.starts()
    for worker in (producer, consumer):
        before = worker.find("connected")
        theirs = trio.at(before[-1]["broker"])
        with trio.cables.pulled(theirs.name, "clients"):
            worker.until(
                lambda worker=worker, before=before: len(worker.find("connected")) > len(before),
                "another broker",
            )
            assert trio.at(worker.find("connected")[-1]["broker"]) is not theirs
    flow.recovers(within=ELECTED_WITHIN)
    flow.ends()
