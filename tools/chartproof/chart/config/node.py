"""Typed access to a YAML file, with errors that give the file, line and YAML path."""

from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from chartproof import files, yamlio
from chartproof.errors import InputError, nearest
from chartproof.paths import FieldPath, format_path


@dataclass(frozen=True)
class Node:
    """The value at `path` in a file. Accessors raise InputError if it has the wrong type."""

    file: Path
    text: str = field(repr=False)
    value: Any
    path: FieldPath = ()

    @classmethod
    def read(cls, file: Path, max_mib: int = files.MAX_HANDWRITTEN_MIB) -> Node:
        """Read a file whose root is a mapping; an empty one is an empty mapping."""
        text = yamlio.read_text(file, max_mib)
        node = cls(file, text, yamlio.load_mapping(text, file))

        for duplicate in yamlio.duplicate_keys(text):
            name = format_path(duplicate.path)
            raise InputError(
                f"{file}:{duplicate.line}: {name}: is already defined on line {duplicate.first}"
            )
        return node

    @property
    def line(self) -> int:
        """The 1-based line number."""
        return yamlio.line_of(self.text, self.path)

    def error(self, problem: str) -> InputError:
        """Create an error that points at this node."""
        return InputError(
            f"{self.file}:{self.line}: {format_path(self.path) or 'the file'}: {problem}"
        )

    def fields(self, known: Collection[str]) -> dict[str, Node]:
        """Return a mapping's entries, allowing only the `known` keys."""
        entries = self.entries()
        for key, node in entries.items():
            if key not in known:
                near = nearest(key, known)
                hint = f"did you mean {near}?" if near else f"expected one of: {', '.join(known)}"
                raise node.error(f"unknown key, {hint}")
        return entries

    def entries(self) -> dict[str, Node]:
        """Return the entries of a mapping with any keys."""
        if not isinstance(self.value, dict):
            raise self.error(f"expected a mapping, found {self.value!r:.60}")
        return {str(key): self._child(str(key), child) for key, child in self.value.items()}

    def items(self) -> list[Node]:
        """Return the items of a list."""
        if not isinstance(self.value, list):
            raise self.error(f"expected a list, found {self.value!r:.60}")
        return [self._child(index, child) for index, child in enumerate(self.value)]

    def each(self) -> list[Node]:
        """Return a list's items, treating any other value as a list of one."""
        return self.items() if isinstance(self.value, list) else [self]

    def string(self) -> str:
        """Return a nonempty string."""
        if not isinstance(self.value, str) or not self.value.strip():
            raise self.error(f"expected a string, found {self.value!r:.60}")
        return self.value

    def version(self) -> str:
        """Return a version string. It must be quoted, because YAML reads 1.30 as 1.3."""
        if isinstance(self.value, int | float):
            raise self.error(f'expected a version in quotes, "1.30", found the number {self.value}')
        return self.string()

    def flag(self) -> bool:
        """Return true or false."""
        if not isinstance(self.value, bool):
            raise self.error(f"expected true or false, found {self.value!r:.60}")
        return self.value

    def strings(self) -> tuple[str, ...]:
        """Return a list of strings, treating a single string as a list of one."""
        return tuple(item.string() for item in self.each())

    def _child(self, step: str | int, value: Any) -> Node:
        return Node(self.file, self.text, value, (*self.path, step))
