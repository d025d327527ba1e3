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
        Workspace(folder).find(folder / name)  # refuses a link out of the project

    parsed = with_subcharts(chart, _read_values(folder))
    warnings = [
        f"{folder / VALUES}:{problem.line}: {problem.message}" for problem in parsed.problems
    ]
    old_pages = _read_pages(folder, pages)

    edits: list[Edit] = []
    old_schema = _read_if_exists(folder / SCHEMA)
    if old_schema is not None:
        new_schema, conflicts = schema.update(old_schema, folder / SCHEMA, parsed.values)
        edits.append(Edit(folder / SCHEMA, old_schema, new_schema))
        warnings += conflicts
        parsed.values = [_with_schema_type(value, old_schema) for value in parsed.values]

    description = chart.metadata.get("description") or ""
    head = f"# {chart.name}\n\n{description}".rstrip()
    for file, old in old_pages.items():
        new, omitted = page.fill_tables(page.add_markers(old or "", file, head), file, parsed)
        edits.append(Edit(file, old, new))
        if file == folder / README:
            warnings += [f"{file}: no table shows {value.name}" for value in omitted]

    return Documentation(parsed.values, [edit for edit in edits if edit.new != edit.old], warnings)


def uses_tables(folder: Path) -> bool:
    """Return whether README.md has table markers, or is a link that `document` refuses."""
    try:
        Workspace(folder).find(folder / README)
    except InputError:
        return True
    try:
        return page.has_tables(_read_if_exists(folder / README) or "")
    except InputError:  # not UTF-8, so we never wrote to it
        return False


def _read_values(folder: Path) -> ValuesFile:
    file = folder / VALUES
    text = (_read_if_exists(file) or "").removeprefix("\N{BYTE ORDER MARK}")
    yamlio.validate(text, file)

    try:
        return read(text)
    except yaml.MarkedYAMLError as error:  # a second document, or an undefined alias
        line = error.problem_mark.line + 1 if error.problem_mark else 0
        problem = f"{error.context or ''} {error.problem}".strip()
        raise InputError(Problem(line, 0, problem).format(file, text)) from error


def _with_schema_type(value: Value, schema_text: str) -> Value:
    """Take the type of a null from the schema."""
    if value.type or not value.is_given:
        return value
    names = [_TYPES.get(name, name) for name in schema.types(schema_text, value)]
    return replace(value, type=" or ".join(names))


def _read_pages(folder: Path, pages: Sequence[Path]) -> dict[Path, str | None]:
    """Return the text of the chart's README, or None if it has none, and of `pages`."""
    texts = {file: _read_if_exists(file) for file in pages}
    for file, text in texts.items():
        if text is None:
            raise InputError(f"{file}: no such page")

    readme = folder / README
    if readme.resolve() in {file.resolve() for file in pages}:
        return texts
    return {readme: _read_if_exists(readme), **texts}


def _read_if_exists(file: Path) -> str | None:
    """Return a file's text with its original line endings, or None if it doesn't exist."""
    return yamlio.read_verbatim(file) if file.is_file() else None
