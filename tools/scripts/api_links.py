"""Links the names on the page of the Python API to their entries."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

BEFORE_HEADING = re.compile(r"^(?=#{2,4} )", re.M)
ENTRY = re.compile(
    r"(?P<level>#+) `(?P<name>\w+)`\n+(?P<signature>```python\n.*?```\n)?(?P<text>.*)", re.S
)
CODE = re.compile(r"```.*?```|\[`[^`]+`\]|`(?P<name>[^`]+)`", re.S)
"""Matches code. Only inline code that isn't a link yet has a `name`."""
PARAMETER = re.compile(r"(\w+):")
TYPE = re.compile(r"\b[A-Z][a-z]\w+")

OPTION_CLASSES = ("HandlerOptions", "ConsumerOptions")
"""Users write the members of these classes as keywords, so their headings name no class."""
AMBIGUOUS = {"timeout"}
"""Both a handler's option and a parameter of `publish`."""


class Entry(NamedTuple):
    """The Markdown of one class, function or attribute. Other text has no `name`."""

    text: str
    name: str = ""
    level: str = ""
    signature: str = ""


def link_names(page: str) -> str:
    """Return the page with a link wherever an entry names another entry."""
    entries = list(_read_entries(page))
    names = {entry.name for entry in entries}
    return "".join(_write_entry(entry, names) if entry.name else entry.text for entry in entries)


def _read_entries(page: str) -> Iterator[Entry]:
    """Split the page at its headings, and name each member after its class, as in `App.task`.

    Otherwise `task` and `Task` would have the same anchor, and GitHub numbers repeated anchors
    differently than the site does.
    """
    owner = ""
    for part in BEFORE_HEADING.split(page):
        found = ENTRY.match(part)
        entry = Entry(**found.groupdict("")) if found else Entry(part)

        if entry.level != "####":
            owner = entry.name
        elif owner not in OPTION_CLASSES:
            entry = entry._replace(name=f"{owner}.{entry.name}")
        yield entry


def _write_entry(entry: Entry, names: set[str]) -> str:
    def link_code(code: re.Match[str]) -> str:
        target = code["name"] and _find_target(code["name"], entry, names)
        return _link(code["name"], target) if target else code[0]

    parts = [f"{entry.level} `{entry.name}`", entry.signature]

    # A code block can't hold links, so list the signature's types below it.
    types = dict.fromkeys(TYPE.findall(entry.signature))
    if links := [_link(name, name) for name in types if name in names and name != entry.name]:
        parts.append(f"**Types:** {', '.join(links)}")

    parts.append(CODE.sub(link_code, entry.text))
    return "\n\n".join(parts)


def _find_target(name: str, entry: Entry, names: set[str]) -> str | None:
    """Return the entry that a name means in the text of `entry`, or None if that isn't clear."""
    if name in AMBIGUOUS or name in PARAMETER.findall(entry.signature):
        return None

    owner = entry.name.partition(".")[0]
    for candidate in (f"{owner}.{name}", name.removeprefix("rabbitmq_workers.")):
        if candidate in names:
            return candidate

    members = [other for other in names if other.endswith(f".{name}")]
    return members[0] if len(members) == 1 else None


def _link(text: str, target: str) -> str:
    anchor = target.replace(".", "").lower()
    return f"[`{text}`](#{anchor})"
