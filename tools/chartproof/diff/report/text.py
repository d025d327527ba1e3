"""Formats a verdict as text or JSON."""

import json
from collections.abc import Iterator
from dataclasses import asdict
from typing import Any

from rich.console import Console
from rich.text import Text

from chartproof.chart.chart import Chart
from chartproof.comparison import MISSING, FieldChange
from chartproof.diff.cases.changed_lines import Lines
from chartproof.diff.change import Change, Level
from chartproof.diff.report.wording import (
    ROUTINE,
    conclusion,
    entries,
    first_changed_lines,
    format_cases,
    format_charts,
    format_difference,
    format_place,
    one_line,
)
from chartproof.diff.verdict import Verdict
from chartproof.terminal import pluralize

_STYLES = {Level.MAJOR: "bold red", Level.MINOR: "yellow", Level.PATCH: "cyan", Level.NONE: ""}
_MAX_DIFFERENCES = 12
"""The most differences to print for one change."""


def print_verdict(verdict: Verdict, console: Console | None = None) -> None:
    """Print one line per change, with its differences below."""
    console = console or Console(soft_wrap=True)

    def print_line(line: str, style: str = "") -> None:
        console.print(Text(one_line(line), style), highlight=False)

    def print_change(change: Change) -> None:
        level = "info" if change.is_routine else str(change.level)
        heading = Text.assemble(
            (f"{level:5}  ", _STYLES[change.level]),
            (one_line(format_place(change)), "bold"),
            f": {one_line(change.message)}",
        )
        console.print(heading, highlight=False)
        for line in _details(change, verdict):
            print_line(f"       {line}", "dim")

    listed = f": {', '.join(verdict.cases)}" if verdict.cases else ""
    print_line(f"{format_charts(verdict)}, {pluralize(len(verdict.cases), 'case')}{listed}")

    changes = entries(verdict)
    for change in changes:
        if not change.is_routine:
            print_change(change)

    if routine := [change for change in changes if change.is_routine]:
        print_line(f"{ROUTINE}:")
        for change in routine:
            print_change(change)

    for skipped in verdict.skipped:
        print_line(f"skip   case {skipped.case}: the old chart rejects it")
        for line in skipped.reason.splitlines():
            print_line(f"       {line}", "dim")

    for line in conclusion(verdict):
        print_line(line)


def _details(change: Change, verdict: Verdict) -> Iterator[str]:
    for field in change.fields[:_MAX_DIFFERENCES]:
        yield format_difference(field)
        yield from (f"  {line}" for line in first_changed_lines(field))
    if len(change.fields) > _MAX_DIFFERENCES:
        yield f"and {len(change.fields) - _MAX_DIFFERENCES} more"
    yield from change.notes
    if cases := format_cases(change, verdict):
        yield f"in {cases}"


def _lines_as_json(lines: Lines) -> dict[str, object]:
    file, first, last, is_removed = lines
    return {"file": file, "firstLine": first, "lastLine": last, "isRemoved": is_removed}


def format_json(verdict: Verdict) -> str:
    """Format a verdict as JSON. Added fields have no `old`, and removed ones have no `new`."""
    report = {
        "old": _chart_as_json(verdict.old),
        "new": _chart_as_json(verdict.new),
        "level": str(verdict.level),
        "isRefused": verdict.is_refused,
        "isBlocked": verdict.is_blocked,
        "neededVersion": None if verdict.needed is None else str(verdict.needed),
        "isBumpEnough": verdict.is_bump_enough,
        "cases": list(verdict.cases),
        "skipped": [asdict(skipped) for skipped in verdict.skipped],
        "notCompared": [asdict(skipped) for skipped in verdict.not_compared],
        "renamed": dict(verdict.renamed),
        "unreached": [*map(_lines_as_json, verdict.unreached)],
        "withoutEffect": [*map(_lines_as_json, verdict.without_effect)],
        "changes": [
            {
                "rule": change.rule,
                "level": str(change.level),
                "subject": change.subject,
                "field": change.field,
                "message": change.message,
                "isRefused": change.is_refused,
                "isRoutine": change.is_routine,
                "isFromVersion": change.is_from_version,
                "cases": list(change.cases),
                "differences": [_difference_as_json(field) for field in change.fields],
                "notes": list(change.notes),
            }
            for change in verdict.changes
        ],
    }
    return json.dumps(report, indent=2, ensure_ascii=False)


def _chart_as_json(chart: Chart) -> dict[str, Any]:
    app = chart.metadata.get("appVersion")
    return {"name": chart.name, "version": chart.version, "appVersion": app}


def _difference_as_json(field: FieldChange) -> dict[str, Any]:
    sides = {"old": field.old, "new": field.new}
    present = {side: value for side, value in sides.items() if value is not MISSING}
    return {"path": field.name, **present}
