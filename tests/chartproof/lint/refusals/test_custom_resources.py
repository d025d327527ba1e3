"""Where lint finds CRDs, and what it says about kinds without one."""

from pathlib import Path

import pytest

from chartproof.chart.rendering.render import render
from chartproof.lint.rules import RULES
from tests.chartproof.lint.refusals.verdicts import WIDGETS
from tests.support.command_line import Run, runner
from tests.support.inline import messages, write_chart

RULE = RULES["custom-resource-fits-its-crd"]
CRD = WIDGETS.read_text()
WIDGET = "apiVersion: verdicts.example.com/v1\nkind: Widget\nmetadata: {name: a}\nspec:\n"
SUBCHART = {"charts/sub/Chart.yaml": "{apiVersion: v2, name: sub, version: 1.0.0}"}
UNCHECKED = "Not checked without a CRD (use --crds): Widget.verdicts.example.com"


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Return a function that lints a chart with a Widget but no CRD for it."""
    write_chart(tmp_path / "chart", {"templates/a.yaml": f"{WIDGET}  size: 10\n"})
    return runner(monkeypatch, capsys, "lint", str(tmp_path / "chart"))


@pytest.mark.parametrize("folder", ["crds", "templates", "charts/sub/crds", "charts/sub/templates"])
def test_wrong_type_and_unknown_field_are_errors_wherever_the_crd_is(
    tmp_path: Path, folder: str
) -> None:
    widget = f"{WIDGET}  size: secret\n  colr: red\n"
    files = {**SUBCHART, f"{folder}/crd.yaml": CRD, "templates/a.yaml": widget}
    findings = RULE.findings(render(write_chart(tmp_path, files)))
    assert [(finding.line, finding.message, finding.hint) for finding in findings] == [
        (6, "unknown field 'colr'", "color"),
        (5, "spec.size is a string where integer is expected", None),
    ]


@pytest.mark.parametrize(
    "schema",
    [
        "{$ref: 'file:///dev/zero'}",
        "{type: string, pattern: '('}",
        "{type: string, pattern: '^(a+)+b$|c'}",
        "{properties: 1, required: 2, enum: 3, anyOf: [4], maxLength: a}",
    ],
)
def test_hostile_crd_neither_hangs_nor_reads_a_file(tmp_path: Path, schema: str) -> None:
    crd = CRD.replace("{x-kubernetes-int-or-string: true}", schema)
    files = {"crds/a.yaml": crd, "templates/a.yaml": f"{WIDGET}  size: 1\n  port: {'a' * 99}c"}
    assert messages(list(RULE.findings(render(write_chart(tmp_path, files))))) == []


def test_summary_names_kinds_without_a_crd(run: Run) -> None:
    ended = run()
    assert ended.code == 0
    assert UNCHECKED in ended.out


def test_crds_option_checks_the_kind_against_the_given_crd(run: Run, tmp_path: Path) -> None:
    file = tmp_path / "crds" / "nested" / "widgets.yml"
    file.parent.mkdir(parents=True)
    file.write_text(f"kind: Other\n---\n{CRD}")
    strict = run("--crds", tmp_path / "crds")
    assert strict.code == 1
    assert "a.yaml:5: error: spec.size must be at most 9" in strict.out
    assert UNCHECKED not in strict.out
    file.write_text(CRD.replace("maximum: 9", "maximum: 10"))
    assert run("--crds", tmp_path / "crds").code == 0


@pytest.mark.parametrize(("name", "problem"), [("gone", "no such"), ("chart", "found no")])
def test_crds_option_without_crds_is_a_usage_error(
    run: Run, tmp_path: Path, name: str, problem: str
) -> None:
    ended = run("--crds", WIDGETS, "--crds", tmp_path / name)
    assert ended.code == 2
    assert problem in ended.err
