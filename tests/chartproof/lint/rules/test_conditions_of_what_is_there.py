"""Conditions of the rules that hold a name, a path or a value against what is there."""

from pathlib import Path

import pytest

from chartproof.chart.findings import Finding, Severity
from chartproof.chart.render import render
from chartproof.lint.rules import RULES
from tests.support.inline import CHART_YAML, found_in, found_with, write_chart

DEPENDENCY = "dependency-fits-its-version"


def of_dependency(folder: Path, asked: str, there: str | None = "1.2.0") -> list[Finding]:
    """Return what is found where Chart.yaml asks for db, and charts/ has it in a version."""
    files = {"Chart.yaml": f"{CHART_YAML}dependencies: [{{name: db, {asked}}}]\n"}
    if there:
        files["charts/db/Chart.yaml"] = f"apiVersion: v2\nname: db\nversion: {there}\n"
    return found_with(DEPENDENCY, write_chart(folder, files))


def test_missing_dependency_has_no_version_mismatch(tmp_path: Path) -> None:
    assert of_dependency(tmp_path, "alias: store, version: 2.x", there=None) == []


@pytest.mark.parametrize(
    ("version", "required"),
    [("", "no version"), ("version: newest", "newest"), ("version: 2.x", "2.x")],
    ids=["none", "unreadable", "another"],
)
def test_an_alias_is_dropped_where_the_versions_do_not_compare(
    tmp_path: Path, version: str, required: str
) -> None:
    (finding,) = of_dependency(tmp_path, f"alias: store, {version}")
    assert finding.severity is Severity.ERROR
    assert finding.message == (
        f"charts/db is 1.2.0, but Chart.yaml requires {required}: Helm drops its alias store"
    )


@pytest.mark.parametrize("version", ["", "version: newest", "version: 1.x"])
def test_without_an_alias_only_another_version_is_a_fault(tmp_path: Path, version: str) -> None:
    assert of_dependency(tmp_path, version) == []


SERVICE = """
---
apiVersion: v1
kind: Service
metadata: {name: web, labels: {app: other}}
spec: {ports: [{name: http, port: 80}]}
"""
MONITOR = """
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: web}
spec: {selector: {matchLabels: {app: web}}, namespaceSelector: {matchNames: NAMES}}
"""


@pytest.mark.parametrize(
    ("names", "count"), [("[elsewhere]", 0), ("[default, elsewhere]", 1), ("[]", 1)]
)
def test_monitor_of_other_namespaces_needs_no_rendered_target(names: str, count: int) -> None:
    found = found_in("monitor-finds-its-targets", SERVICE + MONITOR.replace("NAMES", names))
    assert len(found) == count


MOUNTED = """
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {app.yaml: ""}
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  volumes: [{name: settings, configMap: {name: settings}}]
  containers:
    - name: main
      image: main:1
      args: [ARGUMENT]
      volumeMounts: [{name: settings, MOUNT}]
"""


@pytest.mark.parametrize(
    ("mount", "count"),
    [
        ("mountPath: /etc/app", 1),
        ("mountPath: /etc/app, subPath: ours", 0),
        ("mountPath: /etc/app, subPathExpr: $(POD)", 0),
    ],
)
def test_only_the_files_of_a_whole_volume_are_known(mount: str, count: int) -> None:
    template = MOUNTED.replace("MOUNT", mount).replace("ARGUMENT", "/etc/app/app.yml")
    assert len(found_in("path-names-a-mounted-file", template)) == count


def test_paths_in_missing_volume_are_not_checked() -> None:
    mount = "mountPath: /etc/app}, {name: gone, mountPath: /etc/gone"
    template = MOUNTED.replace("MOUNT", mount).replace("ARGUMENT", "/etc/gone/app.yml")
    assert found_in("path-names-a-mounted-file", template) == []


@pytest.mark.parametrize("argument", ["/etc/app", "/etc/app/", "--in=/etc/app/ --out=/tmp/out"])
def test_path_of_mount_point_is_accepted(argument: str) -> None:
    template = MOUNTED.replace("MOUNT", "mountPath: /etc/app").replace("ARGUMENT", argument)
    assert found_in("path-names-a-mounted-file", template) == []


def test_unsatisfied_match_expression_is_an_error() -> None:
    template = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchExpressions: [{key: app, operator: In, values: [web]}]}
  template: {metadata: {labels: {app: other}}, spec: {containers: []}}
