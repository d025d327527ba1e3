"""Upgrades that change what all brokers must agree on: the cookie, TLS between them, and its CA."""

from textwrap import fill
from typing import Any

import pytest

from chartproof import Release, RenderOptions, merge
from tests.chart.support.credentials import secret
from tests.chart.support.live import first_pod, stateful_set, stored_secret, upgrade_of
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

Values = dict[str, Any]

ONE = {"broker": {"replicas": 1}}
THREE = {"broker": {"replicas": 3}}
TLS = {"broker": {"tls": {"enabled": True}}}
TEAMS_SECRET = {"broker": {"auth": {"existingSecret": "team"}}}
COOKIE = {"broker": {"auth": {"erlangCookie": "another"}}}

each_change = pytest.mark.parametrize(
    ("before", "after", "path"),
    [
        pytest.param({}, TLS, "broker.tls.interNode", id="tls-on"),
        pytest.param(TLS, {}, "broker.tls.interNode", id="tls-off"),
        pytest.param({}, TEAMS_SECRET, "broker.auth.existingSecret", id="own-secret"),
        pytest.param(TEAMS_SECRET, {}, "broker.auth.existingSecret", id="generated-secret"),
        pytest.param({}, COOKIE, "broker.auth.erlangCookie", id="cookie"),
    ],
)
running_or_orphaned = pytest.mark.parametrize("brokers", [stateful_set, first_pod])


@each_change
@running_or_orphaned
def test_change_while_one_broker_grows_to_three_is_refused_and_the_advice_passes(
    render: Render, before: Values, after: Values, path: str, brokers: Any
) -> None:
    running = render(before)
    cluster = upgrade_of(running, brokers(running))

    (refusal,) = refusals(render, merge(after, THREE), options=cluster)
    assert refusal.startswith(path)
    assert "set broker.replicas to 1 for this upgrade" in refusal
    assert "stop-all-brokers" not in refusal

    changed = render(merge(after, ONE), cluster)
    assert render(merge(after, THREE), upgrade_of(changed, stateful_set(changed))).manifests


@each_change
@running_or_orphaned
@pytest.mark.parametrize("wanted", [THREE, {}], ids=["three", "unset"])
def test_change_while_three_brokers_run_is_refused(
    render: Render, before: Values, after: Values, path: str, brokers: Any, wanted: Values
) -> None:
    running = render(merge(before, THREE))
    cluster = upgrade_of(running, brokers(running))

    refusal, *_ = refusals(render, merge(after, wanted), options=cluster)

    assert refusal.startswith(path)
    assert "runbooks.md#stop-all-brokers" in refusal


@each_change
@running_or_orphaned
def test_change_while_three_brokers_shrink_to_one_is_refused_and_the_advice_passes(
    render: Render, before: Values, after: Values, path: str, brokers: Any
) -> None:
    running = render(merge(before, THREE))
    cluster = upgrade_of(running, brokers(running))

    (refusal,) = refusals(render, merge(after, ONE), options=cluster)
    assert refusal.startswith(path)
    assert "an upgrade that only lowers broker.replicas to 1" in refusal
    assert "stop-all-brokers" not in refusal

    shrunk = render(merge(before, ONE), cluster)
    assert render(merge(after, ONE), upgrade_of(shrunk, stateful_set(shrunk))).manifests


@running_or_orphaned
@pytest.mark.parametrize("settings", [{}, merge(TLS, TEAMS_SECRET)], ids=["defaults", "production"])
def test_growing_without_another_change_is_accepted(
    render: Render, settings: Values, brokers: Any
) -> None:
    running = render(settings)

    assert render(merge(settings, THREE), upgrade_of(running, brokers(running))).manifests


@pytest.mark.parametrize("size", [ONE, THREE], ids=["one", "three"])
def test_every_change_at_once_is_accepted_when_the_brokers_are_stopped(
    render: Render, size: Values
) -> None:
    running = render(size)
    values = merge(merge(TLS, TEAMS_SECRET), THREE)
    terminating = first_pod(running, deletionTimestamp="2027-01-01T00:00:00Z")
    scaled_to_zero = merge(stateful_set(running), {"spec": {"replicas": 0}})

    assert render(values, upgrade_of(running)).manifests
    assert render(values, upgrade_of(running, terminating)).manifests
    assert render(values, upgrade_of(running, scaled_to_zero)).manifests


@running_or_orphaned
def test_upgrade_that_corrects_a_missing_secret_of_a_failed_install_is_accepted(
    render: Render, brokers: Any
) -> None:
    failed = render({"broker": {"auth": {"existingSecret": "typo"}}})

    assert render(merge(TEAMS_SECRET, THREE), upgrade_of(failed, brokers(failed))).manifests


def test_install_ignores_a_pod_that_an_earlier_release_left(render: Render) -> None:
    earlier = render({})
    cluster = RenderOptions(objects=upgrade_of(earlier, first_pod(earlier)).objects)

    assert render(merge(TLS, THREE), cluster).manifests


