"""Public API: the result of a render."""

from chartproof.chart.release import Release

__all__ = ["Release"]
