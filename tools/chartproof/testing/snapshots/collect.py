"""Pytest collectors for the cases of a chart."""

from collections.abc import Iterable
from pathlib import Path
from typing import Any

import pytest

from chartproof.chart.config.cases import Case
from chartproof.errors import ChartproofError
from chartproof.testing.snapshots import settings
from chartproof.testing.snapshots.items import TEST, SnapshotTest
from chartproof.testing.snapshots.location import snapshot_folder
from chartproof.testing.snapshots.suite import Suite

_SUITES = pytest.StashKey[dict[Path, Suite]]()


class CasesFolder(pytest.Directory):
    """The ci/ folder of a chart."""

    def collect(self) -> Iterable[pytest.Collector]:
        """Collect the case files."""
        suite = _load_suite(self, self.path.parent)
        for file in sorted({_file_of(case, suite) for case in suite.cases.values()}):
            ignored = self.ihook.pytest_ignore_collect(collection_path=file, config=self.config)
            if file.parent == self.path and not ignored:
                yield CaseFile.from_parent(self, path=file, folder=suite.folder)


class CaseFile(pytest.File):
    """A file that defines cases: a values file in ci/, chartproof.yaml or Chart.yaml."""

    def __init__(self, *, folder: Path, **node: Any) -> None:
        super().__init__(**node)
        self.folder = folder

    def collect(self) -> Iterable[pytest.Item]:
        """Collect a test per case. Chart.yaml also gets the deleted cases that left snapshots."""
        suite = _load_suite(self, self.folder)
        for case in suite.cases.values():
            if _file_of(case, suite) == self.path:
                name = TEST if self.path.name == f"{case.name}-values.yaml" else case.name
                yield SnapshotTest.from_parent(self, name=name, suite=suite, case=case.name)

        if self.path.name == "Chart.yaml":
            for name in suite.deleted_cases():
                yield SnapshotTest.from_parent(self, name=name, suite=suite, case=name)


def is_snapshot_folder(path: Path, config: pytest.Config) -> bool:
    """Return whether a folder has the snapshots of a chart under test."""
    try:
        return any(
            path == _cached_suite(config, chart).snapshots for chart in settings.charts(config)
        )
    except ChartproofError:
        return False  # The chart's collectors report the error.


def _file_of(case: Case, suite: Suite) -> Path:
    """Return the file under which pytest lists a case's test.

    Environments are listed under Chart.yaml, because their values files may be outside the chart.
    """
    return case.home if case.home and not case.is_environment else suite.folder / "Chart.yaml"


def _load_suite(node: pytest.Collector, folder: Path) -> Suite:
    """Return a chart's suite. Report an invalid chartproof.yaml without a traceback."""
    try:
        return _cached_suite(node.config, folder)
    except ChartproofError as error:
        raise node.CollectError(str(error)) from None


def _cached_suite(config: pytest.Config, folder: Path) -> Suite:
    suites = config.stash.setdefault(_SUITES, {})
    if folder not in suites:
        snapshots = snapshot_folder(folder, config.rootpath)
        suites[folder] = Suite(folder, snapshots, config.invocation_params.dir)
    return suites[folder]
