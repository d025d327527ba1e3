"""A mistake in the broker's configuration is refused, or goes away with the value that made it."""

from typing import Any

import pytest

from chartproof import Release, merge
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

PASSWORD = {"secretKeyRef": {"name": "ldap", "key": "password"}}
MISTYPED = {
    "extraConfig": "auth_ldap.dn_lookup_bind.password = $(LDAP_PASSWORD)",
    "env": {"LDAP_PASSWD": PASSWORD},
}


def test_undefined_variable_is_refused_with_both_ways_out(render: Render) -> None:
    (refusal,) = refusals(render, {"broker": MISTYPED})

    assert refusal.startswith("broker.extraConfig has $(LDAP_PASSWORD), but ")
    assert "set broker.env.LDAP_PASSWORD" in refusal
    assert "set broker.preflight.enabled to false" in refusal


def test_each_undefined_variable_is_refused_once(render: Render) -> None:
    lines = [
        "cluster_name = $(TEAM)-$(POD_NAMESPACE)-$(STAGE_2) # not $(OLD)",
        "node_tags.team = '$(TEAM)'",
    ]

    found = refusals(render, {"broker": {"extraConfig": "\n".join(lines), "env": {"TEAM": None}}})

    assert [refusal.split()[2] for refusal in found] == ["$(TEAM),", "$(STAGE_2),"]


@pytest.mark.parametrize(
    "cure",
    [
        {"env": {"LDAP_PASSWORD": PASSWORD}},
        {"envFrom": [{"secretRef": {"name": "ldap"}}]},
        {"preflight": {"enabled": False}},
    ],
    ids=["env", "envFrom", "preflight off"],
)
def test_variable_that_is_or_may_be_defined_is_accepted(
    render: Render, cure: dict[str, Any]
) -> None:
    assert render({"broker": merge(MISTYPED, cure)}).manifests


@pytest.mark.parametrize(
    "line",
    [
        "  # heartbeat = $(HEARTBEAT)",
        "heartbeat = 20 # no longer $(HEARTBEAT)",
        "node_tags.cluster = $(cluster_name)",
        "stream.advertised_host = $(POD_NAME).$(POD_NAMESPACE)",
        "stream.advertised_host = $(HOSTNAME)",
        "cluster_formation.k8s.host = $(KUBERNETES_SERVICE_HOST)",
        "cluster_formation.k8s.port = $(KUBERNETES_PORT_443_TCP_PORT)",
        "mqtt.listeners.tcp.1 = $(ANY_ADDRESS):1883",
    ],
)
def test_comment_other_setting_or_variable_that_the_pod_has_is_accepted(
    render: Render, line: str
) -> None:
    assert render({"broker": {"extraConfig": line}}).manifests


@pytest.mark.parametrize(("file", "empty"), [("90-user.conf", ""), ("advanced.config", "[].")])
def test_config_file_without_a_value_is_rendered_empty_so_that_helm_3_overwrites_a_bad_one(
    release: Release, file: str, empty: str
) -> None:
    assert release.get("ConfigMap", "broker").body["data"][file].strip() == empty
