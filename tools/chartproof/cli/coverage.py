"""`chartproof coverage`."""

from collections.abc import Mapping, Sequence
from enum import StrEnum
from functools import partial
from pathlib import Path
from typing import Annotated
lazy import json

import typer

from chartproof.cli.options import CaseNames, ChangedSince, Charts, Jobs
from chartproof.terminal import echo
lazy from chartproof.chart.chart import Chart
lazy from chartproof.chart.config.file import all_cases
lazy from chartproof.chart.config.unittest_suites import find_case, suite_cases
lazy from chartproof.cli.selection import select
lazy from chartproof.testing.coverage import Coverage, measure, report
lazy from chartproof.testing.coverage.report import totals_by_chart


class Format(StrEnum):
    TEXT = "text"
    JSON = "json"
    LCOV = "lcov"


Output = Annotated[
    Format,
    typer.Option(
        "--output",
        "-o",
        metavar="FORMAT",
        help="Print text, json with every branch, or lcov: a tracefile for genhtml or Codecov.",
    ),
]
FailUnder = Annotated[
    float,
    typer.Option(
        "--fail-under", metavar="PERCENT", min=0, max=100, help="Exit with 1 if a chart has less."
    ),
]


def coverage(
    charts: Charts = None,
    cases: CaseNames = None,
    output: Output = Format.TEXT,
    fail_under: FailUnder = 0,
    changed_since: ChangedSince = None,
    jobs: Jobs = None,
) -> None:
    """Show the template branches that neither the defaults nor any case covers."""
    selection = select(charts, changed_since, jobs)

    coverages: dict[Path, Coverage] = {}
    for _, measured in selection.run(partial(_measure, cases or (), selection.libraries)):
        for chart, result in measured.items():
            coverages[chart] = coverages.get(chart, result).merged(result)

    if changed_since and output is Format.TEXT:
        _print_totals(coverages)
    else:
        echo(_format(coverages, output, is_single=selection.is_single), nl=False)

    below = [str(chart) for chart, result in coverages.items() if result.percent < fail_under]
    if below:
        where = "" if selection.is_single else f" in {', '.join(below)}"
        echo(f"coverage is below --fail-under {fail_under:g}{where}", err=True)
    selection.finish(has_failed=bool(below))


def _measure(names: Sequence[str], libraries: Sequence[Path], path: Path) -> dict[Path, Coverage]:
    chart = Chart.load(path)
    cases = [find_case(path, name) for name in names]
    if not cases:
        cases = [*all_cases(path), *suite_cases(path)]
    return measure(chart, cases, libraries)


def _print_totals(coverages: Mapping[Path, Coverage]) -> None:
    """Print only each chart's totals, for --changed-since.

    Most missed branches are older than the pull request, and `diff` already names the changed lines
    that no case reaches.
    """
    echo(totals_by_chart({str(chart): result for chart, result in coverages.items()}), nl=False)
    if any(result.missing for result in coverages.values()):
        echo("To list the missed branches, leave out --changed-since.")


def _format(coverages: Mapping[Path, Coverage], output: Format, *, is_single: bool) -> str:
    if output is Format.LCOV:
        return "".join(map(report.lcov, coverages.values()))
    if output is Format.JSON:
        objects = [*map(report.as_object, coverages.values())]
        return json.dumps(objects[0] if is_single else objects, indent=2) + "\n"
    if is_single:
        return report.text(*coverages.values())
    return report.text_by_chart({str(chart): result for chart, result in coverages.items()})
