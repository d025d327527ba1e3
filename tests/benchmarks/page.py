"""Reads and replaces the tables of docs/reference/benchmarks.md."""

import re
from pathlib import Path

PAGE = Path(__file__).parents[2] / "docs/reference/benchmarks.md"


def table(heading: str) -> str:
    """Return the first table below a heading."""
    return _find(heading)["table"]


def replace_table(heading: str, new: str) -> None:
    """Replace the first table below a heading."""
    found = _find(heading)
    start, end = found.span("table")
    PAGE.write_text(found.string[:start] + new + found.string[end:])


def _find(heading: str) -> re.Match[str]:
    pattern = rf"^#+ {re.escape(heading)}\n(?:[^|\n].*\n|\n)*(?P<table>(?:\|.*\n)+)"
    found = re.search(pattern, PAGE.read_text(), re.MULTILINE)
    if not found:
        raise LookupError(f"{PAGE} has no table below the heading {heading!r}")
    return found
