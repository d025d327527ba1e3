"""The chart's timings belong to its own probes, and not to a probe with another handler."""

from typing import Any

import pytest

from chartproof import merge
from tests.chart.support.rendering import Render
from tests.chart.support.workers import pod

LIVE = {"httpGet": {"path": "/livez", "port": "metrics"}}
READY = {"httpGet": {"path": "/readyz", "port": "metrics"}}
DEFAULTS: dict[str, dict[str, Any]] = {
    "startupProbe": LIVE | {"periodSeconds": 1, "failureThreshold": 300},
    "readinessProbe": READY | {"periodSeconds": 5, "timeoutSeconds": 2},
    "livenessProbe": LIVE | {"periodSeconds": 10, "timeoutSeconds": 5},
}
OWN_PROBE = {"tcpSocket": {"port": 8080}, "failureThreshold": 30}
CUSTOM_IMAGE = {
    "consumer": {
        "framework": "none",
        "existingSecret": "login",
        "image": {"repository": "shop/orders", "tag": "v1"},
    }
}

each_probe = pytest.mark.parametrize("name", DEFAULTS)
each_section = pytest.mark.parametrize("section", ["workerDefaults", "consumer"])
each_framework = pytest.mark.parametrize("worker", [{}, CUSTOM_IMAGE], ids=["python", "custom"])


def probes(render: Render, values: dict[str, Any]) -> dict[str, Any]:
    """Return the probes of the consumer's container."""
    (container,) = pod(render(values), "consumer")["containers"]
    return {name: container[name] for name in DEFAULTS if name in container}


def test_python_worker_gets_the_charts_probes_and_a_custom_image_gets_none(render: Render) -> None:
    assert probes(render, {}) == DEFAULTS
    assert probes(render, CUSTOM_IMAGE) == {}


@each_probe
@each_section
@each_framework
def test_probe_with_its_own_handler_has_only_the_fields_in_the_values(
    render: Render, worker: dict[str, Any], section: str, name: str
) -> None:
    assert probes(render, merge(worker, {section: {name: OWN_PROBE}}))[name] == OWN_PROBE


@each_probe
@each_section
def test_timing_without_a_handler_changes_only_that_field_of_the_charts_probe(
    render: Render, section: str, name: str
) -> None:
    timing = {"failureThreshold": 600}

    assert probes(render, {section: {name: timing}}) == DEFAULTS | {name: DEFAULTS[name] | timing}


@each_probe
@each_section
def test_null_removes_only_that_probe(render: Render, section: str, name: str) -> None:
    assert probes(render, {section: {name: None}}).keys() == DEFAULTS.keys() - {name}


@each_framework
def test_timing_in_worker_defaults_applies_to_a_workers_own_probe(
    render: Render, worker: dict[str, Any]
) -> None:
    values = {
        "workerDefaults": {"startupProbe": {"periodSeconds": 7}},
        "consumer": {"startupProbe": OWN_PROBE},
    }

    assert probes(render, merge(worker, values))["startupProbe"] == OWN_PROBE | {"periodSeconds": 7}
