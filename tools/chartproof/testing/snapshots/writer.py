"""A YAML serializer that produces stable output and small diffs.

Identifying keys come first and the rest are sorted, so a template's key order has no effect.
Multiline strings use block style, whereas PyYAML quotes a whole config file on one line if it
contains a tab or a trailing space. Long lines are never wrapped, and YAML aliases are never used.
"""

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Any

from chartproof.yamlio.scalars import read_plain

_KEY_ORDER = {key: rank for rank, key in enumerate(("apiVersion", "kind", "metadata", "name"))}
_INDENT = "  "
_PLAIN = re.compile(r"(?:--?[a-z]|[\w./])[\w./@+=~%$,()-]*(?:(?: +|:+)[\w./@+=~%$,()-]+)*")
_RESERVED_WORDS = frozenset({"null", "true", "false", "yes", "no", "on", "off", "y", "n"})
# Strings to quote: version numbers, and what any YAML version reads as a number, date or time.
_NUMERIC = re.compile(
    r"[-+]?\.?[0-9][0-9_.]*(?:e[-+]?[0-9]+)?"
    r"|[-+]?0[xob][0-9a-f_]+"
    r"|[-+]?[0-9][0-9_]*[-:][0-9tz :.+-]*"
    r"|[-+]?\.(?:inf|nan)",
    re.IGNORECASE,
)


def to_yaml(body: Mapping[str, Any]) -> str:
    """Serialize an object."""
    lines: list[str] = []
    _write(body, "", "", lines)
    return "\n".join([*lines, ""])


def _write(value: Any, head: str, indent: str, lines: list[str]) -> None:
    """Append a nonempty mapping or list to `lines`, starting its first line with `head`."""
    # Appending to a list is three times as fast as nested generators.
    child_indent = indent + _INDENT
    if isinstance(value, dict):
        for key, item in sorted(value.items(), key=_rank):
            key_head = f"{head}{scalar(key)}:"
            if isinstance(item, dict | list) and item:
                lines.append(key_head)
                _write(item, child_indent, child_indent, lines)
            else:
                _write_leaf(item, key_head, child_indent, lines)
            head = indent
    else:
        for item in value:
            if isinstance(item, dict | list) and item:
                _write(item, f"{head}- ", child_indent, lines)
            else:
                _write_leaf(item, f"{head}-", child_indent, lines)
            head = indent


def _write_leaf(item: Any, head: str, indent: str, lines: list[str]) -> None:
    """Append a scalar after `head`, using `indent` for any further lines."""
    if isinstance(item, str) and "\n" in item and _fits_a_block(item):
        lines.append(f"{head} |{_block_indicators(item)}")
        lines += [f"{indent}{line}" if line else "" for line in item.removesuffix("\n").split("\n")]
    else:
        lines.append(f"{head} {scalar(item)}")


def _rank(entry: tuple[Any, Any]) -> tuple[int, str]:
    key, _ = entry
    return (_KEY_ORDER.get(key, len(_KEY_ORDER)), str(key))


def _fits_a_block(text: str) -> bool:
    """Return whether a string can be written as a block scalar."""
    return "\n" in text.lstrip("\n") and text.replace("\n", "").replace("\t", "").isprintable()


def _block_indicators(text: str) -> str:
    """Return a block scalar's indentation and chomping indicators."""
    indentation = str(len(_INDENT)) if text.lstrip("\n")[0] in " \t" else ""
    if not text.endswith("\n"):
        return indentation + "-"
    return indentation + ("+" if text.endswith("\n\n") else "")


def scalar(value: Any) -> str:
    """Serialize a value on one line."""
    if isinstance(value, str):
        return _format_string(value)
    if value is None:
        return "null"
    if isinstance(value, bool):
        return str(value).lower()
    # YAML writes infinity and NaN as `.inf` and `.nan`.
    return str(value).replace("inf", ".inf").replace("nan", ".nan")


@lru_cache(maxsize=4096)  # the same strings recur in many objects
def _format_string(text: str) -> str:
    if (
        _PLAIN.fullmatch(text)
        and text.lower() not in _RESERVED_WORDS
        and not _NUMERIC.fullmatch(text)
        and read_plain(text) == text
    ):
        return text
    if text.isprintable():
        return "'" + text.replace("'", "''") + "'"
    return '"' + "".join(map(_escape, text)) + '"'


def _escape(character: str) -> str:
    if character in '"\\':
        return f"\\{character}"
    if character.isprintable():
        return character
    return {"\n": r"\n", "\t": r"\t", "\r": r"\r"}.get(character, f"\\U{ord(character):08x}")
