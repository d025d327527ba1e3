"""A request or limit can be set alone: the chart adjusts its defaults, and nothing else."""

import pytest

from chartproof import load_values
from devcluster import CHART
from tests.chart.support.broker import configuration
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.reconciler_pod import pod_spec

GIB = 2**30


@pytest.mark.parametrize(
    ("path", "kind", "name"),
    [
        ("broker", "StatefulSet", "broker"),
        ("reconciler", "Deployment", "reconciler"),
        ("consumer", "Deployment", "consumer"),
        ("workerDefaults", "Deployment", "producer"),
    ],
)
@pytest.mark.parametrize("key", ["requests.memory", "limits.memory", "limits.cpu"])
def test_request_or_limit_set_alone_moves_the_default_that_contradicts_it(
    render_with: Render, path: str, kind: str, name: str, key: str
) -> None:
    low_memory = "512Mi" if path == "broker" else "48Mi"
    quantity = {"requests.memory": "2Gi", "limits.memory": low_memory, "limits.cpu": "5m"}[key]

    release = render_with(f"{path}.resources.{key}={quantity}")

    found = release.get(kind, name).body["spec"]["template"]["spec"]["containers"][0]["resources"]
    resource = key.partition(".")[2]
    assert found["requests"][resource] == found["limits"][resource] == quantity


def test_broker_limit_that_follows_its_request_sets_the_watermark(
    render_with: Render,
) -> None:
    release = render_with("broker.resources.requests.memory=2Gi")
    assert configuration(release)["vm_memory_high_watermark.absolute"] == str(2 * GIB * 60 // 100)


@pytest.mark.parametrize("profile", ["", "dev", "ha"])
@pytest.mark.parametrize(
    ("sets", "expected"),
    [
        ("broker.resources.limits.memory=6Gi", "6Gi"),
        ("broker.resources.limits.memory=6Gi,broker.resources.requests=null", "6Gi"),
        ("broker.resources.limits.memory=6Gi,broker.resources.requests.memory=1Gi", "1Gi"),
        ("broker.resources.limits=null,broker.memoryWatermark=512Mi", "1Gi"),
    ],
)
def test_broker_requests_its_memory_limit_unless_the_request_is_set(
    render: Render, profile: str, sets: str, expected: str
) -> None:
    files = [CHART / f"profiles/{profile}.yaml"] if profile else []
    release = render(load_values(files, sets=[sets, "broker.persistence.size=8Gi"]))
    (broker,) = pod_spec(release, "broker")["containers"]
    assert broker["resources"]["requests"]["memory"] == expected


@pytest.mark.parametrize(
    ("sets", "expected"),
    [
        ("consumer.resources.limits.cpu=1", "64Mi"),
        ("consumer.resources.limits.memory=128Mi", "128Mi"),
        ("consumer.resources.limits.memory=256Mi", "256Mi"),
        ("consumer.resources.limits.memory=null", "64Mi"),
        ("workerDefaults.resources.limits.memory=256Mi", "64Mi"),
        ("workerDefaults.resources.limits.memory=null", "64Mi"),
        ("workerDefaults.resources.limits.memory=24Gi", "24Gi"),
        ("workerDefaults.resources.limits.memory=24Gi,consumer.resources.limits.memory=1Gi", "1Gi"),
        (
            "workerDefaults.resources.requests.memory=64Mi,consumer.resources.limits.memory=1Gi",
            "64Mi",
        ),
        ("consumer.resources.requests.memory=null", None),
    ],
)
def test_worker_requests_a_changed_memory_limit_unless_the_request_is_set(
    render_with: Render, sets: str, expected: str | None
) -> None:
    (worker,) = pod_spec(render_with(sets), "consumer")["containers"]
    assert worker["resources"]["requests"].get("memory") == expected


def test_request_above_a_limit_that_the_user_set_is_refused(render: Render) -> None:
    # The consumer's own CPU request and memory limit equal the chart's defaults.
    own = {"requests": {"cpu": "50m", "memory": "1Gi"}, "limits": {"cpu": "5m", "memory": "256Mi"}}
    shared = {"requests": {"cpu": "2", "memory": "2Gi"}, "limits": {"cpu": "1", "memory": "1Gi"}}
    values = {"consumer": {"resources": own}, "workerDefaults": {"resources": shared}}

    assert {refusal.partition(", above ")[0] for refusal in refusals(render, values)} == {
        "consumer.resources.requests.cpu is 50m",
        "consumer.resources.requests.memory is 1Gi",
        "workerDefaults.resources.requests.cpu is 2",
        "workerDefaults.resources.requests.memory is 2Gi",
    }
