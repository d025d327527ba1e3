"""A producer whose source ends is a CronJob, and each of its Jobs is one run."""

import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from chartproof import Release, ValuesError, load_values
from chartproof import render as render_chart
from chartproof.chart.values import merge
from devcluster import CHART
from tests.chart.support.pods import container, helm_test_pod, pod_specs, violations
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.reconciler_pod import pod_spec

SOURCE = {"kind": "CronJob", "source": "orders:read"}
PROXY = {"name": "proxy", "image": "proxy:1"}
WITH_CODE = {
    "producer": SOURCE,
    "workerDefaults": {"code": {"files": {"orders.py": "read = list"}}},
}
NAME = "release-name-rabbitmq-workers-producer"


def cron_job(release: Release) -> Any:
    """Return the spec of the producer's CronJob."""
    return release.get("CronJob", "producer").body["spec"]


def job(release: Release) -> Any:
    """Return the spec of the Job that each run gets."""
    return cron_job(release)["jobTemplate"]["spec"]


def test_release_starts_no_run_by_itself(render: Render) -> None:
    release = render({"producer": SOURCE})

    assert release.get("CronJob", "producer").name == NAME
    assert cron_job(release)["suspend"] is True
    assert all(each.is_hook for each in release.of_kind("Job"))
    assert {each.short_name for each in release.of_kind("Deployment")} == {"consumer", "reconciler"}
    assert (
        f"kubectl create job --namespace default producer-1 --from=cronjob/{NAME}" in release.notes
    )


@pytest.mark.parametrize(("replicas", "is_suspended"), [(0, True), (1, False), (3, False)])
def test_schedule_starts_runs_unless_the_worker_has_no_replicas(
    render: Render, replicas: int, is_suspended: bool
) -> None:
    when = {"schedule": "*/5 3 * * *", "timeZone": "Europe/Berlin"}

    spec = cron_job(render({"producer": {**SOURCE, **when, "replicas": replicas}}))

    assert spec.pop("jobTemplate")["spec"]["completions"] == 1
    assert spec == when | {
        "suspend": is_suspended,
        "concurrencyPolicy": "Forbid",
        "startingDeadlineSeconds": 3600,
    }


def test_run_has_the_workers_labels_and_its_number_of_pods(render: Render) -> None:
    release = render({"producer": {**SOURCE, "completions": 2, "labels": {"team": "shop"}}})

    spec = job(release)
    assert (spec["completions"], spec["parallelism"]) == (2, 2)
    assert spec["template"]["spec"]["restartPolicy"] == "Never"
    assert "podFailurePolicy" not in spec  # With one, exit code 0 on SIGTERM completes the Job.
    labels = cron_job(release)["jobTemplate"]["metadata"]["labels"]
    assert (labels["team"], labels["app.kubernetes.io/component"]) == ("shop", "producer")


@pytest.mark.parametrize("section", ["producer", "workerDefaults"])
@pytest.mark.parametrize("is_enabled", [True, False])
def test_kind_job_is_refused_with_the_kinds_that_exist(
    render: Render, section: str, is_enabled: bool
) -> None:
    values = {"producer": {"source": "orders:read", "enabled": is_enabled}}

    with pytest.raises(ValuesError, match=rf"{section}\.kind.*Deployment.*CronJob"):
        render(merge(values, {section: {"kind": "Job"}}))


def test_kind_job_never_becomes_a_deployment_without_the_schema(chart) -> None:
    release = render_chart(chart.without_schema, {"producer": {**SOURCE, "kind": "Job"}})

    assert [each.short_name for each in release.of_kind("CronJob")] == ["producer"]


def test_error_about_another_kind_does_not_offer_job(render: Render) -> None:
    with pytest.raises(ValuesError, match="CronJob") as caught:
        render({"producer": {"kind": "StatefulSet"}})

    assert not re.search(r"\bJob\b", str(caught.value))


@pytest.mark.parametrize(("has_consumer", "named"), [(True, "consumer"), (False, "import")])
def test_notes_prefer_the_install_log_of_a_worker_that_has_pods(
    render: Render, has_consumer: bool, named: str
) -> None:
    others = {"producer": {"enabled": False}, "consumer": {"enabled": has_consumer}}

    notes = render(others | {"workers": {"import": {"role": "producer", **SOURCE}}}).notes

    assert re.findall(r"--container install .*component=(\S+)", notes) == [named]


def test_worker_and_schedule_with_the_same_name_are_refused(render: Render) -> None:
    values = {"schedules": {"Daily_import": {"schedule": "@daily", "queue": "test"}}}
    worker = {"role": "producer", "source": "orders:read"}

    [error] = refusals(render, values | {"workers": {"daily-import": worker | SOURCE}})

    assert error.startswith("schedules.Daily_import and workers.daily-import would both be")
    assert render(values | {"workers": {"daily-import": worker}}).get("Deployment", "daily-import")


def test_run_needs_no_object_that_an_upgrade_of_the_code_deletes(render: Render) -> None:
    before = render(WITH_CODE)
    after = render(
        {"producer": SOURCE, "workerDefaults": {"image": {"repository": "a/b", "tag": "1"}}}
    )
    pod = job(before)["template"]["spec"]

    kept = {each.name for each in after.manifests}
    sources = filter(None, (each.get("configMap", each.get("secret")) for each in pod["volumes"]))
    gone = [each for each in sources if each.get("name", each.get("secretName")) not in kept]
    assert [each.get("optional") for each in gone] == [True, True]
    assert not list(violations(pod))


