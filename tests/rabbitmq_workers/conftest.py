"""Gives each test its own queue, and stops its workers afterwards."""

from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING

import pytest

from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.loading.app_loading import wrap_functions
from rabbitmq_workers.telemetry import logs
from tests.support import program
from tests.support.harness import WorkerHarness

if TYPE_CHECKING:
    from pika import BasicProperties

    from tests.support.broker import Broker


@pytest.fixture(autouse=True)
def _handlers_and_a_log_for_each_test() -> Iterator[None]:
    """Make the handlers importable, and reset logging after the test."""
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(program.HANDLERS)
        patch.setattr(logs, "_handler", logs._handler)
        patch.setattr(logs, "_output", logs._output)
        yield


@pytest.fixture
def harness(broker: Broker) -> Iterator[WorkerHarness]:
    """Provide a fresh queue on the real broker."""
    harness = WorkerHarness(broker)
    harness.declare()
    yield harness
    harness.end()


def failed_deliveries(properties: BasicProperties) -> int:
    """Return the broker's count of failed deliveries for a message."""
    return int((properties.headers or {}).get("x-delivery-count", 0))


def consumer_of(queue: str, handler: Callable[..., object]) -> ConsumerSpec:
    """Describe a queue with one handler and no options."""
    return wrap_functions({queue: handler}).consumers[queue]
