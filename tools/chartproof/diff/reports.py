"""Formats a verdict as text, JSON or a pull request comment."""

import json
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from html import escape
from typing import Any

from rich.console import Console
from rich.text import Text

from chartproof.chart.chart import Chart
from chartproof.comparison import MISSING, FieldChange
from chartproof.diff.change import Change, Level, is_digest
from chartproof.diff.schema_comparison import cut
from chartproof.diff.verdict import Verdict
from chartproof.terminal import counted, legible
from chartproof.text_diff import NEW, OLD, PATH, Line, difference

_STYLES = {Level.MAJOR: "bold red", Level.MINOR: "yellow", Level.PATCH: "cyan", Level.NONE: ""}
_LISTED = 12
"""The most differences to print for one change."""
_LONGEST = 60_000
"""The longest comment, in characters. GitHub allows 65,536."""


def print_verdict(verdict: Verdict, console: Console | None = None) -> None:
    """Print one line per change, with its differences below."""
    console = console or Console(soft_wrap=True)

    def say(line: str, style: str = "") -> None:
        console.print(Text(legible(line), style), highlight=False)

    listed = f": {', '.join(verdict.cases)}" if verdict.cases else ""
    say(f"{_names(verdict)}, {counted(len(verdict.cases), 'case')}{listed}")
    for change in verdict.changes:
        step = (f"{change.level!s:5}  ", _STYLES[change.level])
        place, message = legible(_place(change)), legible(change.message)
        console.print(Text.assemble(step, (place, "bold"), f": {message}"), highlight=False)
        told = [_short(field) for field in change.fields]
        more = [f"and {len(told) - _LISTED} more"] if len(told) > _LISTED else []
        cases = _cases(change, verdict)
        for line in (*told[:_LISTED], *more, *change.notes, *([f"in {cases}"] if cases else [])):
            say(f"       {line}", "dim")
    for left in verdict.left:
        say(f"skip   case {left.case}: the old chart rejects it")
        first, *others = left.reason.splitlines()
        say(f"       {first}" + (f", and {len(others)} more" if others else ""), "dim")
    for line in _conclusion(verdict):
        say(line)


def json_of(verdict: Verdict) -> str:
    """Format a verdict as JSON. Added fields have no `old`, and removed ones have no `new`."""
    report = {
        "old": _chart(verdict.old),
        "new": _chart(verdict.new),
        "level": str(verdict.level),
        "isRefused": verdict.is_refused,
        "neededVersion": None if verdict.needed is None else str(verdict.needed),
        "isToldByVersion": verdict.is_bump_enough,
        "cases": list(verdict.cases),
        "leftOut": [{"case": left.case, "reason": left.reason} for left in verdict.left],
        "changes": [
            {
                "rule": change.rule,
                "level": str(change.level),
                "subject": change.subject,
                "field": change.field,
                "message": change.message,
                "isRefused": change.is_refused,
                "cases": list(change.cases),
                "differences": [_difference(field) for field in change.fields],
                "notes": list(change.notes),
            }
            for change in verdict.changes
        ],
    }
    return json.dumps(report, indent=2, ensure_ascii=False)


def _chart(chart: Chart) -> dict[str, Any]:
    app = chart.metadata.get("appVersion")
    return {"name": chart.name, "version": chart.version, "appVersion": app}


def _difference(field: FieldChange) -> dict[str, Any]:
    sides = {"old": field.old, "new": field.new}
    return {"path": field.name, **{key: it for key, it in sides.items() if it is not MISSING}}


def markdown_of(verdict: Verdict) -> str:
    """Format a verdict as a comment, truncated to fit. Its first line lets a bot find it again."""
    told = [change for change in verdict.changes if change.level > Level.PATCH]
    patches = [change for change in verdict.changes if change.level <= Level.PATCH]
    names = _escaped(_names(verdict)).replace(r"-\>", "→")
    text = [
        f"<!-- chartproof diff {verdict.new.name} -->",
        f"### {names}: {verdict.level}",
        "",
        *(f"- {_escaped(line)}" for line in _conclusion(verdict)),
        "",
        *_table(told, verdict),
    ]
    if patches:
        text += _folded(f"{len(patches)} patch", _table(patches, verdict))
    for left in verdict.left:
        reason = _escaped(" ".join(left.reason.split()))
        text += [f"Skipped {_code(left.case)}, which the old chart rejects: {reason}", ""]
    body = "\n".join(text)
    for change in verdict.changes:
        if not (change.fields or change.notes):
            continue
        shown = [line for field in change.fields for line in _lines(field)]
        shown += [f"  {note}" for note in change.notes]
        longest = max((len(run) for line in shown for run in re.findall("`+", line)), default=0)
        fence = "`" * max(3, longest + 1)
        title = f"{_place(change)}: {change.message}"
        block = "\n".join(_folded(title, [f"{fence}diff", *shown, fence]))
        if len(body) + len(block) > _LONGEST:
            return f"{body}\nThe remaining differences do not fit in a comment.\n"
        body += f"\n{block}"
    return f"{body}\n"


