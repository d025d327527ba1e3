"""`chartproof new`."""

import shlex
from pathlib import Path
from typing import Annotated

import typer

from chartproof.terminal import say

Name = Annotated[
    Path, typer.Argument(metavar="NAME", help="The chart's name, or a path that ends in it.")
]
FromWorkloads = Annotated[
    bool,
    typer.Option(
        "--from-workloads",
        help="Include workers: any number of scalable Deployments without a Service.",
    ),
]


def new(name: Name, from_workloads: FromWorkloads = False) -> None:
    """Create a chart with cases, a schema, snapshots, tests and CI that passes every check."""
    from chartproof.cli.scaffold import Kind, create

    for file in create(name, Kind.WORKERS if from_workloads else Kind.WEB):
        say(file)
    if "file://" in (name / "requirements.txt").read_text("utf-8"):
        say(
            "\nrequirements.txt:2 installs chartproof from a local path, which CI cannot reach."
            "\nBefore you push, replace the path with git+https://HOST/OWNER/REPO@TAG."
        )
    say(f"\nNext: cd {shlex.quote(str(name))}, chartproof lint chart, chartproof test chart")
