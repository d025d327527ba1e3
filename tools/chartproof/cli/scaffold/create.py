"""From the templates to a folder with a chart, its tests and its CI."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from enum import StrEnum
from importlib.resources import files
from importlib.resources.abc import Traversable
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory

from chartproof.chart import Chart
from chartproof.cli.scaffold.requirement import requirement
from chartproof.docs.tables import document
from chartproof.errors import InputError
from chartproof.testing.snapshots.texts import of_case

CHART, SNAPSHOTS = "chart", "tests/chart/snapshots"


class Kind(StrEnum):
    """What a chart is begun as, and the folder of its own templates."""

    WEB = "web"
    WORKERS = "workers"


_APP_VERSIONS = {Kind.WEB: "1.29.0", Kind.WORKERS: "1.37.0"}
"""The tags of nginxinc/nginx-unprivileged and busybox, which stand in for the image to come."""
_LONGEST = 53
"""Characters: a release often has its chart's name, and Helm allows a release no more."""

_NAME = re.compile(r"[a-z](?:[-a-z0-9]*[a-z0-9])?")


def create(folder: Path, kind: Kind = Kind.WEB) -> list[Path]:
    """Make `folder`, with a chart of its name in it, and return its files in order.

    Raises InputError for a name that no chart may have, and where there is something already.
    """
    _check_name(folder.name)
    if folder.exists() or folder.is_symlink():
        raise InputError(f"{folder}: there is something already, and nothing is overwritten")
    folder.parent.mkdir(parents=True, exist_ok=True)
    words = {
        "chart-name": folder.name,
        "app-version": _APP_VERSIONS[kind],
        "chartproof-requirement": requirement(),
    }
    # Nobody sees half a chart: what fails below leaves nothing behind.
    with TemporaryDirectory(dir=folder.parent, prefix=f".{folder.name}-") as elsewhere:
        made = Path(elsewhere, folder.name)
        for path, text in _templates(kind):
            _write(made / path, _with(text, words))
        for edit in document(made / CHART).edits:
            edit.write()
        for file, text in _snapshots(made / CHART):
            _write(made / SNAPSHOTS / file, text)
        made.rename(folder)
    return sorted(file for file in folder.rglob("*") if file.is_file())


def _check_name(name: str) -> None:
    """Raise InputError unless `name` is right for a chart, a release of it, and its objects.

    Helm wants lower case letters, digits and dashes (Chart Best Practices, "Chart Names");
    Kubernetes wants the name of a Service, which a chart's name becomes, to begin with a letter.
    """
    near = _mended(name)
    hint = f"; did you mean {near}?" if near and near != name else ""
    if not _NAME.fullmatch(name):
        raise InputError(
            f"{name!r} cannot be a chart's name: expected lower case letters, digits and '-',"
            f" with a letter first and no '-' last{hint}"
        )
    if len(name) > _LONGEST:
        raise InputError(
            f"{name!r} has {len(name)} characters, a chart's name may have {_LONGEST}{hint}"
        )


def _mended(name: str) -> str:
    """Return the nearest name that is allowed, "" if nothing is left of it."""
    words = re.sub(r"[^a-z0-9]+", "-", re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "-", name).lower())
    return re.sub(r"^[^a-z]+", "", words)[:_LONGEST].strip("-")


def _templates(kind: Kind) -> Iterator[tuple[PurePosixPath, str]]:
    root = files("chartproof.cli.scaffold") / "templates"
    for part in ("project", kind):
        yield from _files(root / part, PurePosixPath())


def _files(folder: Traversable, path: PurePosixPath) -> Iterator[tuple[PurePosixPath, str]]:
    for entry in folder.iterdir():
        if entry.is_dir():
            if entry.name != "__pycache__":
                yield from _files(entry, path / entry.name)
        else:
            yield path / entry.name, entry.read_text("utf-8")


def _with(text: str, words: Mapping[str, str]) -> str:
    for placeholder, word in words.items():
        text = text.replace(placeholder, word)
    return text


def _snapshots(folder: Path) -> Iterator[tuple[Path, str]]:
    chart = Chart.load(folder)
    for case in chart.cases():
        for file, text in of_case(chart, case).items():
            yield Path(case.name, file), text.text


def _write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, "utf-8")