def certificate(letter: str, width: int = 64) -> str:
    """Return a PEM block. The chart compares certificates as text, so it needn't be a real one."""
    body = fill(letter * 200, width)
    return f"-----BEGIN CERTIFICATE-----\n{body}\n-----END CERTIFICATE-----\n"


OLD_CA, NEW_CA = certificate("a"), certificate("b")


def own_tls(name: str, replicas: int = 3, **more: Any) -> Values:
    tls = {"enabled": True, "source": "existingSecret", "existingSecret": name, **more}
    return {"broker": {"replicas": replicas, "tls": tls}}


def with_certificates(running: Release, brokers: dict[str, Any], **cas: str) -> RenderOptions:
    """Describe the cluster of a release, with a Secret for each name and CA in `cas`."""
    others = {"tls.crt": "certificate", "tls.key": "key"}
    secrets = (stored_secret(name, {"ca.crt": ca, **others}) for name, ca in cas.items())
    return upgrade_of(running, brokers, *secrets)


@running_or_orphaned
@pytest.mark.parametrize(
    ("count", "advice"), [(1, "set broker.replicas to 1"), (3, "runbooks.md#stop-all-brokers")]
)
@pytest.mark.parametrize(
    ("before", "after", "path"),
    [
        pytest.param(own_tls("old"), own_tls("new"), "broker.tls.existingSecret", id="own"),
        pytest.param(TLS, own_tls("new"), "broker.tls.existingSecret", id="from-generated"),
        pytest.param(own_tls("old"), TLS, "broker.tls.source", id="to-generated"),
    ],
)
def test_another_ca_is_refused_if_a_broker_has_or_gets_peers(
    render: Render, before: Values, after: Values, path: str, count: int, advice: str, brokers: Any
) -> None:
    running = render(merge(before, {"broker": {"replicas": count}}))
    cluster = with_certificates(running, brokers(running), old=OLD_CA, new=NEW_CA)

    *forgotten, refusal = refusals(render, merge(after, THREE), options=cluster)
    assert len(forgotten) == (path == "broker.tls.source")

    assert refusal.startswith(path)
    assert advice in refusal


@pytest.mark.parametrize(
    "cas",
    [
        pytest.param({"old": OLD_CA, "new": OLD_CA}, id="same"),
        pytest.param({"old": OLD_CA, "new": certificate("a", 76).replace("\n", "\r\n")}, id="CRLF"),
        pytest.param({"old": OLD_CA, "new": NEW_CA + OLD_CA}, id="new bundle"),
        pytest.param({"old": f"# Ours\n{OLD_CA}{NEW_CA}", "new": NEW_CA}, id="old bundle"),
        pytest.param({"new": NEW_CA}, id="old Secret is gone"),
        pytest.param({"old": OLD_CA, "new": ""}, id="new CA is empty"),
    ],
)
def test_other_secret_is_accepted_if_its_ca_is_shared_or_unknown(
    render: Render, cas: dict[str, str]
) -> None:
    running = render(own_tls("old"))
    cluster = with_certificates(running, stateful_set(running), **cas)

    assert render(own_tls("new"), cluster).manifests


def test_own_secret_with_the_generated_ca_is_accepted(render: Render) -> None:
    running = render(merge(TLS, THREE))
    generated_ca = secret(running, "broker-tls")["ca.crt"]
    cluster = with_certificates(running, stateful_set(running), new=generated_ca)

    assert render(own_tls("new"), cluster).manifests


@pytest.mark.parametrize("settings", [{"replicas": 1}, {"interNode": False}], ids=str)
def test_another_ca_is_accepted_without_tls_between_peers(render: Render, settings: Values) -> None:
    running = render(own_tls("old", **settings))
    cluster = with_certificates(running, stateful_set(running), old=OLD_CA, new=NEW_CA)

    assert render(own_tls("new", **settings), cluster).manifests


@pytest.mark.parametrize(
    "state",
    [
        pytest.param({"spec": {"replicas": 0}, "status": {"readyReplicas": 0}}, id="stopped"),
        pytest.param({"status": {"readyReplicas": 0}}, id="failed install"),
        pytest.param({"status": {"readyReplicas": 2, "currentRevision": "older"}}, id="stuck"),
    ],
)
def test_another_ca_is_accepted_if_it_may_be_the_repair(render: Render, state: Values) -> None:
    broken = render(own_tls("old"))
    cluster = with_certificates(broken, merge(stateful_set(broken), state), old=OLD_CA, new=NEW_CA)

    assert render(own_tls("new"), cluster).manifests


def test_switch_to_cert_manager_ignores_the_secret_that_it_will_replace(render: Render) -> None:
    running = render(own_tls("old"))
    cas = {"old": OLD_CA, "release-name-rabbitmq-workers-broker-tls": NEW_CA}
    tls = {"enabled": True, "source": "certManager", "certManager": {"issuerRef": {"name": "ca"}}}
    cluster = with_certificates(running, stateful_set(running), **cas)

    assert render({"broker": {"replicas": 3, "tls": tls}}, cluster).manifests
