"""Readable diffs between a snapshot and new output."""

from bisect import bisect
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import lru_cache
from itertools import pairwise, takewhile
lazy from difflib import Match

import yaml

from chartproof import yamlio
from chartproof.paths import FieldPath, Item, format_path
lazy from chartproof.similarity import LineMatcher

CONTEXT_LINES = 3
PATH, OLD, NEW, CONTEXT = "@", "-", "+", " "
_EXCERPT_LENGTH = 200


@dataclass(frozen=True)
class Line:
    """A line of a diff. `mark` is PATH, OLD, NEW or CONTEXT."""

    mark: str
    text: str

    def __str__(self) -> str:
        return f"{self.mark} {self.text}".rstrip()


def difference(old: str, new: str) -> Iterator[Line]:
    """Diff two plain texts."""
    old_lines, new_lines = old.splitlines(), new.splitlines()
    for hunk in LineMatcher(old_lines, new_lines).get_grouped_opcodes(CONTEXT_LINES):
        for tag, old_start, old_end, new_start, new_end in hunk:
            if tag == "equal":
                yield from (Line(CONTEXT, text) for text in old_lines[old_start:old_end])
            else:
                yield from (Line(OLD, text) for text in old_lines[old_start:old_end])
                yield from (Line(NEW, text) for text in new_lines[new_start:new_end])


def edits(old: str, new: str) -> Iterator[tuple[FieldPath, list[Line]]]:
    """Yield each run of changed lines, with its field path and the context lines around it."""
    old_lines, new_lines = old.splitlines(), new.splitlines()
    old_paths, new_paths = paths_of_lines(old), paths_of_lines(new)
    matcher = LineMatcher(old_lines, new_lines)

    for before, after in pairwise([Match(0, 0, 0), *matcher.get_matching_blocks()]):
        removed = slice(before.a + before.size, after.a)
        added = slice(before.b + before.size, after.b)
        if not (old_lines[removed] or new_lines[added]):
            continue

        path = _common_prefix(old_paths[removed] + new_paths[added])
        parts = (
            (PATH, [format_path(path)]),
            (CONTEXT, old_lines[before.a : removed.start][-CONTEXT_LINES:]),
            (OLD, old_lines[removed]),
            (NEW, new_lines[added]),
            (CONTEXT, old_lines[after.a : after.a + after.size][:CONTEXT_LINES]),
        )
        yield path, [Line(mark, text) for mark, texts in parts for text in texts]


def cut_long_lines(lines: Sequence[Line], longest: int = 1000) -> Iterator[Line]:
    """Cut each line of more than `longest` characters to the part around its first change.

    Hide secrets first, because a secret that has been cut in two is no longer recognized.
    """
    removed, added = (sorted(it.text for it in lines if it.mark == mark) for mark in (OLD, NEW))
    other_side = {OLD: added, NEW: removed}
    for line in lines:
        is_long = len(line.text) > longest
        yield _excerpt(line, other_side.get(line.mark, [])) if is_long else line


def _excerpt(line: Line, others: Sequence[str]) -> Line:
    """Cut a line to where it first differs from the most similar of the sorted `others`."""
    index = bisect(others, line.text)
    neighbors = others[max(index - 1, 0) : index + 1]  # One of these has the longest common prefix.
    change = max((len(_common_prefix([line.text, other])) for other in neighbors), default=0)

    start = max(change - _EXCERPT_LENGTH // 2, 0)
    end = start + _EXCERPT_LENGTH
    before = "..." if start else ""
    after = "..." if end < len(line.text) else ""

    is_rest_same = any(other.endswith(line.text[end:]) for other in neighbors)
    more = ", with more changes further on" if neighbors and not is_rest_same else ""
    size = f"(cut from {len(line.text):,} characters{more})"
    return Line(line.mark, f"{before}{line.text[start:end]}{after} {size}")


def _common_prefix[T](sequences: Sequence[Sequence[T]]) -> tuple[T, ...]:
    """Return the items with which all `sequences` begin, such as keys of paths or characters."""
    columns = zip(*sequences, strict=False)
    shared = takewhile(lambda items: len(set(items)) == 1, columns)
    return tuple(items[0] for items in shared)


@lru_cache(maxsize=2)  # A report needs the paths of both sides again, to hide their secrets.
def paths_of_lines(text: str) -> list[FieldPath]:
    """Return the field path of each line, or empty paths for plain text such as NOTES.txt.

    List items are identified by `name`, or else by index.
    """
    paths: list[FieldPath] = [()] * len(text.splitlines())
    try:
        documents = yamlio.compose(text)
    except yaml.YAMLError:
        return paths

    for document in documents:
        if isinstance(document, yaml.MappingNode):
            for line, path in _walk_lines(document, ()):
                paths[line] = path
    return paths


def _walk_lines(node: yaml.Node, path: FieldPath) -> Iterator[tuple[int, FieldPath]]:
    """Yield (line, path) pairs. If nodes share a line, the innermost comes last."""
    if isinstance(node, yaml.MappingNode):
        for key, value in node.value:
            child_path = (*path, str(key.value))
            yield key.start_mark.line, child_path
            yield from _walk_lines(value, child_path)
    elif isinstance(node, yaml.SequenceNode):
        for index, item in enumerate(node.value):
            yield from _walk_lines(item, (*path, Item(_item_name(item) or index)))
    else:
        first, end = node.start_mark.line, node.end_mark.line
        yield from ((line, path) for line in range(first, max(end, first + 1)))


def _item_name(item: yaml.Node) -> str | None:
    """Return a list item's `name`, or None."""
    if isinstance(item, yaml.MappingNode):
        for key, value in item.value:
            if key.value == "name" and isinstance(value, yaml.ScalarNode):
                return str(value.value)
    return None
