"""The template lines that changed, and which of them no case reaches."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import groupby
from typing import NamedTuple

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.reach import Reach
from chartproof.chart.templates.branches import Branch, branches
from chartproof.chart.templates.includes import is_partial
from chartproof.chart.templates.lexer import with_actions
from chartproof.errors import InputError, Place
from chartproof.similarity import LineMatcher

_COMMENT = re.compile(r"\{\{-?\s*/\*")
_HASH_LINE = re.compile(r"\s*#[^{]*")
_OPENS_BLOCK_SCALAR = re.compile(r"[:-]\s+[|>][-+\d]*(\s+#.*|\s*\{\{.*)?$")


class Lines(NamedTuple):
    """A range of consecutive changed lines. If `is_removed`, the numbers are the old chart's."""

    file: str
    first: int
    last: int
    is_removed: bool

    def starts_like(self, other: Lines) -> bool:
        """Return whether two ranges begin at the same line of the same file and chart version."""
        return self._replace(last=other.last) == other

    def __str__(self) -> str:
        lines = f"{self.first}" if self.first == self.last else f"{self.first}-{self.last}"
        return f"{self.file}:{lines}" + (" (removed)" if self.is_removed else "")


class _Line(NamedTuple):
    file: str
    number: int
    is_replaced: bool
    branches: Sequence[Branch]
    """The innermost branch around the line, and the branches that the line opens."""


class ChangedLines:
    """The lines of a chart's templates that `other` lacks, except for comments and blank lines.

    A line that names a changed file, as in `.Files.Get "app.conf"`, also counts as changed.
    With `is_old`, only the removed lines are reported, because the new chart has the replaced ones.
    """

    def __init__(self, chart: Chart, other: Chart, *, is_old: bool) -> None:
        self._chart, self._is_old = chart, is_old
        folders = tuple(f"{name}/templates/" for name in chart.local_charts)
        changed_files = [
            f'"{file.partition("/")[2]}"'
            for file, content in chart.contents.items()
            if content != other.contents.get(_path_in(file, other)) and file not in chart.templates
        ]
        self._lines = [
            line
            for file, text in sorted(chart.templates.items())
            if file.startswith(folders) and not file.endswith("/NOTES.txt")
            for line in _changed(
                file, text, other.files.get(_path_in(file, other), ""), changed_files
            )
        ]
        self._reported = [line for line in self._lines if not (is_old and line.is_replaced)]
        self.branches = _branches_of(self._lines)

    @property
    def places(self) -> list[Place]:
        """The file and number of each changed line."""
        return [Place(self._chart.locate(line.file), (line.number,)) for line in self._lines]

    def ranges(self) -> Iterator[Lines]:
        """Yield the ranges of changed lines."""
        return _ranges(self._reported, self._is_old)

    def unreached(self, cases: Sequence[Case]) -> Iterator[Lines]:
        """Yield the ranges of changed lines that no case reaches.

        A line with a condition counts as reached only if the cases make it both true and false.
        """
        reach = Reach(self._chart, _branches_of(self._reported))
        for record in (reach.record_marks, reach.record_failures):
            for case in cases:
                if reach.missing:
                    with suppress(InputError):
                        record(case)

        unreached = [it for it in self._reported if not reach.taken.keys() >= set(it.branches)]
        return _ranges(unreached, self._is_old)


def _branches_of(lines: Sequence[_Line]) -> list[Branch]:
    return [*dict.fromkeys(branch for line in lines for branch in line.branches)]


def _path_in(file: str, chart: Chart) -> str:
    return f"{chart.name}/{file.partition('/')[2]}"


def _changed(file: str, text: str, other: str, changed_files: Sequence[str]) -> Iterator[_Line]:
    """Yield the lines of `text` that `other` lacks, or that name one of the `changed_files`."""
    changed_files = [name for name in changed_files if name in text]
    if text == other and not changed_files:
        return

    lines, others = _without_comments(file, text), _without_comments(file, other)
    all_branches = branches(file, text)
    offsets = [0, *(match.end() for match in re.finditer("\n", text))]

    for tag, first, end, other_first, other_end in LineMatcher(lines, others).get_opcodes():
        is_replaced = any(others[other_first:other_end])
        for index in range(first, end):
            is_changed = tag != "equal" or any(name in lines[index] for name in changed_files)
            if not (lines[index] and is_changed):
                continue

            start = offsets[index] + len(lines[index]) - len(lines[index].lstrip())
            around = [branch for branch in all_branches if branch.start <= start < branch.end]
            opened = [branch for branch in all_branches if branch.line == index + 1]
            yield _Line(file, index + 1, is_replaced, [*around[-1:], *opened])


def _without_comments(file: str, text: str) -> list[str]:
    """Return a template's lines, with comments blanked out."""

    def blank(action: str) -> str:
        return re.sub(r"[^\n]", " ", action) if _COMMENT.match(action) else action

    lines = [line.rstrip() for line in with_actions(text, blank).split("\n")]
    # Keep a helper's `#` lines: it may render a script, in which they aren't YAML comments.
    return lines if is_partial(file) else [*_without_yaml_comments(lines)]


def _without_yaml_comments(lines: Sequence[str]) -> Iterator[str]:
    """Blank out the lines that start with `#`, except in a block scalar, where they are text."""
    block_indent: int | None = None
    for line in lines:
        indent = len(line) - len(line.lstrip())
        is_text = block_indent is not None and indent > block_indent
        is_comment = not is_text and _HASH_LINE.fullmatch(line)
        yield "" if is_comment else line

        if line and not is_text and not line.startswith("{{", indent):
            block_indent = indent if not is_comment and _OPENS_BLOCK_SCALAR.search(line) else None


def _ranges(lines: Sequence[_Line], is_removed: bool) -> Iterator[Lines]:
    def range_key(pair: tuple[int, _Line]) -> tuple[str, int]:
        """Return a key that is the same for consecutive lines of a file."""
        index, line = pair
        return line.file, line.number - index

    for (file, _), group in groupby(enumerate(lines), range_key):
        numbers = [line.number for _, line in group]
        yield Lines(file.partition("/")[2], numbers[0], numbers[-1], is_removed)
