"""`chartproof test`."""

from argparse import SUPPRESS, ArgumentParser, Namespace
from collections.abc import Iterable, Sequence
from functools import partial
from pathlib import Path
lazy import shlex

from chartproof.cli import options
from chartproof.errors import VALUES_FOLDER_HINT, InputError
from chartproof.terminal import echo, pluralize
lazy from chartproof.cli.selection import select
lazy from chartproof.testing.snapshots.location import CHART
lazy from chartproof.testing.snapshots.report import color_of, failures, summary
lazy from chartproof.testing.snapshots.run import run


def add_arguments(parser: ArgumentParser) -> None:
    add = parser.add_argument
    options.add_charts(parser)
    options.add_cases(parser)
    add("-u", "--update", action="store_true", help="Update the snapshots.")
    migrate = "Convert snapshots of 0.5.0, and accept no other change."
    add("--migrate", action="store_true", help=migrate)
    add("--snapshots", metavar="FOLDER", help="Snapshot folder; default: tests/{chart}/snapshots.")
    options.add_changed_since(parser)
    options.add_jobs(parser, default=1)
    # People try these options of `helm install`. They exist only so that the error can give advice.
    add("-f", "--values", "--repo", "--version", dest="helm_option", help=SUPPRESS)


def test(arguments: Namespace) -> None:
    """Compare every case with its snapshots, as the pytest plugin does."""
    if arguments.helm_option is not None:
        raise InputError(
            "`chartproof test` has no option -f, --values, --repo or --version."
            " It tests each file values-NAME.yaml next to Chart.yaml",
            details=[VALUES_FOLDER_HINT],
        )

    cases, snapshots = arguments.case, arguments.snapshots
    selection = select(arguments.charts, arguments.changed_since, arguments.jobs)
    if snapshots and CHART not in snapshots and not selection.is_single:
        raise InputError(f"--snapshots {snapshots}: several charts need {CHART} in the folder")

    results = []
    outdated = []
    work = partial(
        run, cases=cases, update=arguments.update, migrate=arguments.migrate, snapshots=snapshots
    )
    for chart, chart_results in selection.run(work):
        results += chart_results
        for failed, lines in failures(chart_results):
            _print_failure(chart, failed, lines)
        if any(result.changes for result in chart_results):
            outdated.append(str(chart))

    if outdated:
        repeated = [f"--case={name}" for name in cases]
        if snapshots:
            repeated.append(f"--snapshots={snapshots}")
        command = shlex.join(["chartproof", "test", *outdated, "--update", *repeated])
        echo(f"If the chart is right, run: {command}")

    for line in summary(results, len(selection.charts) - len(selection.errors)):
        echo(line)
    selection.finish(has_failed=any(result.failure for result in results))


def _print_failure(chart: Path, cases: Sequence[str], lines: Iterable[str]) -> None:
    heading = f"FAILED {chart}, {pluralize(len(cases), 'case')}: {', '.join(cases)}"
    echo(heading, style="bold")
    for line in lines:
        echo(line, style=color_of(line))
    echo("")
