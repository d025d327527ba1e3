"""Generates a chart's documentation and compares it with the files on disk."""

import difflib
import shlex
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import yaml

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.docs import page, schema
from chartproof.docs.read import ValuesFile, read
from chartproof.docs.subcharts import with_subcharts
from chartproof.docs.value import Value
from chartproof.errors import InputError
from chartproof.workspace import Workspace
from chartproof.yamlio import Problem

README, VALUES, SCHEMA = "README.md", "values.yaml", "values.schema.json"

_TYPES = {"integer": "int", "number": "float", "boolean": "bool", "array": "list"}


@dataclass(frozen=True)
class Edit:
    """A file's current and desired text. `old` is None if it doesn't exist."""

    file: Path
    old: str | None
    new: str

    def difference(self) -> str:
        """Return a unified diff."""
        before = (self.old or "").splitlines(keepends=True)
        lines = difflib.unified_diff(
            before, self.new.splitlines(keepends=True), str(self.file), str(self.file)
        )
        return "".join(line if line.endswith("\n") else f"{line}\n" for line in lines)

    def write(self) -> None:
        """Write the file. Raises InputError for a symlink, which could point anywhere."""
        if self.file.is_symlink():
            raise InputError(
                f"{self.file}: expected a file, found a link; to update its target,"
                f" pass --page {shlex.quote(str(self.file.resolve()))}"
            )
        self.file.write_bytes(self.new.encode())


@dataclass(frozen=True)
class Documentation:
    """The documented values, the pending edits, and one-line warnings."""

    values: Sequence[Value]
    edits: Sequence[Edit]
    warnings: Sequence[str]


def document(folder: Path, pages: Sequence[Path] = ()) -> Documentation:
    """Compute the edits to a chart's README.md, schema and `pages`, without writing them.

    Raises InputError for unreadable files and invalid markers.
    """
    if folder.is_file():
        raise InputError(f"{folder}: expected a chart's folder, this is a file")
    chart = Chart.load(folder)
    for name in (README, SCHEMA, VALUES):
        Workspace(folder).find(folder / name)
    found = with_subcharts(chart, _read(folder))
    warnings = [f"{folder / VALUES}:{one.line}: {one.message}" for one in found.problems]
    files: dict[Path, str | None] = {one: _page(one) for one in pages}
    if (folder / README).resolve() not in {one.resolve() for one in pages}:
        files = {folder / README: _text(folder / README), **files}
    edits = list[Edit]()
    old_schema = _text(folder / SCHEMA)
    if old_schema is not None:
        filled, conflicts = schema.filled(old_schema, folder / SCHEMA, found.values)
        edits.append(Edit(folder / SCHEMA, old_schema, filled))
        warnings += conflicts
        found.values = [_typed(value, old_schema) for value in found.values]
    description = chart.metadata.get("description") or ""
    head = f"# {chart.name}\n\n{description}".rstrip()
    for file, old in files.items():
        text, omitted = page.filled(page.with_marks(old or "", file, head), file, found)
        edits.append(Edit(file, old, text))
        if file == folder / README:
            warnings += [f"{file}: no table shows {value.name}" for value in omitted]
    return Documentation(found.values, [one for one in edits if one.new != one.old], warnings)


def uses_tables(folder: Path) -> bool:
    """Return whether README.md has table markers, or is a link that `document` refuses."""
    try:
        Workspace(folder).find(folder / README)
    except InputError:
        return True
    try:
        return page.has_tables(_text(folder / README) or "")
    except InputError:  # not UTF-8, so we never wrote to it
        return False


def _read(folder: Path) -> ValuesFile:
    file = folder / VALUES
    text = (_text(file) or "").removeprefix("\N{BYTE ORDER MARK}")
    if fault := yamlio.find_problem(text):
        raise InputError(fault.format(file, text))
    try:
        return read(text)
    except yaml.MarkedYAMLError as error:  # a second document, or an undefined alias
        line = error.problem_mark.line + 1 if error.problem_mark else 0
        problem = f"{error.context or ''} {error.problem}".strip()
        raise InputError(Problem(line, 0, problem).format(file, text)) from error


def _typed(value: Value, schema_text: str) -> Value:
    """Take the type of a null from the schema."""
    if value.type or not value.is_given:
        return value
    names = [_TYPES.get(name, name) for name in schema.types(schema_text, value)]
    return replace(value, type=" or ".join(names))


def _page(file: Path) -> str:
    text = _text(file)
    if text is None:
        raise InputError(f"{file}: no such page")
    return text


def _text(file: Path) -> str | None:
    """Return a file's text with its original line endings, or None if it doesn't exist."""
    return yamlio.read_verbatim(file) if file.is_file() else None
