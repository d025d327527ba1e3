"""The results of snapshot tests, and their text. Each distinct change is shown once."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field

from chartproof.chart.config.unused_files import CI_ADVICE
from chartproof.terminal import pluralize
from chartproof.text_diff import NEW, OLD

_COLORS = {f"  {OLD}": "red", f"  {NEW}": "green"}
_MAX_NAMES = 4
_MAX_LINES_PER_FILE, _MAX_LINES = 40, 100


@dataclass(frozen=True)
class SnapshotChange:
    """A difference from a snapshot. Changes with the same `label` and `edit` compare equal."""

    label: str
    edit: tuple[str, ...]
    file: str = field(compare=False)
    templates: Sequence[str] = field(default=(), compare=False)
    lines: Sequence[str] = field(default=(), compare=False)
    places: int = field(default=1, compare=False)
    """How often the file has this change."""


@dataclass(frozen=True)
class Result:
    """A case's result. `failure` is an error or a count of the `changes`, or empty if it passes."""

    case: str
    failure: str = ""
    changes: Sequence[SnapshotChange] = ()
    skip_reason: str = ""
    unchanged: int = 0
    written: int = 0
    deleted: Sequence[str] = ()
    has_masked_secrets: bool = False
    unused_files: Sequence[str] = ()
    """The YAML files in the chart's ci/ that no case uses."""


def failures(results: Sequence[Result]) -> Iterator[tuple[Sequence[str], Iterable[str]]]:
    """Yield groups of cases, each with the lines of an error or of the changes that they share."""
    cases_by_error = defaultdict(list)
    cases_by_change = defaultdict(list)
    for result in results:
        for change in set(result.changes):
            cases_by_change[change].append(result.case)
        if result.failure and not result.changes:
            cases_by_error[result.failure].append(result.case)

    changes_by_cases = defaultdict(list)
    for result in results:
        for change in result.changes:
            changes_by_cases[tuple(cases_by_change[change])].append(change)

    yield from ((cases, error.splitlines()) for error, cases in cases_by_error.items())
    yield from ((cases, describe(changes)) for cases, changes in changes_by_cases.items())


def describe(changes: Iterable[SnapshotChange]) -> Iterator[str]:
    """Yield each distinct change below a heading that names its files.

    Long diffs are truncated, but every heading is shown.
    """
    room, is_cut = _MAX_LINES, False
    for heading, lines in _lines_by_heading(changes).items():
        shown = lines[: min(room, _MAX_LINES_PER_FILE)]
        room -= len(shown)

        yield heading
        yield from (f"  {line}" for line in shown)
        if rest := len(lines) - len(shown):
            yield f"  ... {pluralize(rest, 'line')} not shown"
            is_cut = True

    if is_cut:
        yield "To see every line, update the snapshots and run git diff."


def _lines_by_heading(changes: Iterable[SnapshotChange]) -> dict[str, list[str]]:
    occurrences = defaultdict(list)
    for change in changes:
        occurrences[change].append(change)

    lines: dict[str, list[str]] = defaultdict(list)
    for change, same in occurrences.items():
        heading = f"{change.label}: {_abridge(other.file for other in same)}"
        if templates := _abridge(name for other in same for name in other.templates):
            heading += f", from {templates}"
        lines[heading] += change.lines

        most = max(same, key=lambda other: other.places)
        if most.places > 1:
            lines[heading].append(f"{most.file} has this change in {most.places:,} places")
    return lines


def _abridge(names: Iterable[str]) -> str:
    distinct = [*dict.fromkeys(names)]
    more = f" and {len(distinct) - _MAX_NAMES} more" if len(distinct) > _MAX_NAMES else ""
    return ", ".join(distinct[:_MAX_NAMES]) + more


def color_of(line: str) -> str | None:
    """Return the color of a line of a failure, or None."""
    return _COLORS.get(line[:3])


def summary(results: Sequence[Result], charts: int = 1) -> Iterator[str]:
    """List what was skipped, deleted, masked or not tested, then count the cases and snapshots."""
    for result in results:
        if result.skip_reason:
            yield f"skipped: {result.skip_reason}"
        yield from (f"deleted unused snapshot: {file}" for file in result.deleted)

    if masked := _abridge(result.case for result in results if result.has_masked_secrets):
        yield f"masked the values of Secrets in the environments: {masked}"
        yield "Passwords elsewhere are not masked, so look before you commit."

    unused_by_chart = dict.fromkeys(", ".join(it.unused_files) for it in results if it.unused_files)
    if unused_by_chart:
        yield from (f"not tested, because no case uses them: {files}" for files in unused_by_chart)
        yield f"{CI_ADVICE}."

    counts = [pluralize(charts, "chart")] if charts > 1 else []
    counts.append(pluralize(sum(not result.skip_reason for result in results), "case"))
    if failed := sum(bool(result.failure) for result in results):
        counts.append(f"{failed:,} failed")
    counts.append(f"{pluralize(sum(result.unchanged for result in results), 'snapshot')} unchanged")
    if written := sum(result.written for result in results):
        counts.append(f"{written:,} written")

    yield f"chartproof: {', '.join(counts)}"
