"""The branches of a template."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from chartproof.chart.template import Action, actions

_OPENING = ("if", "with", "range", "define", "block")
_FURTHER = ("else", "else if", "else with")
_LEFT_OUT = {"if": "never false", "with": "never empty", "range": "never empty"}
_CERTAIN = re.compile(
    r"""(?:^|:=\s*)\(?(?:
        (?:list|tuple|dict|(?:splitList|default)\s+"[^"]+")\s[^|]*
      | until\s+[1-9]\d* | \$ | true | "[^"]+"
      | \$?\.(?:Release(?:\.(?:Name|Namespace|Service))? | Chart(?:\.(?:Name|Version))?)
    )\)?$
    | \|\s*(?:splitList|default)\s+"[^"]+"$""",
    re.VERBOSE,
)
"""A condition that is never empty, such as a list literal or a value with a default."""
_MISSED = {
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
    """The action to insert before a probe, for an implicit `else`."""


def branches(file: str, text: str) -> list[Branch]:
    """Return a template's branches in source order. Skip unclosed blocks, which Helm reports."""
    found: list[Branch] = []
    open_ones: list[list[Action]] = []
    for action in actions(text):
        if action.word in _OPENING:
            open_ones.append([action])
        elif action.word in _FURTHER and open_ones:
            open_ones[-1].append(action)
        elif action.word == "end" and open_ones:
            found += _branches(file, text, open_ones.pop(), action)
    return sorted(found, key=lambda branch: (branch.start, branch.end))


def _branches(file: str, text: str, parts: list[Action], end: Action) -> Iterator[Branch]:
    """Yield the branches of one block. `parts` are its opening action and any `else`."""
    opening, last = parts[0], parts[-1]
    for part, after in zip(parts, [*parts[1:], end], strict=True):
        condition = _shown(part) if part.word != "else" else f"else of {_shown(opening)}"
        missed = _MISSED.get(part.word, "never true")
        line, trims = _line(text, part.start), part.trims_after
        yield Branch(file, line, condition, missed, part.end, after.start, trims)
    kind = last.word.rpartition(" ")[2]
    if kind in _LEFT_OUT and not _CERTAIN.search(opening.rest):
        # Trim like the `end` action, to keep the output the same.
        otherwise = "{{- else }}" if end.trims else "{{ else }}"
        line, at = _line(text, last.start), end.start
        yield Branch(file, line, _shown(last), _LEFT_OUT[kind], at, at, opened_by=otherwise)


def _shown(action: Action) -> str:
    return " ".join(f"{action.word} {action.rest}".split())


def _line(text: str, at: int) -> int:
    return text.count("\n", 0, at) + 1
