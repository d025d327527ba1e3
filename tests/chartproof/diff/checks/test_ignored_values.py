"""A value that values.yaml still has, but that no longer works, is rated like a removed one."""

from pathlib import Path

import pytest

from chartproof.diff import Level, compare_charts
from tests.support.inline import CHART_YAML, write_chart

VALUES = "{tolerations: [], priority: 1, pod: {enabled: false, hostname: a}}"
POD = """\
apiVersion: v1
kind: Pod
metadata: {name: a}
spec:
  containers: [{name: a, image: 'a:1'}]
  %s
"""
TOLERATIONS = "{{ with .Values.tolerations }}tolerations: {{ toJson . }}{{ end }}"
HELPERS = '{{ define "all" }}' + TOLERATIONS + '{{ end }}{{ define "json" }}{{ toJson .it }}{{end}}'
SCHEMA = '{"properties": {"tolerations": {"items": {"type": "object"}}}}'
SWITCHED = "{{ with .Values.pod }}{{ if .enabled }}hostname: %s{{ end }}{{ end }}"


def major_values(folder: Path, old: str, new: str, subchart: str = "") -> list[str]:
    files = {"values.yaml": VALUES, "values.schema.json": SCHEMA, "templates/_a.tpl": HELPERS}
    charts = []
    for side, field in (("old", old), ("new", new)):
        own = {**files, "templates/a.yaml": POD % field}
        if subchart:
            own["Chart.yaml"] = CHART_YAML.replace("shop", "db")
            own = {f"charts/db/{name}": text for name, text in own.items()}
            own["Chart.yaml"] = f"{CHART_YAML}dependencies: [{{version: 1.0.0, {subchart}}}]"
        charts.append(write_chart(folder / side, own))

    changes = compare_charts(*charts).changes
    return [it.field for it in changes if it.level is Level.MAJOR and it.subject == "values"]


@pytest.mark.parametrize(
    ("old", "new", "value"),
    [
        (TOLERATIONS, "", "tolerations"),
        ('{{ include "all" . }}', "", "tolerations"),
        (TOLERATIONS, TOLERATIONS.replace(".tolerations", ".toleration"), "tolerations"),
        ("priority: {{ .Values.priority }}", "priority: 1", "priority"),
        (SWITCHED % "{{ .hostname }}", SWITCHED % "a", "pod.hostname"),
    ],
)
def test_value_that_stops_working_is_major(tmp_path: Path, old: str, new: str, value: str) -> None:
    assert major_values(tmp_path, old, new) == [value]


@pytest.mark.parametrize(("subchart", "key"), [("name: db", "db"), ("name: db, alias: b", "b")])
def test_value_of_a_subchart_is_named_as_users_set_it(
    tmp_path: Path, subchart: str, key: str
) -> None:
    assert major_values(tmp_path, TOLERATIONS, "", subchart) == [f"{key}.tolerations"]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (TOLERATIONS, '{{ include "all" . }}'),
        (TOLERATIONS, 'tolerations: {{ get .Values (print "tolera" "tions") | toJson }}'),
        (SWITCHED % "{{ .hostname }}", SWITCHED % '{{ include "json" (dict "it" .hostname) }}'),
        ("{{ $unused := .Values.priority }}", ""),
    ],
)
def test_value_that_still_works_or_never_did_is_not_reported(
    tmp_path: Path, old: str, new: str
) -> None:
    assert major_values(tmp_path, old, new) == []
