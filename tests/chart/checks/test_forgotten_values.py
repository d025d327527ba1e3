"""An upgrade that omits a values file removes no brokers, and keeps their Erlang cookie."""

import json
from base64 import b64encode
from typing import Any

import pytest

from chartproof import Release, RenderOptions, ValuesError
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

KEPT = "broker.replicas is not set, so the release keeps its 3 brokers"


def upgrade_of(*objects: dict[str, Any]) -> RenderOptions:
    """Describe an upgrade in a cluster that has these objects."""
    return RenderOptions(is_upgrade=True, objects=tuple(map(json.dumps, objects)))


def live_objects(render: Render, **broker: Any) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the StatefulSet and the ConfigMap of three brokers."""
    release = render({"broker": {"replicas": 3, **broker}})
    return release.get("StatefulSet", "broker").body, release.get("ConfigMap", "broker").body


def scaled(statefulset: dict[str, Any], replicas: int) -> dict[str, Any]:
    """Return a StatefulSet after `kubectl scale`."""
    return {**statefulset, "spec": {**statefulset["spec"], "replicas": replicas}}


def size(release: Release) -> int:
    return int(release.get("StatefulSet", "broker").body["spec"]["replicas"])


@pytest.mark.parametrize("values", [{}, {"broker": {"replicas": None}}])
def test_install_without_replicas_has_one_broker(render: Render, values: dict[str, Any]) -> None:
    release = render(values)
    assert size(release) == 1
    assert "broker.replicas is not set" not in release.notes


def test_upgrade_without_replicas_keeps_all_that_depends_on_the_size(render: Render) -> None:
    options = upgrade_of(*live_objects(render))
    broker = {"auth": {"existingSecret": "mine"}}

    unset = render({"broker": broker}, options)
    given = render({"broker": {**broker, "replicas": 3}}, options)

    assert size(unset) == 3
    assert [each.body for each in unset.manifests] == [each.body for each in given.manifests]
    assert KEPT in unset.notes
    assert KEPT not in given.notes


def test_upgrade_with_fewer_replicas_removes_brokers(render: Render) -> None:
    release = render({"broker": {"replicas": 1}}, upgrade_of(*live_objects(render)))
    assert size(release) == 1


@pytest.mark.parametrize("replicas", [0, 1])
def test_size_is_kept_after_brokers_were_stopped_by_hand(render: Render, replicas: int) -> None:
    statefulset, configmap = live_objects(render)
    assert size(render({}, upgrade_of(scaled(statefulset, replicas), configmap))) == 3


def test_size_is_kept_after_the_statefulset_was_deleted_to_change_its_claims(
    render: Render,
) -> None:
    _, configmap = live_objects(render)
    assert size(render({}, upgrade_of(configmap))) == 3


def test_size_is_kept_after_a_failed_upgrade_changed_only_the_configmap(render: Render) -> None:
    statefulset, configmap = live_objects(render)
    intended = {**configmap, "data": {"replicas": "1"}}
    assert size(render({}, upgrade_of(statefulset, intended))) == 3


def test_error_about_a_kept_size_says_where_the_number_is_from(render: Render) -> None:
    with pytest.raises(ValuesError, match=f"(?s)with broker.replicas 3.*{KEPT}"):
        render(
            {"broker": {"terminationGracePeriodSeconds": 59}},
            upgrade_of(*live_objects(render)),
        )


@pytest.mark.parametrize(
    "persistence",
    [{"size": "20Gi"}, {"size": "4Gi"}, {"storageClass": "fast"}, {"existingClaim": "mine"}],
    ids=str,
)
def test_error_about_forgotten_volumes_asks_for_the_values_file_before_other_advice(
    render: Render, persistence: dict[str, str]
) -> None:
    statefulset = render({"broker": {"persistence": persistence}}).get("StatefulSet", "broker")

    (refusal,) = refusals(render, {}, upgrade_of(statefulset.body))

    assert "Did you leave out a values file? If not, " in refusal


def test_forgotten_existing_secret_is_refused_while_several_brokers_run(render: Render) -> None:
    statefulset, _ = live_objects(render, auth={"existingSecret": "mine"})
    data = {"erlang-cookie": b64encode(b"cookie").decode()}
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "mine"}, "data": data}
    options = upgrade_of(statefulset, secret)

    (refusal,) = refusals(render, {}, options)

    assert refusal.startswith("broker.auth.existingSecret is empty")
    assert "Set it to mine" in refusal
    assert render({"broker": {"auth": {"erlangCookie": "cookie"}}}, options).manifests
    assert render({}, upgrade_of(scaled(statefulset, 1), secret)).manifests


def test_removing_an_existing_secret_that_is_missing_is_not_refused(render: Render) -> None:
    options = upgrade_of(*live_objects(render, auth={"existingSecret": "typo"}))
    assert render({"broker": {"auth": {"erlangCookie": "cookie"}}}, options).manifests
