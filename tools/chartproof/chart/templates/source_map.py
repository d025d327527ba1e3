"""Mapping a rendered line back to its template line.

Helm has no source maps, so this is a heuristic. A template line is a candidate if its literal parts
appear in the rendered line, in order. The candidate whose preceding lines match best wins.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from typing import NamedTuple

from chartproof.chart.templates.lexer import with_actions

_GAP = "\0"
"""The placeholder for an action, which matches any output."""
_CONTEXT_LINES, _ENOUGH_MATCHES = 12, 3


class _Pattern(NamedTuple):
    """A template line as literal parts with wildcards between them.

    `size` is the pattern's length, including the wildcards.
    """

    fixed: Sequence[str]
    size: int


def origin(
    files: Mapping[str, str], template: str, partials: Iterable[str], text: str, line: int
) -> tuple[str, int | None]:
    """Return the file and 1-based line that produced `line` of `text`, `template`'s output.

    Also search `partials`. Return (template, None) if there is no clear match.
    """
    rendered = text.splitlines()[:line]
    candidates = [
        (score, name, number)
        for name in (template, *partials)
        for score, number in _candidates(files.get(name, ""), rendered)
    ]

    best = max((score for score, *_ in candidates), default=_Score(0, 0, 0))
    if best.matched < min(_ENOUGH_MATCHES, line - 1):
        return template, None

    locations = [(name, number) for score, name, number in candidates if score == best]
    in_template = [location for location in locations if location[0] == template]
    if in_template:
        return in_template[-1]
    if len(locations) == 1:
        return locations[0]
    return template, None


class _Score(NamedTuple):
    """A candidate's rank: matching lines before it, its size, and how close those lines are."""

    matched: int
    fixed: int
    closeness: int


def _candidates(source: str, rendered: Sequence[str]) -> Iterator[tuple[_Score, int]]:
    """Yield (score, line number) for each line of `source` that matches the last rendered one."""
    *before, last = rendered or [""]
    patterns = _patterns(source)
    for index, pattern in enumerate(patterns):
        if pattern and _matches(pattern, last):
            matched, above = _match_context(patterns[:index], before[-_CONTEXT_LINES:])
            yield _Score(matched, pattern.size, above - index), index + 1


def _match_context(patterns: Sequence[_Pattern | None], rendered: Sequence[str]) -> tuple[int, int]:
    """Match lines from the bottom up. Return the count and the index of the topmost match."""
    matched, above = 0, len(patterns)
    for line in reversed(rendered):
        for index in reversed(range(above)):
            if _matches(patterns[index], line):
                matched, above = matched + 1, index
                break
    return matched, above


def _matches(pattern: _Pattern | None, line: str) -> bool:
    if pattern is None:
        return False
    text = line.strip()
    first, *others = pattern.fixed
    if not others:
        return text == first

    *middle, last = others
    start, end = len(first), len(text) - len(last)
    if start > end or not (text.startswith(first) and text.endswith(last)):
        return False

    for part in middle:
        position = text.find(part, start, end)
        if position < 0:
            return False
        start = position + len(part)
    return True


@lru_cache(maxsize=256)
def _patterns(source: str) -> tuple[_Pattern | None, ...]:
    """Convert each line of a template to a pattern."""
    text = with_actions(source, lambda action: _GAP + f"\n{_GAP}" * action.count("\n"))
    return tuple(_pattern(line.strip()) for line in text.splitlines())


def _pattern(line: str) -> _Pattern | None:
    """Split a line at its actions. Return None if it has no literal letters or digits."""
    fixed = [part.strip() for part in line.split(_GAP)]
    if not any(char.isalnum() for part in fixed for char in part):
        return None
    return _Pattern(fixed, len(".*".join(map(re.escape, fixed))))
