"""A lexer for the `{{ ... }}` actions of Go templates."""

import re
from collections.abc import Callable, Iterator
from typing import NamedTuple

STRING = r""""(?:[^"\\\n]|\\.)*"|`[^`]*`|'(?:[^'\\\n]|\\.)*'"""
"""A string literal. Braces inside it don't close the action."""
DEFINE = re.compile(r'\{\{-?\s*(?:define|block)\s+["`]([^"`]+)["`]')
GAP = "\0"
"""The placeholder for an action, which matches any output."""

# As in text/template/parse/lex.go, a trim marker is a minus next to whitespace. The atomic group
# keeps an unclosed action from backtracking exponentially.
_ACTION = re.compile(
    rf"""\{{\{{(?P<trim>-(?=\s))?\s*(?:
      /\*.*?\*/\s*-?\}}\}}
    | (?P<word>[a-z]*)(?P<rest>(?>(?:[^"`'}}]+|{STRING}|(?!\}}\}}).)*))\}}\}}
    )""",
    re.DOTALL | re.VERBOSE,
)
_ELSE = re.compile(r"\s*(?P<word>if|with)\b(?P<rest>.*)", re.DOTALL)
OPENS_A_BLOCK = ("if", "with", "range", "define", "block")


class Action(NamedTuple):
    """A template action, with its offsets in the source."""

    start: int
    end: int
    text: str
    """The source, including the braces."""
    word: str
    """The leading keyword (`if`, `else if`, ...) or lowercase word, if any."""
    rest: str
    trims: bool
    """Whether it trims the preceding whitespace."""
    trims_after: bool
    """Whether it trims the following whitespace."""


def actions(text: str) -> Iterator[Action]:
    """Yield the actions in order, skipping comments."""
    for match in _ACTION.finditer(text):
        word, rest = match["word"], match["rest"]
        if word is None:
            continue
        if word == "else" and (chained := _ELSE.match(rest)):
            word, rest = f"else {chained['word']}", chained["rest"]

        bare = re.sub(r"\s-$", "", rest)
        trims, trims_after = match["trim"] is not None, bare != rest
        yield Action(*match.span(), match[0], word, bare.strip(), trims, trims_after)


def with_actions(text: str, change: Callable[[str], str]) -> str:
    """Apply `change` to every action and comment in `text`."""
    return _ACTION.sub(lambda action: change(action[0]), text)


def lines_with_gaps(source: str) -> list[str]:
    """Return a template's lines, with a `GAP` in place of each action and comment."""
    return with_actions(source, lambda action: GAP + f"\n{GAP}" * action.count("\n")).split("\n")


def branches_by_line(source: str) -> Iterator[frozenset[int]]:
    """Yield the branches that are open at the start of each line, by their offsets."""
    branches: list[int] = []
    position = 0
    yield frozenset()
    for action in actions(source):
        yield from [frozenset(branches)] * source.count("\n", position, action.start)
        position = action.start
        if action.word.startswith("else") or action.word == "end":
            branches = branches[:-1]
        if action.word.startswith("else") or action.word in OPENS_A_BLOCK:
            branches.append(action.start)
    yield from [frozenset(branches)] * source.count("\n", position)
