"""`chartproof docs`."""

from pathlib import Path
from typing import Annotated

import typer

from chartproof.cli.options import ChartFolder
from chartproof.terminal import say

Pages = Annotated[
    list[Path] | None,
    typer.Option("--page", metavar="FILE", help="Also update this page; may be repeated."),
]
Check = Annotated[
    bool, typer.Option("--check", help="Write nothing; fail with a diff if out of date.")
]
Strict = Annotated[bool, typer.Option("--strict", help="Also fail on undocumented values.")]


def docs(
    chart: ChartFolder,
    pages: Pages = None,
    check: Check = False,
    strict: Strict = False,
) -> None:
    """Update README.md and values.schema.json from the comments in values.yaml."""
    import shlex

    from chartproof.docs.tables import document

    made = document(chart, pages or ())
    for warning in made.warnings:
        say(f"warning: {warning}", err=True)
    for edit in made.edits:
        if check:
            say(edit.difference(), nl=False)
        else:
            edit.write()
            say(edit.file)
    if check and made.edits:
        options = [word for page in pages or () for word in ("--page", str(page))]
        command = shlex.join(["chartproof", "docs", str(chart), *options])
        say(f"the docs are out of date; run: {command}", err=True)
        raise typer.Exit(1)
    if not made.edits:
        say(f"{chart}: {len(made.values)} values, docs up to date")
    if strict and made.warnings:
        raise typer.Exit(1)
