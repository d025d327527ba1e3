"""Runs a lint rule on its fixture charts."""

from chartproof.chart.config.cases import Case
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.render import render
from chartproof.lint.findings import Finding
from chartproof.lint.rules import RULES
from chartproof.lint.values.context import LintContext
from tests.support.charts import chart


def found(
    rule: str,
    name: str,
    values: dict[str, object] | None = None,
    options: RenderOptions | None = None,
) -> list[Finding]:
    """Return a rule's findings in a fixture chart, sorted by line."""
    tried = chart(f"rules/{name}")
    found = list(RULES[rule].findings(render(tried, values, options)))
    found += RULES[rule].findings_of_chart(LintContext(tried, [Case("defaults"), *tried.cases()]))
    assert {finding.severity for finding in found} <= set(RULES[rule].severities)
    return sorted(found, key=lambda finding: finding.line or 0)


def location_of(finding: Finding) -> tuple[int | None, str, str]:
    """Return the line, the object without its release prefix, and the field."""
    return finding.line, finding.object.replace("release-name-", ""), finding.field
