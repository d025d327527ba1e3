"""Charts that render in the SDK, but that the Helm CLI refuses."""

import json
import random
from pathlib import Path
from typing import Any

import pytest

from chartproof import Chart
from chartproof.chart.rendering.render import TemplateError, render
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.rules import RULES
from tests.support.helm import Helm
from tests.support.inline import found_with, write_chart
from tests.support.tools import HELM3, HELM4

SCHEMA_RULE = "helm-accepts-the-schema"
SUBCHART = {"charts/sub/Chart.yaml": "{apiVersion: v2, name: sub, version: 1.0.0}"}
RELATIVE = {"$ref": "other.json"}
STRICT = {"additionalProperties": False}
SCHEMAS: list[tuple[str, dict[str, Any], Severity | None]] = [
    ("", {"properties": {"a": RELATIVE}}, Severity.ERROR),
    ("", {"allOf": [{"items": {"$ref": "./other.json#/a"}}]}, Severity.ERROR),
    ("", {"$ref": "#/$defs/a", "$defs": {"a": RELATIVE}}, Severity.ERROR),
    ("", {"$ref": "ftp://example.invalid/a.json"}, Severity.ERROR),
    ("charts/sub/", RELATIVE, Severity.ERROR),
    ("", {"$ref": "urn:example:a"}, Severity.NOTE),
    ("", {"allOf": [{"$ref": f"urn:example:{n}"} for n in range(44)]}, Severity.NOTE),
    ("", {"properties": {"a": RELATIVE, "b": RELATIVE}}, Severity.ERROR),
    ("", {"$defs": {"unused": RELATIVE}}, None),
    ("", {"properties": {"a": {"default": RELATIVE}}}, None),
    ("", {"$defs": {"a": {"$id": "other.json"}}, **RELATIVE}, None),
    ("", STRICT, Severity.WARNING),
    ("charts/sub/", STRICT, Severity.ERROR),
    ("charts/sub/", {"$ref": "#/$defs/a", "$defs": {"a": STRICT}}, Severity.ERROR),
    ("charts/sub/", {**STRICT, "properties": {"global": {}}}, None),
]
CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  a: "
OUTPUTS = [
    ('{{ .Files.Get "latin.txt" }}', True),
    ('b # \\{{ .Files.Get "latin.txt" }}', True),
    ('{{ "é" | trunc 1 }}', True),
    ('{{ .Files.Get "latin.txt" | b64enc }}', False),
    ('{{ .Files.Get "latin.txt" | quote }}', False),
    ('{{ .Files.Get "latin.txt" | toJson }}', False),
    ("\ufffd", False),
]


def with_schema(folder: Path, place: str, schema: dict[str, Any]) -> Chart:
    files = {f"{place}values.schema.json": json.dumps(schema), f"{place}other.json": "{}"}
    return write_chart(folder, files | SUBCHART if place else files)


def with_latin_file(folder: Path, value: str) -> Chart:
    (folder / "latin.txt").write_bytes("café".encode("latin-1"))
    notes = '{{ .Files.Get "latin.txt" }}'
    return write_chart(
        folder, {"templates/a.yaml": CONFIG_MAP + value, "templates/NOTES.txt": notes}
    )


def size_findings(folder: Path, name: str, size: int) -> list[Finding]:
    write_chart(folder, {**SUBCHART, ".helmignore": "ignored.bin"})
    (folder / name).write_bytes(random.Random(1).randbytes(size))  # noqa: S311 - only test data
    return list(RULES["release-fits-its-secret"].findings(render(Chart.load(folder))))


@pytest.mark.parametrize(("place", "schema", "severity"), SCHEMAS)
def test_schema_that_helm_refuses_is_reported(
    tmp_path: Path, place: str, schema: dict[str, Any], severity: Severity | None
) -> None:
    findings = found_with(SCHEMA_RULE, with_schema(tmp_path, place, schema))
    expected = [(severity, str(tmp_path / place / "values.schema.json"))] if severity else []
    assert [(finding.severity, finding.template) for finding in findings] == expected


@pytest.mark.parametrize(("value", "is_refused"), OUTPUTS)
def test_render_refuses_only_output_that_is_not_utf8(
    tmp_path: Path, value: str, is_refused: bool
) -> None:
    chart = with_latin_file(tmp_path, value)
    if is_refused:
        with pytest.raises(TemplateError, match="line 5 of its output is not UTF-8"):
            render(chart)
    else:
        assert render(chart).get("ConfigMap", "a").body["data"]["a"]


def test_output_that_is_not_utf8_names_the_file_and_the_line_that_reads_it(tmp_path: Path) -> None:
    with pytest.raises(TemplateError, match=r"a\.yaml:5: .* convert latin\.txt to UTF-8"):
        render(with_latin_file(tmp_path, OUTPUTS[0][0]))


@pytest.mark.needs("helm3", "helm4")
def test_helm_3_and_4_refuse_the_same_charts(tmp_path: Path) -> None:
    def is_refused_by_both(chart: Chart) -> bool:
        helms = (Helm(tool, tmp_path / "home") for tool in (HELM3, HELM4))
        return all(helm.run("template", chart.path).returncode for helm in helms)

    for number, (place, schema, severity) in enumerate(SCHEMAS):
        chart = with_schema(tmp_path / f"schema-{number}", place, schema)
        assert is_refused_by_both(chart) == (severity is Severity.ERROR), schema
    (tmp_path / "latin").mkdir()
    for value, is_refused in OUTPUTS:
        assert is_refused_by_both(with_latin_file(tmp_path / "latin", value)) == is_refused, value


def test_stray_file_of_900_kb_is_an_error_that_names_it(tmp_path: Path) -> None:
    (finding,) = size_findings(tmp_path, "dump.bin", 900_000)
    assert (finding.severity, finding.template) == (Severity.ERROR, str(tmp_path / "dump.bin"))
    assert finding.message.endswith(".helmignore: dump.bin")
    assert "dump.bin (100%)" in finding.message


@pytest.mark.parametrize("name", ["values.yaml", "templates/_large.tpl", "crds/large.yaml"])
def test_large_file_that_helm_needs_is_not_offered_for_helmignore(
    tmp_path: Path, name: str
) -> None:
    text = random.Random(1).randbytes(900_000).hex()  # noqa: S311 - only test data
    chart = write_chart(tmp_path, {name: f"a: {text}"})

    (finding,) = RULES["release-fits-its-secret"].findings(render(chart))

    assert name in finding.message
    assert ".helmignore" not in finding.message


def test_release_close_to_the_limit_is_a_warning(tmp_path: Path) -> None:
    (finding,) = size_findings(tmp_path, "dump.bin", 775_000)
    assert finding.severity is Severity.WARNING


@pytest.mark.parametrize("name", ["ignored.bin", "charts/sub/dump.bin"])
def test_file_that_helm_does_not_store_does_not_count(tmp_path: Path, name: str) -> None:
    assert size_findings(tmp_path, name, 900_000) == []
