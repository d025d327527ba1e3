"""`chartproof lint`."""

from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from chartproof.cli.request import Request, requesting
from chartproof.errors import InputError, nearest
from chartproof.terminal import say


class OutputFormat(StrEnum):
    TEXT = "text"
    JSON = "json"
    SARIF = "sarif"
    JUNIT = "junit"
    GITHUB = "github"


def explain(rule: str | None) -> None:
    """Print a rule's documentation and exit. Raises InputError for an unknown rule."""
    if rule is None:
        return
    from chartproof.lint.explanations import EXPLAINED, explanation

    if rule not in EXPLAINED:
        near = nearest(rule, EXPLAINED)
        hint = f"did you mean {near}?" if near else f"choose from: {', '.join(EXPLAINED)}"
        raise InputError(f"no rule {rule!r}; {hint}")
    say(explanation(rule))
    raise typer.Exit


Deep = Annotated[
    bool,
    typer.Option("--deep", help="Also flip each switch and enum, and try every value. Slow."),
]
Crds = Annotated[
    list[Path] | None,
    typer.Option("--crds", metavar="DIR", help="Check custom resources against these CRDs too."),
]
Server = Annotated[
    str | None,
    typer.Option(
        "--server",
        metavar="CONTEXT",
        help="Send every case to this kubeconfig context as a server-side dry run.",
    ),
]
Explain = Annotated[
    str | None,
    typer.Option(
        "--explain",
        metavar="RULE",
        is_eager=True,
        callback=explain,
        help="Explain a rule, with an example, and exit.",
    ),
]
Output = Annotated[OutputFormat, typer.Option("--output", "-o", help="Report format.")]
NoCache = Annotated[bool, typer.Option("--no-cache", help="Don't read or write the cache.")]
All = Annotated[bool, typer.Option("--all", help="List every warning and note, not just a few.")]
Strict = Annotated[bool, typer.Option("--strict", help="Fail on warnings too.")]


@requesting
def lint(
    asked: Request,
    deep: Deep = False,
    crds: Crds = None,
    server: Server = None,
    output: Output = OutputFormat.TEXT,
    strict: Strict = False,
    show_all: All = False,
    no_cache: NoCache = False,
    explain: Explain = None,  # noqa: ARG001 - handled by its callback
) -> None:
    """Lint a chart with the given values, or with its defaults and every case."""
    from chartproof.chart.findings import Severity
    from chartproof.lint.cache import cached_lint
    from chartproof.lint.options import LintOptions
    from chartproof.lint.report_formats import FORMATS
    from chartproof.lint.report_text import print_report
    from chartproof.lint.run import lint_with_waivers

    cases = asked.cases()
    check = lint_with_waivers if no_cache else cached_lint
    options = LintOptions(deep, tuple(crds or ()), server)
    findings, waived, unchecked = check(asked.chart, cases, options, is_whole=not asked.has_values)
    failing = {Severity.ERROR, Severity.WARNING} if strict else {Severity.ERROR}
    if output is OutputFormat.TEXT:
        in_full = set(Severity) if show_all else failing
        names = [case.name for case in cases]
        print_report(findings, names, waived, in_full=in_full, unchecked_kinds=unchecked)
    else:
        say(FORMATS[output](findings, waived))
    if any(finding.severity in failing for finding in findings):
        raise typer.Exit(1)
