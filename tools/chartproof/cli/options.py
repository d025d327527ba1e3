"""The options that several commands share."""

import csv
from pathlib import Path
from typing import Annotated

import typer


def _split_files(options: list[Path] | None) -> list[Path]:
    """Parse `--values` like Helm: comma-separated files, and `-` for standard input."""
    names = (name for row in csv.reader(map(str, options or ())) for name in row)
    return [Path("/dev/stdin" if name == "-" else name) for name in names]


Chart = Annotated[Path, typer.Argument(metavar="CHART", help="The chart's folder or .tgz.")]
ChartFolder = Annotated[Path, typer.Argument(metavar="CHART", help="The chart's folder.")]
Charts = Annotated[
    list[Path] | None,
    typer.Argument(
        metavar="[CHART]...",
        help="Charts, or folders to search for charts; default: the current folder.",
    ),
]
ChangedSince = Annotated[
    str | None,
    typer.Option(
        "--changed-since",
        metavar="REVISION",
        help="Only the charts that changed since this git revision, and their dependents.",
    ),
]
Jobs = Annotated[
    int | None,
    typer.Option("--jobs", "-j", metavar="N", min=1, help="How many charts to work on at once."),
]
CaseNames = Annotated[
    list[str] | None,
    typer.Option("--case", metavar="CASE", help="Only this case; may be repeated."),
]
Files = Annotated[
    list[Path] | None,
    typer.Option(
        "--values",
        "-f",
        metavar="FILE",
        callback=_split_files,
        help="Comma-separated values files, or - for standard input; may be repeated.",
    ),
]
Sets = Annotated[
    list[str] | None,
    typer.Option("--set", metavar="KEY=VALUE", help="Set a value; may be repeated."),
]
SetStrings = Annotated[
    list[str] | None,
    typer.Option("--set-string", metavar="KEY=VALUE", help="Set a value as a string."),
]
SetFiles = Annotated[
    list[str] | None,
    typer.Option("--set-file", metavar="KEY=FILE", help="Set a value from a file."),
]
PlainHttp = Annotated[bool, typer.Option("--plain-http", help="Use HTTP for the registry.")]
Release = Annotated[str, typer.Option("--release", help="The release's name.")]
Namespace = Annotated[str, typer.Option("--namespace", "-n", help="The release's namespace.")]
