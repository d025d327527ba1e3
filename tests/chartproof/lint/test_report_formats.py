"""Lint reports as JSON, SARIF, JUnit and GitHub annotations."""

import json
from dataclasses import replace
from pathlib import Path
from xml.etree import ElementTree as Xml

import pytest

from chartproof.lint.explanations import EXPLAINED
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.report_formats import as_github, as_json, as_junit, as_sarif
from chartproof.lint.waivers import Waived
from tests.support.command_line import Run
from tests.support.inline import write_chart
from tests.support.inline_templates import BAD_MOUNT

ERROR = Finding(
    "50% of <it>\nis: gone",
    rule="reference-names-a-key",
    object="Pod/a",
    field="spec",
    template="my chart/a,b:c.yaml",
    line=7,
    cases=("one",),
)
NOTE = Finding("look", Severity.NOTE, rule="helm-lint", template="Chart.yaml")
WAIVED = Waived(ERROR, "another team's")


def test_json_has_every_field() -> None:
    error, note = json.loads(as_json([ERROR, NOTE]))
    assert (error["line"], error["severity"], error["cases"]) == (7, "error", ["one"])
    assert (note["message"], note["severity"], note["line"]) == ("look", "note", None)


def test_sarif_has_location_and_rule_documentation() -> None:
    log = json.loads(as_sarif([ERROR, NOTE]))
    (run,) = log["runs"]
    error, note = run["results"]
    (location,) = error["locations"]
    assert log["version"] == "2.1.0"
    assert location["physicalLocation"] == {
        "artifactLocation": {"uri": "my%20chart/a%2Cb%3Ac.yaml"},
        "region": {"startLine": 7},
    }
    assert location["logicalLocations"][0]["fullyQualifiedName"] == "Pod/a"
    assert (error["ruleId"], error["level"]) == ("reference-names-a-key", "error")
    assert note["level"] == "note"
    assert note["locations"][0]["physicalLocation"]["region"] == {"startLine": 1}
    helps = {rule["id"]: rule["help"]["text"] for rule in run["tool"]["driver"]["rules"]}
    assert helps == {rule.id: rule.documentation for rule in EXPLAINED.values()}


def test_sarif_default_level_is_the_rules_worst_severity() -> None:
    (run,) = json.loads(as_sarif([]))["runs"]
    levels = {it["id"]: it["defaultConfiguration"] for it in run["tool"]["driver"]["rules"]}
    assert levels["reference-names-an-object"] == {"level": "error"}
    assert levels["value-is-read"] == {"level": "warning"}


def test_junit_fails_for_errors_and_passes_notes() -> None:
    suite = Xml.fromstring(as_junit([ERROR, NOTE]))  # noqa: S314 - our own text
    assert (suite.get("tests"), suite.get("failures")) == ("2", "1")
    failed, passed = suite
    assert failed.get("classname") == "reference-names-a-key"
    assert failed.get("name") == "my chart/a,b:c.yaml: Pod/a spec"
    assert failed[0].get("message") == ERROR.message
    assert [child.tag for child in passed] == ["system-out"]


def test_junit_replaces_characters_that_xml_forbids() -> None:
    suite = Xml.fromstring(as_junit([Finding("a\x1bb\x00c")]))  # noqa: S314 - our own text
    assert suite[0][0].get("message") == "a\ufffdb\ufffdc"


def test_github_annotations_are_escaped() -> None:
    assert as_github([ERROR, NOTE]).splitlines() == [
        "::error file=my chart/a%2Cb%3Ac.yaml,line=7,title=reference-names-a-key::"
        "my chart/a,b:c.yaml:7: 50%25 of <it>%0Ais: gone"
        "%0APod/a spec%0A[reference-names-a-key], in one",
        "::notice file=Chart.yaml,title=helm-lint::Chart.yaml: look%0A[helm-lint]",
    ]


def test_json_has_the_reason_of_waived_findings() -> None:
    note, error = json.loads(as_json([NOTE], [WAIVED]))
    assert (note["message"], note["waived"]) == ("look", None)
    assert (error["line"], error["waived"]) == (7, "another team's")


