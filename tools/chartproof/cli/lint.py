"""`chartproof lint`."""

from argparse import ArgumentParser, Namespace
from pathlib import Path

from chartproof.cli import options
from chartproof.errors import InputError, nearest
from chartproof.terminal import echo
lazy from chartproof.cli.lint_run import LintRun
lazy from chartproof.cli.request import add_request, read_request
lazy from chartproof.cli.selection import require_rereadable, select
lazy from chartproof.lint.explanations import EXPLAINED, explanation
lazy from chartproof.lint.findings import Severity
lazy from chartproof.lint.run import LintOptions

_QUICK_NOTICE = (
    "--quick skipped generated cases, and the checks for unread values, immutable fields and long"
    " release names. It ran helm-lint on one case."
)


def explain(rule: str) -> None:
    """Print a rule's documentation. Raises InputError for an unknown rule."""
    if rule not in EXPLAINED:
        near = nearest(rule, EXPLAINED)
        hint = f"did you mean {near}?" if near else f"choose from: {', '.join(EXPLAINED)}"
        raise InputError(f"no rule {rule!r}; {hint}")

    echo(explanation(rule))


def add_arguments(parser: ArgumentParser) -> None:
    add = parser.add_argument
    options.add_charts(parser)
    add_request(parser)
    crds = "Check custom resources against these CRDs too."
    options.add_repeatable(parser, "--crds", metavar="DIR", text=crds)
    formats = (
        "Print text (the default), json, sarif (SARIF 2.1.0, for code scanning), junit (XML, with a"
        " test for each finding), or github (annotations in GitHub Actions)."
    )
    options.add_output(parser, "json", "sarif", "junit", "github", text=formats)
    add("--quick", action="store_true", help="Skip generated cases and the slowest checks.")
    add("--strict", action="store_true", help="Fail on warnings too.")
    add("--all", action="store_true", help="List the notes too.")
    baseline = "Accept today's findings, so that only new ones fail from now on."
    add("--update-baseline", action="store_true", help=baseline)
    options.add_changed_since(parser)
    options.add_jobs(parser)
    add("--explain", metavar="RULE", help="Explain a rule, with an example, and exit.")


def lint(arguments: Namespace) -> None:
    """Find mistakes in charts and in the objects that they render.

    Without --quick, --case or values, this checks the defaults, every case, and generated cases.
    It exits with 1 if it finds an error.
    """
    if arguments.explain is not None:
        explain(arguments.explain)
        return

    request, quick = read_request(arguments), arguments.quick
    has_all_cases = not (quick or request.has_values)
    if arguments.update_baseline and not has_all_cases:
        raise InputError(
            "--update-baseline: expected all cases; leave out --quick, --case and the values"
        )

    selection = select(arguments.charts, arguments.changed_since, arguments.jobs)
    if len(selection.charts) > 1:
        require_rereadable(request.files)

    failing = {Severity.ERROR, Severity.WARNING} if arguments.strict else {Severity.ERROR}
    crds = tuple(map(Path, arguments.crds))
    run = LintRun(
        selection,
        request,
        LintOptions(generates_cases=has_all_cases, is_quick=quick, crds=crds),
        updates_baseline=arguments.update_baseline,
        shows_notes=arguments.all,
    )
    if arguments.output == "text":
        run.print_text()
    else:
        run.print_as(arguments.output)

    if quick:
        echo(_QUICK_NOTICE, err=True)
    selection.finish(has_failed=any(finding.severity in failing for finding in run.findings))
