"""Finds the comments in a YAML file, and the keys they belong to."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from yaml.nodes import MappingNode, Node, ScalarNode, SequenceNode

_COMMENT = re.compile(r"^(?P<indent>\s*)#")
_NOT_A_COMMENT = 1_000_000
"""The indentation of a line that isn't a comment, deeper than any real one."""


@dataclass(frozen=True)
class Note:
    """A parsed comment. Missing parts are empty.

    `default` is Markdown to show instead of the value. `is_extra` marks a map whose children have
    their own notes. `is_ignored` hides the value and its children.
    """

    description: str = ""
    type: str = ""
    default: str = ""
    section: str = ""
    is_ignored: bool = False
    is_extra: bool = False
    line: int = 0
    """The 1-based line in values.yaml."""


@dataclass(frozen=True)
class Problem:
    """A warning at a 1-based line of values.yaml."""

    line: int
    message: str


@dataclass
class Comments:
    """The lines of a YAML file. All line and column numbers here are 0-based."""

    lines: list[str]
    inside_scalars: set[int]
    attached: set[int] = field(default_factory=set)
    """Comment lines that have been attached to a value."""

    @classmethod
    def from_text(cls, text: str, root: Node | None) -> Comments:
        """Build from a file's text and its parsed root."""
        return cls(text.splitlines(), set(_inner_lines(root)) if root else set())

    def above(self, line: int, column: int, *, is_item: bool = False) -> list[str]:
        """Return the comment directly above a key or list item.

        A blank line ends it, and lines indented like a deeper, earlier key belong to that key.
        Above a list item that is a map, the comment describes the item rather than its first key.
        """
        before = self.lines[line][:column]
        if before.strip("- " if is_item else None):
            return []

        column = before.rfind("-") if is_item else column
        first = line
        while first > 0 and self.is_comment(first - 1):
            first -= 1

        content = self._content_above(first)
        while first < line and column < self._indent(first) <= content:
            first += 1

        self.attached.update(range(first, line))
        return [text.strip() for text in self.lines[first:line]]

    def before(self, line: int, column: int) -> list[str]:
        """Return the nearest comment above a line, skipping blank lines."""
        end = line
        while end > 0 and not self.lines[end - 1].strip():
            end -= 1

        first = end
        while first > 0 and self._indent(first - 1) <= column:
            first -= 1
        self.attached.update(range(first, end))
        return [text.strip() for text in self.lines[first:end]]

    def is_comment(self, line: int) -> bool:
        """Return whether a line contains only a comment."""
        return self._indent(line) < _NOT_A_COMMENT

    def blocks(self) -> Iterator[tuple[int, list[str]]]:
        """Yield the first line number and the lines of each comment block."""
        block: list[str] = []
        for line, text in enumerate(self.lines):
            if self.is_comment(line):
                block.append(text.strip())
            elif block:
                yield line - len(block), block
                block = []
        if block:
            yield len(self.lines) - len(block), block

    def _content_above(self, line: int) -> int:
        """Return the indentation of the last key or item above a line, or -1."""
        for index in range(line - 1, -1, -1):
            content = self.lines[index].strip()
            if not content or self.is_comment(index):
                continue
            if content[0] in "{}[]":
                return -1

            indent = len(self.lines[index]) - len(self.lines[index].lstrip())
            return indent + len("- ") if content.startswith("- ") else indent
        return -1

    def _indent(self, line: int) -> int:
        match = _COMMENT.match(self.lines[line])
        if match is None or line in self.inside_scalars:
            return _NOT_A_COMMENT
        return len(match["indent"])


def _inner_lines(node: Node) -> Iterator[int]:
    """Yield the continuation lines of multi-line scalars."""
    pending, seen = [node], set[int]()
    while pending:
        current = pending.pop()
        if id(current) in seen:  # an alias
            continue
        seen.add(id(current))

        if isinstance(current, ScalarNode):
            end = current.end_mark.line + (current.end_mark.column > 0)
            yield from range(current.start_mark.line + 1, end)
        elif isinstance(current, MappingNode):
            pending += [part for pair in current.value for part in pair]
        elif isinstance(current, SequenceNode):
            pending += current.value
