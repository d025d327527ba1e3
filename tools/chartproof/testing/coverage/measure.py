"""Measuring which branches a chart's cases take."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from threading import Lock

from chartproof.chart.cases import Case
from chartproof.chart.chart import Chart
from chartproof.chart.render import ValuesError, render_files
from chartproof.chart.template_selection import with_selected_templates
from chartproof.errors import ChartproofError, InputError
from chartproof.testing.coverage import probes
from chartproof.testing.coverage.branches import Branch, branches
from chartproof.testing.coverage.coverage import Coverage
from chartproof.threads import parallel_map


def measure(
    chart: Chart, cases: Sequence[Case], libraries: Sequence[Path] = ()
) -> dict[Path, Coverage]:
    """Measure the coverage of a chart's own templates, and of those `libraries` that it uses.

    Skip the defaults if the chart rejects them, because many charts have required values. Raises
    ChartproofError if a case fails unexpectedly.
    """
    folders = {chart.name: chart.path}
    by_real_path = {library.resolve(): library for library in libraries}
    for name in chart.local_charts[1:]:
        if library := by_real_path.get(chart.locate(f"{name}/Chart.yaml").parent.resolve()):
            folders[name] = library

    search = _Search(chart, folders)
    if len(cases) > 1:
        cases = [case for case in cases if _is_deliberate(case) or search.accepts(case)]
    parallel_map(search.record_marks, cases)
    parallel_map(search.record_failures, cases)

    coverages: dict[Path, Coverage] = {}
    for name, folder in folders.items():
        coverage = search.coverage(name, folder)
        # A library is loaded once for each subchart that uses it.
        coverages[folder] = coverage.merged(coverages.get(folder, coverage))
    return coverages


def _is_deliberate(case: Case) -> bool:
    """Return whether a case is more than the defaults."""
    return bool(case.values or case.expected_failure or case.is_partial)


class _Search:
    """Collects the branches that cases take, from several threads."""

    def __init__(self, chart: Chart, names: Iterable[str]) -> None:
        # Lint validates the values. Doing it here would double the time.
        self._chart = chart.without_schema
        measured = tuple(f"{name}/templates/" for name in names)
        self.branches = [
            branch
            for file, text in sorted(chart.files.items())
            if file.startswith(measured)
            for branch in branches(file, text)
        ]
        self.taken: dict[Branch, str] = {}
        self._lock = Lock()
        self._narrowed: set[str] = set()
        self._marked = replace(
            self._chart,
            archive=probes.with_marks(self._chart.archive, dict(enumerate(self.branches))),
        )

    def coverage(self, name: str, folder: Path) -> Coverage:
        """Return the result for the chart that Helm calls `name`, with its files in `folder`."""
        located, sources = {}, {}
        for branch in self.branches:
            if branch.file.startswith(f"{name}/templates/"):
                file = str(folder / branch.file.removeprefix(f"{name}/"))
                located[branch] = replace(branch, file=file)
                sources[file] = self._chart.files[branch.file]

        taken = {located[branch]: case for branch, case in self.taken.items() if branch in located}
        return Coverage(name.rpartition("/")[2], [*located.values()], taken, sources)

    def accepts(self, case: Case) -> bool:
        """Return whether the templates accept a case's values."""
        try:
            render_files(self._chart, case.values, case.options)
        except ValuesError:
            return False
        return True

    def record_marks(self, case: Case) -> None:
        """Record the branches that marks can detect for a case."""
        if case.expected_failure is not None:
            self._narrow(case)
            return

        try:
            plain = self._render(self._chart, case)
            marked = self._render(self._marked, case)
        except InputError:
            if not case.is_partial or self._chart.missing_dependencies:
                raise
            self._narrow(case)
            return

        unmarked = {name: probes.without_marks(text) for name, text in marked.items()}
        # Marks can change the output of a template that inspects the root context. Trust them if
        # the output is unchanged, or is random anyway.
        if unmarked == plain or plain != self._render(self._chart, case):
            self._record(probes.read_marks(marked.values()), case)

    def record_failures(self, case: Case) -> None:
        """Record the remaining branches that a case takes."""
        for _ in self.branches:  # each failure reveals one branch
            number = self._next_branch(case)
            if number is None:
                return
            self._record([number], case)

    def _narrow(self, case: Case) -> None:
        """Render only the selected templates from now on, so that no other one fails first."""
        if case.is_partial:
            self._narrowed.add(case.name)

    def _next_branch(self, case: Case) -> int | None:
        """Return the first uncovered branch that a render reaches, or None.

        Any other failure is expected or belongs to a partial case, or `record_marks` had raised it.
        """
        with self._lock:
            remaining = {
                number: branch
                for number, branch in enumerate(self.branches)
                if branch not in self.taken
            }

        probed = replace(self._chart, archive=probes.with_failures(self._chart.archive, remaining))
        if case.name in self._narrowed:
            probed = with_selected_templates(probed, case)

        try:
            render_files(probed, case.values, case.options)
        except ChartproofError as error:
            return probes.failed_branch(str(error))
        return None

    def _render(self, chart: Chart, case: Case) -> Mapping[str, str]:
        try:
            return render_files(chart, case.values, case.options).files
        except ChartproofError as error:
            raise InputError(f"case {case.name}: {error}") from error

    def _record(self, numbers: Iterable[int], case: Case) -> None:
        with self._lock:
            for number in numbers:
                self.taken.setdefault(self.branches[number], case.name)
