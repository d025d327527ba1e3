"""The paths that a chart depends on, found without loading it."""

import os
from collections.abc import Iterator
from pathlib import Path

from chartproof.chart.source.loader import LOCAL, read_repositories
from chartproof.workspace import Workspace, is_chart

_MAX_LINKS = 40
"""How many links Linux follows in one path."""


def find_inputs(chart: Path) -> set[Path]:
    """Return the folders, files and links that a chart refers to, even if they don't exist.

    Raises InputError.
    """
    workspace = Workspace(chart)
    inputs, pending = {workspace.folder}, [workspace.folder]

    while pending:
        steps = {
            step for path in _links_and_dependencies(pending.pop()) for step in follow_links(path)
        }
        for step in steps - inputs:
            is_folder = os.path.isdir(step) and not step.is_symlink()  # noqa: PTH112 - never raises
            if is_folder and (step.is_relative_to(workspace.root) or is_chart(step)):
                pending.append(step)
        inputs |= steps
    return inputs


def _links_and_dependencies(folder: Path) -> Iterator[Path]:
    """Yield the links in a folder, and the paths of its `file://` dependencies."""
    for parent, folders, files in os.walk(folder):
        folders[:] = [name for name in folders if name != ".git"]
        yield from filter(Path.is_symlink, (Path(parent, name) for name in (*folders, *files)))

    for repositories in read_repositories(folder).values():
        yield from (
            folder / url.removeprefix(LOCAL) for url in repositories if url.startswith(LOCAL)
        )


def follow_links(path: Path, depth: int = 0) -> set[Path]:
    """Return where a path leads, and every link on the way."""
    steps = {Path(os.path.realpath(path))}
    if depth >= _MAX_LINKS:
        return steps

    for link in (path, *path.parents):
        if os.path.islink(link):  # noqa: PTH114 - never raises, however long the name
            parent = Path(os.path.realpath(link.parent))
            steps.add(parent / link.name)
            if link == path:
                steps |= follow_links(parent / link.readlink(), depth + 1)
    return steps
