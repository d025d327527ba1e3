"""An upgrade is refused if a ready broker's new pod would wait for a Secret or ConfigMap."""

from typing import Any

import pytest

from chartproof import RenderOptions, merge
from tests.chart.support.live import READY, first_pod, stateful_set, upgrade_of
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

Values = dict[str, Any]

BROKER = "release-name-rabbitmq-workers-broker"
PARENT_ADVICE = "don't create it by hand. Add it in an upgrade of its own"
SETTINGS = {
    "apiVersion": "v1",
    "kind": "ConfigMap",
    "metadata": {"name": "team"},
    "data": {"password": "text"},
    "binaryData": {"plugin.ez": "AA=="},
}


def uses_of_a_whole_object(kind: str, name: str, **more: Any) -> dict[str, Any]:
    """Return each value of `broker` that can need an object, with the paths as keys."""
    field = kind[0].lower() + kind[1:]
    source = {f"{field}Ref": {"name": name, **more}}
    volume = {field: {"secretName" if kind == "Secret" else "name": name, **more}}
    return {
        "envFrom": [source],
        "extraVolumes": [{"name": "mine", **volume}],
        "extraContainers": [{"name": "agent", "envFrom": [source]}],
        "extraInitContainers": [{"name": "setup", "envFrom": [source]}],
    }


def uses_of_a_key(kind: str, name: str, key: str = "password", **more: Any) -> dict[str, Any]:
    """Return each value of `broker` that can need one key of an object."""
    field = kind[0].lower() + kind[1:]
    reference = {f"{field}KeyRef": {"name": name, "key": key, **more}}
    variables = [{"name": "TOKEN", "valueFrom": reference}]
    source = {field: {"name": name, "items": [{"key": key, "path": "token"}], **more}}
    return {
        "env": {"TOKEN": reference, "SAME_TOKEN": {"valueFrom": reference}},
        "extraVolumes": [{"name": "mine", "projected": {"sources": [source]}}],
        "extraContainers": [{"name": "agent", "env": variables}],
        "extraInitContainers": [{"name": "setup", "env": variables}],
    }


each_kind = pytest.mark.parametrize("kind", ["Secret", "ConfigMap"])
each_use = pytest.mark.parametrize("uses", [uses_of_a_whole_object, uses_of_a_key])
TYPO = {"broker": uses_of_a_key("Secret", "typo")}


@pytest.fixture
def ready(render: Render) -> RenderOptions:
    """A cluster with one ready broker, and both a Secret and a ConfigMap called team."""
    running = render({})
    return upgrade_of(running, stateful_set(running), SETTINGS)


@each_kind
@each_use
def test_missing_object_is_refused_once_for_each_value_that_needs_it(
    render: Render, ready: RenderOptions, kind: str, uses: Any
) -> None:
    values = uses(kind, "typo")

    found = refusals(render, {"broker": values}, options=ready)

    assert sorted(each.split()[0] for each in found) == sorted(f"broker.{key}" for key in values)
    for refusal in found:
        assert f"typo, but there is no such {kind}" in refusal
        assert f"first create that {kind}" in refusal
        assert "optional: true" in refusal


@each_kind
def test_missing_key_is_refused_once_for_each_value_that_needs_it(
    render: Render, ready: RenderOptions, kind: str
) -> None:
    found = refusals(render, {"broker": uses_of_a_key(kind, "team", "pasword")}, options=ready)

    assert len(found) == 4
    assert all(f"the {kind} team, which has no key pasword" in refusal for refusal in found)


def test_missing_key_of_an_empty_secret_is_refused_without_a_list_of_keys(render: Render) -> None:
    running = render({})
    empty = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "empty"}}
    cluster = upgrade_of(running, stateful_set(running), empty)
    values = {"broker": {"env": {"A": {"secretKeyRef": {"name": "empty", "key": "password"}}}}}

    (refusal,) = refusals(render, values, options=cluster)

    assert "no key password, so a broker would stop. That Secret is empty, so first add" in refusal


@each_kind
@each_use
def test_existing_object_is_accepted(
    render: Render, ready: RenderOptions, kind: str, uses: Any
) -> None:
    assert render({"broker": uses(kind, "team")}, ready).manifests


def test_binary_key_of_a_config_map_is_accepted(render: Render, ready: RenderOptions) -> None:
    volumes = uses_of_a_key("ConfigMap", "team", "plugin.ez")["extraVolumes"]

    assert render({"broker": {"extraVolumes": volumes}}, ready).manifests


@each_kind
@each_use
def test_optional_reference_to_a_missing_object_is_accepted(
    render: Render, ready: RenderOptions, kind: str, uses: Any
) -> None:
    assert render({"broker": uses(kind, "later", optional=True)}, ready).manifests


@each_kind
@pytest.mark.parametrize("name", ["later", "team"], ids=["new object", "new key"])
def test_missing_object_or_key_is_accepted_if_extra_objects_has_the_objects_name(
    render: Render, ready: RenderOptions, kind: str, name: str
) -> None:
    extra = {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}}
    values = {"broker": uses_of_a_key(kind, name, "new"), "extraObjects": [extra]}

    assert render(values, ready).manifests


def test_template_in_a_name_is_evaluated_before_the_lookup(
    render: Render, ready: RenderOptions
) -> None:
    volume = {"name": "mine", "configMap": {"name": "{{ lower `TEAM` }}"}}

    assert render({"broker": {"extraVolumes": [volume]}}, ready).manifests


CERT_MANAGER = {"source": "certManager", "certManager": {"issuerRef": {"name": "ca"}}}


