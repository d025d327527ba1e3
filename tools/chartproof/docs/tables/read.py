"""Reads the values in values.yaml together with their descriptions."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from yaml.nodes import MappingNode, Node, SequenceNode

from chartproof import yamlio
from chartproof.docs.tables import bitnami, helm_docs
from chartproof.docs.tables.comments import Comments, Note, Problem
from chartproof.docs.tables.value import Value, bitnami_name, helm_docs_name, type_of
from chartproof.errors import nearest
from chartproof.paths import FieldPath

_SHOWN = 60


@dataclass
class ValuesFile:
    """The values in file order, section introductions by title, and warnings.

    `defaults` is the parsed file. `subchart_values` are those that only a subchart lists, and
    `missing_subcharts` names the subcharts that couldn't be read because charts/ lacks them.
    """

    values: list[Value] = field(default_factory=list)
    intros: Mapping[str, str] = field(default_factory=dict)
    problems: list[Problem] = field(default_factory=list)
    defaults: Mapping[str, Any] = field(default_factory=dict)
    subchart_values: Sequence[Value] = ()
    missing_subcharts: Sequence[str] = ()


@dataclass(frozen=True)
class _Place:
    """A value in the file, with the 0-based position of its key."""

    path: FieldPath
    node: Node
    value: Any
    line: int
    column: int


def read(text: str) -> ValuesFile:
    """Parse a values.yaml that is a mapping or empty. Raises yaml.YAMLError."""
    root, value = yamlio.compose(text)
    reader = _Reader(Comments.of(text, root))
    if root is not None:
        reader.walk(_Place((), root, value, 0, 0), is_told=False, section="")
    return replace(reader.result(), defaults=value or {})


def missing_description(value: Value) -> Problem:
    """Return the warning about an undocumented value."""
    return Problem(value.line, f"{value.name} has no description")


class _Reader:
    """Collects values and warnings in one pass."""

    def __init__(self, comments: Comments) -> None:
        self._comments = comments
        self._tags = bitnami.tags_of(comments)
        self._named = dict(helm_docs.named_notes(comments))
        self._found: list[Value] = []
        self._known: set[str] = set()
        self._problems = list(self._tags.problems)

    def walk(self, place: _Place, *, is_told: bool, section: str) -> None:
        """Collect the values at and below a place. `is_told` means that a parent is described."""
        note = self._note(place) if place.path else Note()
        if note.is_ignored:
            self._known.update(_names_below(place))
            return
        section = note.section or section
        below = list(_below(place))
        is_group = bool(below) and (
            isinstance(place.node, MappingNode) or any(self._is_about(one) for one in below)
        )
        is_described = bool(note.description)
        if place.path and (is_described or (not is_group and not is_told)):
            self._add(place, note, section)
        if is_group or is_told or is_described:
            for one in below:
                is_told_there = is_told or (is_described and not note.is_extra)
                self.walk(one, is_told=is_told_there, section=section)

    def result(self) -> ValuesFile:
        """Return the results, including comments about values that don't exist."""
        for path, note in self._tags.notes.items():
            if path not in self._known and (note.is_extra or note.default):
                # Documented, but not set by default.
                told = (note.description, note.type, note.default, note.section)
                keys = tuple(path.split("."))
                self._found.append(Value(keys, note.line, None, *told, is_given=False))
            elif path not in self._known:
                near = nearest(path, self._known)
                hint = f"; did you mean {near}?" if near else ""
                self._problems.append(Problem(note.line, f"there is no value {path}{hint}"))
        self._problems += self._strays()
        problems = sorted(self._problems, key=lambda one: one.line)
        return ValuesFile(self._found, self._tags.intros, problems)

    def _note(self, place: _Place) -> Note:
        """Return a value's note, from the comment above it or one that names it."""
        self._known |= {bitnami_name(place.path), helm_docs_name(place.path)}
        is_item = isinstance(place.path[-1], int)
        block = self._comments.above(place.line, place.column, is_item=is_item)
        if block and not helm_docs.has_text(block):
            block = [*self._comments.before(place.line - len(block), place.column), *block]
        above = helm_docs.note_of(block, place.line - len(block) + 1)
        named = self._named.get(helm_docs_name(place.path)) or self._tags.notes.get(
            bitnami_name(place.path)
        )
        if above and named and not above.description and not above.is_ignored:
            said = {part: it for part, it in vars(named).items() if it}
            return replace(above, **said)
        return above or named or Note()

    def _is_about(self, place: _Place) -> bool:
        """Return whether a value or any of its children is described."""
        return bool(self._note(place).description) or any(map(self._is_about, _below(place)))

    def _add(self, place: _Place, note: Note, section: str) -> None:
        default = "" if note.is_extra else note.default or None
        value = Value(
            place.path,
            line=place.line + 1,
            default=place.value,
            description=note.description,
            type=note.type or type_of(place.value),
            shown_default=default,
            section=section,
        )
        self._found.append(value)
        if not note.description:
            self._problems.append(missing_description(value))

    def _strays(self) -> Iterator[Problem]:
        """Yield descriptions that aren't attached to a value."""
        for line, block in self._comments.blocks():
            if line + len(block) - 1 in self._comments.taken:
                continue
            note = helm_docs.note_of(block, line + 1)
            if note and note.description:
                shown = note.description[:_SHOWN]
                yield Problem(note.line, f"this description is not above a value: {shown}")


def _below(place: _Place) -> Iterator[_Place]:
    """Yield a value's children."""
    if isinstance(place.node, MappingNode) and isinstance(place.value, Mapping):
        # Merged keys come first and the map's own override them, as in the parsed value.
        nodes = {(key.tag, key.value): (key, node) for key, node in place.node.value}
        for (key, node), value in zip(nodes.values(), place.value.values(), strict=False):
            mark = key.start_mark
            yield _Place((*place.path, key.value), node, value, mark.line, mark.column)
    elif isinstance(place.node, SequenceNode) and isinstance(place.value, list):
        for index, (node, value) in enumerate(zip(place.node.value, place.value, strict=True)):
            mark = node.start_mark
            yield _Place((*place.path, index), node, value, mark.line, mark.column)


def _names_below(place: _Place) -> Iterator[str]:
    for one in _below(place):
        yield from (bitnami_name(one.path), helm_docs_name(one.path))
        yield from _names_below(one)
