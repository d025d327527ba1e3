"""The text report: findings grouped by severity and rule, with details indented below each."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence

from rich.console import Console
from rich.text import Text

from chartproof.chart.findings import Finding, Severity
from chartproof.lint.waivers import Waived
from chartproof.terminal import counted, legible

_STYLE = {Severity.ERROR: "bold red", Severity.WARNING: "yellow", Severity.NOTE: "cyan"}
_SHOWN = 3
"""How many similar findings to show in a short report."""


def print_report(
    findings: Sequence[Finding],
    cases: Sequence[str],
    waived: Sequence[Waived] = (),
    console: Console | None = None,
    in_full: Collection[Severity] = tuple(Severity),
    unchecked_kinds: Sequence[str] = (),
) -> None:
    """Print findings and a summary. `cases` names all the cases that were checked.

    For severities other than those `in_full`, show only each rule's first findings.
    Waived findings are only counted. Lines are never wrapped, so they are easy to search.
    """
    console = console or Console(soft_wrap=True)
    groups = defaultdict(list)
    for finding in findings:
        groups[finding.severity, finding.rule].append(finding)
    is_shortened = False
    for (severity, rule), group in groups.items():
        shown = group if severity in in_full else group[:_SHOWN]
        for finding in shown:
            console.print(_headline(finding))
            for detail in _details(finding, cases):
                console.print(Text(f"    {legible(detail)}", style="dim"))
        if hidden := len(group) - len(shown):
            console.print(Text(f"... and {counted(hidden, f'more {severity}')} from {rule}\n"))
            is_shortened = True
    if is_shortened:
        console.print(Text("Use --all to list every finding, and --explain RULE for help."))
    if unchecked_kinds:
        kinds = legible(", ".join(unchecked_kinds))
        console.print(Text(f"Not checked without a CRD (use --crds or --server): {kinds}"))
    console.print(Text(legible(_summary(findings, cases, len(waived)))))


def _headline(finding: Finding) -> Text:
    line = f":{finding.line}" if finding.line else ""
    place = f"{finding.template}{line}: " if finding.template else ""
    severity = (str(finding.severity), _STYLE[finding.severity])
    return Text.assemble((legible(place), "bold"), severity, f": {legible(finding.message)}")


def _details(finding: Finding, cases: Sequence[str]) -> Iterator[str]:
    if finding.object:
        yield f"{finding.object} {finding.field}"
    if finding.hint:
        yield f"did you mean {finding.hint}?"
    others = [case for case in cases if case not in finding.cases]
    if not (finding.cases and others):
        yield f"[{finding.rule}]"
    elif len(finding.cases) > max(len(others), _SHOWN):
        yield f"[{finding.rule}], in all cases but {', '.join(others)}"
    else:
        yield f"[{finding.rule}], in {', '.join(finding.cases)}"


def _summary(findings: Sequence[Finding], cases: Sequence[str], waived: int) -> str:
    counts = Counter(finding.severity for finding in findings)
    found = ", ".join(counted(counts[severity], severity) for severity in Severity)
    set_aside = f", {waived} waived" if waived else ""
    return f"{found}{set_aside} in {counted(len(cases), 'case')}: {', '.join(cases)}"
