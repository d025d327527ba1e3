"""An upgrade changes what it must, and nothing that Kubernetes would refuse to change."""

import json
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from chartproof import Chart, Release, RenderOptions, merge
from chartproof import render as render_chart
from tests.chart.support.pods import container
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

BROKER = "release-name-rabbitmq-workers-broker"
PINNED = {
    "broker": {
        "replicas": 3,
        "auth": {"password": "p", "workerPassword": "w", "erlangCookie": "c"},
    }
}


@pytest.fixture
def next_version(chart: Chart, tmp_path: Path) -> Chart:
    """Return a copy of the chart with only a later version and a later RabbitMQ."""
    folder = tmp_path / "chart"
    shutil.copytree(chart.path, folder)
    file = folder / "Chart.yaml"
    text = file.read_text().replace(f"version: {chart.version}", "version: 99.0.0")
    file.write_text(text.replace(chart.metadata["appVersion"], "99.1.0"))
    return Chart.load(folder)


def immutable(release: Release) -> Iterator[tuple[str, Any]]:
    """Yield each object's name with its immutable fields."""
    for manifest in release.of_kind("Deployment"):
        yield manifest.name, manifest.body["spec"]["selector"]
    for manifest in release.of_kind("StatefulSet"):
        spec = manifest.body["spec"]
        fixed = ("selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates")
        yield manifest.name, {field: spec[field] for field in fixed}


def pod_templates(release: Release) -> dict[str, Any]:
    """Return each pod template, by the name of its object."""
    return {
        manifest.name: manifest.body["spec"]["template"]
        for kind in ("Deployment", "StatefulSet")
        for manifest in release.of_kind(kind)
    }


def test_nothing_immutable_changes_with_the_version(render: Render, next_version: Chart) -> None:
    assert dict(immutable(render_chart(next_version, PINNED))) == dict(immutable(render(PINNED)))


def test_labels_and_annotations_for_everything_leave_the_immutable_alone(render: Render) -> None:
    labelled = {**PINNED, "commonLabels": {"team": "a"}, "commonAnnotations": {"team": "a"}}
    assert dict(immutable(render(labelled))) == dict(immutable(render(PINNED)))


def test_a_new_version_restarts_only_what_gets_another_image(
    render: Render, next_version: Chart
) -> None:
    pinned = {
        **PINNED,
        "workerDefaults": {"image": {"tag": "1"}},
        "broker": {**PINNED["broker"], "image": {"tag": "2"}},
    }
    assert pod_templates(render_chart(next_version, pinned)) == pod_templates(render(pinned))


@pytest.mark.parametrize(
    ("change", "restarted"),
    [
        # Running brokers and workers pick up a new password. A cookie is read only at startup.
        ({"broker": {"auth": {"workerPassword": "new"}}}, {"reconciler"}),
        ({"broker": {"auth": {"password": "new"}}}, {"reconciler"}),
        ({"broker": {"auth": {"erlangCookie": "c"}}}, set()),
        ({"broker": {"auth": {"workerUsername": "new"}}}, {"producer", "consumer", "reconciler"}),
        ({"broker": {"extraConfig": "heartbeat = 20"}}, {"broker"}),
        ({"queues": {"orders": {}}}, {"reconciler"}),
        ({"users": {"shop": {}}}, {"reconciler"}),
        ({"users": {"shop": {"existingSecret": "theirs"}}}, {"reconciler"}),
        # A consumer counts retries itself, and reads its settings only at startup.
        ({"queues": {"test": {"retries": 3}}}, {"consumer"}),
        ({"queueDefaults": {"deliveryLimit": 7}}, {"reconciler"}),
        ({"producer": {"rate": 5}}, {"producer"}),
        ({"producer": {"source": "a:b"}}, {"producer"}),
        ({"workerDefaults": {"logLevel": "debug"}}, {"producer", "consumer"}),
        ({"consumer": {"concurrency": 2}}, {"consumer"}),
        ({"consumer": {"handler": "a:b"}}, {"consumer"}),
        ({"consumer": {"podDisruptionBudget": {"enabled": True}}}, set()),
        ({"audit": True}, {"producer", "consumer"}),
        ({"consumer": {"replicas": 5}}, set()),
    ],
    ids=lambda given: str(sorted(given) if isinstance(given, set) else given),
)
def test_change_restarts_only_the_affected_pods(
    render: Render, change: dict[str, Any], restarted: set[str]
) -> None:
    before, after = pod_templates(render(PINNED)), pod_templates(render(merge(PINNED, change)))
    changed = {name.rpartition("-")[2] for name in before if before[name] != after[name]}
    assert changed == restarted


