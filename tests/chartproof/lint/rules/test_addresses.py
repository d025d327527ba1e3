"""Hosts and ports in URLs, variables and configuration files."""

import base64
import json

import pytest

from chartproof.kubernetes.exposed_secrets import find_secrets
from chartproof.lint.findings import Severity
from tests.chartproof.lint.rules.objects import pod
from tests.support.findings import found, location_of
from tests.support.inline import found_in, messages

RULE = "url-names-a-service"


def test_url_without_service_or_port_is_reported() -> None:
    findings = found("url-names-a-service", "url-names-a-service/bad")
    assert [location_of(finding) for finding in findings] == [
        (52, "Secret/urls", "data.MQ_URL"),
        (59, "ConfigMap/urls", "data.port"),
        (60, "ConfigMap/urls", "data.scheme"),
        (61, "ConfigMap/urls", "data.qualified"),
        (62, "ConfigMap/urls", "data.node"),
        (63, "ConfigMap/urls", "data[config.ini]"),
        (76, "Pod/environment", "spec.containers[main].env[MQ_URL].value"),
        (78, "Pod/environment", "spec.containers[main].env[CACHE_HOST].value"),
        (80, "Pod/environment", "spec.containers[main].env[BROKER_HOST].value"),
        (84, "Pod/environment", "spec.containers[main].env[STORE_ADDR].value"),
        (86, "Pod/environment", "spec.containers[main].args[0]"),
        (87, "Pod/environment", "spec.containers[main].args[1]"),
        (94, "ConfigMap/file", "data.BROKER_HOST"),
        (96, "ConfigMap/file", "data[app.yaml]"),
        (99, "ConfigMap/file", "data[app.conf]"),
        (110, "ScaledObject/release-name", "spec.triggers[0].metadata.host"),
        (118, "Service/alias", "spec.externalName"),
        (125, "ConfigMap/scripts", "data[beside.toml]"),
        (128, "ConfigMap/scripts", "data[before.yaml]"),
        (131, "ConfigMap/scripts", "data[connect.sh]"),
        (133, "ConfigMap/scripts", "data[device.sh]"),
        (135, "ConfigMap/scripts", "data[options.sh]"),
    ]
    assert findings[0].hint == "release-name-broker"
    assert findings[4].hint == "release-name-broker-nodes"
    assert findings[1].message == (
        "amqp:// points to port 5671 of Service release-name-broker, which has amqp 5672"
    )
    assert findings[8].message.startswith("BROKER_HOST points to port 5673 of Service")


def test_host_from_values_or_operator_is_a_note() -> None:
    by_values, by_operator = found("url-names-a-service", "url-names-a-service/good")
    assert {by_values.severity, by_operator.severity} == {Severity.NOTE}
    assert by_values.message.startswith("host outside comes from the values (externalBroker.url)")
    assert by_operator.message == (
        "Service release-name-db-rw may be created by the operator of Database release-name-db"
    )


def test_url_credentials_are_never_printed() -> None:
    for name in ("bad", "good"):
        for finding in found("url-names-a-service", f"url-names-a-service/{name}"):
            assert "hidden" not in str(finding)
            assert "user" not in finding.message


RELEASE_SERVICE = """
---
apiVersion: v1
kind: Service
metadata: {name: release-name-web, labels: {app: web}}
spec: {selector: {app: web}, ports: [{name: http, port: 80}]}
"""


def check_address(text: str) -> list[str]:
    """Return the messages about an address, in a release with the Service release-name-web."""
    at = json.dumps(text)
    data = f"\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata:\n  at: {at}\n"
    return messages(found_in(RULE, RELEASE_SERVICE + data))


@pytest.mark.parametrize(
    "host",
    [
        "http://www.release-name-site.example.com/",
        "http://release-name-web.example.com/",
        "http://localhost:8080/",
        "http://0:8080/",
        "other.default.example:8080",
        "http://pod-0.release-name-web/",
    ],
)
def test_external_or_valid_host_is_accepted(host: str) -> None:
    assert check_address(host) == []


@pytest.mark.parametrize(
    "host",
    [
        "http://release-name-wbe/",
        "http://release-name-wbe.default.svc.cluster.local/",
        "http://pod-0.release-name-wbe.default.svc/",
        "ask release-name-db.default.svc about it",
        "# http://release-name-wbe/",
    ],
)
def test_missing_service_of_the_release_is_reported(host: str) -> None:
    (message,) = check_address(host)
    assert message.endswith("but the release renders no such Service")


@pytest.mark.parametrize(
    ("variable", "severity"),
    [
        ("{name: JWT_ISSUER, value: 'http://release-name-id/'}", Severity.NOTE),
        ("{name: A, value: 'issuer_url: http://release-name-id/'}", Severity.NOTE),
        ("{name: A, value: '--audience=https://release-name-web'}", Severity.NOTE),
        ("{name: ISSUER, value: 'http://release-name-id/ http://release-name-id'}", Severity.ERROR),
    ],
)
def test_address_that_only_identifies_a_token_is_a_note(variable: str, severity: Severity) -> None:
    findings = found_in(RULE, pod(f"env: [{variable}]") + RELEASE_SERVICE)

    assert {finding.severity for finding in findings} == {severity}


