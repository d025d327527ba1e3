"""Fixtures for the reconciler's tests, which share one real broker and reset it after each test."""

from collections.abc import Callable, Iterator

import pytest

from chartproof import Chart
from tests.admin.services import Service, add_deployer
from tests.support.deployment import OPERATOR, Deployment


@pytest.fixture(scope="session")
def reconciled_broker(chart: Chart) -> Iterator[Deployment]:
    """Provide the session's release and broker. Tests use `deployment`, which also resets them."""
    deployment = Deployment(chart)
    yield deployment
    deployment.broker.close()


@pytest.fixture
def deployment(reconciled_broker: Deployment) -> Iterator[Deployment]:
    """Provide a release with default values, and remove what the test leaves."""
    yield reconciled_broker
    reconciled_broker.reset()


@pytest.fixture
def add_service(chart: Chart, deployment: Deployment) -> Iterator[Callable[..., Service]]:
    """Provide a function that creates a release with `deployment`'s broker as its external one."""
    services: list[Service] = []

    def add(name: str, vhost: str = "apps") -> Service:
        add_deployer(deployment.broker, f"{OPERATOR}:{OPERATOR}", vhost)
        services.append(Service(chart, deployment.broker, vhost, name))
        return services[-1]

    yield add
    for service in services:
        service.pod.close()


@pytest.fixture(autouse=True)
def no_wait_for_the_network(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep a hook from waiting ten seconds for each broker that a test has stopped."""
    monkeypatch.setattr("admin.common.management.NETWORK_SECONDS", 0)
