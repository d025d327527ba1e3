"""`chartproof coverage`."""

from enum import StrEnum
from typing import Annotated

import typer

from chartproof.cli.options import CaseNames, Chart
from chartproof.terminal import say


class Format(StrEnum):
    TEXT = "text"
    JSON = "json"
    LCOV = "lcov"


Output = Annotated[Format, typer.Option("--output", "-o", help="Report format.")]
FailUnder = Annotated[
    float,
    typer.Option(
        "--fail-under", metavar="PERCENT", min=0, max=100, help="Exit with 1 if coverage is lower."
    ),
]


def coverage(
    chart: Chart,
    cases: CaseNames = None,
    output: Output = Format.TEXT,
    fail_under: FailUnder = 0,
) -> None:
    """Show the template branches that neither the defaults nor any case covers."""
    from chartproof.chart.cases import Case
    from chartproof.chart.chart import Chart as Loaded
    from chartproof.chart.unittest_suites import find_case, suite_cases
    from chartproof.testing.coverage import measure
    from chartproof.testing.coverage.report import FORMATS

    loaded = Loaded.load(chart)
    named = [find_case(chart, name) for name in cases or ()]
    measured = measure(loaded, named or [Case("defaults"), *loaded.cases(), *suite_cases(chart)])
    say(FORMATS[output](measured), nl=False)
    if measured.percent < fail_under:
        say(f"coverage is below --fail-under {fail_under:g}", err=True)
        raise typer.Exit(1)
