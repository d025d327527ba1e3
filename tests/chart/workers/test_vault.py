"""The values for Vault's agent injector in the guide to Secrets."""

from typing import Any

import pytest
import yaml

from chartproof import Release
from chartproof.chart.values import merge
from tests.chart.support.pods import helm_test_pod
from tests.chart.support.rendering import Render
from tests.support.guide import read_files

INJECT = "vault.hashicorp.com/agent-inject"
NO_SIDECAR = "vault.hashicorp.com/agent-pre-populate-only"
JOB_AND_SCHEDULE = {
    "producer": {"kind": "CronJob", "source": "shop:rows"},
    "schedules": {"send_digest": {"queue": "test", "schedule": "0 3 * * *"}},
}


def values_with(*names: str) -> dict[str, Any]:
    files = read_files("guides/chart/secrets.md")
    values: dict[str, Any] = JOB_AND_SCHEDULE
    for name in names:
        values = merge(values, yaml.safe_load(files[name]))
    return values


def schedule_pod(release: Release) -> Any:
    cron_job = release.get("CronJob", "send-digest")
    return cron_job.body["spec"]["jobTemplate"]["spec"]["template"]


def assert_only_init_container(pod: Any) -> None:
    annotations = pod["metadata"]["annotations"]
    assert annotations[INJECT] == annotations[NO_SIDECAR] == "true"
    assert pod["spec"]["automountServiceAccountToken"]


def test_consumer_keeps_vaults_annotations_as_written(render: Render) -> None:
    values = values_with("vault.yaml")
    pod = render(values).get("Deployment", "consumer").body["spec"]["template"]
    annotations = pod["metadata"]["annotations"]

    assert values["workerDefaults"]["podAnnotations"].items() <= annotations.items()
    assert NO_SIDECAR not in annotations


def test_job_producer_gets_no_sidecar(render: Render) -> None:
    cron_job = render(values_with("vault.yaml")).get("CronJob", "producer")

    assert_only_init_container(cron_job.body["spec"]["jobTemplate"]["spec"]["template"])


def test_helm_test_pod_gets_no_sidecar_when_it_copies_a_deployment(render: Render) -> None:
    release = render(values_with("vault.yaml") | {"producer": {"enabled": False}})

    assert_only_init_container(helm_test_pod(release).body)


def test_schedule_is_not_injected_when_the_chart_provides_its_credentials(render: Render) -> None:
    pod = schedule_pod(render(values_with("vault.yaml")))

    assert pod["metadata"]["annotations"][INJECT] == "false"
    assert not pod["spec"]["automountServiceAccountToken"]


@pytest.mark.parametrize(
    ("files", "env"),
    [(["vault-broker.yaml"], {}), ([], {"MQ_TLS_CA": "/vault/secrets/ca"})],
    ids=["password", "certificate"],
)
def test_schedule_gets_the_init_container_when_it_connects_with_vaults_files(
    render: Render, files: list[str], env: dict[str, str]
) -> None:
    release = render(values_with("vault.yaml", *files) | {"consumer": {"env": env}})

    assert_only_init_container(schedule_pod(release))
