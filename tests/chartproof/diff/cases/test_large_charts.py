"""In a large chart, `diff` searches with fewer templates, and finds what it finds with all."""

from pathlib import Path

import pytest

from chartproof.diff import compare_charts
from chartproof.diff.cases import unaffected
from chartproof.diff.cases.unaffected import unaffected_templates
from chartproof.diff.report.text import format_json
from tests.support.inline import write_chart

VALUES = "{a: false, b: false, legacy: false, file: /edited.yaml, map: {}, text: ''}"
BY_PATH = 'include (print $.Template.BasePath "/edited.yaml") .'


def config_map(name, value, condition="true"):
    return (
        f"{{{{ if {condition} }}}}\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}\n"
        f"data:\n  key: {{{{ {value} | toString | quote }}}}\n{{{{ end }}}}\n"
    )


def write_charts(folder: Path, files):
    """Write two charts, which have `old` and `new` in place of the word EDIT."""
    files = {"values.yaml": VALUES, "templates/apart.yaml": config_map("apart", "1"), **files}
    return [
        write_chart(folder / side, {name: it.replace("EDIT", side) for name, it in files.items()})
        for side in ("old", "new")
    ]


@pytest.fixture(autouse=True)
def every_chart_is_large(monkeypatch):
    monkeypatch.setattr(unaffected, "LARGE_CHART", 0)


EDITED = {"templates/edited.yaml": config_map("edited", '"EDIT"')}


def reader(include):
    return {**EDITED, "templates/other.yaml": config_map("other", include, ".Values.b")}


INFLUENCES = {
    "refuses a value": (
        "edited",
        {
            "templates/edited.yaml": config_map(
                "edited", 'ternary "EDIT" "" (and .Values.a (not .Values.legacy))'
            ),
            "templates/other.yaml": '{{ if .Values.legacy }}{{ fail "no" }}{{ end }}',
        },
    ),
    "crashes with a value": (
        "edited",
        {
            "templates/edited.yaml": config_map("edited", '"EDIT"', ".Values.a"),
            "templates/other.yaml": "{{ if and .Values.a (not .Values.b) }}{{ .No.such }}{{ end }}",
        },
    ),
    "changes the values for the edited template": (
        "edited",
        {
            "templates/edited.yaml": config_map("edited", '"EDIT"', "eq (len .Values.map) 2"),
            "templates/other.yaml": '{{ if .Values.a }}{{ include "fill" .Values.map }}{{ end }}',
            "templates/_a.tpl": '{{define "fill"}}{{ $_ := merge . (dict "x" 1 "y" 2) }}{{end}}',
        },
    ),
    "reads values that the edited template changes": (
        "apart",
        {
            "templates/edited.yaml": '{{ $_ := set .Values "written" "EDIT" }}',
            "templates/apart.yaml": config_map("apart", ".Values.written", ".Values.b"),
        },
    ),
    "includes by a path": ("other", reader(BY_PATH)),
    "includes by a computed path": (
        "other",
        reader("include (print $.Template.BasePath .Values.file) ."),
    ),
    "includes by a path in a helper": (
        "other",
        reader('include "sum" .')
        | {"templates/_a.tpl": f'{{{{define "sum"}}}}{{{{{BY_PATH}}}}}{{{{end}}}}'},
    ),
    "includes by a path in the values": (
        "other",
        reader("tpl .Values.text .") | {"values.yaml": f"b: false\ntext: '{{{{ {BY_PATH} }}}}'"},
    ),
    "includes by a path in a file": (
        "other",
        reader('tpl (.Files.Get "a.txt") .') | {"a.txt": f"{{{{ {BY_PATH} }}}}"},
    ),
    "includes a definition by a computed name": (
        "other",
        {
            "templates/_a.tpl": '{{ define "shop" }}EDIT{{ end }}',
            "templates/other.yaml": config_map("other", "include .Chart.Name .", ".Values.b"),
        },
    ),
    "defines what the edited template includes": (
        "edited",
        {
            "templates/edited.yaml": config_map("edited", 'include "a" "EDIT"', ".Values.a"),
            "templates/other.yaml": '{{ define "a" }}{{ . }}{{ end }}',
        },
    ),
    "reads an edited default": (
        "other",
        {
            "values.yaml": "{b: false, text: EDIT}",
            "templates/other.yaml": config_map("other", ".Values.text", ".Values.b"),
        },
    ),
}


@pytest.mark.parametrize(("changed", "files"), INFLUENCES.values(), ids=INFLUENCES)
def test_report_is_the_same_as_with_all_templates_if_another_template(
    tmp_path, monkeypatch, changed, files
):
    charts = write_charts(tmp_path, files)

    verdict = compare_charts(*charts)
    monkeypatch.setattr(unaffected, "LARGE_CHART", float("inf"))

    assert f"ConfigMap/{changed}" in [change.subject for change in verdict.changes]
    assert format_json(verdict) == format_json(compare_charts(*charts))


@pytest.mark.parametrize("files", [EDITED, reader(BY_PATH), reader("tpl .Values.text .")])
def test_template_that_has_nothing_to_do_with_the_edit_is_skipped(tmp_path, files):
    assert "shop/templates/apart.yaml" in unaffected_templates(*write_charts(tmp_path, files), [])
