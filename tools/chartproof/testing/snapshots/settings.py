"""The pytest ini options: which charts to test, and where their snapshots are."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from chartproof.chart.config import FILE

if TYPE_CHECKING:
    from chartproof.chart.cases import Case

CHARTS, SNAPSHOTS = "chartproof_charts", "chartproof_snapshots"
CHARTS_NAME = "{chart}"
CASES = "ci"
TEST = "snapshot"
UPDATE_COMMAND = "CHARTPROOF_UPDATE_COMMAND"
"""Set by `chartproof test`: its users may have no pytest settings, so `pytest` would not work."""


def add_options(parser: pytest.Parser) -> None:
    """Declare the options."""
    parser.addini(CHARTS, "folders of the charts under test", type="paths", default=[])
    parser.addini(
        SNAPSHOTS,
        f"folder of a chart's snapshots; {CHARTS_NAME} stands for the name of the chart's folder",
        default=f"tests/{CHARTS_NAME}/snapshots",
    )


def charts(config: pytest.Config) -> list[Path]:
    """Return the folders of the charts under test."""
    folders: list[Path] = config.getini(CHARTS)
    return folders


def snapshots(config: pytest.Config, chart: Path) -> Path:
    """Return a chart's snapshot folder, which has a subfolder per case."""
    pattern: str = config.getini(SNAPSHOTS)
    return config.rootpath / pattern.replace(CHARTS_NAME, chart.name)


def check(config: pytest.Config) -> None:
    """Raise UsageError if two charts would share a snapshot folder."""
    owners: dict[Path, Path] = {}
    for chart in charts(config):
        folder = snapshots(config, chart)
        owner = owners.setdefault(folder, chart)
        if owner != chart:
            raise pytest.UsageError(f"{SNAPSHOTS}: {owner} and {chart} would share {folder}")


def case_paths(chart: Path) -> list[Path]:
    """Return a chart's ci/ and chartproof.yaml. Raises UsageError if it has no cases."""
    if not (chart / "Chart.yaml").is_file():
        raise pytest.UsageError(f"{CHARTS}: no chart in {chart}, it has no Chart.yaml")
    paths = [path for path in (chart / CASES, chart / FILE) if path.exists()]
    if not paths or (not (chart / FILE).exists() and not any(paths[0].glob("*-values.yaml"))):
        raise pytest.UsageError(
            f"{CHARTS}: {chart} has no case to test; create"
            f" {chart / CASES}/default-values.yaml (leave it empty to test the defaults)"
        )
    return paths


def test_name(case: Case) -> str:
    """Return a case's test name, which is `snapshot` if the file name identifies the case."""
    is_all = case.home is not None and case.home.name == f"{case.name}-values.yaml"
    return TEST if is_all else case.name
