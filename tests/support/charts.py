"""The fixture charts, each named after what it tests."""

from pathlib import Path

import helm_python

from chartproof import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.config.file import load_cases

CHARTS = Path(__file__).parents[1] / "chartproof" / "fixtures"


def chart(name: str) -> Chart:
    """Load a fixture chart."""
    return Chart.load(CHARTS / name)


def rendering_cases(folder: Path) -> list[Case]:
    """Return a chart's cases, except those that are expected to fail."""
    return [case for case in load_cases(folder) if case.expected_failure is None]


def helm_create(folder: Path) -> None:
    """Write the chart that `helm create` makes."""
    folder.parent.mkdir(parents=True, exist_ok=True)
    helm_python.Chart.create(folder.name, folder.parent).close()
