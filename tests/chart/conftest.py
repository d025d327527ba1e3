"""Shared fixtures for the chart tests."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from chartproof import Chart, RenderOptions, load_values
from chartproof import render as render_chart
from chartproof.chart.helm import fake_api
from tests.chart.support.rendering import Render
from tests.chart.support.running import ChartBroker

TOPOLOGY = Path(__file__).parents[2] / "chart/ci/topology-values.yaml"


@pytest.fixture
def render_with(render: Render) -> Render:
    """Render the chart with `--set` expressions."""
    return lambda *sets: render(load_values(sets=sets))


@pytest.fixture
def install(monkeypatch: pytest.MonkeyPatch) -> RenderOptions:
    """Return options for an install on an empty cluster.

    Lists get a resourceVersion, by which the chart recognizes a real cluster.
    """
    as_list = fake_api._as_list
    version = {"metadata": {"resourceVersion": "1"}}
    monkeypatch.setattr(fake_api, "_as_list", lambda *args: {**as_list(*args), **version})
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "default"}}
    return RenderOptions(objects=(json.dumps(namespace),))


@pytest.fixture(scope="session")
def topology_broker(chart: Chart) -> Iterator[ChartBroker]:
    """Provide a broker with everything that the case `topology` declares."""
    secrets = {"billing-rabbitmq": {"login": "bill", "password": "pay"}}
    with ChartBroker(render_chart(chart, load_values([TOPOLOGY])), secrets) as running:
        yield running
