"""A producer whose source ends is a Job."""

import json
from typing import Any

import pytest

from chartproof import Release, RenderOptions, load_values
from chartproof.chart.values import merge
from devcluster import CHART
from tests.chart.support.pods import pod_specs
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.reconciler_pod import pod_spec

SOURCE = {"kind": "Job", "source": "orders:read"}
PROXY = {"name": "proxy", "image": "proxy:1"}


def job(release: Release) -> Any:
    """Return the Job that isn't a hook."""
    (found,) = (each for each in release.of_kind("Job") if not each.is_hook)
    return found


def test_job_producer_runs_to_completion_without_a_deployment(render: Render) -> None:
    release = render({"producer": {**SOURCE, "completions": 2}})
    spec = job(release).body["spec"]
    assert (spec["completions"], spec["parallelism"]) == (2, 2)
    assert spec["template"]["spec"]["restartPolicy"] == "Never"
    assert "podFailurePolicy" not in spec  # With one, exit code 0 on SIGTERM completes the Job.
    assert {each.short_name for each in release.of_kind("Deployment")} == {"consumer", "reconciler"}


def test_job_runs_an_inherited_sidecar_natively_while_a_deployment_does_not(render: Render) -> None:
    fetch = {"name": "fetch", "image": "fetch:1"}
    devices = {"volumeDevices": [{"name": "disk", "devicePath": "/dev/disk"}]}
    templated = PROXY | devices | {"args": ["{{ .Release.Name }}"]}
    defaults = {"extraInitContainers": [fetch], "extraContainers": [templated]}

    release = render({"workerDefaults": defaults, "producer": SOURCE})

    proxy = templated | {"args": ["release-name"]}
    pod = job(release).body["spec"]["template"]["spec"]
    assert [each["name"] for each in pod["containers"]] == ["producer"]
    assert pod["initContainers"][:2] == [fetch, proxy | {"restartPolicy": "Always"}]
    assert pod_spec(release, "consumer")["containers"][1:] == [proxy]


def test_job_without_other_init_containers_still_gets_its_sidecar(render: Render) -> None:
    image = {"repository": "shop/import", "tag": "1"}
    program = {"kind": "Job", "framework": "none", "existingSecret": "login", "image": image}

    release = render({"producer": {**program, "extraContainers": [PROXY]}})

    pod = job(release).body["spec"]["template"]["spec"]
    assert pod["initContainers"] == [PROXY | {"restartPolicy": "Always"}]


def test_schedule_gets_no_sidecar_that_would_keep_its_job_running(render: Render) -> None:
    schedules = {"nightly": {"schedule": "0 3 * * *", "queue": "test"}}

    release = render({"workerDefaults": {"extraContainers": [PROXY]}, "schedules": schedules})

    (cron_job,) = release.of_kind("CronJob")
    pod = cron_job.body["spec"]["jobTemplate"]["spec"]["template"]["spec"]
    assert [each["name"] for each in pod["containers"]] == ["tick"]


def test_job_name_changes_with_its_pods(render: Render) -> None:
    one, same, other = (
        job(render({"workers": {"import": {"role": "producer", **SOURCE, "rate": rate}}})).name
        for rate in (0, 0, 5)
    )
    assert one == same != other


def test_job_name_changes_with_its_completions(render: Render) -> None:
    """Kubernetes refuses to change the `completions` of an existing Job."""
    one, two = (
        job(render({"producer": {**SOURCE, "completions": count}})).name for count in (1, 2)
    )
    assert one != two


def test_job_runs_once_under_the_ha_profile(render: Render) -> None:
    values = load_values([CHART / "profiles/ha.yaml"], sets=["broker.auth.existingSecret=mine"])

    spec = job(render(merge(values, {"producer": SOURCE}))).body["spec"]

    assert (spec["completions"], spec["parallelism"]) == (1, 1)


def test_limits_of_a_job_reach_it_without_running_it_again(render: Render) -> None:
    limits = {"backoffLimit": 0, "activeDeadlineSeconds": 3_000_000}

    default, limited = (job(render({"producer": SOURCE | own})) for own in ({}, limits))

    assert [default.body["spec"].get(name) for name in limits] == [6, None]
    assert {name: limited.body["spec"][name] for name in limits} == limits
    assert limited.name == default.name


@pytest.mark.parametrize("name", ["completions", "backoffLimit", "activeDeadlineSeconds"])
def test_value_of_a_job_is_refused_for_a_deployment_unless_inherited(
    render: Render, name: str
) -> None:
    [error] = refusals(render, {"producer": {name: 2}})

    assert error.startswith(f"producer.{name} is set, but only a Job has that value")
    assert render({"workerDefaults": {name: 2}}).get("Deployment", "producer")


def test_only_a_producer_in_a_deployment_gets_the_hint_of_its_kind(render: Render) -> None:
    release = render({"workers": {"import": {"role": "producer", **SOURCE}}})

    hints = {
        container["name"]: variable["value"]
        for _, pod in pod_specs(release)
        for container in pod["containers"]
        for variable in container.get("env", [])
        if variable["name"] == "MQ_HINT_KIND"
    }
    assert hints == {"producer": "Deployment"}


@pytest.mark.parametrize(
    ("own", "suffix", "completions"),
    [({}, "ce6bef97", 1), ({"replicas": 2}, "cc094829", 2), ({"completions": 2}, "cc094829", 2)],
)
def test_job_of_chart_0_5_0_stays_until_its_pod_changes(
    render: Render, own: dict[str, int], suffix: str, completions: int
) -> None:
    """That chart gave these names, which hash the pod. Its Jobs must not run a second time."""
    name = f"release-name-rabbitmq-workers-producer-{suffix}"
    live = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name}}
    options = RenderOptions(is_upgrade=True, objects=(json.dumps(live),))
    producer = {**SOURCE, **own, "image": {"repository": "shop/import", "tag": "1"}}

    kept = job(render({"producer": producer}, options))
    changed = job(render({"producer": {**producer, "rate": 0}}, options))

    assert (kept.name, kept.body["spec"]["completions"]) == (name, completions)
    assert kept.body["spec"]["template"]["spec"]["restartPolicy"] == "OnFailure"
    assert changed.body["spec"]["template"]["spec"]["restartPolicy"] == "Never"


def test_workers_missing_alert_ignores_jobs(render: Render) -> None:
    release = render({"producer": SOURCE, "monitoring": {"prometheusRule": {"enabled": True}}})
    rules = str([each.body for each in release.of_kind("PrometheusRule")])
    assert 'worker="consumer"' in rules
    assert 'worker="producer"' not in rules


def test_job_with_endless_source_autoscaler_or_budget_is_refused(render: Render) -> None:
    producer = {
        "kind": "Job",
        "autoscaling": {"type": "hpa"},
        "podDisruptionBudget": {"enabled": True},
    }
    errors = refusals(render, {"producer": producer})
    assert [line.partition(", but ")[0] for line in errors] == ["producer.kind is Job"] * 3
