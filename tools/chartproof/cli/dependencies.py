"""`chartproof dependencies`."""

from argparse import ArgumentParser, Namespace
from pathlib import Path

from chartproof import progress
from chartproof.cli import options
from chartproof.errors import ChartproofError
from chartproof.terminal import echo
lazy from chartproof.chart.dependencies import download_missing
lazy from chartproof.cli.selection import select


def add_arguments(parser: ArgumentParser) -> None:
    options.add_charts(parser)
    options.add_changed_since(parser)


def dependencies(arguments: Namespace) -> None:
    """Download missing or outdated subcharts into charts/. Those at file:// paths need no copy."""
    selection = select(arguments.charts, arguments.changed_since, jobs=1)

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
