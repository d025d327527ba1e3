"""The result of measuring a chart."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from operator import attrgetter
from pathlib import Path

from chartproof.chart.templates.branches import Branch


@dataclass(frozen=True)
class Coverage:
    """A chart's template branches, and which of them its cases take.

    `taken` maps each covered branch to the name of a case that takes it. `sources` maps each
    template's path to its text. `cases` and `unittest_cases` list what was rendered, as pairs of
    the chart's path and the case's name.
    """

    chart: str
    branches: Sequence[Branch]
    taken: Mapping[Branch, str]
    sources: Mapping[str, str]
    cases: frozenset[tuple[Path, str]]
    unittest_cases: frozenset[tuple[Path, str]]

    @property
    def missing(self) -> list[Branch]:
        """The branches that no case takes."""
        return [branch for branch in self.branches if branch not in self.taken]

    @property
    def percent(self) -> float:
        """The share of branches taken, from 0 to 100. It is 100 if there are no branches."""
        return 100 * len(self.taken) / len(self.branches) if self.branches else 100.0

    def by_file(self) -> dict[str, Coverage]:
        """Return the coverage of each template that has branches."""
        coverages = {}
        file_of = attrgetter("file")
        for file, group in groupby(sorted(self.branches, key=file_of), file_of):
            branches = list(group)
            taken = {branch: self.taken[branch] for branch in branches if branch in self.taken}
            coverages[file] = replace(self, branches=branches, taken=taken)
        return coverages

    def merged(self, other: Coverage) -> Coverage:
        """Add the branches that another measurement of the same chart has taken."""
        return replace(
            self,
            taken={**other.taken, **self.taken},
            cases=self.cases | other.cases,
            unittest_cases=self.unittest_cases | other.unittest_cases,
        )
