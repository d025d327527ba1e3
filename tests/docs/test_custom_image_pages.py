"""The docs' values files for custom images, rendered together as the release `own`."""

from typing import Any

import pytest
import yaml

from chartproof import Chart, Release, RenderOptions, render
from chartproof.chart.values import merge
from devcluster.engines.pods import read_variables
from tests.chart.support.pods import violations
from tests.chart.support.workers import pod
from tests.support.commands import inline_code
from tests.support.guide import read_files, read_page, section
from tests.support.reconciler_pod import desired

FILES = (
    read_files("getting-started/own-images.md")
    | read_files("guides/chart/clients.md")
    | read_files("guides/chart/pods.md")
    | read_files("guides/workers/batches.md")
)
RECIPES = ("own.yaml", "credentials.yaml", "http.yaml", "uploads.yaml")
WORKERS = ("producer", "consumer")


def render_recipes(chart: Chart, overrides: dict[str, Any]) -> Release:
    values: dict[str, Any] = {}
    for name in RECIPES:
        values = merge(values, yaml.safe_load(FILES[name]))
    return render(chart, merge(values, overrides), RenderOptions(release="own"))


@pytest.fixture(scope="module")
def own(chart: Chart) -> Release:
    return render_recipes(chart, {})


def test_example_chooses_its_memory_limit_and_gets_no_note(own: Release) -> None:
    assert "NOTE" not in own.notes


@pytest.mark.parametrize("worker", WORKERS)
def test_separate_variables_are_the_parts_of_the_workers_url(own: Release, worker: str) -> None:
    found = read_variables(own, pod(own, worker)["containers"][0])

    service = found["RABBITMQ_HOST"].removesuffix(".default.svc")
    credentials = f"{found['RABBITMQ_USER']}:{found['RABBITMQ_PASSWORD']}"
    assert found["MQ_URL"] == f"amqp://{credentials}@{service}:{found['RABBITMQ_PORT']}"


def test_variables_for_an_existing_secret_equal_those_of_the_generated_one(
    chart: Chart, own: Release
) -> None:
    text = section(read_page("guides/chart/clients.md"), "Host, port, user and password")
    written = yaml.safe_load("\n".join(code for code in inline_code(text) if ": " in code))
    password = {"RABBITMQ_PASSWORD": {"secretKeyRef": {"name": "mine", "key": "password"}}}

    release = render_recipes(
        chart,
        {
            "users": {"app": {"existingSecret": "mine"}},
            "workerDefaults": {"env": written | password},
        },
    )

    assert "broker-user-app" not in str(release)
    env = pod(release, "consumer")["containers"][0]["env"]
    generated = read_variables(own, pod(own, "consumer")["containers"][0])
    assert {each["name"]: each["value"] for each in env if "value" in each} == {
        name: generated[name].removesuffix(".default.svc")
        for name in ("RABBITMQ_HOST", "RABBITMQ_PORT", "RABBITMQ_USER")
    }


def test_service_selects_only_the_producer_and_targets_its_high_port(own: Release) -> None:
    service = own.get("Service", "web").body["spec"]

    selected = [
        each.short_name
        for each in own.of_kind("Deployment", "StatefulSet", "Job")
        if service["selector"].items()
        <= each.body["spec"]["template"]["metadata"]["labels"].items()
    ]
    assert selected == ["producer"]

    (port,) = pod(own, "producer")["containers"][0]["ports"]
    assert [each["targetPort"] for each in service["ports"]] == [port["name"]]
    assert port["containerPort"] >= 1024


@pytest.mark.parametrize("worker", WORKERS)
def test_each_worker_mounts_the_uploads_for_its_own_group(own: Release, worker: str) -> None:
    spec = pod(own, worker)
    claim = yaml.safe_load(FILES["uploads-pvc.yaml"])["metadata"]["name"]

    assert {"name": "uploads", "persistentVolumeClaim": {"claimName": claim}} in spec["volumes"]
    assert {"name": "uploads", "mountPath": "/uploads"} in spec["containers"][0]["volumeMounts"]
    assert spec["securityContext"]["fsGroup"] == spec["securityContext"]["runAsGroup"]
    assert not list(violations(spec))


def test_scheduled_image_gets_the_workers_url_and_meets_the_restricted_standard(
    chart: Chart,
) -> None:
    release = render_recipes(chart, yaml.safe_load(FILES["export.yaml"]))
    job = release.get("CronJob", "export").body["spec"]["jobTemplate"]["spec"]
    spec = job["template"]["spec"]

    found = read_variables(release, spec["containers"][0])
    producer = read_variables(release, pod(release, "producer")["containers"][0])

    assert job["backoffLimit"] == 0
    assert found["MQ_URL"] == producer["MQ_URL"]
    assert found["MQ_QUEUE"] == producer["MQ_QUEUE"]
    assert not list(violations(spec))


def test_priorities_recipe_declares_a_classic_queue_with_the_programs_argument(
    chart: Chart,
) -> None:
    release = render_recipes(chart, yaml.safe_load(FILES["priorities.yaml"]))

    (queue,) = (each for each in desired(release)["queues"] if each["name"] == "hello")
    assert queue["arguments"] == {"x-queue-type": "classic", "x-max-priority": 100}
