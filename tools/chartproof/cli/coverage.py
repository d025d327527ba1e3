"""`chartproof coverage`."""

from argparse import ArgumentParser, Namespace
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
lazy import json

from chartproof.cli import options
from chartproof.cli.parsing import between
from chartproof.terminal import echo
lazy from chartproof.chart.chart import Chart
lazy from chartproof.chart.config.file import all_cases
lazy from chartproof.chart.config.unittest_suites import find_case, suite_cases
lazy from chartproof.cli.selection import select
lazy from chartproof.testing.coverage import report
lazy from chartproof.testing.coverage.coverage import Coverage
lazy from chartproof.testing.coverage.measure import measure


def add_arguments(parser: ArgumentParser) -> None:
    options.add_charts(parser)
    options.add_cases(parser)
    formats = "Print text (the default), json with every branch, or lcov for genhtml or Codecov."
    options.add_output(parser, "json", "lcov", text=formats)
    parser.add_argument(
        "--fail-under",
        type=between(0, 100, float),
        default=0,
        metavar="PERCENT",
        help="Exit with 1 if a chart has less.",
    )
    options.add_changed_since(parser)
    options.add_jobs(parser)


def coverage(arguments: Namespace) -> None:
    """Show the template branches that neither the defaults nor any case covers."""
    output, fail_under = arguments.output, arguments.fail_under
    selection = select(arguments.charts, arguments.changed_since, arguments.jobs)

    coverages: dict[Path, Coverage] = {}
    for _, measured in selection.run(partial(_measure, arguments.case, selection.libraries)):
        for chart, result in measured.items():
            coverages[chart] = coverages.get(chart, result).merged(result)

    if arguments.changed_since and output == "text":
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
    echo(report.totals_by_chart({str(chart): it for chart, it in coverages.items()}), nl=False)
    if any(result.missing for result in coverages.values()):
        echo("To list the missed branches, leave out --changed-since.")


def _format(coverages: Mapping[Path, Coverage], output: str, *, is_single: bool) -> str:
    if output == "lcov":
        return "".join(map(report.lcov, coverages.values()))
    if output == "json":
        objects = [*map(report.as_object, coverages.values())]
        return json.dumps(objects[0] if is_single else objects, indent=2) + "\n"
    if is_single:
        return report.text(*coverages.values())
    return report.text_by_chart({str(chart): result for chart, result in coverages.items()})