def test_run_reads_its_own_copy_of_the_code_while_helm_test_reads_the_secret(
    render: Render,
) -> None:
    release = render(merge(WITH_CODE, {"consumer": {"enabled": False}}))
    pod = job(release)["template"]["spec"]

    assert pod["initContainers"][0]["name"] == "copy-code"
    assert {"name": "code-files", "emptyDir": {}} in pod["volumes"]
    mount = {"name": "code-files", "mountPath": "/src", "readOnly": True}
    assert mount in pod["containers"][0]["volumeMounts"]
    volumes = {each["name"]: each for each in helm_test_pod(release).body["spec"]["volumes"]}
    assert "secret" in volumes["code-files"]


@pytest.mark.parametrize("files", [["orders.py", ".env", "shop/data/rows.csv"], []], ids=len)
def test_code_is_copied_or_the_pod_says_that_an_upgrade_replaced_it(
    render: Render, tmp_path: Path, files: list[str]
) -> None:
    shipped, copy = tmp_path / "shipped", tmp_path / "copy"
    (shipped / "..data").mkdir(parents=True)
    copy.mkdir()
    for name in files:
        (shipped / "..data" / name).parent.mkdir(parents=True, exist_ok=True)
        (shipped / "..data" / name).write_text(name)
    pod = job(render(WITH_CODE))["template"]["spec"]
    _, *script, _, _ = container(pod, "copy-code")["command"]

    result = subprocess.run(
        [sys.executable, *script, shipped, copy], capture_output=True, text=True, check=False
    )

    assert [(copy / name).read_text() for name in files] == files
    assert result.returncode == (0 if files else 1)
    assert ("Start a new run" in result.stderr) == (not files)


def test_job_runs_an_inherited_sidecar_natively_while_a_deployment_does_not(render: Render) -> None:
    fetch = {"name": "fetch", "image": "fetch:1"}
    devices = {"volumeDevices": [{"name": "disk", "devicePath": "/dev/disk"}]}
    templated = PROXY | devices | {"args": ["{{ .Release.Name }}"]}
    defaults = {"extraInitContainers": [fetch], "extraContainers": [templated]}

    release = render({"workerDefaults": defaults, "producer": SOURCE})

    proxy = templated | {"args": ["release-name"]}
    pod = job(release)["template"]["spec"]
    assert [each["name"] for each in pod["containers"]] == ["producer"]
    assert pod["initContainers"][:2] == [fetch, proxy | {"restartPolicy": "Always"}]
    assert pod_spec(release, "consumer")["containers"][1:] == [proxy]


def test_job_without_other_init_containers_still_gets_its_sidecar(render: Render) -> None:
    image = {"repository": "shop/import", "tag": "1"}
    program = {"kind": "CronJob", "framework": "none", "existingSecret": "login", "image": image}

    release = render({"producer": {**program, "extraContainers": [PROXY]}})

    pod = job(release)["template"]["spec"]
    assert pod["initContainers"] == [PROXY | {"restartPolicy": "Always"}]


def test_schedule_gets_no_sidecar_that_would_keep_its_job_running(render: Render) -> None:
    schedules = {"nightly": {"schedule": "0 3 * * *", "queue": "test"}}

    release = render({"workerDefaults": {"extraContainers": [PROXY]}, "schedules": schedules})

    pod = dict(pod_specs(release))[release.get("CronJob", "nightly").name]
    assert [each["name"] for each in pod["containers"]] == ["tick"]


def test_job_runs_once_under_the_ha_profile(render: Render) -> None:
    values = load_values([CHART / "profiles/ha.yaml"], sets=["broker.auth.existingSecret=mine"])

    spec = job(render(merge(values, {"producer": SOURCE})))

    assert (spec["completions"], spec["parallelism"]) == (1, 1)


def test_limits_of_a_job_reach_it(render: Render) -> None:
    limits = {"backoffLimit": 0, "activeDeadlineSeconds": 3_000_000}

    default, limited = (job(render({"producer": SOURCE | own})) for own in ({}, limits))

    assert [default.get(name) for name in limits] == [6, None]
    assert {name: limited[name] for name in limits} == limits


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("schedule", "@daily"),
        ("timeZone", "Europe/Berlin"),
        ("completions", 2),
        ("backoffLimit", 2),
        ("activeDeadlineSeconds", 2),
    ],
)
def test_value_of_a_cron_job_is_refused_for_a_deployment_unless_inherited(
    render: Render, name: str, value: object
) -> None:
    [error] = refusals(render, {"producer": {name: value}})

    assert error.startswith(f"producer.{name} is set, but only a CronJob has that value")
    assert render({"workerDefaults": {name: value}}).get("Deployment", "producer")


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


def test_workers_missing_alert_ignores_jobs(render: Render) -> None:
    release = render({"producer": SOURCE, "monitoring": {"prometheusRule": {"enabled": True}}})
    rules = str([each.body for each in release.of_kind("PrometheusRule")])
    assert 'worker="consumer"' in rules
    assert 'worker="producer"' not in rules


def test_job_with_endless_source_autoscaler_or_budget_is_refused(render: Render) -> None:
    producer = {
        "kind": "CronJob",
        "autoscaling": {"type": "hpa"},
        "podDisruptionBudget": {"enabled": True},
    }
    errors = refusals(render, {"producer": producer})
    assert [line.partition(", but ")[0] for line in errors] == ["producer.kind is CronJob"] * 3
