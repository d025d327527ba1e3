"""Public API: rendering a chart."""

from chartproof.chart.render import TemplateError, ValuesError, render

__all__ = ["TemplateError", "ValuesError", "render"]
