"""Lints a chart as if it had no waivers."""

from collections.abc import Sequence

from chartproof import Case, Chart
from chartproof.lint.findings import Finding
from chartproof.lint.run import DEFAULT_OPTIONS, LintOptions, run_checks


def lint(
    chart: Chart, cases: Sequence[Case], options: LintOptions = DEFAULT_OPTIONS
) -> list[Finding]:
    return run_checks(chart, cases, options).kept
