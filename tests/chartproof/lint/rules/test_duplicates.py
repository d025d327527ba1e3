"""Duplicate objects, list items, container names and YAML keys."""

from pathlib import Path

from chartproof import Chart, render
from chartproof.chart.helm import helm_sdk
from chartproof.lint.findings import Severity
from chartproof.lint.rules import RULES
from tests.chartproof.lint.rules.objects import pod
from tests.support.charts import CHARTS
from tests.support.findings import found, location_of
from tests.support.inline import found_in, found_with, write_chart

ITEM_RULE = "item-is-listed-once"
KEY_RULE = "yaml-key-is-unique"


def test_object_rendered_twice_is_reported() -> None:
    findings = found("object-is-rendered-once", "object-is-rendered-once/bad")
    assert sorted(finding.object for finding in findings) == [
        "ClusterRole/release-name",
        "ConfigMap/release-name-looped",
        "Service/release-name",
        "ServiceAccount/release-name",
    ]


def test_init_container_named_like_a_container_is_reported() -> None:
    findings = found("container-names-differ", "container-names-differ/bad")
    assert [location_of(finding) for finding in findings] == [
        (15, "Deployment/web", "spec.template.spec.initContainers[web].name"),
        (17, "Deployment/web", "spec.template.spec.initContainers[proxy].name"),
        (38, "CronJob/nightly", "spec.jobTemplate.spec.template.spec.initContainers[clean].name"),
    ]
    assert findings[0].message == "the pod already has a container named 'web'"


def test_duplicate_list_items_are_reported() -> None:
    findings = found("item-is-listed-once", "item-is-listed-once/bad")
    assert [
        (finding.line, finding.field.rpartition("]")[0].rpartition(".")[2], finding.severity)
        for finding in findings
    ] == [
        (12, "env[COLOUR", Severity.WARNING),
        (15, "ports[http", Severity.ERROR),
        (16, "ports[admin", Severity.WARNING),
        (19, "volumeMounts[cache", Severity.ERROR),
        (20, "containers[web", Severity.ERROR),
        (25, "volumes[data", Severity.ERROR),
        (33, "items[0", Severity.ERROR),
        (42, "ports[http", Severity.ERROR),
        (43, "ports[2", Severity.ERROR),
        (43, "ports[2", Severity.ERROR),
    ]
    assert findings[2].message == (
        "ports already has an item with containerPort=8080, protocol=TCP"
    )
    assert findings[-1].message == "the port has no name, and the Service has several ports"


def test_duplicate_key_is_reported_in_values_cases_chart_yaml_and_output() -> None:
    findings = found(KEY_RULE, f"{KEY_RULE}/bad")
    assert [
        (finding.template.rpartition("/bad/")[2], finding.line, finding.field)
        for finding in sorted(findings, key=lambda finding: finding.template)
    ] == [
        ("Chart.yaml", 5, "description"),
        ("ci/twice-values.yaml", 2, "web"),
        ("templates/all.yaml", 6, "metadata.labels.app"),
        ("templates/all.yaml", 18, "spec.containers[web].image"),
        ("values.yaml", 6, "web.port"),
        ("values.yaml", 7, "labels"),
    ]
    (port,) = (finding for finding in findings if finding.field == "web.port")
    assert port.message == "duplicate key 'port' overrides the earlier one on line 4"


SERVICE = """
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{name: http, port: 8080}]}
"""


def test_non_string_port_names_are_left_to_the_schema() -> None:
    ports = "[{name: {a: b}, port: 80}, {name: {a: b}, port: 81}, {name: 7, port: 82}]"
    service = SERVICE.replace("[{name: http, port: 8080}]", ports)
    assert found_in(ITEM_RULE, service) == []


POD = """
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: default, labels: {app: web}}
spec:
  containers:
    - name: main
      image: main:1
      env: []
      ports: [{name: http, containerPort: 8080}]
"""
PROJECTED = """
  volumes:
    - name: all
      projected:
        sources:
          - configMap: {name: first, items: [{key: ca.crt, path: ca.crt}]}
          - secret: {name: ca.crt, items: [{key: ca.crt, path: PATH}]}
"""


def test_projected_sources_may_share_a_key() -> None:
    assert found_in(ITEM_RULE, POD + PROJECTED.replace("PATH", "tls.crt")) == []


def test_projected_token_that_overwrites_another_source_is_reported() -> None:
    token = "          - serviceAccountToken: {path: token}"
    (finding,) = found_in(ITEM_RULE, POD + PROJECTED.replace("PATH", "token") + token)
    assert finding.field == "spec.volumes[all].projected.sources[2].serviceAccountToken.path"


def test_unnamed_containers_are_not_duplicates() -> None:
    nameless = POD.replace("- name: main", "- args: []") + "  initContainers: [{image: first:1}]\n"
    assert found_in("container-names-differ", nameless) == []


def test_items_without_a_key_are_not_duplicates() -> None:
    assert found_in("item-is-listed-once", pod("env: [{value: a}, {value: b}]")) == []


def test_duplicate_key_check_accepts_packaged_chart(tmp_path: Path) -> None:
    packed = tmp_path / "chart.tgz"
    packed.write_bytes(helm_sdk.pack(CHARTS / "rules" / "yaml-key-is-unique" / "good"))
    assert found_with("yaml-key-is-unique", Chart.load(packed)) == []


def test_block_that_a_helper_includes_twice_is_one_warning_for_each_object(tmp_path: Path) -> None:
    labels = '{ {{ include "labels" . }}, {{ include "labels" . }} }'
    template = f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  labels: {labels}"
    files = {
        "templates/_helpers.tpl": '{{ define "labels" }}team: a, tier: b{{ end }}',
        "templates/a.yaml": template,
        "templates/b.yaml": template.replace("name: a", "name: b"),
    }
    findings = RULES[KEY_RULE].findings(render(write_chart(tmp_path, files)))
    assert [finding.field for finding in findings] == ["metadata.labels.team"] * 2


def test_helper_of_several_lines_included_twice_is_reported_at_its_parent(tmp_path: Path) -> None:
    include = '    {{- include "labels" . | nindent 4 }}\n'
    files = {
        "templates/_helpers.tpl": '{{ define "labels" -}}\nteam: a\ntier: b\n{{- end }}',
        "templates/a.yaml": f"kind: ConfigMap\nmetadata:\n  name: a\n  labels:\n{include * 2}",
    }
    findings = RULES[KEY_RULE].findings(render(write_chart(tmp_path, files)))
    assert [(finding.place.file.name, finding.line) for finding in findings] == [("a.yaml", 4)]
