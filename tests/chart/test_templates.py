"""Rendering is repeatable, apart from what the chart generates."""

from __future__ import annotations

from pathlib import Path

import pytest

from chartproof import Chart
from chartproof import render as render_chart
from chartproof.chart.masks import masked
from tests.support.charts import rendering_cases

CHART = Path(__file__).parents[2] / "chart"


@pytest.mark.slow
def test_two_renders_differ_only_in_masked_fields(chart: Chart) -> None:
    for case in rendering_cases(CHART):
        first, second = (
            [
                masked(each, case.masks)
                for each in render_chart(chart, case.values, case.options).manifests
            ]
            for _ in range(2)
        )
        assert first == second
