"""The text report: a line per finding, with details indented below it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from rich.console import Console
from rich.text import Text

from chartproof.lint.findings import Finding, Severity
from chartproof.lint.waivers import Waived
from chartproof.terminal import legible

_STYLE = {Severity.ERROR: "bold red", Severity.WARNING: "yellow", Severity.NOTE: "cyan"}


def print_report(
    findings: Sequence[Finding],
    cases: Sequence[str],
    waived: Sequence[Waived] = (),
    console: Console | None = None,
) -> None:
    """Print findings and a summary. `cases` names all the cases that were checked.

    Waived findings are only counted. Lines are never wrapped, so they are easy to search.
    """
    console = console or Console(soft_wrap=True)
    for finding in findings:
        console.print(_headline(finding), highlight=False)
        for detail in _details(finding, len(cases)):
            console.print(Text(f"    {legible(detail)}", style="dim"), highlight=False)
    console.print(Text(legible(_summary(findings, cases, len(waived)))), highlight=False)


def _headline(finding: Finding) -> Text:
    line = f":{finding.line}" if finding.line else ""
    place = f"{finding.template}{line}: " if finding.template else ""
    severity = (str(finding.severity), _STYLE[finding.severity])
    return Text.assemble((legible(place), "bold"), severity, f": {legible(finding.message)}")


def _details(finding: Finding, tried: int) -> Iterator[str]:
    if finding.object:
        yield f"{finding.object} {finding.field}"
    if finding.hint:
        yield f"did you mean {finding.hint}?"
    shown = f", in {', '.join(finding.cases)}" if 0 < len(finding.cases) < tried else ""
    yield f"[{finding.rule}]{shown}"


def _summary(findings: Sequence[Finding], cases: Sequence[str], waived: int) -> str:
    counts = Counter(finding.severity for finding in findings)
    found = ", ".join(_counted(counts[severity], severity) for severity in Severity)
    set_aside = f", {waived} waived" if waived else ""
    return f"{found}{set_aside} in {_counted(len(cases), 'case')}: {', '.join(cases)}"


def _counted(count: int, noun: str) -> str:
    return f"{count} {noun}{'' if count == 1 else 's'}"
