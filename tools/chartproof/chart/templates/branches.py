"""The branches of a template."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from chartproof.chart.templates.lexer import OPENS_A_BLOCK, Action, actions

_ELSE = ("else", "else if", "else with")
_IMPLICIT_ELSE_MESSAGES = {"if": "never false", "with": "never empty", "range": "never empty"}
_NEVER_EMPTY = re.compile(
    r"""(?:^|:=\s*)\(?(?:
        (?:list|tuple|dict|(?:splitList|default)\s+"[^"]+")\s[^|]*
      | until\s+[1-9]\d* | \$ | true | "[^"]+"
      | \$?\.(?:Release(?:\.(?:Name|Namespace|Service))? | Chart(?:\.(?:Name|Version))?)
    )\)?$
    | \|\s*(?:splitList|default)\s+"[^"]+"$""",
    re.VERBOSE,
)
"""Matches a condition that is never empty, such as a list literal or a value with a default."""
_MISSED_MESSAGES = {
    "define": "never included",
    "block": "never included",
    "else": "never taken",
    "range": "never iterates",
    "with": "always empty",
    "else with": "always empty",
}


@dataclass(frozen=True)
class Branch:
    """A part of a template that some renders take and others do not."""

    file: str
    """The template's name or path."""
    line: int
    """The 1-based line of its condition."""
    condition: str
    """The controlling action, such as `if .Values.x`."""
    missed: str
    """The message to show if no case takes it."""
    start: int
    """Its start offset in the source."""
    end: int
    """Its end offset, which equals `start` for an implicit `else`."""
    trims: bool = False
    """Whether the opening action trims the following whitespace."""
    opened_by: str = ""
    """For an implicit `else`, the `{{ else }}` action to insert before the branch's probe."""


def branches(file: str, text: str) -> list[Branch]:
    """Return a template's branches in source order. Skip unclosed blocks, which Helm reports."""
    found: list[Branch] = []
    open_blocks: list[list[Action]] = []
    for action in actions(text):
        if action.word in OPENS_A_BLOCK:
            open_blocks.append([action])
        elif action.word in _ELSE and open_blocks:
            open_blocks[-1].append(action)
        elif action.word == "end" and open_blocks:
            found += _block_branches(file, text, open_blocks.pop(), action)
    return sorted(found, key=lambda branch: (branch.start, branch.end))


def _block_branches(file: str, text: str, parts: list[Action], end: Action) -> Iterator[Branch]:
    """Yield the branches of one block. `parts` are its opening action and any `else`."""
    opening, last = parts[0], parts[-1]
    for part, following in zip(parts, [*parts[1:], end], strict=True):
        condition = (
            _format_action(part) if part.word != "else" else f"else of {_format_action(opening)}"
        )
        missed = _MISSED_MESSAGES.get(part.word, "never true")
        line, trims = _line_at(text, part.start), part.trims_after
        yield Branch(file, line, condition, missed, part.end, following.start, trims)

    kind = last.word.rpartition(" ")[2]
    if kind in _IMPLICIT_ELSE_MESSAGES and not _NEVER_EMPTY.search(opening.rest):
        # Trim like the `end` action, to keep the output the same.
        otherwise = "{{- else }}" if end.trims else "{{ else }}"
        condition, missed = _format_action(last), _IMPLICIT_ELSE_MESSAGES[kind]
        line = _line_at(text, last.start)
        yield Branch(file, line, condition, missed, end.start, end.start, opened_by=otherwise)


def _format_action(action: Action) -> str:
    return " ".join(f"{action.word} {action.rest}".split())


def _line_at(text: str, offset: int) -> int:
    return text.count("\n", 0, offset) + 1
