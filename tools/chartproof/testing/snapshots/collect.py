"""Pytest collectors for a chart's ci/ folder and chartproof.yaml."""

from collections.abc import Iterable
from pathlib import Path
from typing import Any

import pytest

from chartproof.errors import ChartproofError
from chartproof.testing.snapshots import files, settings
from chartproof.testing.snapshots.items import SnapshotTest
from chartproof.testing.snapshots.session import ChartSession, chart_session


class CasesFolder(pytest.Directory):
    """The ci/ folder of a chart."""

    def collect(self) -> Iterable[pytest.Collector]:
        """Collect the case files and the snapshots of deleted cases."""
        chart = chart_of(self, self.path.parent)
        for file in sorted(filter(None, chart.cases_by_home)):
            ignored = self.ihook.pytest_ignore_collect(collection_path=file, config=self.config)
            if file.parent == self.path and not ignored:
                yield CaseFile.from_parent(self, path=file, folder=chart.folder)
        yield from leftovers(self, chart)


class CaseFile(pytest.File):
    """A file that defines cases: a values file in ci/, or chartproof.yaml."""

    def __init__(self, *, folder: Path, **node: Any) -> None:
        super().__init__(**node)
        self.folder = folder

    def collect(self) -> Iterable[pytest.Collector | pytest.Item]:
        """Collect a test per case, plus leftover snapshots if the chart has no ci/."""
        chart = chart_of(self, self.folder)
        for case in chart.cases_by_home.get(self.path, ()):
            name = settings.test_name(case)
            yield SnapshotTest.from_parent(self, name=name, chart=chart, case=case)
        if not (self.folder / settings.CASES).is_dir():
            yield from leftovers(self, chart)


class LeftoverFolder(pytest.File):
    """The snapshots of a deleted case."""

    def __init__(self, *, chart: ChartSession, **node: Any) -> None:
        super().__init__(**node)
        self.chart = chart

    def collect(self) -> Iterable[pytest.Item]:
        """Collect the one test."""
        yield SnapshotTest.from_parent(self, name=settings.TEST, chart=self.chart)


def leftovers(node: pytest.Collector, chart: ChartSession) -> Iterable[LeftoverFolder]:
    """Collect the snapshot folders that have no case."""
    names = {case.name for case in chart.cases}
    folders = (it for it in chart.snapshots.glob("*/") if it.name not in names)
    for folder in sorted(filter(files.holds_any, folders)):
        yield LeftoverFolder.from_parent(node, path=folder, chart=chart)


def chart_of(node: pytest.Collector, folder: Path) -> ChartSession:
    """Return the chart's session. Report an invalid chartproof.yaml without a traceback."""
    try:
        return chart_session(node.config, folder)
    except ChartproofError as error:
        raise node.CollectError(str(error)) from None
