"""Which branches of a chart's templates its cases take."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache
from threading import Lock

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.fake_keys import with_fake_keys
from chartproof.chart.rendering.render import render_files
from chartproof.chart.rendering.template_selection import with_selected_templates
from chartproof.chart.templates import probes
from chartproof.chart.templates.branches import Branch, branches
from chartproof.errors import ChartproofError, InputError


def branches_of(chart: Chart, folders: Iterable[str] = ()) -> list[Branch]:
    """Return the template branches in `folders`, which defaults to the chart's own folder.

    Folders are given by Helm's names, such as `shop/charts/db`.
    """
    measured = tuple(f"{name}/templates/" for name in folders or [chart.name])
    return [
        branch
        for file, text in sorted(chart.files.items())
        if file.startswith(measured)
        for branch in branches(file, text)
    ]


class Reach:
    """Records which of `branches` the cases take. Several threads may record at once.

    There are two ways to detect a branch: see `templates.probes`. `record_marks` is fast, but
    misses branches in helpers that don't get the root context. `record_failures` finds those too,
    but needs one render per branch.
    """

    def __init__(self, chart: Chart, branches: Sequence[Branch]) -> None:
        # Skip schema validation: lint does it already, and it would double the time here.
        self._chart = chart.without_schema
        self._unmarked = with_fake_keys(self._chart)
        self.branches = branches
        self.taken: dict[Branch, str] = {}
        """The name of a case that takes each branch."""
        self._lock = Lock()
        self._restricted_cases: set[str] = set()
        self._marked: Chart | None = None
        self._mark_count = 0
        self._is_random = False
        # Most cases reveal no branch, so they can share one copy of the chart.
        self._with_failures = lru_cache(maxsize=1)(self._add_failures)

    @property
    def missing(self) -> list[Branch]:
        """The branches that no case has taken yet."""
        return [*self._remaining().values()]

    def record_marks(self, case: Case, plain: Mapping[str, str] | None = None) -> None:
        """Record the branches that marks can detect for a case. Raises InputError if it fails.

        If the caller has already rendered the case, it can pass the output by template as `plain`.
        """
        if case.expected_failure is not None:
            self._restrict_templates(case)
            return

        is_prerendered = plain is not None
        try:
            plain = self._render(self._unmarked, case) if plain is None else plain
            marked = self._render(self._with_marks(), case)
        except InputError:
            if not is_prerendered and (not case.is_partial or self._chart.missing_dependencies):
                raise
            self._restrict_templates(case)
            return

        numbers, unmarked = probes.split_marks(marked)
        if numbers.isdisjoint(self._remaining()):
            return

        # Marks are stored in the root context, so they can change the output of a template that
        # inspects it. Trust the marks only if the output is unchanged, or differs on every render.
        if unmarked != plain and not self._is_random:
            self._is_random = plain != self._render(self._unmarked, case)
        if unmarked == plain or self._is_random:
            self._record(numbers, case)

    def record_failures(self, case: Case) -> None:
        """Record the remaining branches that a case takes, by making each of them call `fail`."""
        while self._remaining():  # each failure reveals one branch
            number = self._next_branch(case)
            if number is None:
                return
            self._record([number], case)

    def _remaining(self) -> dict[int, Branch]:
        with self._lock:
            numbered = enumerate(self.branches)
            return {number: branch for number, branch in numbered if branch not in self.taken}

    def _with_marks(self) -> Chart:
        """Return the chart with a mark in each remaining branch.

        Marks slow renders down, so rebuild the chart once a quarter of its marks are needless.
        """
        remaining = self._remaining()
        if self._marked is None or len(remaining) < self._mark_count * 0.75:
            archive = probes.with_marks(self._chart.archive, remaining)
            marked = replace(self._chart, archive=archive, originals=self._chart.files)
            self._marked, self._mark_count = with_fake_keys(marked), len(remaining)
        return self._marked

    def _add_failures(self, numbers: tuple[int, ...]) -> Chart:
        """Return the chart with a call of `fail` in each of these branches."""
        failing = {number: self.branches[number] for number in numbers}
        return replace(self._chart, archive=probes.with_failures(self._chart.archive, failing))

    def _restrict_templates(self, case: Case) -> None:
        """Make `_next_branch` render only the templates that a partial case selects.

        Otherwise another template could fail before the render reaches a branch.
        """
        if case.is_partial:
            self._restricted_cases.add(case.name)

    def _next_branch(self, case: Case) -> int | None:
        """Return the number of the first remaining branch that a render reaches, or None.

        Ignore errors that don't come from a probe. A partial case, or one that expects a failure,
        is allowed to fail. For any other case, `record_marks` has already raised the error.
        """
        remaining = self._remaining()
        probed = self._with_failures(tuple(remaining))
        if case.name in self._restricted_cases:
            probed = with_selected_templates(probed, case)

        try:
            render_files(probed, case.values, case.options)
        except ChartproofError as error:
            number = probes.failed_branch(str(error))
            return number if number in remaining else None
        return None

    def _render(self, chart: Chart, case: Case) -> Mapping[str, str]:
        try:
            return render_files(chart, case.values, case.options).files
        except ChartproofError as error:
            raise InputError(f"case {case.name}: {error}") from error

    def _record(self, numbers: Iterable[int], case: Case) -> None:
        with self._lock:
            for number in numbers:
                # The chart's own output could imitate a mark, so check the range.
                if number < len(self.branches):
                    self.taken.setdefault(self.branches[number], case.name)