@pytest.mark.timeout(60)  # A quadratic pattern would take minutes.
@pytest.mark.parametrize(("between", "after"), [(0, 0), (2, 0), (0, 300_000)])
def test_host_setting_is_found_among_many_blank_lines(between: int, after: int) -> None:
    setting = "port: 81\n" + between * "\n" + "host: release-name-web\n"
    (message,) = check_address(setting + "a: 1\n" + after * "\n" + "end\n")
    assert "81" in message


@pytest.mark.parametrize("before", ["a" * 1900 + " ", "/a" * 900 + " ", "a" * 3000 + " ", "7"])
def test_url_and_its_password_are_found_after_long_text(before: str) -> None:
    text = f"{before}http://me:s3cretly@release-name-wbe/"
    assert len(check_address(text)) == 1
    assert list(find_secrets("text", text)) == [(0, "URL")]


def test_host_in_secret_is_found_in_data_and_string_data() -> None:
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nFIELD: {url: TEXT}\n"
    plain = "http://release-name-wbe/"
    encoded = base64.b64encode(plain.encode()).decode()
    for field, text in (("stringData", plain), ("data", encoded)):
        assert len(found_in(RULE, secret.replace("FIELD", field).replace("TEXT", text))) == 1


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


def test_host_variable_without_value_is_ignored() -> None:
    assert found_in(RULE, RELEASE_POD + "      env: [{name: DB_HOST}]\n") == []


def test_small_number_after_colon_is_not_a_port() -> None:
    assert check_address("release-name-web:15") == []
    assert len(check_address("release-name-web:1500")) == 1


def test_container_port_is_unreachable_through_cluster_ip() -> None:
    pod_with_env = (
        RELEASE_POD + "      env: [{name: WEB_URL, value: http://release-name-web:8080/}]\n"
    )
    assert len(found_in(RULE, RELEASE_SERVICE + pod_with_env)) == 1
    headless = RELEASE_SERVICE.replace("spec: {", "spec: {clusterIP: None, ")
    assert found_in(RULE, headless + pod_with_env) == []


@pytest.mark.parametrize("rule", ["url-names-a-service", "config-map-holds-no-secret"])
def test_long_blob_is_not_searched(rule: str) -> None:
    # This would hang if a regex scanned to the end from each of these 200,000 characters.
    data = "{{ repeat 50000 `a1f0` }}"
    config_map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: %s}}"
    assert found_in(rule, config_map % data) == []


def test_address_of_kubernetes_api_service_is_accepted() -> None:
    container = "env: [{name: API_URL, value: 'https://kubernetes.default.svc/'}]"
    assert found_in(RULE, pod(container)) == []


SERVICE_ON_4445 = (
    "apiVersion: v1\nkind: Service\nmetadata: {name: svc}\nspec: {ports: [{port: 4445}]}"
)


@pytest.mark.parametrize(
    ("container", "is_reported"),
    [
        ("args: ['--url=http://svc', '--port=4445']", False),
        ("args: [--db-port, '4445', --db-url, 'http://svc']", False),
        ("command: [sh, -c, 'run --url http://svc --port 4445']", False),
        ('args: ["url: http://svc\\nport: 4445"]', False),
        ("env: [{name: A_URL, value: 'http://svc'}, {name: A_PORT, value: '4445'}]", False),
        ("env: [{name: A_URL, value: 'http://svc'}, {name: PORT, value: '4445'}]", True),
        ("args: ['--url=http://svc', '--metrics-port=4445']", True),
        ("args: ['--url=http://svc:80', '--port=4445']", True),
    ],
)
def test_url_with_a_separate_port_setting_has_no_default_port(
    container: str, is_reported: bool
) -> None:
    assert bool(found_in(RULE, f"{SERVICE_ON_4445}\n---\n{pod(container)}")) is is_reported


@pytest.mark.parametrize(
    "text",
    [
        "release-name-web:80,release-name-web:8080",
        "upstream a { server release-name-web:8080; }",
        "wget -qO- release-name-web:8080/metrics",
    ],
)
def test_wrong_port_is_found_in_a_list_an_upstream_or_before_a_path(text: str) -> None:
    (message,) = check_address(text)
    assert "port 8080 of Service release-name-web" in message


@pytest.mark.parametrize("field", ["command: %s", "readinessProbe: {exec: {command: %s}}"])
def test_missing_service_is_found_in_a_command(field: str) -> None:
    container = field % "[curl, 'http://release-name-wbe/']"
    (finding,) = found_in(RULE, pod(container) + RELEASE_SERVICE)
    assert finding.hint == "release-name-web"
