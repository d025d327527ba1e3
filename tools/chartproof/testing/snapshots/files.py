"""Reads, writes and deletes the files in a case's snapshot folder."""

from codecs import BOM_UTF8
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from chartproof.chart.config.cases import Mask
from chartproof.errors import InputError
from chartproof.files import MAX_MIB, write

NOTES = "notes.txt"
CRDS = "crds.txt"
"""The file that lists the objects in crds/ folders, with a name and a digest on each line."""
SHARED = "same-as-default.txt"
"""The file that names a case's snapshots that equal the default case's, so aren't stored again."""


@dataclass(frozen=True)
class Text:
    """The text of a snapshot, and the templates it comes from as `chart/templates/...`."""

    text: str
    templates: Sequence[str]
    masked: Sequence[tuple[Mask, str]] = ()
    """The paths that hide something in it, each with its mask."""


Texts = Mapping[str, Text]
"""The snapshots of a case, by the names of their files."""


def read(folder: Path) -> dict[str, bytes]:
    """Read the snapshots in a folder, ignoring other files. Raises InputError.

    Git and editors change line endings and add byte order marks, so neither counts.
    """
    if folder.is_symlink():
        raise InputError(f"{folder}: expected a folder, found a link")

    contents = {}
    for file in folder.glob("*"):
        if not is_snapshot(file.name):
            continue
        if file.is_symlink():
            raise InputError(f"{file}: expected a snapshot, found a link; delete it")
        with suppress(FileNotFoundError):  # another xdist worker is updating the default case
            if file.stat().st_size > MAX_MIB << 20:
                raise InputError(f"{file}: is larger than the limit of {MAX_MIB} MiB. Delete it")
            lines = file.read_bytes().removeprefix(BOM_UTF8).splitlines()
            contents[file.name] = b"\n".join([*lines, b""])
    return contents


def store(folder: Path, contents: Mapping[str, bytes]) -> int:
    """Write the files that differ from those in a folder, and return their number."""
    stored = read(folder)
    changed = {name: content for name, content in contents.items() if stored.get(name) != content}
    for name, content in changed.items():
        folder.mkdir(parents=True, exist_ok=True)
        write(folder / name, content)
    return len(changed.keys() - {SHARED})


def prune(folder: Path, keep: Iterable[str]) -> None:
    """Delete the snapshots that aren't in `keep`, and the folder if it is then empty."""
    for name in read(folder).keys() - keep:
        (folder / name).unlink()
    if folder.is_dir() and not any(folder.iterdir()):
        folder.rmdir()


def holds_any(folder: Path) -> bool:
    """Return whether there are snapshots in a folder."""
    return any(is_snapshot(path.name) for path in folder.glob("*"))


def is_snapshot(name: str) -> bool:
    """Return whether a file of this name is a snapshot."""
    return name.endswith(".yaml") or name in (NOTES, CRDS, SHARED)
