"""Behavior that both versions of a chart share isn't reported as a change."""

import json
from pathlib import Path

import pytest

from chartproof.diff import compare_charts
from tests.support.command_line import runner
from tests.support.inline import write_chart

TEMPLATE = "templates/a.yaml"
ON_INSTALL = "{{ if .Release.IsInstall }}{{ .Values.seed }}{{ end }}"
JOB = """\
apiVersion: batch/v1
kind: Job
metadata: {%s}
spec: {template: {spec: {containers: [{name: a, image: 'a:{{ .Release.Revision }}'}]}}}
"""


def config(text: str) -> str:
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata:\n  a: |\n    x{text}\n"


def on_upgrade(text: str) -> str:
    return "{{ if .Release.IsUpgrade }}" + text + "{{ end }}"


CHARTS = {
    "value read on install": {TEMPLATE: config(ON_INSTALL), "ci/a-values.yaml": "seed: a"},
    "suite that upgrades": {
        TEMPLATE: config(ON_INSTALL + "{{ uuidv4 }}"),
        "tests/a_test.yaml": "tests: [{it: a, set: {seed: a}, release: {upgrade: true}}]",
    },
    "job that changes": {TEMPLATE: JOB % "name: a"},
    "job per revision": {TEMPLATE: JOB % "name: 'a{{ .Release.Revision }}'"},
    "job without a name": {TEMPLATE: JOB % "generateName: a"},
    "hook named by the time": {
        TEMPLATE: JOB % "name: 'a{{ now | unixEpoch }}', annotations: {helm.sh/hook: pre-upgrade}"
    },
    "random in a literal": {TEMPLATE: config('{{ tpl "{{ randAlpha 9 }}" . }}')},
    "random in a folded value": {
        TEMPLATE: config("{{ tpl (toYaml .Values.a) . | quote }}"),
        "values.yaml": "a: {b: '" + "word " * 15 + "{{ randAlpha 9 | lower | upper }}'}",
    },
    "invalid YAML on upgrade": {TEMPLATE: config("") + on_upgrade("a: b: c")},
    "no object on upgrade": {TEMPLATE: on_upgrade("- a")},
    "defaults do not render": {TEMPLATE: config('{{ required "give a" .Values.a }}')},
    "templated environment": {
        TEMPLATE: config('{{ required "give a" .Values.a }}'),
        "values-a.yaml": "a: {{ a }}",
    },
    "pattern that only Go reads": {
        TEMPLATE: config(""),
        "values.schema.json": json.dumps({"properties": {"a": {"pattern": r"^\p{L}+$"}}}),
    },
}


@pytest.mark.parametrize("edit", ["", "{{/* two\nlines */}}"], ids=["same", "commented"])
@pytest.mark.parametrize("name", CHARTS)
def test_chart_that_renders_as_before_has_no_change(
    name: str,
    edit: str,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    files = CHARTS[name]
    write_chart(tmp_path / "old chart", files)
    write_chart(tmp_path / "new chart", {**files, TEMPLATE: edit + files[TEMPLATE]})
    monkeypatch.chdir(tmp_path)

    ended = runner(monkeypatch, capsys, "diff")("old chart", "new chart", "--output", "json")

    assert ended.err == ""
    report = json.loads(ended.out)
    assert [change for change in report["changes"] if not change["isRoutine"]] == []
    assert report["level"] == ("patch" if edit else "none")


def test_removed_default_that_only_an_install_reads_is_not_called_ignored(tmp_path: Path) -> None:
    files = {TEMPLATE: config(ON_INSTALL)}
    old = write_chart(tmp_path / "old", {**files, "values.yaml": "seed: ''"})
    new = write_chart(tmp_path / "new", files)

    assert [change.rule for change in compare_charts(old, new).changes] == ["default-removed"]


def test_new_title_in_a_schema_with_a_go_pattern_is_no_change(tmp_path: Path) -> None:
    files = CHARTS["pattern that only Go reads"]
    schema = {**json.loads(files["values.schema.json"]), "title": "Shop"}
    old = write_chart(tmp_path / "old", files)
    new = write_chart(tmp_path / "new", {**files, "values.schema.json": json.dumps(schema)})

    assert compare_charts(old, new).changes == []
