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
_MAX_NAME_LENGTH = 53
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
    placeholders = {
        "chart-name": folder.name,
        "app-version": _APP_VERSION,
        "chartproof-requirement": requirement(),
    }

    # Build in a temporary folder, so that a failure leaves nothing behind.
    with TemporaryDirectory(dir=folder.parent, prefix=f".{folder.name}-") as temporary:
        project = Path(temporary, folder.name)
        for path, text in _read_templates():
            _write(project / path, _fill_in(text, placeholders))

        for edit in document(project / CHART).edits:
            edit.write()
        run(project / CHART, update=True)
        project.rename(folder)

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
    if len(name) > _MAX_NAME_LENGTH:
        raise InputError(
            f"{name!r} has {len(name)} characters, but the limit is {_MAX_NAME_LENGTH}{hint}"
        )


def _nearest_valid(name: str) -> str:
    """Return the nearest valid name, or "" if there is none."""
    words = re.sub(r"[^a-z0-9]+", "-", re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "-", name).lower())
    return re.sub(r"^[^a-z]+", "", words)[:_MAX_NAME_LENGTH].strip("-")


def _read_templates() -> Iterator[tuple[Path, str]]:
    root = Path(__file__).with_name("templates") / "project"
    for file in root.rglob("*"):
        if file.is_file() and file.suffix != ".pyc":
            yield file.relative_to(root), file.read_text("utf-8")


def _fill_in(text: str, placeholders: Mapping[str, str]) -> str:
    for placeholder, value in placeholders.items():
        text = text.replace(placeholder, value)
    return text


def _write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, "utf-8")
