"""Lint, test, compare and publish Helm charts.

These names are the public API. Each is imported on first use, because every pytest run and
`chartproof --help` load this package.

The examples use the chart from `helm create shop`, with a schema and `ci/large-values.yaml`. In
them, `chart` is that chart and `release` is its default render, like the pytest plugin's fixtures.
"""

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from chartproof.chart.chart import Chart
    from chartproof.chart.config.cases import Case
    from chartproof.chart.helm.options import RenderOptions
    from chartproof.chart.rendering.manifest import Manifest, ManifestError
    from chartproof.chart.rendering.release import Release
    from chartproof.chart.rendering.render import TemplateError, ValuesError, render
    from chartproof.chart.values import load_values, merge
    from chartproof.errors import ChartproofError, InputError

__all__ = [
    "Case",
    "Chart",
    "ChartproofError",
    "InputError",
    "Manifest",
    "ManifestError",
    "Release",
    "RenderOptions",
    "TemplateError",
    "ValuesError",
    "load_values",
    "merge",
    "render",
]

_MODULES = {
    "Case": "chart.config.cases",
    "Chart": "chart.chart",
    "ChartproofError": "errors",
    "InputError": "errors",
    "Manifest": "chart.rendering.manifest",
    "ManifestError": "chart.rendering.manifest",
    "Release": "chart.rendering.release",
    "RenderOptions": "chart.helm.options",
    "TemplateError": "chart.rendering.render",
    "ValuesError": "chart.rendering.render",
    "load_values": "chart.values",
    "merge": "chart.values",
    "render": "chart.rendering.render",
}

if not TYPE_CHECKING:  # Hidden from mypy, which would otherwise accept any attribute.

    def __getattr__(name: str) -> Any:
        if name not in _MODULES:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module(f"{__name__}.{_MODULES[name]}"), name)
