"""Mistakes, planted one at a time into valid charts, are reported on the right object."""

import shutil
from collections.abc import Mapping
from pathlib import Path

import pytest

from chartproof import Chart, yamlio
from chartproof.chart.findings import Finding, Severity
from chartproof.chart.options import RenderOptions
from chartproof.chart.release import Release
from chartproof.chart.render import render
from chartproof.lint.rules import RULES

HERE = Path(__file__).parent
OPTIONS = RenderOptions(release="prod", namespace="sales")
CHARTS = ("shop", "clinic")
MISTAKES: list[tuple[str, Mapping[str, str]]] = [
    (chart, mistake)
    for chart in CHARTS
    for mistake in yamlio.load((HERE / f"{chart}.yaml").read_text())
]


def errors_and_warnings(rule: str, release: Release) -> list[Finding]:
    """Return a rule's findings, without notes."""
    return [
        finding
        for finding in RULES[rule].findings(release)
        if finding.severity is not Severity.NOTE
    ]


@pytest.fixture(scope="module", params=CHARTS)
def valid_release(request: pytest.FixtureRequest) -> Release:
    return render(Chart.load(HERE / request.param), options=OPTIONS)


@pytest.mark.parametrize("rule", RULES)
def test_unmodified_chart_has_no_errors_or_warnings(valid_release: Release, rule: str) -> None:
    assert errors_and_warnings(rule, valid_release) == []


@pytest.mark.parametrize(
    ("chart", "mistake"), MISTAKES, ids=lambda it: it if isinstance(it, str) else it["rule"]
)
@pytest.mark.slow
def test_planted_mistake_is_reported_on_its_object(
    chart: str, mistake: Mapping[str, str], tmp_path: Path
) -> None:
    folder = shutil.copytree(HERE / chart, tmp_path / chart)
    file = folder / "templates" / mistake["file"]
    text = file.read_text()
    assert text.count(mistake["was"]) == 1
    file.write_text(text.replace(mistake["was"], mistake["is"]))
    release = render(Chart.load(folder), options=OPTIONS)
    assert mistake["object"] in {
        finding.object for finding in errors_and_warnings(mistake["rule"], release)
    }
