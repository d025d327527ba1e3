"""The chart as a subchart. Two aliases of it in one parent don't conflict."""

import json
import re
from collections import Counter
from pathlib import Path

import pytest

from chartproof import Chart, Release, RenderOptions
from chartproof import render as render_chart
from tests.chart.support.parents import with_aliases
from tests.chart.support.pods import containers, pod_specs
from tests.chart.support.rendering import Render
from tests.chart.support.workers import settings

ALIASES = ("orders", "bills")
REGISTRY = "registry.example.com:5000"


@pytest.fixture
def parent(chart: Chart, tmp_path: Path) -> Release:
    """Render a parent chart with two aliases of this chart, and a global image registry."""
    values = {
        "global": {"imageRegistry": REGISTRY},
        "orders": {"enabled": True, "producer": {"queue": "orders"}},
        "bills": {"enabled": True, "workers": {"clerk": {"role": "consumer"}}},
    }
    return render_chart(with_aliases(chart, tmp_path, *ALIASES), values)


@pytest.mark.parametrize(
    ("release", "aliases"),
    [
        ("demo", ("messageQueue", "Message_Log")),
        ("a-release-with-a-name-that-has-forty-nine-letters", ALIASES),
        ("orders-bills", ALIASES),
        ("orders", ALIASES),
    ],
)
def test_any_aliases_give_valid_and_unique_names(
    chart: Chart, tmp_path: Path, release: str, aliases: tuple[str, str]
) -> None:
    rendered = render_chart(
        with_aliases(chart, tmp_path, *aliases), options=RenderOptions(release=release)
    )
    names = [(manifest.kind, manifest.name) for manifest in rendered.manifests]
    assert len(set(names)) == len(names)
    assert all(re.fullmatch("[a-z0-9][-a-z0-9]*", name) for _, name in names)
    assert all(len(service.name) <= 63 for service in rendered.of_kind("Service"))


def test_no_two_objects_have_one_name(parent: Release) -> None:
    named = Counter((manifest.kind, manifest.name) for manifest in parent.manifests)
    assert [each for each, times in named.items() if times > 1] == []
    deployed = {manifest.name for manifest in parent.of_kind("Deployment")}
    assert deployed == {
        *(
            f"release-name-{alias}-{role}"
            for alias in ALIASES
            for role in ("producer", "consumer", "reconciler")
        ),
        "release-name-bills-clerk",
    }


def test_neither_alias_selects_pods_of_the_other(parent: Release) -> None:
    for manifest in (*parent.of_kind("Deployment"), *parent.of_kind("StatefulSet")):
        labels = manifest.body["spec"]["selector"]["matchLabels"]
        assert f"-{labels['app.kubernetes.io/name']}-" in manifest.name
    queues = {
        alias: settings(parent, f"release-name-{alias}-producer")["MQ_QUEUE"] for alias in ALIASES
    }
    assert queues == {"orders": "orders", "bills": "test"}


def test_both_aliases_use_the_global_image_registry(parent: Release) -> None:
    images = {each["image"] for _, pod in pod_specs(parent) for each in containers(pod)}
    assert images
    assert all(image.startswith(f"{REGISTRY}/") for image in images)


@pytest.mark.parametrize("given", [None, {"imageRegistry": None, "imagePullSecrets": None}])
def test_null_global_values_count_as_unset(render: Render, given: dict[str, None] | None) -> None:
    """In YAML, `imageRegistry:` without a value is null."""
    assert render({"global": given}).of_kind("StatefulSet")


def test_null_removes_an_entry_of_a_map(render: Render) -> None:
    """A later values file uses null to remove an entry that an earlier file added."""
    gone = {"queues": "a", "exchanges": "b", "policies": "c", "users": "d", "workers": "e"}
    values = {kind: {name: None} for kind, name in gone.items()}
    pinned = {"broker": {"auth": {"password": "p", "workerPassword": "w", "erlangCookie": "c"}}}
    assert str(render(values | pinned)) == str(render(pinned))


def test_a_condition_turns_one_alias_off(chart: Chart, tmp_path: Path) -> None:
    release = render_chart(with_aliases(chart, tmp_path, *ALIASES), {"bills": {"enabled": False}})
    assert [it.name for it in release.of_kind("StatefulSet")] == ["release-name-orders-broker"]


def test_an_upgrade_does_not_mistake_the_other_alias_for_a_renamed_broker(
    chart: Chart, tmp_path: Path
) -> None:
    aliases = ("orders", "orders-2")
    shop = with_aliases(chart, tmp_path, *aliases)
    values = {alias: {"commonLabels": {"app.kubernetes.io/part-of": "shop"}} for alias in aliases}
    live = tuple(json.dumps(it.body) for it in render_chart(shop, values).of_kind("StatefulSet"))
    upgraded = render_chart(shop, values, RenderOptions(is_upgrade=True, objects=live))
    assert len(upgraded.of_kind("StatefulSet")) == 2


@pytest.mark.parametrize(
    ("sets", "expected"),
    [
        ("global.defaultStorageClass=slow", "slow"),
        ("global.defaultStorageClass=slow,global.storageClass=fast", "fast"),
        ("global.storageClass=fast,broker.persistence.storageClass=own", "own"),
        ("global.storageClass=-", ""),
    ],
)
def test_global_storage_class_applies_unless_the_broker_has_its_own(
    render_with: Render, sets: str, expected: str
) -> None:
    (claim,) = render_with(sets).get("StatefulSet", "broker").body["spec"]["volumeClaimTemplates"]
    assert claim["spec"]["storageClassName"] == expected