def revision(release: Release) -> str:
    return str(pod_templates(release)[BROKER]["metadata"]["labels"]["rabbitmq-workers/revision"])


@pytest.mark.parametrize(
    ("change", "is_new"),
    [
        ("broker.extraConfig=heartbeat = 20", True),
        ("broker.podAnnotations.team=a", True),
        ("global.imageRegistry=mirror.example.com", True),
        ("broker.replicas=3", False),
        ("broker.annotations.team=a", False),
        ("broker.service.type=NodePort", False),
    ],
)
def test_revision_label_changes_only_with_the_brokers_pod(
    release: Release, render_with: Render, change: str, is_new: bool
) -> None:
    assert (revision(render_with(change)) != revision(release)) == is_new


def test_revision_label_changes_when_a_new_chart_changes_the_pod(
    chart: Chart, release: Release, tmp_path: Path
) -> None:
    folder = shutil.copytree(chart.path, tmp_path / "chart")
    file = folder / "templates/broker/statefulset.yaml"
    file.write_text(file.read_text().replace("sizeLimit: 64Mi", "sizeLimit: 65Mi"))
    assert revision(render_chart(Chart.load(folder))) != revision(release)


def upgrade_of(release: Release, ready: int = 1) -> RenderOptions:
    """Return the options of an upgrade that finds the release's brokers, `ready` of them ready."""
    live = {**release.get("StatefulSet", "broker").body, "status": {"readyReplicas": ready}}
    return RenderOptions(is_upgrade=True, objects=(json.dumps(live),))


def persistence(**values: str) -> dict[str, Any]:
    return {"broker": {"persistence": values}}


def node_name(name: str) -> dict[str, Any]:
    return {"broker": {"env": {"RABBITMQ_NODENAME": name}}}


@pytest.mark.parametrize(("before", "after"), [("mine", ""), ("", "mine")])
def test_switch_to_or_from_an_existing_claim_is_refused_with_its_risk(
    render: Render, before: str, after: str
) -> None:
    upgrade = upgrade_of(render(persistence(existingClaim=before)))
    (refusal,) = refusals(render, persistence(existingClaim=after), upgrade)
    assert "starts without its messages" in refusal


def test_a_size_that_kubernetes_rewrites_in_thousandths_is_unchanged(render: Render) -> None:
    values = persistence(size="2.2Gi")
    (live,) = upgrade_of(render(values)).objects
    rewritten = RenderOptions(is_upgrade=True, objects=(live.replace("2.2Gi", "2362232012800m"),))
    assert render(values, rewritten).manifests


def test_a_storage_class_cannot_be_unset(render: Render) -> None:
    (refusal,) = refusals(render, {}, upgrade_of(render(persistence(storageClass="fast"))))
    assert 'the volumes were created with "fast"' in refusal


@pytest.mark.parametrize(
    ("before", "after"),
    [({}, node_name("a@b.c")), (node_name("a@b.c"), {}), ({}, {"clusterDomain": "example.com"})],
)
def test_only_a_broker_that_is_down_may_get_another_node_name(
    render: Render, before: dict[str, Any], after: dict[str, Any]
) -> None:
    (refusal,) = refusals(render, after, upgrade_of(render(before)))
    assert refusal.startswith("clusterDomain or broker.env.RABBITMQ_NODENAME would rename the node")
    assert render(after, upgrade_of(render(before), ready=0)).manifests


def test_a_node_name_may_be_spelled_out(render: Render) -> None:
    same = node_name(f"rabbit@{BROKER}-0.{BROKER}-nodes.default.svc.cluster.local")
    assert render(same, upgrade_of(render())).manifests


def test_long_node_names_are_turned_off_by_an_unquoted_false(render_with: Render) -> None:
    env = "broker.env.RABBITMQ_NODENAME=rabbit@old,broker.env.RABBITMQ_USE_LONGNAME=false"
    broker = container(pod_templates(render_with(env))[BROKER]["spec"], "rabbitmq")
    assert {"name": "RABBITMQ_USE_LONGNAME", "value": "false"} in broker["env"]


def test_global_storage_class_set_after_the_install_is_refused(render: Render) -> None:
    (refusal,) = refusals(render, {"global": {"storageClass": "fast"}}, upgrade_of(render({})))

    assert '"fast" (from global.storageClass' in refusal
    assert refusal.endswith("runbooks.md#change-the-volumes")
