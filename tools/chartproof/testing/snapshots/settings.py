"""pytest's options, which name the charts to test and update their snapshots."""

import os
from pathlib import Path

import pytest

from chartproof.workspace import SETTINGS_FILE, is_chart

CHARTS = "chartproof_charts"
CASES = "ci"
CASE_FILES = (SETTINGS_FILE, "Chart.yaml")
"""The files outside ci/ that define cases. Defaults and environments go under Chart.yaml."""


def add_options(parser: pytest.Parser) -> None:
    """Declare the options."""
    parser.addoption("--chartproof-update", action="store_true", help="update charts' snapshots")
    parser.addini(CHARTS, "folders of the charts under test", type="paths", default=[])


def charts(config: pytest.Config) -> list[Path]:
    """Return the folders of the charts under test."""
    # pytest's own paths have no `..`, and must compare equal to these.
    return [Path(os.path.normpath(folder)) for folder in config.getini(CHARTS)]


def case_paths(chart: Path) -> list[Path]:
    """Return the folder and files that define a chart's cases. Raises UsageError."""
    if not is_chart(chart):
        raise pytest.UsageError(f"{CHARTS}: no chart in {chart}, it has no Chart.yaml")
    return [chart / name for name in (CASES, *CASE_FILES) if (chart / name).exists()]
