"""Selecting a command's charts, running it on each, and collecting the errors."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path

from chartproof import progress
from chartproof.chart.config.near_misses import check_settings_names
from chartproof.chart.source import repository
from chartproof.errors import ChartproofError, InputError, forgotten_chart_hint
from chartproof.isolation import map_charts
from chartproof.terminal import echo, pluralize
from chartproof.workspace import Workspace
lazy from chartproof.lint.baseline import BASELINE_FILE
lazy from chartproof.testing.snapshots.location import snapshot_folder


@dataclass
class Selection:
    """The charts that a command works on.

    `is_single` means that the user named exactly one chart, rather than a folder to search.
    """

    charts: list[Path]
    is_single: bool
    jobs: int | None = None
    libraries: list[Path] = field(default_factory=list)
    """The selected library charts. They are checked through the `charts` that use them."""
    errors: dict[Path, ChartproofError] = field(default_factory=dict)

    def run[Result](self, work: Callable[[Path], Result]) -> Iterator[tuple[Path, Result]]:
        """Yield each chart with its result. A chart's error goes to `self.report` instead."""
        with closing(map_charts(work, self.charts, self.jobs)) as results:
            for number, chart in enumerate(self.charts, 1):
                count = f" ({number} of {len(self.charts)})" if len(self.charts) > 1 else ""
                with progress.show(f"{chart}{count}"):
                    _, result = next(results)

                if isinstance(result, ChartproofError):
                    self.report(chart, result)
                else:
                    yield chart, result

    def report(self, chart: Path, error: ChartproofError) -> None:
        """Print and record a chart's error. If the user named only this chart, raise it."""
        if self.is_single:
            raise error

        self.errors[chart] = error
        has_path = str(error).startswith(str(chart))
        echo(error if has_path else f"{chart}: {error}", err=True)

    def finish(self, *, has_failed: bool) -> None:
        """Name the charts that had errors, and exit with the highest code."""
        if self.errors:
            names = ", ".join(map(str, self.errors))
            echo(f"{pluralize(len(self.errors), 'chart')} could not be checked: {names}", err=True)

        codes = [error.exit_code for error in self.errors.values()]
        raise SystemExit(max([int(has_failed), *codes]))


def select(paths: Sequence[Path] | None, changed_since: str | None, jobs: int | None) -> Selection:
    """Find the charts for a command, replacing each library chart with the charts that use it.

    Raises InputError.
    """
    paths = paths or [Path()]
    charts = repository.find_charts(paths)
    is_single = charts == [*paths] and len(charts) == 1 and not changed_since

    libraries = [*filter(repository.is_library, charts)]
    for library in libraries:
        check_settings_names(library)  # It may be a values folder with misnamed settings.

    if libraries:
        charts = [
            chart for chart in repository.with_library_users(charts) if chart not in libraries
        ]
        if not charts:
            raise InputError(
                f"{libraries[0]}: a library chart renders only inside another chart, and no chart"
                " of this repository depends on it by file://; add one that uses it"
                + forgotten_chart_hint(libraries[0])
            )

    if changed_since:
        # Drop unchanged libraries: only some of the charts that use one may be selected, so its
        # coverage would look too low. A changed library selects every chart that uses it.
        changed = repository.changed_since(changed_since, [*charts, *libraries], _expected_results)
        charts = [chart for chart in charts if chart in changed]
        libraries = [library for library in libraries if library in changed]
        if not changed:
            echo(f"no chart has changed since {changed_since}", err=True)

    for library in libraries:
        if not any(repository.depends_on(chart, library) for chart in charts):
            hint = forgotten_chart_hint(library)
            echo(f"{library}: not checked, because no chart here uses this library{hint}", err=True)
    return Selection(charts, is_single and not libraries, jobs, libraries)


def require_rereadable(files: Iterable[Path]) -> None:
    """Raise InputError for a values file that only one chart could read, such as a pipe."""
    if not all(file.is_file() for file in files):
        raise InputError("--values: several charts need files, which can be read more than once")


def _expected_results(chart: Path) -> Iterator[Path]:
    """Yield a chart's snapshot folder and lint baseline. A change to either selects the chart."""
    yield snapshot_folder(chart, Path.cwd())
    yield Workspace(chart).repository_root(Path.cwd()) / BASELINE_FILE
