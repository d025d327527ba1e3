"""`rabbitmq-migrate values`. published/ holds real users' values, rebuilt with other names."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from chartproof.paths import dig
from tests.rabbitmq_migrate.conftest import Migrate

HERE = Path(__file__).parent
CARRIED_OVER = {
    "bitnami-cluster": "6 of 13",
    "bitnami-definitions": "6 of 13",
    "bitnami-ingress": "14 of 14",
    "bitnami-legacy-image": "9 of 14",
    "cloudpirates-secret": "5 of 5",
    "cloudpirates-subchart": "7 of 12",
    "groundhog2k-claim": "4 of 12",
    "groundhog2k-subchart": "5 of 18",
    "operator-cluster": "7 of 11",
    "operator-login": "15 of 15",
}


@pytest.mark.parametrize("file", sorted(HERE.glob("published/*")), ids=lambda it: it.stem)
@pytest.mark.slow
def test_published_values_convert_and_render(migrate: Migrate, file: Path) -> None:
    count = CARRIED_OVER[file.stem]
    code, _, findings = migrate("values", file.read_text())
    assert code == 0
    assert findings.endswith(f"{count} values carried over from {file.stem.split('-')[0]}\n")


@pytest.mark.parametrize(
    ("old", "name", "new", "note"),
    [
        ("replicaCount: 2", "replicas", 3, "replicaCount: a quorum needs"),
        ("replicaCont: 3", "replicas", None, "did you mean replicaCount?"),
        ("auth: {username: shop}", "auth.username", "chart-admin", "comes with the definitions"),
        ("auth: {password: '1e3'}", "auth", {"username": "user", "password": "1e3"}, "1 of 1"),
        ("resources: {requests: {memory: 2Gi}}", "resources.limits.memory", "2Gi", "no memory"),
        ("resources: {limits: {cpu: 100m}}", "resources.requests.cpu", "100m", "1 of 1"),
        ("persistence: {size: 512Mi}", "persistence.size", "1Gi", "must hold 1.5 times"),
        ("persistence: {size: 0}", "persistence", {"enabled": False}, "no volume"),
        ("serviceAccount: {name: old}", "serviceAccount.name", None, "the old release owns"),
        ("service: {externalTrafficPolicy: Local, loadBalancerClass: a}", "service", {}, "0 of 2"),
        ("podLabels: {a: '{{ .Values.hush }}'}", "podLabels", None, "podLabels.a: was a template"),
        ('extraConfiguration: "{{ if .a }}\\ndefault_pass=hush"', "auth.password", None, "0 of 1"),
        ("extraConfiguration: default_pass = $(A)", "auth.password", None, "environment variable"),
        ("extraEnvVars: hush", "env", None, "extraEnvVars: has an unexpected form"),
        ("auth: {password: {a: hush}}", "auth.password", None, "has an unexpected form"),
        ("{global: {storageClass: a}, rabbitmq: {}}", "persistence.storageClass", "a", "1 of 1"),
        ('"\\e[2J": 1', "replicas", None, r"\x1b[2J: unknown value"),
    ],
)
@pytest.mark.slow
def test_values_that_would_not_work_here_are_adjusted_or_reported(
    migrate: Migrate, old: str, name: str, new: object, note: str
) -> None:
    code, values, findings = migrate("values", old, "--from", "bitnami")
    assert (code, dig(values, "broker", *name.split("."))) == (0, new)
    assert note in findings


def test_values_can_be_nested_under_any_key(migrate: Migrate) -> None:
    old = "{apiVersion: v2, spec: {values: {extraPlugins: rabbitmq_top}}}"
    _, values, _ = migrate("values", old, "--key", "spec.values")
    assert values["broker"]["plugins"] == ["rabbitmq_top"]


@pytest.mark.parametrize(
    ("old", "name"),
    [
        ("auth: {erlangCookie: hush hush}", "broker.auth.erlangCookie"),
        ("extraConfiguration: auth_ldap.dn_lookup_bind.password = hush", "broker.extraConfig"),
        ("resources: small", "broker.resources"),
        ("replicaCount: many", "broker.replicas"),
    ],
)
def test_values_that_the_chart_refuses_are_written_with_its_error(
    migrate: Migrate, old: str, name: str
) -> None:
    code, values, findings = migrate("values", old, "--from", "bitnami")
    assert code == 1
    assert dig(values, *name.split("."))
    assert re.search(f"error: .*{name}", findings)


@pytest.mark.parametrize(
    ("old", "options", "error"),
    [
        ("auth: {password: hush}", "", "bitnami or cloudpirates: choose one with --from"),
        ("a: 1\npassword: hush: b", "", "old:2: invalid YAML"),
        ("[hush]", "", "expected one map"),
        ("apiVersion: v1", "", "pass --key"),
        ("broker: {}", "--key brokr", "did you mean broker?"),
        ("{}", "--chart nowhere", "pass its path with --chart"),
    ],
)
def test_bad_input_is_explained(migrate: Migrate, old: str, options: str, error: str) -> None:
    code, values, findings = migrate("values", old, *options.split())
    assert (code, values) == (2, None)
    assert error in findings
