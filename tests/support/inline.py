"""Inline charts, for tests too small to need a fixture chart."""

from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from chartproof import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.render import render
from chartproof.lint.findings import Finding
from chartproof.lint.rules import RULES
from chartproof.lint.values.context import LintContext

CHART_YAML = "apiVersion: v2\nname: shop\nversion: 1.0.0\n"


def write_chart(folder: Path, files: Mapping[str, str]) -> Chart:
    """Write these files as a chart, adding a Chart.yaml if it is missing."""
    for name, text in {"Chart.yaml": CHART_YAML, **files}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return Chart.load(folder)


def found_in(
    rule: str, template: str, options: RenderOptions | None = None, *, values: str = ""
) -> list[Finding]:
    """Return a rule's findings for a template rendered with these values."""
    with TemporaryDirectory() as folder:
        files = {"templates/all.yaml": template, "values.yaml": values}
        chart = write_chart(Path(folder), files)
        return list(RULES[rule].findings(render(chart, {}, options)))


def found_with(rule: str, chart: Chart, *cases: dict[str, Any]) -> list[Finding]:
    """Return a rule's findings for a chart, over these cases' values or else its defaults."""
    tried = [Case(f"case-{number}", inline=values) for number, values in enumerate(cases)]
    return list(RULES[rule].findings_of_chart(LintContext(chart, tried or [Case("defaults")])))


def messages(findings: Sequence[Finding]) -> list[str]:
    """Return the findings' messages."""
    return [finding.message for finding in findings]
