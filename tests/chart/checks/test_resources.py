"""Mistaken quantities are refused, and the defaults fit a LimitRange or a quota."""

from typing import Any

import pytest
import yaml

from chartproof import RenderOptions, ValuesError, load_values
from devcluster import CHART
from tests.chart.support.broker import configuration
from tests.chart.support.pods import containers, pod_specs
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.guide import read_page, section
from tests.support.reconciler_pod import pod_spec

KIB, MIB, GIB = 2**10, 2**20, 2**30


def in_bytes(quantity: str) -> int:
    return int(quantity[:-2]) * {"Ki": KIB, "Mi": MIB, "Gi": GIB}[quantity[-2:]]


@pytest.mark.parametrize(
    ("expression", "free_disk", "log"),
    [
        ("broker.resources.limits.memory=8Gi", 2 * GIB, 512 * MIB),
        ("broker.resources.limits.memory=64Gi", 2 * GIB, 512 * MIB),
        ("broker.persistence.size=1Gi", GIB * 60 // 100, 128 * MIB),
        ("broker.memoryWatermark=256Mi", 256 * MIB, 64 * MIB),
        ("broker.memoryWatermark=256Mi,broker.resources.limits=null", 256 * MIB, 64 * MIB),
    ],
)
def test_free_disk_limit_is_at_most_2gi_and_holds_four_write_ahead_logs(
    render_with: Render, expression: str, free_disk: int, log: int
) -> None:
    conf = configuration(render_with(expression))
    assert conf["disk_free_limit.absolute"] == str(free_disk)
    assert conf["quorum_queue.wal_max_size_bytes"] == str(log)


def test_volume_too_small_for_the_free_disk_limit_is_refused_with_a_size_that_fits(
    render_with: Render,
) -> None:
    (refusal,) = refusals(render_with, "broker.persistence.size=921Mi")
    assert "use at least 922Mi" in refusal
    assert render_with("broker.persistence.size=922Mi").manifests


@pytest.mark.parametrize("profile", ["", "dev", "ha", "external-broker"])
@pytest.mark.parametrize("more", ["", "broker.replicas=3,broker.terminationGracePeriodSeconds=60"])
def test_every_container_fits_a_limit_range_with_a_memory_ratio_of_4(
    render: Render, profile: str, more: str
) -> None:
    files = [CHART / f"profiles/{profile}.yaml"] if profile else []
    values = load_values(files, sets=[more] if more else [])
    values["schedules"] = {"nightly": {"schedule": "0 0 * * *", "queue": "test"}}
    values.setdefault("workerDefaults", {})["code"] = {"files": {"shop.py": ""}}

    for release in (render(values), render(values, RenderOptions(is_upgrade=True))):
        for name, pod in pod_specs(release):
            for each in containers(pod):
                request = in_bytes(each["resources"]["requests"]["memory"])
                limit = in_bytes(each["resources"]["limits"]["memory"])
                assert request <= limit <= 4 * request, (name, each["name"])


@pytest.mark.parametrize(
    ("requester", "limiter"),
    [
        ("broker", "broker"),
        ("reconciler", "reconciler"),
        ("consumer", "consumer"),
        ("workers.mails", "workers.mails"),
        ("workerDefaults", "workerDefaults"),
        ("workerDefaults", "producer"),
        ("consumer", "workerDefaults"),
    ],
)
@pytest.mark.parametrize(
    ("name", "high", "low"),
    [("memory", "1Gi", "512Mi"), ("cpu", "2", "1500m"), ("ephemeral-storage", "1Gi", "1G")],
)
def test_request_above_its_limit_is_refused_with_the_paths_that_set_them(
    render_with: Render, requester: str, limiter: str, name: str, high: str, low: str
) -> None:
    request, limit = f"{requester}.resources.requests.{name}", f"{limiter}.resources.limits.{name}"
    sets = f"workers.mails.role=consumer,{request}={high}"

    (refusal,) = refusals(render_with, f"{sets},{limit}={low}")

    assert refusal.startswith(f"{request} is {high}, above {limit}, {low}: ")
    assert render_with(f"{sets},{limit}={high}").manifests


@pytest.mark.parametrize("path", ["broker", "workerDefaults", "consumer"])
@pytest.mark.parametrize("key", ["extraContainers", "extraInitContainers"])
def test_extra_containers_request_above_its_limit_is_refused(
    render: Render, path: str, key: str
) -> None:
    resources = {"requests": {"memory": "1Gi"}, "limits": {"memory": "512Mi"}}
    plain = {"name": "plain", "image": "proxy:1"}
    large = {"name": "large", "image": "proxy:1", "resources": resources}

    (refusal,) = refusals(render, {path: {key: [plain, large]}})

    assert refusal.startswith(f"{path}.{key}[1].resources.requests.memory is 1Gi, above ")


@pytest.mark.parametrize(
    "resources", ["small", {"limits": "1Gi"}, {"requests": "1Gi", "limits": {"memory": "1Gi"}}]
)
def test_sidecar_with_misshapen_resources_is_left_to_kubernetes(
    render: Render, resources: object
) -> None:
    sidecar = {"name": "proxy", "image": "proxy:1", "resources": resources}
    release = render({"consumer": {"extraContainers": [sidecar]}})
    assert pod_spec(release, "consumer")["containers"][1] == sidecar


@pytest.mark.parametrize(
    "sets",
    [
        "consumer.resources.limits.cpu=700m",
        "consumer.resources.limits.cpu=100m,consumer.enabled=false",
        "workerDefaults.resources.limits.cpu=100m,consumer.resources.limits.cpu=1",
        "workerDefaults.resources.limits.cpu=100m,consumer.resources.limits.cpu=null",
    ],
)
def test_request_is_accepted_if_no_pod_gets_a_lower_limit(render_with: Render, sets: str) -> None:
    assert render_with(f"consumer.resources.requests.cpu=0.7,{sets}").manifests


@pytest.mark.parametrize("requests", [{}, {"memory": "24Gi"}])
def test_large_worker_leaves_the_hooks_and_the_test_pod_small(
    render: Render, requests: dict[str, str]
) -> None:
    large = {"requests": requests, "limits": {"memory": "24Gi", "nvidia.com/gpu": 1}}

    release = render({"workerDefaults": {"resources": large, "code": {"files": {"shop.py": ""}}}})

    pods = dict(pod_specs(release))
    for name in pods.keys() & {hook.name for hook in release.hooks}:
        for each in containers(pods[name]):
            request = in_bytes(each["resources"]["requests"]["memory"])
            assert request <= 256 * MIB, name
            assert in_bytes(each["resources"]["limits"]["memory"]) <= 4 * request, name
            assert "nvidia.com/gpu" not in each["resources"]["limits"], name


@pytest.mark.parametrize("path", ["broker", "reconciler", "workerDefaults", "consumer"])
@pytest.mark.parametrize(
    ("key", "quantity", "spelling"),
    [
        ("requests.cpu", "500", "500m"),
        ("limits.cpu", "100", "100m"),
        ("requests.cpu", "250M", "250m"),
        ("requests.memory", "512m", "512Mi"),
        ("limits.memory", "2", "2Gi"),
        ("limits.ephemeral-storage", "500m", "500Mi"),
    ],
)
def test_quantity_with_a_wrong_unit_is_refused_with_the_right_spelling(
    render_with: Render, path: str, key: str, quantity: str, spelling: str
) -> None:
    refusal = refusals(render_with, f"{path}.resources.{key}={quantity}")[-1]
    assert refusal.startswith(f"{path}.resources.{key} is {quantity}, which means")
    assert spelling in refusal.partition("write")[2]


@pytest.mark.parametrize(
    "quantity", ["cpu=99", "cpu=0.5", "cpu=128000m", "memory=0", "memory=134217728", "memory=null"]
)
def test_unusual_but_valid_quantity_is_accepted(render_with: Render, quantity: str) -> None:
    assert render_with(f"consumer.resources.requests.{quantity}").manifests


@pytest.mark.parametrize("path", ["broker", "reconciler", "consumer"])
def test_misspelled_limits_are_refused_since_helm_3_would_drop_them(
    render_with: Render, path: str
) -> None:
    with pytest.raises(ValuesError, match=rf"{path}\.resources.*limit"):
        render_with(f"{path}.resources.limit.memory=2Gi")


@pytest.mark.parametrize("minimum", [0, 12])
def test_hpa_that_kubernetes_would_refuse_is_refused_before_the_deployment_shrinks(
    render: Render, minimum: int
) -> None:
    (refusal,) = refusals(
        render, {"consumer": {"autoscaling": {"type": "hpa", "minReplicas": minimum}}}
    )
    assert refusal.startswith(f"consumer.autoscaling.minReplicas is {minimum}, ")


def test_guides_values_for_a_quota_give_every_container_a_cpu_limit(render: Render) -> None:
    text = section(read_page("guides/chart/resources.md"), "Fit a quota")
    release = render(yaml.safe_load(text.split("```")[1].removeprefix("yaml")))
    for name, pod in pod_specs(release):
        assert all("cpu" in each["resources"]["limits"] for each in containers(pod)), name


@pytest.mark.parametrize(
    ("worker", "expected"), [((8, 16), ("250m", "1")), (("100m", "500m"), ("100m", "500m"))]
)
def test_test_pod_has_the_workers_cpu_up_to_a_cap(
    render: Render, worker: tuple[object, object], expected: tuple[str, str]
) -> None:
    request, limit = worker
    resources = {"requests": {"cpu": request}, "limits": {"cpu": limit}}

    release = render({"workerDefaults": {"resources": resources}})

    found = (each["resources"] for each in containers(pod_spec(release, "test")))
    assert {(each["requests"]["cpu"], each["limits"]["cpu"]) for each in found} == {expected}


def test_scaling_to_zero_on_deliveries_is_refused_unless_another_trigger_starts_a_pod(
    render: Render,
) -> None:
    def consumer(minimum: int, **keda: Any) -> dict[str, Any]:
        keda = {"mode": "DeliverGetRate", **keda}
        return {"consumer": {"autoscaling": {"type": "keda", "minReplicas": minimum, "keda": keda}}}

    (refusal,) = refusals(render, consumer(0))

    assert refusal.startswith("consumer.autoscaling.minReplicas is 0, but with the mode DeliverGet")
    assert render(consumer(1)).manifests
    assert render(consumer(0, mode="MessageRate")).manifests
    assert render(consumer(0, triggers=[{"type": "cron", "metadata": {}}])).manifests
