"""Public API: render options."""

from chartproof.chart.options import RenderOptions

__all__ = ["RenderOptions"]
