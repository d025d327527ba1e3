"""Copies the templates into a new folder with a chart, tests and CI."""

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from tempfile import TemporaryDirectory

from chartproof.cli.scaffold.requirement import requirement
from chartproof.docs import document
from chartproof.errors import InputError
from chartproof.testing.snapshots.run import run

CHART = "chart"
_APP_VERSION = "1.29.0"
"""The tag of the placeholder image, nginxinc/nginx-unprivileged."""
_LONGEST = 53
"""Helm's length limit for release names, which often equal the chart's name."""

_NAME = re.compile(r"[a-z](?:[-a-z0-9]*[a-z0-9])?")


def create(folder: Path) -> list[Path]:
    """Create `folder` with a chart of the same name, and return its files, sorted.

    Raises InputError if the name is invalid or the path exists.
    """
    _check_name(folder.name)
    if folder.exists() or folder.is_symlink():
        raise InputError(f"{folder}: already exists; choose another name")
    folder.parent.mkdir(parents=True, exist_ok=True)
    words = {
        "chart-name": folder.name,
        "app-version": _APP_VERSION,
        "chartproof-requirement": requirement(),
    }
    # Build in a temporary folder, so that a failure leaves nothing behind.
    with TemporaryDirectory(dir=folder.parent, prefix=f".{folder.name}-") as elsewhere:
        made = Path(elsewhere, folder.name)
        for path, text in _templates():
            _write(made / path, _with(text, words))
        for edit in document(made / CHART).edits:
            edit.write()
        run(made / CHART, update=True)
        made.rename(folder)
    return sorted(file for file in folder.rglob("*") if file.is_file())


def _check_name(name: str) -> None:
    """Raise InputError unless Helm accepts `name` for a chart, and Kubernetes for a Service."""
    near = _nearest_valid(name)
    hint = f"; did you mean {near}?" if near and near != name else ""
    if not _NAME.fullmatch(name):
        raise InputError(
            f"{name!r} is not a valid chart name: expected lower case letters, digits and '-',"
            f" starting with a letter and not ending in '-'{hint}"
        )
    if len(name) > _LONGEST:
        raise InputError(f"{name!r} has {len(name)} characters, but the limit is {_LONGEST}{hint}")


def _nearest_valid(name: str) -> str:
    """Return the nearest valid name, or "" if there is none."""
    words = re.sub(r"[^a-z0-9]+", "-", re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "-", name).lower())
    return re.sub(r"^[^a-z]+", "", words)[:_LONGEST].strip("-")


def _templates() -> Iterator[tuple[Path, str]]:
    root = Path(__file__).with_name("templates") / "project"
    for file in root.rglob("*"):
        if file.is_file() and file.suffix != ".pyc":
            yield file.relative_to(root), file.read_text("utf-8")


def _with(text: str, words: Mapping[str, str]) -> str:
    for placeholder, word in words.items():
        text = text.replace(placeholder, word)
    return text


def _write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, "utf-8")
