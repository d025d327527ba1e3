"""Which branches of a chart's templates its cases take."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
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
    """Return the branches of the charts that Helm calls `folders`, or else of the chart itself."""
    measured = tuple(f"{name}/templates/" for name in folders or [chart.name])
    return [
        branch
        for file, text in sorted(chart.files.items())
        if file.startswith(measured)
        for branch in branches(file, text)
    ]


class Reach:
    """Collects the `branches` that cases take, from several threads.

    `record_marks` is fast, but misses the helpers that don't get the root context.
    `record_failures` finds the rest, with a render for each.
    """

    def __init__(self, chart: Chart, branches: Sequence[Branch]) -> None:
        # Lint validates the values. Doing it here would double the time.
        self._chart = chart.without_schema
        self._plain = with_fake_keys(self._chart)
        self.branches = branches
        self.taken: dict[Branch, str] = {}
        """The name of a case that takes each branch."""
        self._lock = Lock()
        self._narrowed: set[str] = set()
        self._marked: Chart | None = None
        self._marks = 0
        self._is_random = False

    @property
    def missing(self) -> list[Branch]:
        """The branches that no case has taken yet."""
        return [*self._remaining().values()]

    def record_marks(self, case: Case, plain: Mapping[str, str] | None = None) -> None:
        """Record the branches that marks can detect for a case. Raises InputError if it fails.

        `plain` is the case's output by template, if it is known to render.
        """
        if case.expected_failure is not None:
            self._narrow(case)
            return

        is_known = plain is not None
        try:
            plain = self._render(self._plain, case) if plain is None else plain
            marked = self._render(self._with_marks(), case)
        except InputError:
            if not is_known and (not case.is_partial or self._chart.missing_dependencies):
                raise
            self._narrow(case)
            return

        numbers, unmarked = probes.split_marks(marked)
        if numbers.isdisjoint(self._remaining()):
            return

        # Marks can change the output of a template that inspects the root context. Trust them if
        # the output is unchanged, or is random anyway.
        if unmarked != plain and not self._is_random:
            self._is_random = plain != self._render(self._plain, case)
        if unmarked == plain or self._is_random:
            self._record(numbers, case)

    def record_failures(self, case: Case) -> None:
        """Record the remaining branches that a case takes."""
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
        """Return the chart with marks. They slow renders down, so drop those no longer needed."""
        remaining = self._remaining()
        if self._marked is None or len(remaining) < self._marks // 2:
            archive = probes.with_marks(self._chart.archive, remaining)
            marked = replace(self._chart, archive=archive, originals=self._chart.files)
            self._marked, self._marks = with_fake_keys(marked), len(remaining)
        return self._marked

    def _narrow(self, case: Case) -> None:
        """Render only the selected templates from now on, so that no other one fails first."""
        if case.is_partial:
            self._narrowed.add(case.name)

    def _next_branch(self, case: Case) -> int | None:
        """Return the first uncovered branch that a render reaches, or None.

        Any other failure is expected or belongs to a partial case, or `record_marks` had raised it.
        """
        remaining = self._remaining()
        probed = replace(self._chart, archive=probes.with_failures(self._chart.archive, remaining))
        if case.name in self._narrowed:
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
                if number < len(self.branches):  # a chart can print anything
                    self.taken.setdefault(self.branches[number], case.name)
