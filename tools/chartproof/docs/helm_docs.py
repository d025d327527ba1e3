"""Parses comments for helm-docs 1.14: `# -- text`, `# -- (type) text` or `# a.b -- text`.

Following lines continue the text. `# @default -- text` overrides the shown default, `# @section --
title` picks a table, `# @raw` keeps line breaks, and `# @ignored` hides the value.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise

from chartproof.docs.comments import Comments, Note

_BEGIN = re.compile(r"^# --(?!-)\s*(?P<text>.*)$")
_NAMED = re.compile(r"^#\s*(?P<path>\S+|\S.*\"\S*)\s+--(?!-)\s*(?P<text>.*)$")
_TYPE = re.compile(r"^\((?P<type>.*?)\)\s*(?P<text>.*)$")
_TAG = re.compile(r"^#\s*@(?P<tag>default|section|notationType)\s+--\s*(?P<text>.*)$")
_ANY_TAG = re.compile(r"^#\s*@\w+")
_SCHEMA = re.compile(r"^#\s*@schema\b\s*(?P<rest>.*)$")
_RAW = re.compile(r"^#\s+@raw\b")
_IGNORED = re.compile(r"^#\s*@ignored?\b")
_CONTINUATION = re.compile(r"^#(?!#\s*@)#* ?(?P<text>.*)$")
"""A continuation line, as opposed to a readme-generator tag."""


def parse_note(block: Sequence[str], line: int) -> Note | None:
    """Parse a comment that starts at the 1-based `line`, or return None if it documents nothing.

    The last description wins, because earlier ones belong to commented-out values.
    """
    block = _without_schemas(block)
    is_ignored = any(_IGNORED.match(text) for text in block)

    begins = [index for index, text in enumerate(block) if _BEGIN.match(text)]
    if begins:
        start = begins[-1]
        text = block[start].partition("--")[2].strip()
        note = _build_note(text, block[start + 1 :], line + start)
    else:
        note = replace(_build_note("", block, line), description="")

    note = replace(note, is_ignored=is_ignored)
    return None if note == Note(line=note.line) else note


def has_text(block: Sequence[str]) -> bool:
    """Return whether a comment has more than tags."""
    return any(not _ANY_TAG.match(line) for line in _without_schemas(block))


def _without_schemas(block: Sequence[str]) -> list[str]:
    """Drop helm-schema's `# @schema` lines and blocks."""
    kept = list[str]()
    is_inside = False
    for line in block:
        match = _SCHEMA.match(line)
        if match:
            is_inside ^= not match["rest"]
        elif not is_inside:
            kept.append(line)
    return kept


def named_notes(comments: Comments) -> Iterator[tuple[str, Note]]:
    """Yield the path and note of each `# a.b -- text` comment."""
    for line, block in comments.blocks():
        starts = [index for index, text in enumerate(block) if _NAMED.match(text)]
        for start, end in pairwise([*starts, len(block)]):
            match = _NAMED.match(block[start])
            if match:
                yield (
                    match["path"],
                    _build_note(match["text"], block[start + 1 : end], line + start + 1),
                )


def _build_note(first: str, continuation: Sequence[str], line: int) -> Note:
    typed = _TYPE.match(first)
    kind, text = (typed["type"], typed["text"]) if typed else ("", first)

    tags = dict[str, str]()
    is_raw = False
    for comment in continuation:
        if tag := _TAG.match(comment):
            tags[tag["tag"]] = tag["text"].strip()
        elif _RAW.match(comment):
            is_raw = True
        elif _IGNORED.match(comment) or _BEGIN.match(comment):
            continue
        elif rest := _CONTINUATION.match(comment):
            text += ("\n" if is_raw else " ") + rest["text"]

    return Note(
        description=text.strip() if is_raw else " ".join(text.split()),
        type=kind or tags.get("notationType", ""),
        default=tags.get("default", ""),
        section=tags.get("section", ""),
        line=line,
    )
