"""State that a chart's tests share during a pytest run, and the run's summary."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from chartproof.chart.cases import Case
from chartproof.chart.config.file import cases_of
from chartproof.terminal import counted
from chartproof.testing.snapshots import settings
from chartproof.testing.snapshots.files import Texts
from chartproof.threads import THREADS

if TYPE_CHECKING:
    from chartproof.chart.chart import Chart

APPROVED = "snapshots unchanged"
DELETED, KEPT = "deleted unused snapshot", "unused snapshot"
_CHARTS = pytest.StashKey[dict[Path, "ChartSession"]]()


class ChartSession:
    """A chart under test: its cases and its snapshots."""

    def __init__(self, config: pytest.Config, folder: Path) -> None:
        self.folder = folder
        self.cases: Sequence[Case] = cases_of(folder)
        self.snapshots = settings.snapshots(config, folder)
        self.cases_by_home: dict[Path | None, list[Case]] = defaultdict(list)
        for case in self.cases:
            self.cases_by_home[case.home].append(case)
        self._renders: dict[str, Future[Texts]] = {}

    @cached_property
    def loaded(self) -> Chart:
        """The chart."""
        from chartproof.chart.chart import Chart

        return Chart.load(self.folder)

    def rendered(self, case: Case, selected: Iterable[Case]) -> Texts:
        """Return a case's snapshots. The first call renders all `selected` cases in parallel.

        Raises ChartproofError.
        """
        from chartproof.testing.snapshots.texts import of_case

        if case.name not in self._renders:
            # Wait for all: a background render would redirect stderr during another test.
            with ThreadPoolExecutor(THREADS) as pool:
                for name, one in {it.name: it for it in (case, *selected)}.items():
                    self._renders[name] = pool.submit(of_case, self.loaded, one)
        return self._renders.pop(case.name).result()


def chart_session(config: pytest.Config, folder: Path) -> ChartSession:
    """Return the session for the chart in `folder`, creating it if needed. Raises InputError."""
    charts = config.stash.setdefault(_CHARTS, {})
    if folder not in charts:
        charts[folder] = ChartSession(config, folder)
    return charts[folder]


def summary(reports: Sequence[pytest.TestReport]) -> Iterator[str]:
    """List the unused snapshots, then count the matching ones."""
    properties = [it for report in reports for it in report.user_properties]
    yield from (f"{name}: {value}" for name, value in properties if name in (DELETED, KEPT))
    if approved := [int(str(value)) for name, value in properties if name == APPROVED]:
        cases, snapshots = counted(len(approved), "case"), counted(sum(approved), "snapshot")
        yield f"chartproof: {cases}, {snapshots} unchanged"
