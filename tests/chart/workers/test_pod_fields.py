"""Kubernetes' own fields reach the pods that need them, and no others."""

from typing import Any

import pytest

from chartproof import Release, ValuesError, load_values, merge
from devcluster import CHART
from tests.chart.support.pods import containers, pod_specs
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.reconciler_pod import pod_spec

# The syntax check, the schedule and the test pod all copy settings from the only worker.
EVERY_POD = {
    "producer": {"enabled": False},
    "workerDefaults": {"code": {"files": {"shop.py": ""}}},
    "schedules": {"nightly": {"schedule": "0 0 * * *", "queue": "test"}},
}
DNS = {
    "hostAliases": [{"ip": "10.0.0.5", "hostnames": ["mq.internal"]}],
    "dnsConfig": {"nameservers": ["10.0.0.2"]},
    "dnsPolicy": "None",
}
SLEEP = {"exec": {"command": ["sleep", "5"]}}


def pods_with(release: Release, field: str) -> list[str]:
    names = (name for name, pod in pod_specs(release) if field in pod)
    return [name.removeprefix("release-name-rabbitmq-workers-") for name in names]


@pytest.mark.parametrize("component", ["broker", "consumer"])
def test_extra_pod_spec_and_runtime_class_reach_only_the_components_own_pods(
    render: Render, component: str
) -> None:
    own = {"extraPodSpec": {"schedulerName": "volcano"}, "runtimeClassName": "nvidia"}

    release = render({**EVERY_POD, component: own})

    assert pods_with(release, "schedulerName") == [component]
    assert pods_with(release, "runtimeClassName") == [component]


@pytest.mark.parametrize("component", ["broker", "consumer"])
def test_every_pod_that_inherits_root_also_inherits_its_user_namespace(
    render: Render, component: str
) -> None:
    own = {
        "podSecurityContext": {"runAsUser": 0, "runAsNonRoot": False},
        "extraPodSpec": {"hostUsers": False, "schedulerName": "volcano"},
    }

    pods = dict(pod_specs(render({**EVERY_POD, component: own})))

    as_root = {name for name, pod in pods.items() if pod["securityContext"]["runAsUser"] == 0}
    assert len(as_root) >= 4
    assert {name for name, pod in pods.items() if pod.get("hostUsers") is False} == as_root


@pytest.mark.parametrize("component", ["broker", "consumer", "workerDefaults"])
def test_extra_pod_spec_refuses_every_field_that_the_chart_sets(
    render: Render, component: str
) -> None:
    job: dict[str, Any] = {
        "role": "producer",
        "kind": "CronJob",
        "source": "orders:read",
        "queue": "a",
    }
    job |= {"runtimeClassName": "nvidia", **DNS}
    values = load_values([CHART / "ci/everything-on-values.yaml"])
    release = render({**values, "workers": {"once": job}})
    fields = pod_spec(release, "broker") | pod_spec(release, "producer")
    fields |= next(pod for name, pod in pod_specs(release) if name.endswith("-once"))

    with pytest.raises(ValuesError) as refusal:
        render({component: {"extraPodSpec": fields}})

    for field in fields:
        assert f"{component}.extraPodSpec.{field}: value must be" in str(refusal.value)


@pytest.mark.parametrize("section", ["workerDefaults", "consumer"])
def test_dns_settings_reach_every_pod_that_connects_to_an_external_broker(
    render: Render, section: str
) -> None:
    external = load_values([CHART / "profiles/external-broker.yaml"])

    release = render(merge(merge(external, EVERY_POD), {section: DNS}))

    (without,) = (name for name, pod in pod_specs(release) if not DNS.items() <= pod.items())
    assert "-check-" in without
    assert {"reconciler", "nightly"} <= set(pods_with(release, "hostAliases"))


def test_workers_dns_settings_stay_off_the_reconciler_of_the_charts_broker(render: Render) -> None:
    assert not DNS.keys() & pod_spec(render({"workerDefaults": DNS}), "reconciler").keys()


@pytest.mark.parametrize("component", ["broker", "consumer"])
def test_dns_policy_none_without_a_nameserver_is_refused(render: Render, component: str) -> None:
    (refusal,) = refusals(render, {component: {"dnsPolicy": "None"}})
    assert refusal.endswith(f"set {component}.dnsConfig.nameservers")


def test_lifecycle_reaches_only_the_main_container_with_one_handler_per_hook(
    render: Render,
) -> None:
    call = {"httpGet": {"port": 8080}}
    values = {
        "workerDefaults": {"lifecycle": {"postStart": call, "preStop": call}},
        "consumer": {"lifecycle": {"preStop": SLEEP}},
    }

    release = render(merge(EVERY_POD, values))

    everyone = (each for _, pod in pod_specs(release) for each in containers(pod))
    hooks = {each["name"]: each["lifecycle"] for each in everyone if "lifecycle" in each}
    assert hooks.keys() == {"rabbitmq", "consumer"}
    assert hooks["consumer"] == {"postStart": call, "preStop": SLEEP}


@pytest.mark.parametrize("probe", [{}, None])
def test_deployment_field_of_zero_overrides_the_default(
    render: Render, probe: dict[str, Any] | None
) -> None:
    zeros = {"minReadySeconds": 0, "revisionHistoryLimit": 0}
    own = {**zeros, "readinessProbe": probe}

    release = render({"workerDefaults": {"revisionHistoryLimit": 3}, "consumer": own})

    assert zeros.items() <= release.get("Deployment", "consumer").body["spec"].items()
