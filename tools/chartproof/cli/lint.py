"""`chartproof lint`."""

from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from chartproof.cli.options import ChangedSince, Charts, Jobs
from chartproof.cli.request import Request, with_request_options
from chartproof.errors import InputError, nearest
from chartproof.terminal import echo
lazy from chartproof.cli.lint_run import LintRun
lazy from chartproof.cli.selection import require_rereadable, select
lazy from chartproof.lint.explanations import EXPLAINED, explanation
lazy from chartproof.lint.findings import Severity
lazy from chartproof.lint.options import LintOptions

_QUICK_NOTICE = (
    "--quick skipped generated cases, and the checks for unread values, immutable fields and long"
    " release names. It ran helm-lint on one case."
)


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

    if rule not in EXPLAINED:
        near = nearest(rule, EXPLAINED)
        hint = f"did you mean {near}?" if near else f"choose from: {', '.join(EXPLAINED)}"
        raise InputError(f"no rule {rule!r}; {hint}")

    echo(explanation(rule))
    raise typer.Exit


Crds = Annotated[
    list[Path] | None,
    typer.Option("--crds", metavar="DIR", help="Check custom resources against these CRDs too."),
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
Output = Annotated[
    OutputFormat,
    typer.Option(
        "--output",
        "-o",
        metavar="FORMAT",
        help="Print text, json, sarif (SARIF 2.1.0, for code scanning), junit (XML, with a test"
        " for each finding), or github (annotations in GitHub Actions).",
    ),
]
All = Annotated[bool, typer.Option("--all", help="List the notes too.")]
Strict = Annotated[bool, typer.Option("--strict", help="Fail on warnings too.")]
Quick = Annotated[
    bool, typer.Option("--quick", help="Skip generated cases and the slowest checks.")
]
UpdateBaseline = Annotated[
    bool,
    typer.Option(
        "--update-baseline", help="Accept today's findings, so that only new ones fail from now on."
    ),
]


@with_request_options
def lint(
    charts: Charts = None,
    *,
    request: Request,
    crds: Crds = None,
    output: Output = OutputFormat.TEXT,
    quick: Quick = False,
    strict: Strict = False,
    show_all: All = False,
    update_baseline: UpdateBaseline = False,
    changed_since: ChangedSince = None,
    jobs: Jobs = None,
    explain: Explain = None,  # noqa: ARG001 - handled by its callback
) -> None:
    """Find mistakes in charts and in the objects that they render.

    Without --quick, --case or values, this checks the defaults, every case, and generated cases.
    It exits with 1 if it finds an error.
    """
    has_all_cases = not (quick or request.has_values)
    if update_baseline and not has_all_cases:
        raise InputError(
            "--update-baseline: expected all cases; leave out --quick, --case and the values"
        )

    selection = select(charts, changed_since, jobs)
    if len(selection.charts) > 1:
        require_rereadable(request.files)

    failing = {Severity.ERROR, Severity.WARNING} if strict else {Severity.ERROR}
    run = LintRun(
        selection,
        request,
        LintOptions(generates_cases=has_all_cases, is_quick=quick, crds=tuple(crds or ())),
        updates_baseline=update_baseline,
        shows_notes=show_all,
    )
    if output is OutputFormat.TEXT:
        run.print_text()
    else:
        run.print_as(output)

    if quick:
        echo(_QUICK_NOTICE, err=True)
    selection.finish(has_failed=any(finding.severity in failing for finding in run.findings))
