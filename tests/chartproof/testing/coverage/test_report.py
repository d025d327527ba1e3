"""Coverage reports as text, JSON and LCOV."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from chartproof.chart.config.cases import Case
from chartproof.testing.coverage import report
from chartproof.testing.coverage.coverage import Coverage
from chartproof.testing.coverage.measure import measure
from tests.support.inline import write_chart

FORMATS: dict[str, Callable[[Coverage], str]] = {
    "text": report.text,
    "json": lambda coverage: json.dumps(report.as_object(coverage)),
    "lcov": report.lcov,
}
NESTED = """\
{{ if .Values.a }}
a: 1

  {{ if .Values.b }}
b: 1
  {{ end }}
{{ end }}
c: 1
"""


def coverage_report(folder: Path, output: str, **templates: str) -> str:
    """Return a chart's coverage report for the case `a=1`, with its folder shown as `shop`."""
    files = {f"templates/{name}.yaml": text for name, text in templates.items()}
    coverage = measure(write_chart(folder, files), [Case("it", sets=("a=1",))])[folder]
    return FORMATS[output](coverage).replace(str(folder), "shop")


@pytest.mark.parametrize(
    ("template", "expected"),
    [
        (
            "{{ if .Values.a }}{{ end }}",
            "shop/templates/a.yaml:1: never false: if .Values.a\n\n"
            "shop/templates/a.yaml     1 of    2\nCounted 1 case.\n50.0 % of 2 branches\n",
        ),
        (
            "{{ range list 1 }}{{ end }}",
            "shop/templates/a.yaml     1 of    1\nCounted 1 case.\n100.0 % of 1 branches\n",
        ),
        ("a: 1\n", "no branches to cover\n"),
    ],
    ids=["some", "all", "none"],
)
def test_text_report_lists_missed_branches_then_totals(
    template: str, expected: str, tmp_path: Path
) -> None:
    assert coverage_report(tmp_path, "text", a=template) == expected


def test_text_report_only_counts_the_branches_inside_a_missed_one(tmp_path: Path) -> None:
    unreached = NESTED.replace(".Values.a", ".Values.off")
    missed, _ = coverage_report(tmp_path, "text", a=NESTED, b=unreached).split("\n\n")
    assert missed.splitlines() == [
        "shop/templates/a.yaml:4: never true: if .Values.b",
        "shop/templates/a.yaml:1: never false: if .Values.a",
        "shop/templates/b.yaml:1: never true: if .Values.off (and 2 inside)",
    ]


def test_percentage_is_rounded_down(tmp_path: Path) -> None:
    template = 2 * "{{ range list 1 }}{{ end }}" + "{{ with .Values.b }}{{ else }}{{ end }}"
    assert coverage_report(tmp_path, "text", a=template).endswith("\n75.0 % of 4 branches\n")
    template = "{{ range list 1 }}{{ end }}" + "{{ with .Values.b }}{{ else }}{{ end }}"
    assert coverage_report(tmp_path, "text", a=template).endswith("\n66.6 % of 3 branches\n")


def test_json_report_lists_each_branch_and_its_case(tmp_path: Path) -> None:
    output = json.loads(
        coverage_report(tmp_path, "json", a="{{ with .Values.a }}{{ end }}", b="b: 1")
    )
    assert output == {
        "chart": "shop",
        "branches": 2,
        "taken": 1,
        "cases": 1,
        "unittestCases": 0,
        "percent": 50.0,
        "files": {
            "shop/templates/a.yaml": [
                {
                    "line": 1,
                    "condition": "with .Values.a",
                    "missed": missed,
                    "takenBy": by,
                }
                for missed, by in (("always empty", "it"), ("never empty", None))
            ]
        },
    }


def test_lcov_line_is_hit_if_its_innermost_branch_is_taken(tmp_path: Path) -> None:
    assert coverage_report(tmp_path, "lcov", a=NESTED).splitlines() == [
        "SF:shop/templates/a.yaml",
        *("BRDA:1,0,0,1", "BRDA:4,0,0,0", "BRDA:4,0,1,1", "BRDA:1,0,1,0"),
        *("BRF:4", "BRH:2"),
        *("DA:1,1", "DA:2,1", "DA:4,1", "DA:5,0", "DA:6,1", "DA:7,1", "DA:8,1"),
        *("LF:7", "LH:6"),
        "end_of_record",
    ]


def test_lcov_has_a_record_for_each_template_with_branches(tmp_path: Path) -> None:
    output = coverage_report(tmp_path, "lcov", a="{{ if .Values.a }}{{ end }}", b="b: 1", c=NESTED)
    assert [line for line in output.splitlines() if line.startswith("SF:")] == [
        *("SF:shop/templates/a.yaml", "SF:shop/templates/c.yaml")
    ]
