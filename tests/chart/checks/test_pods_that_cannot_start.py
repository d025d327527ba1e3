"""Values with which a pod can't start are refused, and their harmless twins are accepted."""

from typing import Any

import pytest

from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

LIMIT = "broker.resources.limits.memory"
each_section = pytest.mark.parametrize("section", ["broker", "consumer", "workerDefaults"])
each_list = pytest.mark.parametrize("key", ["extraInitContainers", "extraContainers"])


@pytest.mark.parametrize("limit", ["70Mi", "128Mi", "192Mi", "256M"])
@pytest.mark.parametrize("watermark", ["60%", "65Mi"])
def test_broker_limit_below_256mi_is_refused_and_the_advised_size_passes(
    render_with: Render, limit: str, watermark: str
) -> None:
    sets = f"broker.memoryWatermark={watermark}"

    (refusal,) = refusals(render_with, sets, f"{LIMIT}={limit}")

    assert refusal.startswith(f"{LIMIT} is {limit}")
    assert "1Gi" in refusal
    assert render_with(sets, f"{LIMIT}=1Gi").manifests


@pytest.mark.parametrize("sets", [f"{LIMIT}=256Mi", f"{LIMIT}=null,broker.memoryWatermark=128Mi"])
def test_broker_with_256mi_or_without_a_limit_is_accepted(render_with: Render, sets: str) -> None:
    assert render_with(sets).manifests


def containers(**context: Any) -> list[dict[str, Any]]:
    """Return a harmless container, and one with this security context."""
    return [{"name": "agent"}, {"name": "chown", "securityContext": context}]


@each_section
@each_list
def test_added_root_container_is_refused_once_and_the_advice_passes(
    render: Render, section: str, key: str
) -> None:
    (refusal,) = refusals(render, {section: {key: containers(runAsUser=0)}})

    path = f"{section}.{key}[1].securityContext"
    assert refusal.startswith(path)
    assert "podSecurityContext.fsGroup" in refusal
    assert f"set {path}.runAsNonRoot to false" in refusal
    assert render({section: {key: containers(runAsUser=0, runAsNonRoot=False)}}).manifests


@each_section
@pytest.mark.parametrize("key", ["podSecurityContext", "securityContext"])
def test_main_container_that_runs_as_root_is_refused_once_and_the_advice_passes(
    render: Render, section: str, key: str
) -> None:
    sidecar = {"extraContainers": [{"name": "agent"}]}

    (refusal,) = refusals(render, {section: {key: {"runAsUser": 0}, **sidecar}})

    assert f"set {section}.{key}.runAsNonRoot to false" in refusal
    assert "remove" not in refusal
    assert render({section: {key: {"runAsUser": 0, "runAsNonRoot": False}, **sidecar}}).manifests


@each_section
def test_container_with_run_as_non_root_is_refused_if_its_pod_runs_as_root(
    render: Render, section: str
) -> None:
    values = {
        "podSecurityContext": {"runAsUser": 0, "runAsNonRoot": False},
        "extraContainers": containers(runAsNonRoot=True),
    }

    (refusal,) = refusals(render, {section: values})

    assert refusal.startswith(f"{section}.extraContainers[1].securityContext")


@each_section
@pytest.mark.parametrize(
    "values",
    [
        {"extraInitContainers": containers(runAsUser=1000, runAsGroup=0)},
        {
            "extraInitContainers": containers(runAsUser=0),
            "podSecurityContext": {"runAsNonRoot": False},
        },
        {
            "extraInitContainers": containers(runAsUser=0),
            "podSecurityContext": {"runAsNonRoot": None},
        },
        {"podSecurityContext": {"runAsUser": 0}, "securityContext": {"runAsUser": 1000}},
    ],
    ids=["root's group", "pod allows root", "pod doesn't say", "container has another user"],
)
def test_container_with_only_one_of_the_two_settings_is_accepted(
    render: Render, section: str, values: dict[str, Any]
) -> None:
    assert render({section: values}).manifests


def nested_mounts(*, is_inner_first: bool, **inner_fields: str) -> dict[str, Any]:
    """Return values that mount /etc/a/b inside a Secret's mount /etc/a."""
    mounts = [
        {"name": "outer", "mountPath": "/etc/a"},
        {"name": "inner", "mountPath": "/etc/a/b", **inner_fields},
    ]
    return {
        "extraVolumes": [
            {"name": "outer", "secret": {"secretName": "outer"}},
            {"name": "inner", "configMap": {"name": "inner"}},
        ],
        "extraVolumeMounts": mounts[::-1] if is_inner_first else mounts,
    }


@pytest.mark.parametrize("section", ["broker", "consumer"])
@pytest.mark.parametrize("is_inner_first", [False, True])
def test_folder_inside_a_secrets_mount_is_accepted_but_a_single_file_is_refused(
    render: Render, section: str, is_inner_first: bool
) -> None:
    assert render({section: nested_mounts(is_inner_first=is_inner_first)}).manifests

    single_file = nested_mounts(is_inner_first=is_inner_first, subPath="b")
    (refusal,) = refusals(render, {section: single_file})
    assert refusal.startswith(f"{section}.extraVolumeMounts has /etc/a/b")