def _table(changes: Sequence[Change], verdict: Verdict) -> list[str]:
    rows = [
        f"| {change.level} | {_code(_place(change))} | {_escaped(change.message)} |"
        f" {_escaped(_cases(change, verdict) or 'all')} |"
        for change in changes
    ]
    return ["| level | subject | change | cases |", "|---|---|---|---|", *rows, ""] if rows else []


def _folded(title: str, inside: Sequence[str]) -> Sequence[str]:
    summary = escape(" ".join(title.split()), quote=False)
    content = "\n".join(inside).strip("\n")
    return f"<details><summary>{summary}</summary>", "", content, "", "</details>", ""


def _code(text: str) -> str:
    """Format text as code in a table cell."""
    return f"`{text.replace('`', chr(39)).replace('|', chr(92) + '|')}`"


def _escaped(text: str) -> str:
    return re.sub(r"([\\`*_\[\]<>|#])", r"\\\1", text.replace("\n", " "))


def _names(verdict: Verdict) -> str:
    old, new = verdict.old, verdict.new
    name = "" if old.name == new.name else f"{new.name} "
    return f"{old.name} {old.version} -> {name}{new.version}"


def _conclusion(verdict: Verdict) -> Iterator[str]:
    """Yield the level, any failing cases, and whether the version bump is large enough."""
    counts = Counter(change.level for change in verdict.changes)
    steps = (Level.MAJOR, Level.MINOR, Level.PATCH)
    told = ", ".join(f"{counts[level]} {level}" for level in steps if counts[level])
    if not told and verdict.level is Level.PATCH:
        told = "files change, but a running release does not"
    yield f"verdict: {verdict.level}" + (f" ({told})" if told else "")
    if not verdict.cases:
        yield "no release was compared: the old chart rejects every case; pass --values"
    if refused := [change for change in verdict.changes if change.is_refused]:
        cases = dict.fromkeys(case for change in refused for case in change.cases)
        yield f"the upgrade fails in {', '.join(cases)}"
    version = verdict.new.version
    if verdict.level is Level.NONE:
        yield f"version {version}: nothing changes"
    elif verdict.needed is None:
        yield f"version {verdict.old.version}: not SemVer, so the bump cannot be checked"
    else:
        size = "high enough" if verdict.is_bump_enough else "too low"
        yield f"version {version} is {size}: the changes need {verdict.needed} or newer"


def _place(change: Change) -> str:
    return f"{change.subject} {change.field}".strip()


def _cases(change: Change, verdict: Verdict) -> str:
    """List a change's cases, or return "" if it affects all."""
    return ", ".join(change.cases) if 0 < len(change.cases) < len(verdict.cases) else ""


def _short(field: FieldChange) -> str:
    """Write a difference in one line."""
    name = f"{field.name}: " if field.path else ""
    if lines := _compared(field):
        if isinstance(field.old, list):
            return name + ", ".join(cut(f"{it.mark}{it.text}") for it in lines)
        gone, come = (sum(it.mark == mark for it in lines) for mark in (OLD, NEW))
        return f"{name}{counted(gone, 'line')} removed, {come} added"
    sides = (
        f'"{it[:8]}..."' if is_digest(it) else cut(_value(it)) for it in (field.old, field.new)
    )
    return name + " -> ".join(sides)


def _lines(field: FieldChange) -> Iterator[str]:
    """Write a difference as lines of a diff, under its path."""
    yield f"@ {field.name}"
    if lines := _compared(field):
        yield from (str(line) for line in lines)
        return
    for mark, side in ((OLD, field.old), (NEW, field.new)):
        if side is not MISSING:
            yield f"{mark} {_value(side)}"


def _compared(field: FieldChange) -> list[Line]:
    """Diff multi-line strings or lists. Return [] for anything else."""
    old, new = field.old, field.new
    if isinstance(old, str) and isinstance(new, str) and "\n" in old + new:
        return [line for line in difference(old, new) if line.mark != PATH]
    if isinstance(old, list) and isinstance(new, list):
        before, after = ("\n".join(map(_value, side)) for side in (old, new))
        return [line for line in difference(before, after) if line.mark in (OLD, NEW)]
    return []


def _value(value: Any) -> str:
    return "nothing" if value is MISSING else json.dumps(value, ensure_ascii=False)
