"""One real broker for the reconciler's tests, which each begin with the default release."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from chartproof import Chart
from tests.admin.deployment import Deployment


@pytest.fixture(scope="session")
def reconciled_broker(chart: Chart) -> Iterator[Deployment]:
    """Provide the broker of a release. Use `deployment` instead."""
    deployment = Deployment(chart)
    yield deployment
    deployment.broker.close()


@pytest.fixture
def deployment(reconciled_broker: Deployment) -> Iterator[Deployment]:
    """Provide a release with default values, and remove what the test leaves."""
    yield reconciled_broker
    reconciled_broker.reset()
