"""`chartproof test`."""

from typing import Annotated

import typer

from chartproof.cli.options import CaseNames, ChartFolder

Update = Annotated[bool, typer.Option("--update", "-u", help="Update the snapshots.")]
Snapshots = Annotated[
    str | None,
    typer.Option(
        "--snapshots", metavar="FOLDER", help="Snapshot folder; default: tests/CHART/snapshots."
    ),
]
Workers = Annotated[
    str | None,
    typer.Option("--workers", metavar="N", help="Number of parallel processes (pytest-xdist)."),
]


def test(
    chart: ChartFolder,
    cases: CaseNames = None,
    update: Update = False,
    snapshots: Snapshots = None,
    workers: Workers = None,
) -> None:
    """Compare every case with its snapshots, as the pytest plugin does."""
    from chartproof.testing.snapshots.run import run

    raise typer.Exit(run(chart, cases or (), update=update, snapshots=snapshots, workers=workers))
