"""Differences between values.yaml and values.schema.json."""

import json
import shutil
from pathlib import Path

from chartproof import Chart
from chartproof.lint.findings import Severity
from tests.support.charts import CHARTS
from tests.support.findings import found
from tests.support.inline import CHART_YAML, found_with, messages, write_chart

RULE = "schema-describes-the-values"


def test_key_only_in_values_or_schema_is_reported() -> None:
    findings = found(RULE, f"{RULE}/bad")
    assert [(finding.line, finding.message, finding.hint) for finding in findings] == [
        (1, "values.schema.json describes service, which values.yaml does not have", None),
        (2, "values.schema.json does not describe servcie", "service"),
        (4, "values.schema.json describes image.tag, which values.yaml does not have", None),
        (6, "values.schema.json does not describe image.digest", None),
    ]


def test_partial_schema_is_one_note_and_commented_values_count_as_present(tmp_path: Path) -> None:
    partial = shutil.copytree(CHARTS / "rules" / RULE / "bad", tmp_path / "chart")
    values = (partial / "values.yaml").read_text()
    more = "".join(f"setting{number}: {number}\n" for number in range(5))
    (partial / "values.yaml").write_text(f"{values}{more}# service:\n#   port: 80\n")
    assert [
        (finding.severity, finding.message) for finding in found_with(RULE, Chart.load(partial))
    ] == [
        (
            Severity.NOTE,
            "values.schema.json describes 4 of 11 values, so typos in the rest go unnoticed",
        ),
        (
            Severity.NOTE,
            "values.schema.json describes image.tag, which values.yaml does not have",
        ),
    ]


def test_chart_without_schema_has_no_schema_findings(tmp_path: Path) -> None:
    assert found_with(RULE, write_chart(tmp_path, {"values.yaml": "replicas: 1\n"})) == []


def test_subchart_values_need_no_entry_in_parent_schema(tmp_path: Path) -> None:
    dependency = "dependencies: [{name: broker, version: 1.0.0}]\n"
    chart = write_chart(
        tmp_path,
        {
            "Chart.yaml": CHART_YAML + dependency,
            "charts/broker/Chart.yaml": CHART_YAML.replace("shop", "broker"),
            "values.yaml": "broker: {replicas: 3}\nweb: {broker: {host: a}}\n",
            "values.schema.json": json.dumps({"properties": {"web": {"properties": {"a": {}}}}}),
        },
    )
    assert messages(found_with(RULE, chart)) == [
        "values.schema.json does not describe web.broker",
        "values.schema.json describes web.a, which values.yaml does not have",
    ]


def test_key_below_empty_comment_is_not_treated_as_commented_out(tmp_path: Path) -> None:
    schema = '{"properties": {"port": {}, "web": {"properties": {"port": {}}}}}'
    files = {"values.yaml": "web:\n  #\n  port: 80\n", "values.schema.json": schema}
    assert messages(found_with(RULE, write_chart(tmp_path, files))) == [
        "values.schema.json describes port, which values.yaml does not have"
    ]


def test_external_schema_reference_is_a_note(tmp_path: Path) -> None:
    schema = '{"$schema": "http://json-schema.org/schema#", "$ref": "other.json"}'
    (note,) = found_with(RULE, write_chart(tmp_path, {"values.schema.json": schema}))
    assert note.severity is Severity.NOTE
    assert note.message.startswith("values are not checked against other.json")