def test_sarif_omits_waived_findings() -> None:
    assert as_sarif([NOTE], [WAIVED]) == as_sarif([NOTE])


def test_sarif_has_only_the_findings_that_are_not_in_the_baseline(
    chartproof: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def add_config_map(name: str) -> None:
        template = f"{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}}}}}"
        write_chart(Path("shop"), {f"templates/{name}.yaml": template})

    def reported_files() -> set[str]:
        (run,) = json.loads(chartproof("lint", "--output=sarif").out)["runs"]
        places = (result["locations"][0]["physicalLocation"] for result in run["results"])
        return {place["artifactLocation"]["uri"] for place in places}

    monkeypatch.chdir(tmp_path)
    add_config_map("Bad_Name")
    chartproof("lint", "--update-baseline")
    assert reported_files() == set()

    add_config_map("New_Name")
    assert reported_files() == {"shop/templates/New_Name.yaml"}


def test_junit_skips_waived_findings() -> None:
    suite = Xml.fromstring(as_junit([NOTE], [WAIVED]))  # noqa: S314 - our own text
    counts = [suite.get(name) for name in ("tests", "failures", "skipped")]
    assert counts == ["2", "0", "1"]
    _, skipped = suite
    assert skipped.get("name") == "my chart/a,b:c.yaml: Pod/a spec"
    assert [(child.tag, child.get("message")) for child in skipped] == [
        ("skipped", "waived: another team's")
    ]


def test_github_omits_waived_findings() -> None:
    assert as_github([NOTE], [WAIVED]) == as_github([NOTE])


@pytest.fixture
def two_charts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Work beside the charts `mall` and `shop`, which have the same mistake."""
    monkeypatch.chdir(tmp_path)
    for name in ("mall", "shop"):
        write_chart(Path(name), {"templates/pod.yaml": BAD_MOUNT, "values.yaml": "size: 1"})


@pytest.mark.usefixtures("two_charts")
def test_finding_without_a_file_is_located_in_its_own_chart(chartproof: Run) -> None:
    (run,) = json.loads(chartproof("lint", "--set=zzz=1", "--output=sarif").out)["runs"]

    files = [
        (result["ruleId"], location["physicalLocation"]["artifactLocation"]["uri"])
        for result in run["results"]
        for location in result["locations"]
    ]
    assert len(files) == len(run["results"])
    assert {
        ("override-is-read", "mall/Chart.yaml"),
        ("override-is-read", "shop/Chart.yaml"),
        ("mount-names-a-volume", "shop/templates/pod.yaml"),
    } <= set(files)


@pytest.mark.usefixtures("two_charts")
def test_junit_names_differ_between_charts(chartproof: Run) -> None:
    report = chartproof("lint", "--set=zzz=1,yyy=2", "--output=junit").out
    suite = Xml.fromstring(report)  # noqa: S314 - our own text

    names = [(test.get("classname"), test.get("name")) for test in suite]
    assert len(set(names)) == len(names) >= 6


def test_junit_numbers_findings_in_the_same_field_and_keeps_a_name_if_its_line_moves() -> None:
    moved = replace(ERROR, line=8, message="another")
    suite = Xml.fromstring(as_junit([moved, ERROR], [WAIVED]))  # noqa: S314 - our own text

    name = "my chart/a,b:c.yaml: Pod/a spec"
    assert [test.get("name") for test in suite] == [name, f"{name} (2)", f"{name} (3)"]


def test_every_service_shows_the_hint_and_the_case_of_a_finding() -> None:
    finding = replace(ERROR, hint="color", cases=("--set tls=true",))

    (result,) = json.loads(as_sarif([finding]))["runs"][0]["results"]
    suite = Xml.fromstring(as_junit([finding]))  # noqa: S314 - our own text
    in_log = as_github([finding]).rpartition("::")[2]

    for text in (result["message"]["text"], str(suite[0][0].text), in_log):
        assert "did you mean color?" in text
        assert "in --set tls=true" in text
