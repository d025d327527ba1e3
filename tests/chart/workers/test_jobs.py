"""A producer whose source ends is a Job."""

from __future__ import annotations

from typing import Any

from chartproof import Release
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
    release = render({"producer": {**SOURCE, "replicas": 2}})
    spec = job(release).body["spec"]
    assert (spec["completions"], spec["parallelism"]) == (2, 2)
    assert spec["template"]["spec"]["restartPolicy"] == "OnFailure"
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


def test_job_name_changes_with_its_replicas(render: Render) -> None:
    """Kubernetes refuses to change the `completions` of an existing Job."""
    one, two = (job(render({"producer": {**SOURCE, "replicas": count}})).name for count in (1, 2))
    assert one != two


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
