"""`chartproof docs`."""

import shlex
from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from chartproof.cli.options import ChangedSince, Charts, Jobs
from chartproof.errors import InputError
from chartproof.terminal import echo, pluralize

Pages = Annotated[
    list[Path] | None,
    typer.Option("--page", metavar="FILE", help="Also update this page; may be repeated."),
]
Check = Annotated[
    bool, typer.Option("--check", help="Write nothing; fail with a diff if out of date.")
]
Strict = Annotated[bool, typer.Option("--strict", help="Also fail on undocumented values.")]


def docs(
    charts: Charts = None,
    pages: Pages = None,
    check: Check = False,
    strict: Strict = False,
    changed_since: ChangedSince = None,
    jobs: Jobs = None,
) -> None:
    """Update README.md and values.schema.json from the comments in values.yaml.

    A search skips the charts whose README has no table yet. Name a chart to add one.
    """
    from chartproof.cli.selection import select
    from chartproof.docs import document, uses_tables

    selection = select(charts, changed_since, jobs, renders=False)
    if pages and not selection.is_single:
        raise InputError("--page: expected one chart, found several; name the page's chart")

    found = selection.charts
    selection.charts = [chart for chart in found if chart in (charts or ()) or uses_tables(chart)]

    outdated, has_warnings = [], False
    for chart, documentation in selection.run(partial(document, pages=pages or ())):
        for warning in documentation.warnings:
            echo(f"warning: {warning}", err=True)
            has_warnings = True

        for edit in documentation.edits:
            if check:
                echo(edit.difference(), nl=False)
            else:
                edit.write()
                echo(edit.file)

        if not documentation.edits:
            echo(f"{chart}: {len(documentation.values)} values, docs up to date")
        elif check:
            outdated.append(str(chart))

    if skipped := len(found) - len(selection.charts):
        echo(f"skipped {pluralize(skipped, 'chart')} without a table; name a chart to add one")
    if outdated:
        options = [word for page in pages or () for word in ("--page", str(page))]
        command = shlex.join(["chartproof", "docs", *outdated, *options])
        echo(f"the docs are out of date; run: {command}", err=True)

    selection.finish(has_failed=bool(outdated) or (strict and has_warnings))
