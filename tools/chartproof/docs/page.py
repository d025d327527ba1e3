"""Updates the tables between `<!-- chartproof:values -->` and `<!-- chartproof:end -->`.

A marker may list paths, as in `<!-- chartproof:values image service.port -->`. Without paths, its
table shows all remaining values. `+subcharts` adds the values that only the subcharts list.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from chartproof.docs.markdown import tables
from chartproof.docs.read import ValuesFile
from chartproof.docs.value import Value, bitnami_name, helm_docs_name
from chartproof.errors import InputError, nearest

BEGIN, END = "<!-- chartproof:values -->", "<!-- chartproof:end -->"

_MARKER = re.compile(r"^\s*<!--\s*chartproof:(?P<word>\S+)(?P<paths>[^>]*?)\s*-->\s*$")
_HEADING = re.compile(r"^(?P<level>#{1,6})\s")
_VALUES_HEADING = re.compile(r"^#+\s+(?:values|parameters|configuration)\s*#*\s*$", re.IGNORECASE)
_FENCE = re.compile(r"^\s{0,3}(?P<fence>`{3,}|~{3,})")
_MAX_HEADING_LEVEL = 6
_SUBCHARTS = "+subcharts"


@dataclass(frozen=True)
class _Slot:
    """A pair of markers, on the 0-based lines `begin` and `end`."""

    begin: int
    end: int
    paths: tuple[str, ...]
    level: int
    """The heading level for sections."""
    has_subcharts: bool


def fill_tables(page: str, file: Path, parsed: ValuesFile) -> tuple[str, list[Value]]:
    """Return the updated page and the values it omits. Raises InputError for invalid markers."""
    lines = _split_lines(page)
    slots = list(_find_slots(lines, file))
    selected = [_select_values(slot, _available_values(slot, parsed, file), file) for slot in slots]
    named = {id(value) for values in selected for value in values}

    def remaining(values: Sequence[Value]) -> list[Value]:
        return [value for value in values if id(value) not in named]

    parts: list[str] = []
    end = 0
    for slot, values in zip(slots, selected, strict=True):
        shown = values if slot.paths else remaining(_available_values(slot, parsed, file))
        body = ["", tables(shown, parsed.intros, slot.level), ""] if shown else []
        parts += [*lines[end : slot.begin + 1], *body, lines[slot.end]]
        end = slot.end + 1

    text = "\n".join([*parts, *lines[end:]]) + "\n"
    if "\r\n" in page:
        text = text.replace("\n", "\r\n")

    shows_the_rest = any(not slot.paths for slot in slots)
    return text, [] if shows_the_rest else remaining(parsed.values)


def has_tables(page: str) -> bool:
    """Return whether a page has table markers outside its code blocks."""
    return any(_MARKER.match(line) for _, line in _outside_of_code(_split_lines(page)))


def add_markers(page: str, file: Path, head: str) -> str:
    """Append markers to a page that has none. An empty page starts with `head`.

    Raises InputError if the page seems to have a table from another tool.
    """
    lines = _split_lines(page)
    if any(_find_slots(lines, file)):
        return page
    for number, line in _outside_of_code(lines):
        if _VALUES_HEADING.match(line):
            raise InputError(
                f"{file}:{number + 1}: found {line.strip()!r}, but no table markers;"
                f" put {BEGIN} above the table and {END} below it"
            )

    return f"{page.rstrip() or head}\n\n## Values\n\n{BEGIN}\n{END}\n"


def _split_lines(page: str) -> list[str]:
    """Split a page into lines. Unlike Markdown, `splitlines` also splits at form feeds."""
    return page.replace("\r\n", "\n").removesuffix("\n").split("\n")


def _find_slots(lines: Sequence[str], file: Path) -> Iterator[_Slot]:
    opened: tuple[int, tuple[str, ...], int] | None = None
    level = 1
    for number, line in _outside_of_code(lines):
        if opened is None and (heading := _HEADING.match(line)):
            level = len(heading["level"])

        marker = _MARKER.match(line)
        if marker is None:
            continue

        location = f"{file}:{number + 1}"
        if marker["word"] == "values" and opened is None:
            opened = number, tuple(marker["paths"].replace(",", " ").split()), level + 1
        elif marker["word"] == "end" and opened is not None:
            begin, words, section_level = opened
            paths = tuple(word for word in words if word != _SUBCHARTS)
            yield _Slot(
                begin, number, paths, min(section_level, _MAX_HEADING_LEVEL), _SUBCHARTS in words
            )
            opened = None
        elif marker["word"] in ("values", "end"):
            expected = END if opened else BEGIN
            raise InputError(f"{location}: found {line.strip()}, expected {expected} before it")
        else:
            raise InputError(f"{location}: found {line.strip()}, expected {BEGIN} or {END}")

    if opened is not None:
        raise InputError(f"{file}:{opened[0] + 1}: this table has no end, expected {END} below it")


def _outside_of_code(lines: Sequence[str]) -> Iterator[tuple[int, str]]:
    """Yield the 0-based number and text of each line outside fenced code."""
    fence = ""
    for number, line in enumerate(lines):
        match = _FENCE.match(line)
        if match and not fence:
            fence = match["fence"]
        elif match and match["fence"].startswith(fence):
            fence = ""
        elif not fence:
            yield number, line


def _available_values(slot: _Slot, parsed: ValuesFile, file: Path) -> list[Value]:
    """Return the values that a slot may show. Raises InputError if it needs a missing subchart."""
    if not slot.has_subcharts:
        return parsed.values
    if parsed.missing_subcharts:
        raise InputError(
            f"{file}:{slot.begin + 1}: found {_SUBCHARTS}, but charts/ lacks"
            f" {', '.join(parsed.missing_subcharts)}; run `helm dependency build`"
        )
    return [*parsed.values, *parsed.subchart_values]


def _select_values(slot: _Slot, values: Sequence[Value], file: Path) -> list[Value]:
    """Return the values that a slot selects. Raises InputError for an unknown path."""
    if not slot.paths:
        return []

    roots = {name for value in values for name in _names(value)}
    for path in slot.paths:
        if path not in roots:
            near = nearest(path, roots)
            hint = f"; did you mean {near}?" if near else ""
            raise InputError(f"{file}:{slot.begin + 1}: there is no value {path}{hint}")

    return [value for value in values if not set(slot.paths).isdisjoint(_names(value))]


def _names(value: Value) -> Iterator[str]:
    """Yield the names of a value and its parents."""
    for length in range(1, len(value.path) + 1):
        yield helm_docs_name(value.path[:length])
        yield bitnami_name(value.path[:length])
