"""The phrases that the text and Markdown reports share."""

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.comparison import MISSING, FieldChange
from chartproof.diff.blocking import Block
from chartproof.diff.change import Change, Level, differences_of, is_digest
from chartproof.diff.checks.failures import OBJECTS_ADVICE, REUSE_VALUES
from chartproof.diff.checks.restarts import ROLLOUTS
from chartproof.diff.checks.schema_comparison import truncate
from chartproof.diff.checks.values_alone import VALUES_ALONE
from chartproof.diff.verdict import Verdict
from chartproof.semver import Version
from chartproof.terminal import pluralize, sanitize
from chartproof.text_diff import NEW, OLD, Line, cut_long_lines, difference

ROUTINE = "Every upgrade of this chart does this, even to the same version"
_MAX_LISTED = 5
_MAX_ITEM_LENGTH = 300
"""The longest list item or value that isn't cut: enough for an RBAC rule, whose verbs come last."""
_MAX_LINE_LENGTH = 4000
"""The longest line of a diff that isn't cut: enough for an added container, which is one line."""


def one_line(text: str) -> str:
    """Escape control characters and newlines, so that a chart can't forge a line of the report."""
    return sanitize(text).replace("\n", "\\n")


def format_charts(verdict: Verdict) -> str:
    """Name both charts, as in `web 1.0.0 -> 1.1.0`, after the name of a values folder."""
    old, new = verdict.old, verdict.new
    folder = f"{format_folder(new)}: " if new.download else ""
    name = "" if old.name == new.name else f"{new.name} "
    return f"{folder}{old.name} {old.version} -> {name}{new.version}"


def format_folder(chart: Chart) -> str:
    """Name a chart's folder. An absolute path is cut short, because it may be a temporary copy."""
    return chart.path.name if chart.path.is_absolute() else str(chart.path)


def _format_abridged(items: Sequence[object]) -> str:
    listed = ", ".join(map(str, items[:_MAX_LISTED]))
    hidden = len(items) - _MAX_LISTED
    return f"{listed} and {hidden} more, which --output json lists" if hidden > 0 else listed


def conclusion(verdict: Verdict) -> Iterator[str]:
    """Yield a report's last lines: the level, failing cases, and whether the bump is enough."""
    counts = Counter(change.level for change in entries(verdict))
    levels = (Level.MAJOR, Level.MINOR, Level.PATCH)
    summary = ", ".join(f"{counts[level]} {level}" for level in levels if counts[level])
    if not summary and verdict.status == str(Level.PATCH):
        summary = _explain_empty_patch(verdict)
    yield f"verdict: {verdict.status}" + (f" ({summary})" if summary else "")

    for name, old_name in verdict.renamed.items():
        yield f"compared {name} with {old_name}, which had the same release name and namespace"
    for environment in verdict.not_compared:
        yield f"not compared: {environment.case}, because {environment.reason}"
    if verdict.unreached:
        yield f"not compared, because no case reached them: {_format_abridged(verdict.unreached)}"
    if verdict.without_effect:
        yield f"other values may show a difference in: {_format_abridged(verdict.without_effect)}"

    if not (verdict.cases or verdict.not_compared):
        yield "no release was compared: the old chart rejects every case; pass --values"
    if refused := [change for change in verdict.changes if change.is_refused]:
        cases = dict.fromkeys(case for change in refused for case in change.cases)
        yield f"the upgrade fails in {', '.join(cases)}"
    if names := ", ".join(verdict.secret_advice_cases):
        yield f"in {names}, an install renders and only the upgrade fails. {OBJECTS_ADVICE}"
        if not verdict.new.download:  # In a values folder, every case gets these objects.
            yield (
                "only an environment gets those objects, so put your values in a file such as"
                " values-prod.yaml, in both charts' folders or in a values folder"
            )
    if any(change.rule == REUSE_VALUES for change in verdict.changes):
        yield "the upgrade fails with --reuse-values"

    if verdict.block:
        yield from _explain_block(verdict.block, f"{format_folder(verdict.new)}/Chart.yaml")
    if not verdict.new.download:  # A team can't choose the published chart's version.
        yield f"version {_judge_version(verdict)}"


def _explain_empty_patch(verdict: Verdict) -> str:
    """Say why a verdict is a patch, although it lists no change that needs one."""
    if verdict.unreached:
        return "templates change in lines that no case reached"
    if verdict.without_effect:
        return "templates change, but no case shows how"
    if any(change.is_routine for change in verdict.changes):
        return "files change, but a running release only as in every upgrade"
    if not verdict.cases:
        return "files change"
    return "files change, but the same values render the same release in the cases tried"


def _explain_block(block: Block, file: str) -> Iterator[str]:
    for change in block.changes:
        if not change.is_refused:
            yield f"storage is deleted in {', '.join(change.cases)}: {change.subject}"

    if block.is_lifted:
        yield f"not blocked, because the version in {file} has a major bump"
    else:
        yield (
            f"blocked: correct the change. If you mean it, set the version in {file} to"
            f" {block.needed}, and prepare the release by hand, because Helm will still do what"
            " this report says"
        )
        if any(change.cases == (VALUES_ALONE,) for change in block.changes):
            yield (
                "if nobody deploys values.yaml without an environment's file, say so in"
                " chartproof.yaml: `environments: {deployValuesAlone: false}`"
            )


