"""Finding the charts of a repository, and those that a change affects."""

import os
from collections.abc import Callable, Iterable, Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

from chartproof.chart.config.file import all_cases, environments_of, shared_sections
from chartproof.chart.source.inputs import find_inputs, follow_links
from chartproof.chart.source.loader import read_metadata
from chartproof.errors import ChartproofError, InputError
from chartproof.git import Git, find_clone, find_superproject
from chartproof.workspace import SETTINGS_FILE, Workspace, is_chart


def find_charts(paths: Sequence[Path]) -> list[Path]:
    """Return the charts that paths name: archives, chart folders, or folders to search.

    A search skips links, hidden folders, subcharts, what git ignores, and `exclude` of the
    repository's chartproof.yaml. Raises InputError if a path has no chart.
    """
    charts: dict[Path, Path] = {}
    for path in paths:
        if not path.exists():
            raise InputError(f"{path}: no such chart folder")

        is_named = path.is_file() or is_chart(path)
        found = [path] if is_named else list(_search(path))
        if not found:
            raise InputError(f"{path}: not a chart, it has no Chart.yaml, and none is below it")
        for chart in found:
            charts.setdefault(chart.resolve(), chart)
    return [*charts.values()]


def is_library(chart: Path) -> bool:
    """Return whether a folder is a library chart, which renders only inside other charts."""
    try:
        return chart.is_dir() and read_metadata(chart).get("type") == "library"
    except InputError:
        return False  # loading it reports that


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
    """Return whether a chart is read from another chart's folder too, at any depth."""
    try:
        return chart.is_dir() and dependency.resolve() in find_inputs(chart)
    except InputError:
        return False


def changed_since(
    revision: str, charts: Sequence[Path], more_inputs: Callable[[Path], Iterable[Path]]
) -> list[Path]:
    """Return the charts that read a file that differs from where HEAD forked off `revision`.

    That includes uncommitted changes, dependencies, the targets of links, the files of cases, the
    repository's settings, and a chart's `more_inputs`. Raises InputError.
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
                inputs = {clone}  # a deleted environment is no longer among the inputs
        except ChartproofError:
            inputs = {clone}  # any change may be the one that broke it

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
    """Return the changed files, and every folder around them."""
    git = Git(clone)
    options = ("-z", "--name-only", "--no-renames", "--ignore-submodules=dirty")
    listed = git.read("diff", *options, fork_point(clone, revision), "--")
    listed += git.read("ls-files", "-z", "--others", "--exclude-standard")

    files = [clone / os.fsdecode(name) for name in listed.split(b"\0") if name]
    changed = {path for file in files for path in (file, *file.parents)}

    # Git itself would run the filters of a submodule to see whether it is dirty.
    for folder in git.submodules():
        if find_clone(folder) == folder:
            changed |= _changed_paths(folder, "HEAD")
    return changed


def _is_in_changed_submodule(inputs: Iterable[Path], changed: set[Path], clone: Path) -> bool:
    """Git reports a submodule as one path, whichever of its files changed."""
    return bool(({find_clone(path) for path in inputs} - {clone}) & changed)


def _inputs(chart: Path) -> Iterator[Path]:
    yield from follow_links(chart)
    if chart.is_file():
        return

    yield from find_inputs(chart)
    for case in all_cases(chart):
        yield from (file.resolve() for file in (*case.files, *case.object_files))
    # It may have been deleted, so don't look for it.
    yield from (folder / SETTINGS_FILE for folder in chart.resolve().parents)


def _search(folder: Path) -> Iterator[Path]:
    workspace = Workspace(folder)
    root = workspace.settings_folder or workspace.folder
    section = shared_sections(folder).get("exclude")
    excluded = [pattern.strip("/") for pattern in section.strings()] if section else []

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
