"""Finding the charts of a repository, and those that a change affects."""

import os
from collections.abc import Callable, Iterable, Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

from chartproof.chart.config.file import (
    all_cases,
    environments_of,
    published_chart,
    shared_sections,
)
from chartproof.chart.source.loader import read_metadata
from chartproof.errors import VALUES_FOLDER_HINT, ChartproofError, InputError
from chartproof.git import Git, find_clone, find_superproject
from chartproof.workspace import SETTINGS_FILE, Workspace, is_chart
lazy from chartproof.chart.source.inputs import find_inputs, follow_links


def find_charts(paths: Sequence[Path]) -> list[Path]:
    """Return the charts that paths name: archives, chart folders, or folders to search.

    A search skips links, hidden folders, subcharts, what git ignores, and `exclude` of the
    repository's chartproof.yaml. Raises InputError if a path has no chart.
    """
    charts: dict[Path, Path] = {}
    for path in paths:
        if not path.exists():
            raise InputError(f"{path}: no such chart folder", details=[VALUES_FOLDER_HINT])

        is_named = path.is_file() or is_chart(path)
        found = [path] if is_named else list(_search(path))
        if not found:
            raise InputError(
                f"{path}: not a chart, it has no Chart.yaml, and none is below it",
                details=[VALUES_FOLDER_HINT],
            )
        for chart in found:
            charts.setdefault(chart.resolve(), chart)
    return [*charts.values()]


def is_library(chart: Path) -> bool:
    """Return whether a folder is a library chart, which renders only inside other charts.

    A values folder has the same type in its Chart.yaml, but doesn't count.
    """
    try:
        has_type = chart.is_dir() and read_metadata(chart).get("type") == "library"
        return has_type and not published_chart(chart)
    except InputError:
        return False  # `Chart.load` reports the error later


def with_library_users(charts: Sequence[Path]) -> list[Path]:
    """Add the repository's charts that depend on a library among `charts`."""
    known = {chart.resolve() for chart in charts}
    users = []
    for library in filter(is_library, charts):
        root = Workspace(library).repository_root(library.resolve().parent)
        if not library.is_absolute():
            root = Path(os.path.relpath(root))

        for chart in _search(root):
            if chart.resolve() not in known and depends_on(chart, library):
                known.add(chart.resolve())
                users.append(chart)
    return [*charts, *users]


def depends_on(chart: Path, dependency: Path) -> bool:
    """Return whether `chart` uses the folder `dependency`, directly or through other charts."""
    try:
        return chart.is_dir() and dependency.resolve() in find_inputs(chart)
    except InputError:
        return False


def changed_since(
    revision: str, charts: Sequence[Path], more_inputs: Callable[[Path], Iterable[Path]]
) -> list[Path]:
    """Return the charts with an input that changed since the merge base of HEAD and `revision`.

    Uncommitted changes count. A chart's inputs are its files, its dependencies, the targets of its
    links, the files of its cases, the repository's settings, and what `more_inputs` returns for it.
    Raises InputError.
    """
    changes: dict[Path, set[Path]] = {}
    selected = []
    for chart in charts:
        clone = find_superproject(chart)
        if clone is None:
            raise InputError(f"{chart}: --changed-since needs a chart in a git repository")
        if clone not in changes:
            changes[clone] = _changed_paths(clone, revision)

        try:
            inputs = {*_inputs(chart), *(path.resolve() for path in more_inputs(chart))}
            if chart.is_dir() and environments_of(chart).matches_any(changes[clone]):
                # Select the chart. The changed file may be a deleted environment, which `_inputs`
                # can no longer find.
                inputs = {clone}
        except ChartproofError:
            # The chart is broken, and any change may have caused that, so select it.
            inputs = {clone}

        if inputs & changes[clone] or _is_in_changed_submodule(inputs, changes[clone], clone):
            selected.append(chart)
    return selected


def fork_point(clone: Path, revision: str) -> str:
    """Return the last commit that HEAD shares with `revision`. Raises InputError."""
    git = Git(clone)
    other = git.find_object(revision)
    commit = git.try_output("merge-base", other, "HEAD") if other else None
    if commit is None:
        raise InputError(
            f"--changed-since {revision}: no such revision, or it shares no history with HEAD;"
            " in CI, try origin/BRANCH, and in a shallow clone: git fetch --unshallow"
        )
    return commit


def _changed_paths(clone: Path, revision: str) -> set[Path]:
    """Return the changed files, and all their parent folders."""
    git = Git(clone)
    options = ("-z", "--name-only", "--no-renames", "--ignore-submodules=dirty")
    listed = git.read("diff", *options, fork_point(clone, revision), "--")
    listed += git.read("ls-files", "-z", "--others", "--exclude-standard")

    files = [clone / os.fsdecode(name) for name in listed.split(b"\0") if name]
    changed = {path for file in files for path in (file, *file.parents)}

    # Check each submodule with its own `Git`. If `git diff` looked for changes in a submodule, it
    # would run the submodule's untrusted filters.
    for folder in git.submodules():
        if find_clone(folder) == folder:
            changed |= _changed_paths(folder, "HEAD")
    return changed


def _is_in_changed_submodule(inputs: Iterable[Path], changed: set[Path], clone: Path) -> bool:
    """Return whether an input is in a changed submodule.

    Git reports only the submodule's folder, not the files that changed in it.
    """
    return bool(({find_clone(path) for path in inputs} - {clone}) & changed)


def _inputs(chart: Path) -> Iterator[Path]:
    yield from follow_links(chart)
    if chart.is_file():
        return

    yield from find_inputs(chart)
    for case in all_cases(chart):
        yield from (file.resolve() for file in (*case.files, *case.object_files))
    # List every possible location of the shared chartproof.yaml: the change may have deleted it.
    yield from (folder / SETTINGS_FILE for folder in chart.resolve().parents)


def _search(folder: Path) -> Iterator[Path]:
    workspace = Workspace(folder)
    root = workspace.settings_folder or workspace.folder
    section = shared_sections(folder).get("exclude")
    excluded = [path.removeprefix("./").strip("/") for path in section.strings()] if section else []

    def is_searched(path: Path) -> bool:
        if path.name.startswith(".") or path.is_symlink() or not path.is_dir():
            return False
        real = path.resolve()
        relative = real.relative_to(root).as_posix()
        return not (
            workspace.is_ignored(real)
            or any(fnmatchcase(relative, pattern) for pattern in excluded)
        )

    def charts_below(parent: Path) -> Iterator[Path]:
        for path in filter(is_searched, sorted(parent.iterdir())):
            if is_chart(path):
                yield path
            else:
                yield from charts_below(path)

    return charts_below(folder)
