"""A value of a chart, as tables show it."""

import json
from dataclasses import dataclass
from typing import Any

from chartproof.paths import FieldPath

_TYPES: dict[type, str] = {
    bool: "bool",
    int: "int",
    float: "float",
    str: "string",
    list: "list",
    dict: "object",
}


@dataclass(frozen=True)
class Value:
    """One row of a values table.

    `type` uses helm-docs' names. `shown_default` is Markdown that replaces `default`. `is_given` is
    False if the value appears only in a comment. `line` is 1-based.
    """

    path: FieldPath
    line: int
    default: Any = None
    description: str = ""
    type: str = ""
    shown_default: str | None = None
    section: str = ""
    is_given: bool = True

    @property
    def name(self) -> str:
        """Its path as helm-docs writes it."""
        return helm_docs_name(self.path)

    @property
    def anchor(self) -> str:
        """The row's HTML id."""
        dotted = ".".join(["values", *map(str, self.path)])
        return "".join(char if char.isalnum() or char in "-_." else "-" for char in dotted)


def helm_docs_name(path: FieldPath) -> str:
    """Write a path as helm-docs does: `a.list[0]."key.with.dots"`."""
    text = ""
    for step in path:
        if isinstance(step, int):
            text += f"[{step}]"
        else:
            text += f'."{step}"' if "." in step or " " in step else f".{step}"
    return text.removeprefix(".")


def bitnami_name(path: FieldPath) -> str:
    """Write a path as Bitnami's readme-generator does: `a.list[0].key.with.dots`."""
    steps = (f"[{step}]" if isinstance(step, int) else f".{step}" for step in path)
    return "".join(steps).removeprefix(".")


def type_of(value: Any) -> str:
    """Name the type of a value, "" for null."""
    return _TYPES.get(type(value), "")


def as_json(value: Any) -> str:
    """Write a value on one line."""
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"), default=str)
