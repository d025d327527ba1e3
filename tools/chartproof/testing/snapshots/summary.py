"""The last lines of a run of snapshot tests, and the colors of a failure."""

from collections.abc import Iterator, Sequence

from chartproof.terminal import pluralize
from chartproof.testing.snapshots.suite import Result
from chartproof.text_diff import NEW, OLD

_COLORS = {f"  {OLD}": "red", f"  {NEW}": "green"}


def color_of(line: str) -> str | None:
    """Return the color of a line of a failure, or None."""
    return _COLORS.get(line[:3])


def summary(results: Sequence[Result], charts: int = 1) -> Iterator[str]:
    """List the skipped cases and the unused snapshots, then count the others."""
    for result in results:
        if result.skip_reason:
            yield f"skipped: {result.skip_reason}"
        yield from (f"deleted unused snapshot: {file}" for file in result.deleted)
        yield from (f"unused snapshot: {file}" for file in result.kept_unused)

    counts = [pluralize(charts, "chart")] if charts > 1 else []
    counts.append(pluralize(sum(not result.skip_reason for result in results), "case"))
    if failed := sum(bool(result.failure) for result in results):
        counts.append(f"{failed:,} failed")
    counts.append(f"{pluralize(sum(result.unchanged for result in results), 'snapshot')} unchanged")
    if written := sum(result.written for result in results):
        counts.append(f"{written:,} written")

    yield f"chartproof: {', '.join(counts)}"