def _judge_version(verdict: Verdict) -> str:
    old, new = verdict.old.version, verdict.new.version
    needed, suggested = verdict.needed, verdict.suggested
    if verdict.chart_level is Level.NONE:
        scope = " in the chart" if verdict.changes or verdict.not_compared else ""
        return f"{new}: nothing changes{scope}"
    if needed is None or suggested is None:
        return f"{old}: not SemVer, so the bump cannot be checked"

    is_announced = needed.numbers == _numbers(old)  # `old` is a pre-release of `needed`
    need = f"a version above {old}" if is_announced else f"{needed} or newer"
    is_broken = any(change.is_refused and not change.is_routine for change in verdict.chart_changes)
    if is_broken and not verdict.is_bump_enough:
        return f"{new} is too low: unless you fix the failure, the changes need {need}"

    size = "high enough" if verdict.is_bump_enough else "too low"
    is_advised = suggested != needed and _numbers(new) < suggested.numbers
    advice = f", and SemVer suggests {suggested}" if is_advised else ""
    return f"{new} is {size}: the changes need {need}{advice}"


def _numbers(text: str) -> tuple[int, ...]:
    version = Version.read(text)
    return version.numbers if version else ()


def entries(verdict: Verdict) -> list[Change]:
    """Return the changes to print, with one entry for all objects that change in the same way."""
    groups: dict[tuple[object, ...], list[Change]] = {}
    for change in verdict.changes:
        key: tuple[object, ...] = change.rule, change.level, change.field, change.message
        key += tuple(differences_of(change))
        if change.is_from_version:
            key = (change.message if change.rule in ROLLOUTS else "",)
        groups.setdefault(key, []).append(change)
    return [*map(_merge_group, groups.values())]


def _merge_group(changes: Sequence[Change]) -> Change:
    first = changes[0]
    notes = first.notes
    if any(change.notes != notes for change in changes):
        notes = tuple(f"{change.subject}: {note}" for change in changes for note in change.notes)

    subjects = list(dict.fromkeys(change.subject for change in changes))
    lists_all = first.level is Level.MAJOR or (first.is_from_version and first.rule in ROLLOUTS)
    subject = ", ".join(subjects) if lists_all else _format_abridged(subjects)
    cases = dict.fromkeys(case for change in changes for case in change.cases)
    merged = replace(first, subject=subject, notes=notes, cases=tuple(cases))
    if not first.is_from_version:
        return merged

    count = len({(change.subject, field.path) for change in changes for field in change.fields})
    effect = "1 field changes" if count == 1 else f"{count} fields change"
    effect = first.message if first.rule in ROLLOUTS else effect
    return replace(
        merged, message=f"{effect} because of the new chart version", fields=(), notes=()
    )


def format_place(change: Change) -> str:
    """Name a change's subject and field."""
    return f"{change.subject} {change.field}".strip()


def format_cases(change: Change, verdict: Verdict) -> str:
    """List a change's cases, or return "" if it affects all."""
    return _format_abridged(change.cases) if 0 < len(change.cases) < len(verdict.cases) else ""


def format_difference(field: FieldChange) -> str:
    """Format a field's old and new value on one line."""
    name = f"{field.name}: " if field.path else ""
    if lines := _line_diff(field):
        if isinstance(field.old, list):
            items = cut_long_lines(lines, _MAX_ITEM_LENGTH)
            return name + ", ".join(f"{item.mark}{item.text}" for item in items)
        removed = sum(line.mark == OLD for line in lines)
        added = sum(line.mark == NEW for line in lines)
        return f"{name}{pluralize(removed, 'line')} removed, {added:,} added"

    if not field.path:  # An image's tag comes last, so truncating would hide the difference.
        return f"{field.old} -> {field.new}"

    old, new = _abbreviate(field.old), _abbreviate(field.new)
    if old == new:  # The change is further on.
        old, new = (line.text for line in cut_long_lines(_sides(field), _MAX_ITEM_LENGTH))
    return f"{name}{old} -> {new}"


def first_changed_lines(field: FieldChange) -> Iterator[str]:
    """Yield the first lines that a multi-line string loses and gains."""
    if not isinstance(field.old, str):
        return

    shown = Counter[str]()
    for line in cut_long_lines(_line_diff(field), _MAX_ITEM_LENGTH):
        shown[line.mark] += 1
        if line.mark in (OLD, NEW) and shown[line.mark] <= _MAX_LISTED:
            yield str(line)


def _abbreviate(value: Any) -> str:
    return f'"{value[:8]}..."' if is_digest(value) else truncate(_format_value(value))


def diff_lines(field: FieldChange) -> Iterator[str]:
    """Format a field's old and new value as the lines of a diff, below the field's path."""
    if field.path:
        yield f"@ {field.name}"
    yield from map(str, cut_long_lines(_line_diff(field) or _sides(field), _MAX_LINE_LENGTH))


def _sides(field: FieldChange) -> list[Line]:
    """Return one line for a field's old value and one for its new value, if it has them."""
    sides = ((OLD, field.old), (NEW, field.new))
    return [Line(mark, _format_value(side)) for mark, side in sides if side is not MISSING]


def _line_diff(field: FieldChange) -> list[Line]:
    """Diff multi-line strings or lists. Return [] for anything else."""
    old, new = field.old, field.new
    if isinstance(old, str) and isinstance(new, str) and "\n" in old + new:
        return [*difference(old, new)]
    if isinstance(old, list) and isinstance(new, list):
        before, after = ("\n".join(map(_format_value, side)) for side in (old, new))
        return [line for line in difference(before, after) if line.mark in (OLD, NEW)]
    return []


def _format_value(value: Any) -> str:
    return "nothing" if value is MISSING else json.dumps(value, ensure_ascii=False)
