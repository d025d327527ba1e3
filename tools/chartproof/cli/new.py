"""`chartproof new`."""

import shlex
from pathlib import Path
from typing import Annotated

import typer

from chartproof.terminal import echo

Name = Annotated[
    Path, typer.Argument(metavar="NAME", help="The chart's name, or a path that ends in it.")
]


def new(name: Name) -> None:
    """Create a chart with cases, a schema, snapshots, tests and CI that passes every check."""
    from chartproof.cli.scaffold import create

    for file in create(name):
        echo(file)

    if "file://" in (name / "requirements.txt").read_text("utf-8"):
        echo(
            "\nrequirements.txt:2 installs chartproof from a local path, which CI cannot reach."
            "\nBefore you push, replace the path with git+https://HOST/OWNER/REPO@TAG."
        )
    echo(f"\nNext: cd {shlex.quote(str(name))}, chartproof lint chart, chartproof test chart")
