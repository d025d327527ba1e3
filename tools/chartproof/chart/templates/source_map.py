"""Mapping a rendered line back to its template line.

Helm has no source maps, so this is a heuristic. A template line is a candidate if its literal parts
appear in the rendered line, in order. For a field, the line must also stand under the field's
parents. The candidate whose preceding lines match best wins.
Conditions aren't evaluated, so identical lines in two branches are equally likely.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from typing import NamedTuple

from chartproof.chart.templates.includes import Includes
from chartproof.chart.templates.lexer import GAP, branches_by_line, lines_with_gaps
from chartproof.chart.templates.outline import Block, outline

_CONTEXT_LINES, _ENOUGH_MATCHES = 12, 3


class _Pattern(NamedTuple):
    """A template line as literal parts (`fixed`) with wildcards between them.

    `branches` are the offsets of the template branches that enclose the line. A pattern without
    words, such as `- {{ . }}`, matches too much to serve as evidence.
    """

    fixed: Sequence[str]
    branches: frozenset[int]
    has_words: bool


def field_origins(
    files: Mapping[str, str], template: str, includes: Includes, text: str, lines: Iterable[int]
) -> list[tuple[str, int]]:
    """Return each file and 1-based line that may have produced a field of `template`'s output.

    `lines` has the line in `text` of each step of the field's path. Follow those steps from the
    top, and stop at the last one that a template spells out, such as the key above a `toYaml`.
    """

    def matching_children(parents: list[Block], output: str) -> list[Block]:
        children = _children(files, includes, parents)
        patterns = {child: _patterns(files[child.file])[child.line - 1] for child in children}
        matching = [child for child in children if _matches(patterns[child], output)]

        # An item that is spelled out, such as `- name: DEBUG`, beats `- name: {{ $key }}`.
        spelled_out = [child for child in matching if len(patterns[child].fixed) == 1]
        is_item = output.lstrip().startswith("- ")
        return spelled_out if is_item and spelled_out else matching

    # The object starts at the top of its template, unless it is an item of a `kind: List`.
    top = outline(template, files.get(template, ""))[""]
    starts = [top, *_children(files, includes, matching_children([top], "items:"))]

    rendered = text.splitlines()
    found: list[Block] = []
    before: list[str] = []
    for line in lines:
        children = matching_children(found or starts, rendered[line - 1])
        if not children:
            break
        found, before = children, rendered[: line - 1]
    return _likeliest(files, found, before) if found else []


def _children(files: Mapping[str, str], includes: Includes, blocks: list[Block]) -> list[Block]:
    """Return the keys and items directly under `blocks`, with those that helpers print there."""
    parents = list(blocks)
    for parent in parents:  # The list grows, because a helper may include other helpers.
        for file, name in includes.named(parent.includes):
            if (helper := outline(file, files[file])[name]) not in parents:
                parents.append(helper)
    return [child for parent in parents for child in parent.children]


def _likeliest(
    files: Mapping[str, str], blocks: list[Block], before: Sequence[str]
) -> list[tuple[str, int]]:
    """Return the file and line of the block with the best score, and of each serious rival."""
    scores = {(it.file, it.line): _score(files[it.file], it.line, before) for it in blocks}
    best, best_file = max((score, file) for (file, _), score in scores.items())

    def is_likely(file: str, score: _Score) -> bool:
        if file != best_file:  # The lines above a helper's key needn't be rendered before it.
            return score.size >= best.size
        return score == best or score.closeness > best.closeness

    return sorted((file, line) for (file, line), score in scores.items() if is_likely(file, score))


def line_origins(
    files: Mapping[str, str], template: str, partials: Iterable[str], text: str, line: int
) -> list[tuple[str, int]]:
    """Return each file and 1-based line that may have produced `line` of `template`'s output.

    This needs no path, so it works for invalid YAML too. Also search `partials`. If there are
    several results, they match equally well.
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

    `matched` counts the preceding output lines that match too. `size` counts literal characters.
    `closeness` is minus the number of template lines that were skipped between those matches.
    """

    matched: int
    size: int
    closeness: int


def _candidates(source: str, rendered: Sequence[str]) -> Iterator[tuple[_Score, int]]:
    """Yield (score, line number) for each line of `source` that matches the last rendered one."""
    *before, last = rendered or [""]
    for number, pattern in enumerate(_patterns(source), 1):
        if pattern.has_words and _matches(pattern, last):
            yield _score(source, number, before), number


def _score(source: str, line: int, before: Sequence[str]) -> _Score:
    """Score a line of `source` as the origin of the output that follows `before`."""
    *above, pattern = _patterns(source)[:line]
    matched, skipped = _match_context(pattern, above, before[-_CONTEXT_LINES:])
    return _Score(matched, sum(map(len, pattern.fixed)), -skipped)


def _match_context(
    candidate: _Pattern, patterns: Sequence[_Pattern], rendered: Sequence[str]
) -> tuple[int, int]:
    """Match the preceding output lines to the preceding template lines, from the bottom up.

    Return the number of matches, and the number of template lines skipped between them. A line in
    another branch than the candidate's doesn't count as skipped, because it may not be rendered.
    """
    matched, skipped, above = 0, 0, len(patterns)
    for line in reversed(rendered):
        for index in reversed(range(above)):
            if patterns[index].has_words and _matches(patterns[index], line):
                between = (other for other in patterns[index + 1 : above] if other.has_words)
                skipped += sum(other.branches <= candidate.branches for other in between)
                matched, above = matched + 1, index
                break
    return matched, skipped


def _matches(pattern: _Pattern, line: str) -> bool:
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
def _patterns(source: str) -> tuple[_Pattern, ...]:
    """Convert each line of a template to a pattern."""
    return tuple(map(_pattern, lines_with_gaps(source), branches_by_line(source), strict=True))


def _pattern(line: str, branches: frozenset[int]) -> _Pattern:
    """Split a line at its actions."""
    fixed = [part.strip() for part in line.split(GAP)]
    return _Pattern(fixed, branches, has_words=any(map(str.isalnum, line)))