"""
    (finding,) = found_in("selector-matches-its-pods", template)
    assert finding.severity is Severity.ERROR


READ = "value-is-read"
OUTPUT = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n"


def test_a_value_that_a_subchart_names_is_not_reported_dead(tmp_path: Path) -> None:
    chart = write_chart(
        tmp_path,
        {
            "Chart.yaml": f"{CHART_YAML}dependencies: [{{name: db, version: 1.x}}]\n",
            "values.yaml": "db: {mode: plain, size: 2, sice: 2}\n",
            "charts/db/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n",
            "charts/db/templates/all.yaml": OUTPUT
            + '  mode: {{ .Values.mode }}\n  {{- if eq .Values.mode "full" }}\n'
            "  size: {{ .Values.size | quote }}\n  {{- end }}\n",
        },
    )
    typo, size = found_with(READ, chart)
    assert (size.field, size.message) == ("db.size", "db.size has no effect in any case")
    assert (typo.field, typo.severity) == ("db.sice", Severity.WARNING)


def test_value_read_through_variable_is_not_dead(
    tmp_path: Path,
) -> None:
    template = (
        OUTPUT + "  {{- $web := .Values.web }}\n  mode: {{ $web.mode }}\n"
        '  {{- if eq $web.mode "full" }}\n  size: {{ $web.size | quote }}\n  {{- end }}\n'
    )
    values = "web: {mode: plain, size: 2, sice: 2}\n"
    chart = write_chart(tmp_path, {"values.yaml": values, "templates/all.yaml": template})
    typo, size = found_with(READ, chart)
    assert (size.field, size.message) == ("web.size", "web.size has no effect in any case")
    assert (typo.field, typo.severity) == ("web.sice", Severity.WARNING)


NAMED = "reference-names-an-object"
POD = """
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec: {containers: [{name: main, image: main:1, envFrom: [ASKED]}]}
"""


def of_name(name: str, values: str) -> Finding:
    """Return what is found in a pod that asks for a Secret of that name."""
    pod = POD.replace("ASKED", f"{{secretRef: {{name: {name}}}}}")
    (finding,) = found_in(NAMED, pod, values=values)
    return finding


def test_origin_is_found_when_another_candidate_breaks_the_render() -> None:
    guarded = '{{ if ne .Values.mode "theirs" }}{{ fail "unknown mode" }}{{ end }}'
    finding = of_name(f"{guarded}{{{{ .Values.login }}}}", "{mode: theirs, login: theirs}")
    assert finding.message == (
        "Secret theirs comes from the values (login): it must exist before you install"
    )


def test_multiline_value_is_not_an_origin() -> None:
    pod = POD.replace("ASKED", "{secretRef: {{ tpl .Values.login . | fromYaml | toJson }}}")
    values = "login: |-\n  optional: false\n  name: {{ .Chart.Name }}-db\n"
    (finding,) = found_in(NAMED, pod, values=values)
    assert finding.message == "the chart renders no Secret 'shop-db'"


def test_each_of_two_names_is_traced_to_its_value() -> None:
    pod = POD.replace(
        "ASKED", "{secretRef: {name: {{ .Values.a }}}}, {secretRef: {name: {{ .Values.b }}}}"
    )
    template = f"{pod}---\n{OUTPUT}  sum: {{{{ cat .Values.a .Values.b | sha256sum }}}}\n"
    found = found_in(NAMED, template, values="{a: theirs, b: ours}")
    assert [it.message.partition(": it must")[0] for it in found] == [
        "Secret theirs comes from the values (a)",
        "Secret ours comes from the values (b)",
    ]


def test_name_overwritten_by_template_has_no_origin(
    tmp_path: Path,
) -> None:
    asked = "{secretRef: {name: first}}, {secretRef: {name: {{ .Values.web.login }}}}"
    chart = write_chart(
        tmp_path,
        {
            "templates/all.yaml": POD.replace("ASKED", asked),
            "templates/first.yaml": "{{ $web := .Values.web }}"
            "{{ $_ := set $web `login` `theirs` }}",
            "values.yaml": "{web: {login: theirs-too}, other: first}\n",
        },
    )
    assert [it.message for it in RULES[NAMED].findings(render(chart))] == [
        "the chart renders no Secret 'first'",
        "the chart renders no Secret 'theirs'",
    ]
