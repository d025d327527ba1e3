"""`chartproof diff`."""

from enum import StrEnum
from typing import Annotated

import typer

from chartproof.cli.options import CaseNames, Files, PlainHttp, Sets
from chartproof.terminal import say


class Report(StrEnum):
    TEXT = "text"
    JSON = "json"
    MARKDOWN = "markdown"


Old = Annotated[str, typer.Argument(help="The currently installed chart.", show_default=False)]
New = Annotated[str, typer.Argument(help="The chart to upgrade to.", show_default=False)]
Repo = Annotated[
    str | None,
    typer.Option("--repo", metavar="URL", help="The repository of a chart given as NAME@VERSION."),
]
Version = Annotated[
    str | None,
    typer.Option("--version", metavar="VERSION", help="Version of OLD, if its reference has none."),
]
Username = Annotated[str | None, typer.Option("--username", help="Repository username.")]
Password = Annotated[str | None, typer.Option("--password", help="Repository password.")]
Output = Annotated[Report, typer.Option("--output", "-o", help="Report format.")]
Strict = Annotated[bool, typer.Option("--strict", help="Fail if NEW's version bump is too small.")]


def diff(
    old: Old,
    new: New,
    cases: CaseNames = None,
    files: Files = None,
    sets: Sets = None,
    repo: Repo = None,
    version: Version = None,
    plain_http: PlainHttp = False,
    username: Username = None,
    password: Password = None,
    output: Output = Report.TEXT,
    strict: Strict = False,
) -> None:
    """Show what an upgrade does to a running release, and which version bump it needs.

    OLD and NEW are a folder, an archive, REVISION:PATH, git:REVISION, oci://..., a URL, or
    NAME@VERSION with --repo.
    """
    from chartproof.diff import Wanted, compare_charts
    from chartproof.diff.reference import Source, both
    from chartproof.diff.reports import json_of, markdown_of, print_verdict

    source = Source(repo, version, plain_http, username, password)
    with both(old, new, source) as (before, after):
        verdict = compare_charts(before, after, Wanted(cases or (), files or (), sets or ()))
        if output is Report.TEXT:
            print_verdict(verdict)
        else:
            write = json_of if output is Report.JSON else markdown_of
            say(write(verdict), nl=output is Report.JSON)
    if strict and not verdict.is_bump_enough:
        raise typer.Exit(1)
