"""Volumes outlive their release, and no install or upgrade strands the messages on them."""

import json
from typing import Any

import pytest

from chartproof import RenderOptions, ValuesError
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

BROKER = "demo-rabbitmq-workers-broker"
CLAIM = f"data-{BROKER}"


def left(*ordinals: int, is_upgrade: bool = False) -> RenderOptions:
    """Describe a cluster in which the claims of these brokers are left."""
    claims = tuple(
        json.dumps(
            {
                "apiVersion": "v1",
                "kind": "PersistentVolumeClaim",
                "metadata": {"name": f"{CLAIM}-{ordinal}", "namespace": "default"},
                "spec": {"resources": {"requests": {"storage": "8Gi"}}},
            }
        )
        for ordinal in ordinals
    )
    return RenderOptions(release="demo", objects=claims, is_upgrade=is_upgrade)


@pytest.mark.parametrize(
    ("ordinals", "needed"), [((0, 1, 2), 3), ((0, 1), 3), ((0, 2), 3), ((0, 1, 4), 5)]
)
def test_fewer_brokers_than_old_claims_are_refused_without_advice_to_delete_one(
    render: Render, ordinals: tuple[int, ...], needed: int
) -> None:
    (refusal,) = refusals(render, {"broker": {"replicas": 1}}, left(*ordinals))
    assert f"{CLAIM}-{ordinals[-1]}. Without" in refusal
    assert f"Set broker.replicas to {needed}," in refusal
    assert "delete" not in refusal


def stored(replicas: int = 3, **persistence: object) -> dict[str, object]:
    return {"broker": {"replicas": replicas, "persistence": persistence}}


def installed(
    render: Render, values: dict[str, object], *phases: str, is_upgrade: bool = True
) -> RenderOptions:
    """Describe a cluster with one claim in each phase, and for an upgrade the StatefulSet too."""
    brokers = render(values, RenderOptions(release="demo")).get("StatefulSet", "broker").body
    (template,) = brokers["spec"]["volumeClaimTemplates"]
    objects = [brokers] if is_upgrade else []
    for ordinal, phase in enumerate(phases):
        metadata = {**template["metadata"], "name": f"{CLAIM}-{ordinal}", "namespace": "default"}
        spec = {"storageClassName": "standard", **template["spec"]}
        objects.append({**template, "metadata": metadata, "spec": spec, "status": {"phase": phase}})
    return RenderOptions(
        release="demo", objects=tuple(map(json.dumps, objects)), is_upgrade=is_upgrade
    )


@pytest.mark.parametrize("is_upgrade", [True, False])
@pytest.mark.parametrize(
    ("wrong", "right"),
    [
        ({"storageClass": "fsat"}, {"storageClass": "fast"}),
        ({}, {"storageClass": "fast"}),
        ({"size": "8Ti"}, {}),
        ({"accessModes": ["ReadWriteMany"]}, {}),
    ],
    ids=str,
)
def test_corrected_persistence_links_to_the_runbook_for_unbound_claims(
    render: Render, wrong: dict[str, Any], right: dict[str, Any], is_upgrade: bool
) -> None:
    cluster = installed(render, stored(1, **wrong), "Pending", is_upgrade=is_upgrade)
    (refusal,) = refusals(render, stored(1, **right), cluster)
    assert refusal.endswith("runbooks.md#pending-claim")


def test_upgrade_from_a_wrong_class_to_the_default_links_to_the_runbook(render: Render) -> None:
    cluster = installed(render, stored(1, storageClass="fsat"), "Pending")
    (refusal,) = refusals(render, stored(1), cluster)
    assert refusal.endswith("runbooks.md#pending-claim")


def test_claim_that_has_or_had_a_volume_is_never_offered_for_deletion(render: Render) -> None:
    cluster = installed(render, stored(storageClass="slow"), "Bound", "Pending", "Lost")
    (refusal,) = refusals(render, stored(storageClass="fast"), cluster)
    assert f"the PersistentVolumeClaim {CLAIM}-1, which never got a volume" in refusal


@pytest.mark.parametrize("values", [stored(), stored(storageClass="fast")], ids=str)
@pytest.mark.parametrize("is_upgrade", [True, False])
def test_unbound_claims_that_match_the_values_stop_no_upgrade_or_second_install(
    render: Render, values: dict[str, object], is_upgrade: bool
) -> None:
    cluster = installed(render, values, "Pending", "Pending", "Pending", is_upgrade=is_upgrade)
    assert render(values, cluster).manifests


