"""Values with which a pod can't start are refused, and their harmless twins are accepted."""

from __future__ import annotations

from typing import Any

import pytest

from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

LIMIT = "broker.resources.limits.memory"
each_section = pytest.mark.parametrize("section", ["broker", "consumer", "workerDefaults"])
each_list = pytest.mark.parametrize("key", ["extraInitContainers", "extraContainers"])


@pytest.mark.parametrize("limit", ["70Mi", "128Mi", "192Mi", "256M"])
@pytest.mark.parametrize("watermark", ["60%", "65Mi"])
def test_broker_limit_below_256mi_is_refused_and_the_advised_size_passes(
    render_with: Render, limit: str, watermark: str
) -> None:
    sets = f"broker.memoryWatermark={watermark}"

    (refusal,) = refusals(render_with, sets, f"{LIMIT}={limit}")

    assert refusal.startswith(f"{LIMIT} is {limit}")
    assert "1Gi" in refusal
    assert render_with(sets, f"{LIMIT}=1Gi").manifests


@pytest.mark.parametrize("sets", [f"{LIMIT}=256Mi", f"{LIMIT}=null,broker.memoryWatermark=128Mi"])
def test_broker_with_256mi_or_without_a_limit_is_accepted(render_with: Render, sets: str) -> None:
    assert render_with(sets).manifests
