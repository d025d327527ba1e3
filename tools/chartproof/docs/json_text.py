"""Edits JSON text without changing its formatting."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

_SPACE = re.compile(r"[ \t\n\r]*")
_DECODER = json.JSONDecoder()


@dataclass(frozen=True, eq=False)
class Node:
    """The JSON value at `text[start:end]`."""

    text: str = field(repr=False)
    start: int
    value: Any
    end: int

    @cached_property
    def fields(self) -> Mapping[str, Node]:
        """The members of an object; empty for any other value."""
        if not (isinstance(self.value, dict) and self.value):
            return {}

        members = {}
        end = self.start
        while self.text[end] != "}":
            key = _parse_at(self.text, end + 1)  # after the brace or comma
            member = _parse_at(self.text, _skip_space(self.text, key.end) + 1)
            members[key.value] = member
            end = _skip_space(self.text, member.end)
        return members


Change = tuple[int, int, str]
"""A start offset, an end offset and the replacement text."""


def parse(text: str) -> Node:
    """Parse JSON text. Raises json.JSONDecodeError."""
    json.loads(text)  # Unlike raw_decode, this rejects trailing text.
    return _parse_at(text, 0)


def set_fields(text: str, node: Node, fields: Mapping[str, Any]) -> Iterator[Change]:
    """Yield the changes that set an object's fields. New ones go first, with matching spacing."""
    new = list[str]()
    for name, value in fields.items():
        encoded = json.dumps(value, ensure_ascii=False)
        old = node.fields.get(name)
        if old is None:
            new.append(f"{json.dumps(name)}: {encoded}")
        elif json.dumps(old.value) != json.dumps(value):
            yield old.start, old.end, encoded

    first_member = _skip_space(text, node.start + 1)
    space = text[node.start + 1 : first_member] or " "
    if new and node.fields:
        yield first_member, first_member, "".join(f"{member},{space}" for member in new)
    elif new:
        yield node.start + 1, first_member, ", ".join(new)


def apply_changes(text: str, changes: Sequence[Change]) -> str:
    """Apply non-overlapping changes."""
    for start, end, new in sorted(changes, reverse=True):
        text = text[:start] + new + text[end:]
    return text


def _skip_space(text: str, start: int) -> int:
    match = _SPACE.match(text, start)
    return match.end() if match else start


def _parse_at(text: str, start: int) -> Node:
    start = _skip_space(text, start)
    return Node(text, start, *_DECODER.raw_decode(text, start))
