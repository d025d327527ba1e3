"""Shared fixtures for the fault tests."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.apps.conftest import Bench
from tests.apps.faults.flow import Flow
from tests.apps.relay import Relay
from tests.support.broker import Broker

WAIT = 0.5
"""The workers' maximum backoff in seconds, kept short for fast tests."""

DELIVERY_LIMIT = 20


@pytest.fixture
def bench(broker: Broker) -> Iterator[Bench]:
    """Provide a queue with the default delivery limit, since lost connections count towards it."""
    bench = Bench(broker, delivery_limit=DELIVERY_LIMIT)
    bench.declare()
    yield bench
    bench.end()


@pytest.fixture
def flow(bench: Bench) -> Flow:
    """Provide producers and consumers on a queue of their own."""
    return Flow(bench, {"reconnect_wait": WAIT, "heartbeat": 1, "connect_timeout": 2})


@pytest.fixture
def relay(flow: Flow) -> Iterator[Relay]:
    """Provide a network that can fail, between the broker and all workers of the flow."""
    relay = Relay(flow.bench.broker.amqp_port)
    flow.settings["url"] = relay.url
    yield relay
    relay.close()
