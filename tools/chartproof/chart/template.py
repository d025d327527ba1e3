"""The one lexer of Go templates: their actions, `{{ ... }}`, and the strings in them."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

STRING = r""""(?:[^"\\\n]|\\.)*"|`[^`]*`|'(?:[^'\\\n]|\\.)*'"""
"""What stands between quotes, where braces close nothing."""
DEFINE = re.compile(r'\{\{-?\s*(?:define|block)\s+["`]([^"`]+)["`]')

# text/template/parse/lex.go: a trim marker is a minus with white space beside it; a comment ends at
# its own mark. The atomic group keeps an action without an end from backtracking exponentially.
# Not `*+`: before 3.11.5, as in Debian 12, Python mismatches that around a lookahead (gh-106052).
_ACTION = re.compile(
    rf"""\{{\{{(?P<trim>-(?=\s))?\s*(?:
      /\*.*?\*/\s*-?\}}\}}
    | (?P<word>[a-z]*)(?P<rest>(?>(?:{STRING}|(?!\}}\}}).)*))\}}\}}
    )""",
    re.DOTALL | re.VERBOSE,
)
_ELSE = re.compile(r"\s*(?P<word>if|with)\b(?P<rest>.*)", re.DOTALL)
_WORD = re.compile(r"\w+")


class Action(NamedTuple):
    """An action of a template: where it stands, and what it begins with."""

    start: int
    end: int
    text: str
    """All of it, with its braces."""
    word: str
    """`if`, `else`, `else if` and so on; any name or nothing where it is no keyword."""
    rest: str
    trims: bool
    """White space before it goes."""
    trims_after: bool
    """White space after it goes."""


def actions(text: str) -> Iterator[Action]:
    """Give every action but the comments, in order."""
    for found in _ACTION.finditer(text):
        word, rest = found["word"], found["rest"]
        if word is None:
            continue
        if word == "else" and (also := _ELSE.match(rest)):
            word, rest = f"else {also['word']}", also["rest"]
        bare = re.sub(r"\s-$", "", rest)
        trims, trims_after = found["trim"] is not None, bare != rest
        yield Action(*found.span(), found[0], word, bare.strip(), trims, trims_after)


def with_actions(text: str, change: Callable[[str], str]) -> str:
    """Return a text with other actions, and other comments."""
    return _ACTION.sub(lambda action: change(action[0]), text)


def words_of_actions(text: str) -> set[str]:
    """Return every word in the actions of a text."""
    return {word for action in actions(text) for word in _WORD.findall(action.text)}


def texts_in(values: Any) -> Iterator[str]:
    """Give every text in values, the keys too: `tpl` can make a template of each."""
    if isinstance(values, str):
        yield values
    elif isinstance(values, Mapping):
        for key, value in values.items():
            yield str(key)
            yield from texts_in(value)
    elif isinstance(values, list):
        for value in values:
            yield from texts_in(value)
