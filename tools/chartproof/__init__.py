"""Lint, test, compare and publish Helm charts.

These names are the public API. Each is imported on first use, because every pytest run and
`chartproof --help` load this package.

The examples use the chart from `helm create shop`, with a schema and `ci/large-values.yaml`. In
them, `chart` is that chart and `release` is its default render, like the pytest plugin's fixtures.
"""

lazy from chartproof.chart.chart import Chart
lazy from chartproof.chart.config.cases import Case
lazy from chartproof.chart.helm.options import RenderOptions
lazy from chartproof.chart.rendering.manifest import Manifest, ManifestError
lazy from chartproof.chart.rendering.release import Release
lazy from chartproof.chart.rendering.render import TemplateError, ValuesError, render
lazy from chartproof.chart.values import load_values, merge
lazy from chartproof.errors import ChartproofError, InputError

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
