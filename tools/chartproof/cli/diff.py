"""`chartproof diff`."""

from argparse import ArgumentParser, Namespace

from chartproof import progress
from chartproof.cli import options
lazy from chartproof.cli.diff_run import diff_repository, is_one_pair, print_one
lazy from chartproof.diff import CaseSelection, compare_charts
lazy from chartproof.diff.reference import Source, load_charts


def add_arguments(parser: ArgumentParser) -> None:
    add = parser.add_argument
    references = "The installed chart, and the chart to upgrade to."
    add("references", nargs="*", metavar="OLD NEW", help=references)
    options.add_cases(parser)
    options.add_values(parser)
    add("--repo", metavar="URL", help="The repository of a chart given as NAME@VERSION.")
    add("--version", help="Version of OLD, if its reference has none.")
    options.add_plain_http(parser)
    add("--username", metavar="NAME", help="Repository username.")
    add("--password", help="Repository password.")
    formats = "Print text (the default), json, or markdown for a comment on a pull request."
    options.add_output(parser, "json", "markdown", text=formats)
    add("--strict", action="store_true", help="Fail if NEW's version bump is too small.")
    options.add_changed_since(parser)
    options.add_jobs(parser)


def diff(arguments: Namespace) -> None:
    """Show what an upgrade does to a running release, and which version bump it needs.

    OLD and NEW are a folder, an archive, REVISION:PATH, git:REVISION, oci://..., a URL, or
    NAME@VERSION with --repo. For several charts, give git:REVISION and their folders, or
    --changed-since in place of OLD.

    An environment goes from its old values to its new values. The command fails if an edit of those
    values would delete a PersistentVolumeClaim or a StatefulSet. In a values folder, it fails for
    any upgrade that deletes one, or that would be refused.
    """
    references, changed_since = arguments.references, arguments.changed_since
    output, strict = arguments.output, arguments.strict
    chosen = CaseSelection(arguments.case, arguments.values, arguments.set)
    if changed_since or not is_one_pair(references):
        diff_repository(references, chosen, output, changed_since, arguments.jobs, strict=strict)
        return

    old, new = references
    login = arguments.username, arguments.password
    source = Source(arguments.repo, arguments.version, arguments.plain_http, *login)
    with progress.show("comparing"), load_charts(old, new, source) as (before, after):
        verdict = compare_charts(before, after, chosen)
    print_one(verdict, output)

    if verdict.is_blocked or (strict and not verdict.is_bump_enough):
        raise SystemExit(1)
