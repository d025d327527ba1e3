"""Public API: loading and merging values."""

from chartproof.chart.values import load_values, merge

__all__ = ["load_values", "merge"]
