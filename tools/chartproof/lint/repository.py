"""Applies a repository's shared waivers and its baseline to the findings of its charts."""

import os
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

from chartproof.chart.source.repository import find_charts, is_library
from chartproof.lint.baseline import Baseline
from chartproof.lint.explanations import EXPLAINED
from chartproof.lint.findings import Finding
from chartproof.lint.run import Report
from chartproof.lint.waivers import (
    Waived,
    Waiver,
    apply_waivers,
    check_rules,
    report_unused,
    shared_waivers_of,
)
from chartproof.workspace import SETTINGS_FILE

IN_BASELINE = "in the baseline"
"""The waiver reason that reports give for a finding in the baseline."""


class Repository:
    """Filters the reports of the charts under `root`. Raises InputError for invalid files."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self._file = Path(os.path.relpath(root / SETTINGS_FILE))
        self._waivers = shared_waivers_of(self._file.parent)
        check_rules(self._waivers, EXPLAINED, self._file)
        self.baseline = Baseline(root)
        self.fixed = 0
        """How many baseline entries matched no finding, in the charts given to `filter`."""
        self._used: set[Waiver] = set()
        self._findings: dict[Path, Sequence[Finding]] = {}

    def filter(self, chart: Path, report: Report, *, updates_baseline: bool = False) -> Report:
        """Move the findings that a shared waiver or the baseline covers to `report.waived`."""
        name = chart.resolve().relative_to(self._root).as_posix()
        waivers = [waiver for waiver in self._waivers if fnmatchcase(name, waiver.chart)]
        kept, waived, unused = apply_waivers(report.kept, waivers)
        self._used |= set(waivers) - set(unused)
        self._findings[chart.resolve()] = report.kept

        if updates_baseline:
            self.baseline.record(chart, kept)
        new, known = self.baseline.split(chart, kept)
        self.fixed += self.baseline.count(chart) - len(known)
        waived += [Waived(finding, IN_BASELINE) for finding in known]
        return report._replace(kept=new, waived=[*report.waived, *waived])

    def unused_waivers(self) -> Iterator[Finding]:
        """Report the shared waivers that matched nothing, but only if every chart was linted."""
        unused = [waiver for waiver in self._waivers if waiver not in self._used]
        if not unused:
            return

        charts = (chart for chart in find_charts([self._root]) if not is_library(chart))
        if all(chart in self._findings for chart in charts):
            findings = [finding for found in self._findings.values() for finding in found]
            yield from report_unused(unused, findings, self._file)
