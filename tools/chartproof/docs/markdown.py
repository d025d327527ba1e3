"""Formats values as GitHub Flavored Markdown tables."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from chartproof.docs.value import Value, as_json

MAX_DEFAULT_LENGTH = 80
"""Defaults are truncated to this many characters."""
OTHER_SECTION = "Other values"
"""The heading for values without a section, as in helm-docs."""

_HEAD = "| Key | Type | Default | Description |\n|---|---|---|---|"
_CODE = re.compile(r"(`+)(?:.*?[^`])??\1(?!`)", re.DOTALL)
_PIPE = re.compile(r"(?<!\\)((?:\\\\)*)\|")
"""An unescaped pipe: one after an even number of backslashes."""
_HTML_TAGS = (
    "a",
    "abbr",
    "b",
    "br",
    "code",
    "del",
    "details",
    "em",
    "i",
    "img",
    "ins",
    "kbd",
    "li",
    "ol",
    "p",
    "pre",
    "s",
    "small",
    "span",
    "strong",
    "sub",
    "summary",
    "sup",
    "ul",
)
_PLACEHOLDER = re.compile(
    rf"<(?!/?(?:{'|'.join(_HTML_TAGS)})\b[^<>]*>|https?://|mailto:)", re.IGNORECASE
)


def tables(values: Sequence[Value], intros: Mapping[str, str], level: int) -> str:
    """Write a table of values, or one for each section under a heading of `level`."""
    sections = dict.fromkeys(value.section for value in values if value.section)
    if not sections:
        return _table(values)

    rest = [value for value in values if not value.section]
    titled = [(title, [row for row in values if row.section == title]) for title in sections]
    if rest:
        titled.append((OTHER_SECTION, rest))

    parts = list[str]()
    for title, rows in titled:
        parts += [f"{'#' * level} {title}", intros.get(title, ""), _table(rows)]
    return "\n\n".join(filter(None, parts))


def _table(values: Iterable[Value]) -> str:
    return "\n".join([_HEAD, *_rows(values)])


def _rows(values: Iterable[Value]) -> Iterator[str]:
    for value in values:
        key = f'<a id="{value.anchor}"></a>{code(value.name)}'
        cells = (key, _cell(value.type), shown_default(value), text(value.description))
        yield f"| {' | '.join(cells)} |"


def shown_default(value: Value) -> str:
    """Format a default for its cell."""
    if value.shown_default is not None:
        return _cell(value.shown_default)
    json = as_json(value.default)
    return (
        code(json)
        if len(json) <= MAX_DEFAULT_LENGTH
        else f"{code(json[: MAX_DEFAULT_LENGTH - 1])}…"
    )


def code(content: str) -> str:
    """Format any text as code in a cell."""
    runs = {len(run) for run in re.findall(r"`+", content)}
    fence = "`" * next(size for size in range(1, len(content) + 2) if size not in runs)
    space = " " if content.startswith("`") or content.endswith("`") else ""
    return _cell(f"{fence}{space}{content}{space}{fence}")


def text(description: str) -> str:
    """Format a description for a cell. Keep its Markdown, but escape <placeholders>."""
    parts, end = list[str](), 0
    for span in _CODE.finditer(description):
        parts += [_PLACEHOLDER.sub("&lt;", description[end : span.start()]), span[0]]
        end = span.end()
    parts.append(_PLACEHOLDER.sub("&lt;", description[end:]))
    return _cell("".join(parts))


def _cell(content: str) -> str:
    """Escape pipes and line breaks."""
    return _PIPE.sub(r"\1\\|", content).strip().replace("\n", "<br>")
