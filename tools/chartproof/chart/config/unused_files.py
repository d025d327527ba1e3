"""Finding the YAML files that no case uses, so that their values aren't tested."""

from collections.abc import Iterable, Iterator
from pathlib import Path

from chartproof.chart.config.file import all_cases, environments_of
from chartproof.encryption import find_encrypted
from chartproof.workspace import Workspace, is_chart

CI_ADVICE = (
    "To test such a file, rename it to ci/NAME-values.yaml. To ignore it, add ci/FILE to the list"
    " `exclude` under `environments` in the chart's chartproof.yaml"
)


def unused_in_ci(folder: Path) -> list[Path]:
    """Return the unused YAML files in a chart's ci/ and below. Raises InputError."""
    return _unused(folder, _search(folder.glob("ci"), "*.y*ml", Workspace(folder)))


def unused_values_files(folder: Path) -> list[Path]:
    """Return a folder's unused YAML files that have `values` in their name. Raises InputError."""
    return _unused(folder, _search(folder.iterdir(), "*values*.y*ml", Workspace(folder)))


def _unused(folder: Path, files: Iterable[Path]) -> list[Path]:
    """Return the files that no case uses, unless they are encrypted or excluded."""
    environments = environments_of(folder)
    cases = all_cases(folder)
    used = {file.resolve() for case in cases for file in (*case.files, *case.object_files)}
    unused = [
        file
        for file in files
        if file.resolve() not in used
        and not environments.is_excluded(file.relative_to(folder).as_posix())
    ]
    encrypted = find_encrypted(unused)
    return [file for file in unused if file not in encrypted]


def _search(paths: Iterable[Path], pattern: str, workspace: Workspace) -> Iterator[Path]:
    """Search `paths`, except for links, snapshots, other charts, and what is hidden or ignored."""
    for path in sorted(paths):
        if path.name.startswith(".") or path.is_symlink() or workspace.is_ignored(path.resolve()):
            continue
        if path.is_file() and path.match(pattern, case_sensitive=False):
            yield path
        elif path.is_dir() and path.name != "snapshots" and not is_chart(path):
            yield from _search(path.iterdir(), pattern, workspace)
