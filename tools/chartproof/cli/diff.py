"""`chartproof diff`."""

from enum import StrEnum
from typing import Annotated

import typer

from chartproof import progress
from chartproof.cli.options import CaseNames, ChangedSince, Files, Jobs, PlainHttp, Sets
lazy from chartproof.cli.diff_run import diff_repository, is_one_pair, print_one
lazy from chartproof.diff import CaseSelection, compare_charts
lazy from chartproof.diff.reference import Source, load_charts


class Report(StrEnum):
    TEXT = "text"
    JSON = "json"
    MARKDOWN = "markdown"


References = Annotated[
    list[str] | None,
    typer.Argument(
        metavar="OLD NEW...",
        help="The installed chart, and the chart to upgrade to.",
    ),
]
Repo = Annotated[
    str | None,
    typer.Option("--repo", metavar="URL", help="The repository of a chart given as NAME@VERSION."),
]
Version = Annotated[
    str | None,
    typer.Option("--version", metavar="VERSION", help="Version of OLD, if its reference has none."),
]
Username = Annotated[
    str | None, typer.Option("--username", metavar="NAME", help="Repository username.")
]
Password = Annotated[
    str | None, typer.Option("--password", metavar="PASSWORD", help="Repository password.")
]
Output = Annotated[
    Report,
    typer.Option(
        "--output",
        "-o",
        metavar="FORMAT",
        help="Print text, json, or markdown for a comment on a pull request.",
    ),
]
Strict = Annotated[bool, typer.Option("--strict", help="Fail if NEW's version bump is too small.")]


def diff(
    references: References = None,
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
    changed_since: ChangedSince = None,
    jobs: Jobs = None,
) -> None:
    """Show what an upgrade does to a running release, and which version bump it needs.

    OLD and NEW are a folder, an archive, REVISION:PATH, git:REVISION, oci://..., a URL, or
    NAME@VERSION with --repo. For several charts, give git:REVISION and their folders, or
    --changed-since in place of OLD.

    An environment goes from its old values to its new values. The command fails if an edit of those
    values would delete a PersistentVolumeClaim or a StatefulSet. In a values folder, it fails for
    any upgrade that deletes one, or that would be refused.
    """
    references = references or []
    chosen = CaseSelection(cases or (), files or (), sets or ())
    if changed_since or not is_one_pair(references):
        diff_repository(references, chosen, output, changed_since, jobs, strict=strict)
        return

    old, new = references
    source = Source(repo, version, plain_http, username, password)
    with progress.show("comparing"), load_charts(old, new, source) as (before, after):
        verdict = compare_charts(before, after, chosen)
    print_one(verdict, output)

    if verdict.is_blocked or (strict and not verdict.is_bump_enough):
        raise typer.Exit(1)
