"""Lays out the entries on the page of the Python API, and links the names in them."""

import re
from collections.abc import Iterator
from itertools import groupby
from textwrap import indent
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
"""Users write the members of these classes as keywords, so their anchors name no class."""
AMBIGUOUS = {"timeout"}
"""Both a handler's option and a parameter of `publish`."""
WITHOUT_SIGNATURE = {"publish_async", "publish_many_async", "Lifespan", "MessageContext"}
"""The signatures of these entries would only repeat another signature, or their heading."""


class Entry(NamedTuple):
    """The Markdown of one class, function or attribute. Other text has no `name`."""

    text: str
    name: str = ""
    level: str = ""
    signature: str = ""

    @property
    def short_name(self) -> str:
        """The name without its class."""
        return self.name.rpartition(".")[2]

    @property
    def is_attribute(self) -> bool:
        """True for a member of a class that isn't a method."""
        return self.level == "####" and f"{self.short_name}(" not in self.signature


def link_names(page: str) -> str:
    """Return the page with a link wherever an entry names another entry."""
    entries = list(_read_entries(page))
    names = {entry.name for entry in entries}

    parts: list[str] = []
    for are_attributes, group in groupby(entries, lambda entry: entry.is_attribute):
        if are_attributes:
            items = "".join(_write_attribute(entry, names) for entry in group)
            parts.append(f"**Attributes:**\n\n{items}\n")
        else:
            parts.extend(_write_entry(it, names) if it.name else it.text for it in group)
    return "".join(parts)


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
    if entry.name in WITHOUT_SIGNATURE:
        entry = entry._replace(signature="")

    text = _link_text(entry, names)
    parts = [f"{entry.level} `{entry.name}`", entry.signature]

    # A code block can't hold links, so list the signature's types, unless the text links to them.
    links = [_link(name, name) for name in _find_types(entry, names)]
    if missing := [link for link in links if link not in text]:
        parts.append(f"**Types:** {', '.join(missing)}")

    return "\n\n".join([*parts, text])


def _write_attribute(entry: Entry, names: set[str]) -> str:
    """Write an item of a list, as for a parameter, with an anchor in place of a heading."""
    item = f'- <a id="{_anchor(entry.name)}"></a>`{entry.short_name}`'

    _, *code, _ = entry.signature.splitlines()
    if declared := " ".join(code).removeprefix(entry.short_name).strip(":= "):
        types = _find_types(entry, names)
        item += f" ({_link(declared, types[0])})" if types else f" (`{declared}`)"

    # In Python-Markdown, a second paragraph needs four spaces, and a blank line after it.
    text = indent(_link_text(entry, names), "    ").strip()
    end = "\n\n" if "\n\n" in text else "\n"
    return f"{item}: {text}{end}"


def _link_text(entry: Entry, names: set[str]) -> str:
    def link_code(code: re.Match[str]) -> str:
        target = code["name"] and _find_target(code["name"], entry, names)
        return _link(code["name"], target) if target else code[0]

    return CODE.sub(link_code, entry.text)


def _find_types(entry: Entry, names: set[str]) -> list[str]:
    """Return the other entries that the signature of `entry` names."""
    types = dict.fromkeys(TYPE.findall(entry.signature))
    return [name for name in types if name in names and name != entry.name]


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
    return f"[`{text}`](#{_anchor(target)})"


def _anchor(name: str) -> str:
    return name.replace(".", "").lower()
