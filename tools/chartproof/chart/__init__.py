"""Charts, cases, values and rendering.

`Chart` is imported lazily, because `chartproof --help` and every pytest run load this package.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from chartproof.chart.chart import Chart

__all__ = ["Chart"]


def __getattr__(name: str) -> Any:
    if name != "Chart":
        raise AttributeError(name)
    from chartproof.chart.chart import Chart

    return Chart
