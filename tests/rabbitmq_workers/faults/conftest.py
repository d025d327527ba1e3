"""Shared fixtures for the fault tests."""

from collections.abc import Iterator

import pytest

from tests.rabbitmq_workers.faults.flow import Flow
from tests.support.broker import Broker
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness

WAIT = 0.5
"""The workers' maximum backoff in seconds, kept short for fast tests."""

DELIVERY_LIMIT = 20


@pytest.fixture
def harness(broker: Broker) -> Iterator[WorkerHarness]:
    """Provide a queue with the default delivery limit, since lost connections count towards it."""
    harness = WorkerHarness(broker, delivery_limit=DELIVERY_LIMIT)
    harness.declare()
    yield harness
    harness.end()


@pytest.fixture
def flow(harness: WorkerHarness) -> Flow:
    """Provide producers and consumers on a queue of their own."""
    return Flow(harness, {"reconnect_wait": WAIT, "heartbeat": 1, "connect_timeout": 2})


@pytest.fixture
def proxy(flow: Flow) -> Iterator[FaultProxy]:
    """Put a FaultProxy between the broker and all workers of the flow."""
    proxy = FaultProxy(flow.harness.broker.amqp_port)
    flow.settings["url"] = proxy.url
    yield proxy
    proxy.close()
