"""Snapshot files."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from chartproof.files import check_inside

NOTES = "notes.txt"


@dataclass(frozen=True)
class Text:
    """The text of a snapshot, and the templates it comes from as `chart/templates/...`."""

    text: str
    templates: Sequence[str]

    @property
    def origin(self) -> str:
        """The distinct templates, separated by commas."""
        return ", ".join(dict.fromkeys(self.templates))


Texts = Mapping[str, Text]
"""The snapshots of a case, by the names of their files."""


def read(folder: Path) -> dict[str, bytes]:
    """Read the snapshots in a folder, ignoring other files. Raises InputError."""
    files = [file for file in folder.glob("*") if is_snapshot(file.name)]
    check_inside(folder, (file.name for file in files if file.is_symlink()))
    return {file.name: file.read_bytes() for file in files}


def holds_any(folder: Path) -> bool:
    """Return whether there are snapshots in a folder."""
    return any(is_snapshot(path.name) for path in folder.iterdir())


def is_snapshot(name: str) -> bool:
    """Return whether a file of this name is a snapshot."""
    return name.endswith(".yaml") or name == NOTES
