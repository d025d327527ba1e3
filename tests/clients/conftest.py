"""One real broker for the clients' tests."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from chartproof import Chart
from tests.clients.workers import Workers
from tests.support.deployment import Deployment


@pytest.fixture(scope="session")
def clients_broker(chart: Chart) -> Iterator[Deployment]:
    """Provide a release's broker and reconciler. Tests use them through the fixture `workers`."""
    deployment = Deployment(chart)
    with closing(deployment.broker):
        yield deployment


@pytest.fixture
def workers(clients_broker: Deployment, tmp_path: Path) -> Iterator[Workers]:
    """Provide a `Workers`. Afterwards, kill its programs and reset the broker."""
    with closing(Workers(clients_broker, tmp_path)) as workers:
        yield workers

    print(workers.output)  # pytest shows it if the test has failed.
    clients_broker.reset()
