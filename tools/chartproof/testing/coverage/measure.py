"""Measuring which branches a chart's cases take."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from chartproof.chart.case_generation.search import render_error
from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.reach import Reach, branches_of
from chartproof.chart.rendering.render import TemplateError, ValuesError, render_files
from chartproof.errors import InputError
from chartproof.kubernetes.redaction import hide_passwords
from chartproof.testing.coverage.coverage import Coverage
from chartproof.threads import parallel_map


def measure(
    chart: Chart, cases: Sequence[Case], libraries: Sequence[Path] = ()
) -> dict[Path, Coverage]:
    """Measure the coverage of a chart's own templates, and of those `libraries` that it uses.

    Skip the defaults if they don't render, because many charts have required values. Raises
    ChartproofError if a case fails unexpectedly.
    """
    folders = {chart.name: chart.path}
    by_real_path = {library.resolve(): library for library in libraries}
    for name in chart.local_charts[1:]:
        if library := by_real_path.get(chart.locate(f"{name}/Chart.yaml").parent.resolve()):
            folders[name] = library

    # A values folder has no templates of its own.
    reach = Reach(chart, [] if chart.download else branches_of(chart, folders))
    written = [case for case in cases if not _is_skipped(chart, case, cases)]
    if cases and not written:
        error = render_error(chart, cases[0].values, cases[0].options)
        advice = "Put the values that the chart needs into ci/default-values.yaml"
        raise ValuesError(f"case {cases[0].name}: {error}\n{advice}")

    parallel_map(partial(_record_marks, reach), written)
    parallel_map(reach.record_failures, written)

    coverages: dict[Path, Coverage] = {}
    for name, folder in folders.items():
        coverage = _coverage(chart, reach, written, name, folder)
        # A library is loaded once for each subchart that uses it.
        coverages[folder] = coverage.merged(coverages.get(folder, coverage))
    return coverages


def _record_marks(reach: Reach, case: Case) -> None:
    try:
        reach.record_marks(case)
    except InputError as error:
        raise InputError(hide_passwords(str(error), case)) from None


def _is_skipped(chart: Chart, case: Case, cases: Sequence[Case]) -> bool:
    """Return whether a case sets no values, and fails because the chart needs some."""
    if case.values or case.expected_failure or case.is_partial:
        return False

    try:
        render_files(chart.without_schema, case.values, case.options)
    except ValuesError:
        return True
    # Skipping hides no real template bug: a case with values would fail on it too.
    except TemplateError:
        return not case.home and any(other.values and not other.is_partial for other in cases)
    return False


def _coverage(
    chart: Chart, reach: Reach, cases: Sequence[Case], name: str, folder: Path
) -> Coverage:
    """Return the result for the chart that Helm calls `name`, with its files in `folder`."""
    located, sources = {}, {}
    for branch in reach.branches:
        if branch.file.startswith(f"{name}/templates/"):
            file = str(folder / branch.file.removeprefix(f"{name}/"))
            located[branch] = replace(branch, file=file)
            sources[file] = chart.files[branch.file]

    taken = {located[branch]: case for branch, case in reach.taken.items() if branch in located}
    own = frozenset((chart.path, case.name) for case in cases if not case.is_partial)
    unittest = frozenset((chart.path, case.name) for case in cases if case.is_partial)
    return Coverage(name.rpartition("/")[2], [*located.values()], taken, sources, own, unittest)
