"""`chartproof package`."""

from pathlib import Path
from typing import Annotated

import typer

from chartproof.cli.options import ChartFolder
from chartproof.terminal import echo

Destination = Annotated[
    Path, typer.Option("--destination", "-d", metavar="FOLDER", help="Where to write the archive.")
]
Version = Annotated[
    str | None, typer.Option("--version", metavar="VERSION", help="Override version in Chart.yaml.")
]
AppVersion = Annotated[
    str | None,
    typer.Option("--app-version", metavar="VERSION", help="Override appVersion in Chart.yaml."),
]
AllowDirty = Annotated[bool, typer.Option("--allow-dirty", help="Include uncommitted changes.")]


def package(
    chart: ChartFolder,
    destination: Destination = Path(),
    version: Version = None,
    app_version: AppVersion = None,
    allow_dirty: AllowDirty = False,
) -> None:
    """Package a chart reproducibly: the same commit always gives the same archive."""
    from chartproof.publish.package import package as pack

    archive = pack(
        chart, destination, version=version, app_version=app_version, allow_dirty=allow_dirty
    )
    echo(f"{archive.path}\nsha256:{archive.digest}")
