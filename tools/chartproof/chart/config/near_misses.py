"""Refusing a file whose name is almost one of ours, because ignoring it could pass a check."""

import os
import re
from collections.abc import Iterator
from contextlib import suppress
from fnmatch import fnmatchcase
from pathlib import Path

from chartproof.errors import InputError
from chartproof.workspace import SETTINGS_FILE, Workspace, is_chart

_YAML_NAME = re.compile(r"(?P<stem>.+?)(?:\.y[aml]{2,3})+(?:\.txt)?")
"""Windows hides suffixes, so its users save files such as `a.yaml.yaml` and `a.yaml.txt`."""


def find_near_misses(file: Path) -> Iterator[Path]:
    """Yield the files next to `file` whose name differs only by its spelling or by a typo."""
    with suppress(OSError):  # We may not be allowed to list a folder above the project.
        for other in sorted(file.parent.iterdir()):
            if other.name != file.name and _resembles(other.name, file.stem) and other.is_file():
                yield other


def find_similar(folder: Path, pattern: str) -> Iterator[Path]:
    """Yield the files that match a pattern if neither case nor the suffix's spelling counts."""
    if match := _YAML_NAME.fullmatch(pattern):
        for file in sorted(folder.glob(f"{match['stem']}.y*", case_sensitive=False)):
            found = _YAML_NAME.fullmatch(file.name.lower())
            if found and fnmatchcase(found["stem"], Path(match["stem"]).name.lower()):
                yield file


def refusal(near_miss: Path, name: str) -> InputError:
    """Return the error for a file that should probably be called `name`."""
    return InputError(
        f"{near_miss}: chartproof reads only {name}. Rename the file, or move its content there."
        " If the file is for another tool, give it a less similar name"
    )


def check_settings_names(folder: Path) -> None:
    """Raise InputError for a misnamed chartproof.yaml of a chart, or of its repository."""
    workspace = Workspace(folder)
    last = workspace.settings_folder or workspace.clone

    for parent in (workspace.folder, *workspace.folder.parents):
        if parent == workspace.folder or not is_chart(parent):
            shown = parent if folder.is_absolute() else Path(os.path.relpath(parent))
            for file in find_near_misses(shown / SETTINGS_FILE):
                raise refusal(file, SETTINGS_FILE)
        if parent == last:
            break


def _resembles(name: str, expected_stem: str) -> bool:
    match = _YAML_NAME.fullmatch(name.lower())
    if not match:
        return False

    found, expected = (re.sub(r"[-_. ]", "", stem) for stem in (match["stem"], expected_stem))
    if expected in found:  # A longer name, such as values-a.yaml, is meant to differ.
        return found in (expected, f"{expected}s")
    return is_one_slip_apart(found, expected)


def is_one_slip_apart(found: str, expected: str) -> bool:
    """Return whether one letter is added, missing, wrong, or swapped with the next.

    Two slips would already turn chartproof into chart-prod, and values into volumes.
    """
    while found and expected and found[0] == expected[0]:
        found, expected = found[1:], expected[1:]

    swapped = found[1:2] + found[:1] + found[2:]
    return expected in (found[1:], swapped) or expected[1:] in (found, found[1:])
