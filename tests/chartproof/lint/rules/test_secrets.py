"""Plaintext secrets, and the encoding of Secret data."""

import base64

import pytest

from chartproof.kubernetes.exposed_secrets import find_secrets
from chartproof.lint.findings import Severity
from tests.support.findings import found
from tests.support.inline import found_in

PLAINTEXT_RULE = "config-map-holds-no-secret"


def test_unencoded_or_double_encoded_secret_data_is_reported() -> None:
    findings = found("secret-data-is-base64", "secret-data-is-base64/bad")
    assert [(finding.field, finding.severity) for finding in findings] == [
        ("data.plain", Severity.ERROR),
        ("data.number", Severity.ERROR),
        ("data.unpadded", Severity.ERROR),
        ("data.twice", Severity.WARNING),
    ]


def test_plaintext_secrets_are_reported_but_never_printed() -> None:
    findings = found("config-map-holds-no-secret", "config-map-holds-no-secret/bad")
    assert [(finding.field, finding.message.partition(" holds")[0]) for finding in findings] == [
        ("data.DB_PASSWORD", "DB_PASSWORD"),
        ("data.apiKey", "apiKey"),
        ("data.url", "URL"),
        ("data[app.yaml]", "client_secret in line 4"),
        ("spec.containers[main].env[GITHUB_TOKEN].value", "GITHUB_TOKEN"),
    ]
    assert not any("hidden" in str(finding) for finding in findings)


def test_key_called_name_hides_no_password_beside_it() -> None:
    data = "{name: shop, password: x7Kq2mLp9s}"
    settings = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata: {data}\n"
    assert [finding.field for finding in found_in(PLAINTEXT_RULE, settings)] == ["data.password"]


RELEASE_POD = """
---
apiVersion: v1
kind: Pod
metadata: {name: release-name-web, labels: {app: web}}
spec:
  containers:
    - name: main
      image: main:1
      ports: [{name: http, containerPort: 8080}]
"""
PLAINTEXT_CONFIG_MAP = """
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {ADMIN_SECRET: TEXT}
"""


def test_name_of_external_secret_is_not_a_plaintext_secret() -> None:
    pod = RELEASE_POD + "      envFrom: [{secretRef: {name: swordfish}}]\n"
    assert found_in(PLAINTEXT_RULE, pod + PLAINTEXT_CONFIG_MAP.replace("TEXT", "swordfish")) == []


def test_name_of_other_object_may_be_a_plaintext_secret() -> None:
    pod = RELEASE_POD + "      envFrom: [{configMapRef: {name: swordfish}}]\n"
    (finding,) = found_in(PLAINTEXT_RULE, pod + PLAINTEXT_CONFIG_MAP.replace("TEXT", "swordfish"))
    assert finding.field == "data.ADMIN_SECRET"


@pytest.mark.parametrize("inner", ["é" * 9, "\x01" * 9, "short"], ids=ascii)
def test_data_that_decodes_twice_to_binary_is_not_double_encoded(inner: str) -> None:
    once = base64.b64encode(inner.encode("latin-1"))
    twice = base64.b64encode(once).decode()
    secret = f"apiVersion: v1\nkind: Secret\nmetadata: {{name: a}}\ndata: {{text: {twice}}}\n"
    assert found_in("secret-data-is-base64", secret) == []


def test_multiline_text_under_secret_key_is_not_a_secret() -> None:
    several = PLAINTEXT_CONFIG_MAP.replace("TEXT", '"first\\nsecond"')
    assert found_in(PLAINTEXT_RULE, several) == []


def test_only_quoted_value_is_a_secret_in_source_code() -> None:
    code = 'password: str\ntoken = settings.token_value\nsecret = "hidden"\n'
    assert list(find_secrets("app.py", code, is_code=True)) == [(2, "secret")]


@pytest.mark.parametrize(
    ("key", "value", "count"),
    [
        ("ETCD_INITIAL_CLUSTER_TOKEN", "etcd-of-shop", 0),
        ("initial-cluster-token", "etcd-of-shop", 0),
        ("CLUSTER_TOKEN_SECRET", "etcd-of-shop", 1),
        ("login.token", "token", 0),
        ("token", "token", 0),
        ("token", "f3a9c27e", 1),
    ],
)
def test_token_that_is_an_identifier_gets_no_warning(key: str, value: str, count: int) -> None:
    settings = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata: {{{key}: {value}}}\n"
    findings = found_in("config-map-holds-no-secret", settings)
    assert sum(finding.severity is Severity.WARNING for finding in findings) == count


@pytest.mark.parametrize(("pipe", "fields"), [("b64enc", ["stringData.password"]), ("quote", [])])
def test_base64_under_string_data_is_a_warning(pipe: str, fields: list[str]) -> None:
    secret = "kind: Secret\nstringData:\n  password: {{ `longpassword` | " + pipe + " }}"
    findings = found_in("secret-data-is-base64", secret)
    assert [finding.field for finding in findings if finding.severity == "warning"] == fields


def test_secret_in_an_argument_is_reported() -> None:
    (finding,) = found_in(PLAINTEXT_RULE, RELEASE_POD + "      args: [--session-token=f00ba7]")
    assert finding.message.startswith("session-token holds a plaintext secret")
