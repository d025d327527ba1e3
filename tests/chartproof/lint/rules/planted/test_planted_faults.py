"""Faults of wiring, planted one at a time into sound charts, are found where they are."""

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
FAULTS: list[tuple[str, Mapping[str, str]]] = [
    (chart, fault)
    for chart in CHARTS
    for fault in yamlio.load((HERE / f"{chart}.yaml").read_text())
]


def faults(rule: str, release: Release) -> list[Finding]:
    """Return what a rule finds wrong with a release, notes aside."""
    return [one for one in RULES[rule].findings(release) if one.severity is not Severity.NOTE]


@pytest.fixture(scope="module", params=CHARTS)
def sound(request: pytest.FixtureRequest) -> Release:
    return render(Chart.load(HERE / request.param), options=OPTIONS)


@pytest.mark.parametrize("rule", RULES)
def test_the_chart_is_sound_before_anything_is_planted(sound: Release, rule: str) -> None:
    assert faults(rule, sound) == []


@pytest.mark.parametrize(
    ("chart", "fault"), FAULTS, ids=lambda it: it if isinstance(it, str) else it["rule"]
)
def test_a_planted_fault_is_found(chart: str, fault: Mapping[str, str], tmp_path: Path) -> None:
    folder = shutil.copytree(HERE / chart, tmp_path / chart)
    file = folder / "templates" / fault["file"]
    text = file.read_text()
    assert text.count(fault["was"]) == 1
    file.write_text(text.replace(fault["was"], fault["is"]))
    release = render(Chart.load(folder), options=OPTIONS)
    assert fault["object"] in {finding.object for finding in faults(fault["rule"], release)}
