"""The text report: each finding with its details indented below it, and a summary."""

from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

from rich.console import Console
from rich.text import Text

from chartproof.lint.findings import Finding, Severity, without_notes
from chartproof.lint.repository import IN_BASELINE
from chartproof.lint.run import Report
from chartproof.lint.synthetic.generated import Reached
from chartproof.terminal import pluralize, sanitize

_STYLE = {Severity.ERROR: "bold red", Severity.WARNING: "yellow", Severity.NOTE: "cyan"}
_FEW_CASES = 3
_MAX_CASE_NAMES = 10


class TextReport:
    """Prints findings and a summary. Lines are never wrapped, so they are easy to search.

    Waived findings are only counted, and so are notes unless `shows_notes` is set. `is_single`
    means that the user named one chart, so the report needs no heading for each chart.
    """

    def __init__(
        self, console: Console | None = None, *, is_single: bool = True, shows_notes: bool = False
    ) -> None:
        self._console = console or Console(soft_wrap=True)
        self._is_single = is_single
        self._shows_notes = shows_notes
        self._severities = Counter[Severity]()
        self._reasons = Counter[str]()
        self._cases: list[str] = []
        self._charts = 0
        self._unchecked_kinds: set[str] = set()
        self._reached: list[Reached] = []

    def add(self, chart: Path | None, cases: Sequence[str], report: Report) -> None:
        """Print a chart's findings. `cases` names the cases that were checked.

        `chart` is None for findings about the repository itself, such as an unused shared waiver.
        """
        self._severities.update(finding.severity for finding in report.kept)
        self._reasons.update(waived.reason for waived in report.waived)
        self._cases += cases
        self._unchecked_kinds.update(report.unchecked_kinds)
        if report.reached:
            self._reached.append(report.reached)
        if chart:
            self._charts += 1

        shown = report.kept if self._shows_notes else without_notes(report.kept)
        if shown and chart and not self._is_single:
            self._print(f"==> {chart}", "bold")
        for finding in shown:
            self._console.print(_headline(finding))
            for detail in _details(finding, _scope(finding, cases)):
                self._print(f"    {detail}", "dim")

    def finish(self) -> None:
        """Print the summary."""
        if self._severities[Severity.NOTE] and not self._shows_notes:
            self._print("Use --all to list the notes.")
        if self._unchecked_kinds:
            kinds = ", ".join(sorted(self._unchecked_kinds))
            self._print(f"Not checked without a CRD (use --crds): {kinds}")
        if self._reached:
            self._print_reach(Reached(*map(sum, zip(*self._reached, strict=True))))

        counts = [pluralize(self._severities[severity], severity) for severity in Severity]
        known = self._reasons[IN_BASELINE]
        if waived := self._reasons.total() - known:
            counts.append(f"{waived:,} waived")
        if known:
            counts.append(f"{known:,} known")

        scope = pluralize(len(self._cases), "case")
        if self._is_single:
            scope += f": {_format_cases(self._cases)}"
        else:
            scope += f" of {pluralize(self._charts, 'chart')}"
        self._print(f"{', '.join(counts)} in {scope}")

    def _print_reach(self, reached: Reached) -> None:
        if not reached.branches:
            return

        cases = pluralize(reached.cases, "generated case")
        if reached.taken == reached.branches:
            self._print(f"Reached every template branch, with {cases}.")
            return

        count = f"at least {reached.taken:,} of {reached.branches:,} template branches"
        hint = "`chartproof coverage` lists those that your own cases miss."
        self._print(f"Reached {count}, with {cases}. {hint}")

    def _print(self, line: str, style: str = "") -> None:
        self._console.print(Text(sanitize(line), style))


def describe(finding: Finding) -> str:
    """Return a finding with its place and details, for a reader who sees nothing else of it."""
    details = _details(finding, _format_cases(finding.cases))
    return "\n".join([_location(finding) + finding.message, *details])


def _location(finding: Finding) -> str:
    line = f":{finding.line}" if finding.line else ""
    return f"{finding.template}{line}: " if finding.template else ""


def _headline(finding: Finding) -> Text:
    severity = (str(finding.severity), _STYLE[finding.severity])
    location = (sanitize(_location(finding)), "bold")
    return Text.assemble(location, severity, f": {sanitize(finding.message)}")


def _details(finding: Finding, scope: str) -> Iterator[str]:
    if finding.object:
        yield f"{finding.object} {finding.field}"
    if finding.hint:
        yield f"did you mean {finding.hint}?"
    yield f"[{finding.rule}], in {scope}" if scope else f"[{finding.rule}]"


def _scope(finding: Finding, cases: Sequence[str]) -> str:
    """Say which of the checked `cases` have a finding, or return "" if all do."""
    others = [case for case in cases if case not in finding.cases]
    if not (finding.cases and others):
        return ""
    if len(finding.cases) > max(len(others), _FEW_CASES):
        return f"all cases but {_format_cases(others)}"
    return _format_cases(finding.cases)


def _format_cases(cases: Sequence[str]) -> str:
    more = f" and {len(cases) - _MAX_CASE_NAMES:,} more" if len(cases) > _MAX_CASE_NAMES else ""
    return ", ".join(cases[:_MAX_CASE_NAMES]) + more