@pytest.mark.parametrize(
    ("name", "values"),
    [
        (f"{BROKER}-user-agent", {"users": {"agent": {"tags": ["monitoring"]}}}),
        (f"{BROKER}-tls", {"broker": {"tls": {"enabled": True}}}),
        (f"{BROKER}-tls", {"broker": {"tls": {"enabled": True, **CERT_MANAGER}}}),
        ("release-name-rabbitmq-workers-mails", {"workers": {"mails": {"role": "consumer"}}}),
    ],
    ids=["user", "generated certificate", "cert-manager", "worker"],
)
def test_secret_is_accepted_only_if_the_same_upgrade_creates_it(
    render: Render, ready: RenderOptions, name: str, values: Values
) -> None:
    needs = {"broker": {"envFrom": [{"secretRef": {"name": name}}]}}

    assert render(merge(values, needs), ready).manifests
    assert len(refusals(render, needs, options=ready)) == 1


@pytest.mark.parametrize(
    "name", ["shop", "ca", "rabbitmq-workers"], ids=["user", "issuer", "chart"]
)
def test_missing_secret_is_refused_although_our_objects_contain_its_name(
    render: Render, ready: RenderOptions, name: str
) -> None:
    values = {"users": {"shop": {}}, "broker": {"tls": {"enabled": True, **CERT_MANAGER}}}
    in_variables = {"broker": {"envFrom": [{"secretRef": {"name": name}}]}}
    as_credentials = {"broker": {"auth": {"existingSecret": name}}}

    assert len(refusals(render, merge(values, in_variables), options=ready)) == 1
    assert len(refusals(render, merge(values, as_credentials), options=ready)) == 1


def test_key_is_looked_for_in_the_secret_as_this_upgrade_writes_it(
    render: Render, ready: RenderOptions
) -> None:
    def reading(key: str) -> Values:
        variable = {"secretKeyRef": {"name": f"{BROKER}-user-agent", "key": key}}
        return {"users": {"agent": {"tags": ["monitoring"]}}, "broker": {"env": {"A": variable}}}

    assert render(reading("password"), ready).manifests
    (refusal,) = refusals(render, reading("pasword"), options=ready)
    assert "has no key pasword" in refusal
    assert "management_url, password, port" in refusal


def test_key_of_a_certificate_that_cert_manager_will_issue_is_accepted(
    render: Render, ready: RenderOptions
) -> None:
    uses = uses_of_a_key("Secret", f"{BROKER}-tls", "ca.crt")

    assert render({"broker": {"tls": {"enabled": True, **CERT_MANAGER}, **uses}}, ready).manifests


def own_certificate(name: str) -> Values:
    return {
        "broker": {"tls": {"enabled": True, "source": "existingSecret", "existingSecret": name}}
    }


def test_missing_certificate_is_refused_with_advice_for_a_parent_chart_but_not_optional(
    render: Render, ready: RenderOptions
) -> None:
    (refusal,) = refusals(render, own_certificate("typo"), options=ready)

    assert refusal.startswith("broker.tls.existingSecret names the Secret typo, but there is no")
    assert PARENT_ADVICE in refusal
    assert "optional" not in refusal


def test_each_missing_key_of_a_certificate_is_reported_once(
    render: Render, ready: RenderOptions
) -> None:
    assert len(refusals(render, own_certificate("team"), options=ready)) == 3


def test_missing_credentials_are_reported_once_with_the_advice_about_the_cookie(
    render: Render, ready: RenderOptions
) -> None:
    (refusal,) = refusals(render, {"broker": {"auth": {"existingSecret": "typo"}}}, options=ready)

    assert f"create that Secret with the cookie in {BROKER}" in refusal
    assert PARENT_ADVICE in refusal


def test_secret_that_was_deleted_blocks_only_an_upgrade_that_restarts_the_broker(
    render: Render,
) -> None:
    values = {"broker": {"auth": {"existingSecret": "deleted"}}}
    running = render(values)
    cluster = upgrade_of(running, stateful_set(running))

    assert render(merge(values, {"consumer": {"replicas": 2}}), cluster).manifests

    restarting = merge(values, {"broker": {"podLabels": {"team": "shop"}}})
    (refusal,) = refusals(render, restarting, options=cluster)
    assert refusal.startswith("broker.auth.existingSecret names the Secret deleted")


def test_ready_pod_without_its_stateful_set_is_protected_too(render: Render) -> None:
    running = render({})

    assert refusals(render, TYPO, options=upgrade_of(running, first_pod(running)))


def test_missing_object_is_accepted_while_no_broker_is_ready(render: Render) -> None:
    failed = render(TYPO)
    unready_set = stateful_set(failed) | {"status": {"replicas": 1}}
    unready_pod = first_pod(failed) | {"status": {"conditions": [READY | {"status": "False"}]}}

    assert render(TYPO, upgrade_of(failed, unready_set)).manifests
    assert render(TYPO, upgrade_of(failed, unready_pod)).manifests


def test_upgrade_of_a_stuck_rollout_is_accepted_if_it_no_longer_needs_the_missing_secret(
    render: Render,
) -> None:
    three = {"broker": {"replicas": 3}}
    stuck = render(merge(TYPO, three))

    assert render(three, upgrade_of(stuck, stateful_set(stuck))).manifests


@pytest.mark.parametrize("env", [{"secret": "text"}, "text", None, [None, {"secretRef": []}]])
def test_oddly_shaped_container_is_left_to_the_api_server(
    render: Render, ready: RenderOptions, env: object
) -> None:
    containers = [{"name": "agent", "env": env, "securityContext": env}]

    assert render({"broker": {"extraContainers": containers}}, ready).manifests