def test_unbound_claims_of_more_brokers_stop_no_install(render: Render) -> None:
    phases = ("Bound", "Pending", "Pending")
    cluster = installed(render, stored(storageClass="fast"), *phases, is_upgrade=False)
    assert render(stored(1, storageClass="fast"), cluster).manifests


@pytest.mark.parametrize("replicas", [3, 5])
def test_install_with_as_many_brokers_or_more_accepts_the_old_claims(
    render: Render, replicas: int
) -> None:
    release = render({"broker": {"replicas": replicas}}, left(0, 1, 2))
    assert release.get("StatefulSet", "broker").body["spec"]["replicas"] == replicas


def test_upgrade_ignores_the_claims_of_removed_brokers(render: Render) -> None:
    assert render({}, left(0, 1, 2, is_upgrade=True)).manifests


def test_install_without_persistence_ignores_old_claims(render: Render) -> None:
    assert render({"broker": {"persistence": {"enabled": False}}}, left(0, 1, 2)).manifests


def restoring(*names: str, replicas: int = 3) -> dict[str, object]:
    """Return values that restore the brokers from these claims."""
    sources = [{"kind": "PersistentVolumeClaim", "name": name} for name in names]
    return {"broker": {"replicas": replicas, "persistence": {"restoreFrom": sources}}}


def test_restore_gives_each_broker_a_kept_claim_from_its_own_source(render: Render) -> None:
    claims = render(restoring("a", "b", "c"), left()).of_kind("PersistentVolumeClaim")
    sources = {claim.name: claim.body["spec"]["dataSource"]["name"] for claim in claims}
    assert sources == {f"{CLAIM}-0": "a", f"{CLAIM}-1": "b", f"{CLAIM}-2": "c"}
    assert {claim.annotations["helm.sh/resource-policy"] for claim in claims} == {"keep"}


def test_restore_with_too_few_sources_is_refused(render: Render) -> None:
    with pytest.raises(ValuesError, match=r"has 2 sources, but broker\.replicas is 3"):
        render(restoring("a", "b"), left())


@pytest.mark.parametrize("is_upgrade", [False, True])
def test_restore_over_an_existing_claim_is_refused(render: Render, is_upgrade: bool) -> None:
    with pytest.raises(
        ValuesError, match=f"not be restored, because the PersistentVolumeClaim {CLAIM}-0 exists"
    ):
        render(restoring("a", replicas=1), left(0, is_upgrade=is_upgrade))


def test_restore_from_the_brokers_own_claim_is_not_told_to_delete_it(render: Render) -> None:
    (refusal,) = refusals(render, restoring(f"{CLAIM}-0", replicas=1), left(0))
    assert refusal.endswith("Remove restoreFrom")


@pytest.mark.parametrize("changed", [{}, {"whenDeleted": "Delete"}, {"whenScaled": "Delete"}])
def test_claims_outlive_the_release_unless_told_otherwise(
    render: Render, changed: dict[str, str]
) -> None:
    release = render({"broker": {"persistence": {"retentionPolicy": changed}}})
    spec = release.get("StatefulSet", "broker").body["spec"]
    kept = {"whenDeleted": "Retain", "whenScaled": "Retain"}
    assert spec["persistentVolumeClaimRetentionPolicy"] == kept | changed


@pytest.mark.parametrize(
    ("values", "reason"),
    [
        ({"fullnameOverride": "shop"}, "Set fullnameOverride to release-name-rabbitmq-workers"),
        ({"nameOverride": "shop"}, "Set fullnameOverride to release-name-rabbitmq-workers"),
        ({"clusterDomain": "example.com"}, "would rename the node"),
    ],
)
def test_upgrade_that_renames_the_brokers_is_refused(
    render: Render, values: dict[str, Any], reason: str
) -> None:
    live = {**render().get("StatefulSet", "broker").body, "status": {"readyReplicas": 1}}
    upgrade = RenderOptions(is_upgrade=True, objects=(json.dumps(live),))
    (refusal,) = refusals(render, values, upgrade)
    assert reason in refusal
