"""The charts that pytest's settings name, and the files that define their cases."""

import os
from pathlib import Path

import pytest

from chartproof.workspace import SETTINGS_FILE, is_chart

CHARTS = "chartproof_charts"
CASES = "ci"
CASE_FILES = (SETTINGS_FILE, "Chart.yaml")
"""The files outside ci/ that define cases. Defaults and environments go under Chart.yaml."""


def charts(config: pytest.Config) -> list[Path]:
    """Return the folders of the charts under test."""
    # pytest's own paths have no `..`, and must compare equal to these.
    return [Path(os.path.normpath(folder)) for folder in config.getini(CHARTS)]


def case_paths(chart: Path) -> list[Path]:
    """Return the folder and files that define a chart's cases. Raises UsageError."""
    if not is_chart(chart):
        raise pytest.UsageError(f"{CHARTS}: no chart in {chart}, it has no Chart.yaml")
    return [chart / name for name in (CASES, *CASE_FILES) if (chart / name).exists()]
