"""Mapping a rendered line back to its template line.

Helm has no source maps, so this is a heuristic. A template line is a candidate if its literal parts
appear in the rendered line, in order. The candidate whose preceding lines match best wins.
Conditions aren't evaluated, so identical lines in two branches are equally likely.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from typing import NamedTuple

from chartproof.chart.templates.lexer import actions, with_actions

_GAP = "\0"
"""The placeholder for an action, which matches any output."""
_CONTEXT_LINES, _ENOUGH_MATCHES = 12, 3
_OPENS_A_BLOCK = ("if", "with", "range", "define", "block")


class _Pattern(NamedTuple):
    """A template line as literal parts (`fixed`) with wildcards between them.

    `size` is the pattern's length, including the wildcards. `branches` are the offsets of the
    template branches that enclose the line.
    """

    fixed: Sequence[str]
    size: int
    branches: frozenset[int]


def origins(
    files: Mapping[str, str], template: str, partials: Iterable[str], text: str, line: int
) -> list[tuple[str, int]]:
    """Return each file and 1-based line that may have produced `line` of `template`'s output.

    Also search `partials`. If there are several results, they match equally well.
    """
    rendered = text.splitlines()[:line]
    candidates = [
        (score, name, number)
        for name in (template, *partials)
        for score, number in _candidates(files.get(name, ""), rendered)
    ]

    best = max((score for score, *_ in candidates), default=_Score(0, 0, 0))
    if best.matched < min(_ENOUGH_MATCHES, line - 1):
        return []

    locations = [(name, number) for score, name, number in candidates if score == best]
    in_template = [location for location in locations if location[0] == template]
    return in_template or locations


class _Score(NamedTuple):
    """How well a template line matches. Scores are compared field by field.

    `matched` counts the preceding output lines that match too. `size` is the pattern's length.
    `closeness` is minus the number of template lines that were skipped between those matches.
    """

    matched: int
    size: int
    closeness: int


def _candidates(source: str, rendered: Sequence[str]) -> Iterator[tuple[_Score, int]]:
    """Yield (score, line number) for each line of `source` that matches the last rendered one."""
    *before, last = rendered or [""]
    patterns = _patterns(source)
    for index, pattern in enumerate(patterns):
        if pattern and _matches(pattern, last):
            matched, skipped = _match_context(pattern, patterns[:index], before[-_CONTEXT_LINES:])
            yield _Score(matched, pattern.size, -skipped), index + 1


def _match_context(
    candidate: _Pattern, patterns: Sequence[_Pattern | None], rendered: Sequence[str]
) -> tuple[int, int]:
    """Match the preceding output lines to the preceding template lines, from the bottom up.

    Return the number of matches, and the number of template lines skipped between them. A line in
    another branch than the candidate's doesn't count as skipped, because it may not be rendered.
    """
    matched, skipped, above = 0, 0, len(patterns)
    for line in reversed(rendered):
        for index in reversed(range(above)):
            if _matches(patterns[index], line):
                between = filter(None, patterns[index + 1 : above])
                skipped += sum(other.branches <= candidate.branches for other in between)
                matched, above = matched + 1, index
                break
    return matched, skipped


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
    return tuple(map(_pattern, text.split("\n"), _branches_by_line(source)))


def _branches_by_line(source: str) -> Iterator[frozenset[int]]:
    """Yield the branches that are open at the start of each line, by their offsets."""
    branches: list[int] = []
    position = 0
    yield frozenset()
    for action in actions(source):
        yield from [frozenset(branches)] * source.count("\n", position, action.start)
        position = action.start
        if action.word.startswith("else") or action.word == "end":
            branches = branches[:-1]
        if action.word.startswith("else") or action.word in _OPENS_A_BLOCK:
            branches.append(action.start)
    yield from [frozenset(branches)] * source.count("\n", position)


def _pattern(line: str, branches: frozenset[int]) -> _Pattern | None:
    """Split a line at its actions. Return None if it has no literal letters or digits."""
    fixed = [part.strip() for part in line.split(_GAP)]
    if not any(char.isalnum() for part in fixed for char in part):
        return None
    return _Pattern(fixed, len(".*".join(map(re.escape, fixed))), branches)
