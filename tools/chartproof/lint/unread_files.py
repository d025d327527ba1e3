"""Findings about the files that Helm reads differently from chartproof."""

from collections.abc import Iterator

from chartproof.chart.chart import Chart
from chartproof.chart.findings import Finding, Severity
from chartproof.lint.explanations import CHART_LOADS

_LARGE = 256 << 10
"""Bytes. A release's Secret holds 1 MiB, after two rounds of base64."""


def unread_files(chart: Chart) -> Iterator[Finding]:
    """Report files that only git ignores, and dependencies that aren't read from their source."""
    if chart.source is None:
        return
    if ignored := chart.source.ignored:
        largest = max(ignored, key=ignored.__getitem__)
        others = f" and {len(ignored) - 1:,} more" if len(ignored) > 1 else ""
        size = sum(ignored.values())
        yield Finding(
            f"git ignores {largest}{others} ({size >> 10:,} KiB), which `helm install` would read"
            " but chartproof doesn't: add to .helmignore, or commit",
            Severity.WARNING if size > _LARGE else Severity.NOTE,
            CHART_LOADS.id,
            template=str(chart.path / largest),
        )
    for name in chart.source.stale:
        yield Finding(
            f"the source of {name} is not in this repository, so its copy in charts/ is used",
            Severity.NOTE,
            CHART_LOADS.id,
            template=str(chart.path / "Chart.yaml"),
        )
