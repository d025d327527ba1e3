"""`chartproof dependencies`."""

from pathlib import Path

from chartproof import progress
from chartproof.cli.options import ChangedSince, Charts
from chartproof.errors import ChartproofError
from chartproof.terminal import echo
lazy from chartproof.chart.dependencies import download_missing
lazy from chartproof.cli.selection import select


def dependencies(charts: Charts = None, changed_since: ChangedSince = None) -> None:
    """Download missing or outdated subcharts into charts/. Those at file:// paths need no copy."""
    selection = select(charts, changed_since, jobs=1)

    # Download sequentially: charts can share a dependency, and Helm has only one cache.
    for chart in filter(Path.is_dir, selection.charts):
        try:
            with progress.show(str(chart)):
                archives = list(download_missing(chart))
            for archive in archives:
                echo(archive)
        except ChartproofError as error:
            selection.report(chart, error)

    selection.finish(has_failed=False)
