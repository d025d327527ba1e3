"""`chartproof test`."""

import shlex
from collections.abc import Iterable, Sequence
from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from chartproof.cli.options import CaseNames, ChangedSince, Charts, Jobs
from chartproof.errors import VALUES_FOLDER_HINT, InputError
from chartproof.terminal import echo, pluralize, sanitize
lazy from chartproof.cli.selection import select
lazy from chartproof.testing.snapshots.location import CHART
lazy from chartproof.testing.snapshots.report import color_of, failures, summary
lazy from chartproof.testing.snapshots.run import run

Update = Annotated[bool, typer.Option("--update", "-u", help="Update the snapshots.")]
Migrate = Annotated[
    bool, typer.Option("--migrate", help="Convert snapshots of 0.5.0, and accept no other change.")
]
Snapshots = Annotated[
    str | None,
    typer.Option(
        "--snapshots", metavar="FOLDER", help="Snapshot folder; default: tests/{chart}/snapshots."
    ),
]
# People try these options of `helm install`. They exist only so that the error can give advice.
HelmOptions = Annotated[
    list[str] | None, typer.Option("--values", "-f", "--repo", "--version", hidden=True)
]


def test(
    charts: Charts = None,
    cases: CaseNames = None,
    update: Update = False,
    migrate: Migrate = False,
    snapshots: Snapshots = None,
    changed_since: ChangedSince = None,
    jobs: Jobs = 1,
    helm_options: HelmOptions = None,
) -> None:
    """Compare every case with its snapshots, as the pytest plugin does."""
    if helm_options:
        raise InputError(
            "`chartproof test` has no option -f, --values, --repo or --version."
            " It tests each file values-NAME.yaml next to Chart.yaml",
            details=[VALUES_FOLDER_HINT],
        )

    selection = select(charts, changed_since, jobs)
    if snapshots and CHART not in snapshots and not selection.is_single:
        raise InputError(f"--snapshots {snapshots}: several charts need {CHART} in the folder")

    results = []
    outdated = []
    work = partial(run, cases=cases or (), update=update, migrate=migrate, snapshots=snapshots)
    for chart, chart_results in selection.run(work):
        results += chart_results
        for failed, lines in failures(chart_results):
            _print_failure(chart, failed, lines)
        if any(result.changes for result in chart_results):
            outdated.append(str(chart))

    if outdated:
        options = [f"--case={name}" for name in cases or ()]
        if snapshots:
            options.append(f"--snapshots={snapshots}")
        command = shlex.join(["chartproof", "test", *outdated, "--update", *options])
        echo(f"If the chart is right, run: {command}")

    for line in summary(results, len(selection.charts) - len(selection.errors)):
        echo(line)
    selection.finish(has_failed=any(result.failure for result in results))


def _print_failure(chart: Path, cases: Sequence[str], lines: Iterable[str]) -> None:
    heading = f"FAILED {chart}, {pluralize(len(cases), 'case')}: {', '.join(cases)}"
    typer.secho(sanitize(heading), bold=True)
    for line in lines:
        typer.secho(sanitize(line), fg=color_of(line))
    echo("")
