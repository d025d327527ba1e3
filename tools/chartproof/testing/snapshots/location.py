"""The `snapshots` section of chartproof.yaml: where a chart's snapshots are, and what they pin."""

from dataclasses import dataclass
from pathlib import Path, PurePosixPath

from chartproof.chart.config.file import published_chart, sections, shared_sections
from chartproof.chart.config.node import Node
from chartproof.errors import InputError
from chartproof.workspace import Workspace, is_chart

CHART = "{chart}"
"""The placeholder for a chart's path in the repository. It gives each chart its own folder."""
_DEFAULT = f"tests/{CHART}/snapshots"
_PINS = {"pinVersion": "version", "pinRandom": "random"}


@dataclass(frozen=True)
class Pins:
    """Whether snapshots get a fixed chart version, and fixed results from random functions."""

    version: bool = True
    random: bool = False


def snapshot_folder(chart: Path, start: Path, pattern: str | None = None) -> Path:
    """Return the absolute path of a chart's snapshots, which has a subfolder for each case.

    If the chart isn't in a repository, `start` serves as the repository's root. A `pattern` from
    the command line replaces the configured one, and is relative to `start`. Raises InputError.
    """
    workspace = Workspace(chart)
    root = workspace.repository_root(start)
    chart_path = workspace.folder.relative_to(root).as_posix()
    if workspace.folder == root:
        chart_path = "chart"  # Avoid tests/snapshots, which may belong to another tool.

    if pattern:
        folder = (start / pattern.replace(CHART, chart_path)).resolve()
    else:
        folder = root / _configured_pattern(chart).replace(CHART, chart_path)

    # An update deletes files in this folder, so refuse symbolic links and a chart's own folder.
    for parent in (folder, *folder.parents):
        if parent.is_symlink():
            raise InputError(f"{parent}: expected a folder, found a link")
    if is_chart(folder):
        raise InputError(f"{folder}: expected a folder for snapshots, found a chart")
    return folder


def read_pins(chart: Path) -> Pins:
    """Return what a chart's snapshots pin. Raises InputError."""
    settings = _shared_settings(chart)
    if section := sections(chart).get("snapshots"):
        settings |= section.fields(_PINS)
    flags = {name: settings[key].flag() for key, name in _PINS.items() if key in settings}
    # A team can't change how a published chart uses random functions.
    flags.setdefault("random", published_chart(chart) is not None)
    return Pins(**flags)


def _shared_settings(chart: Path) -> dict[str, Node]:
    section = shared_sections(chart).get("snapshots")
    return section.fields(("folder", *_PINS)) if section else {}


def _configured_pattern(chart: Path) -> str:
    node = _shared_settings(chart).get("folder")
    if node is None:
        return _DEFAULT

    pattern = PurePosixPath(node.string())
    leaves_root = pattern.is_absolute() or {"..", ".git"} & {part.lower() for part in pattern.parts}
    if leaves_root or CHART not in pattern.parts:
        expected = f"expected a folder in the repository with {CHART} in its path"
        raise node.error(f"{expected}, such as {_DEFAULT}, found {pattern}")
    return str(pattern)
