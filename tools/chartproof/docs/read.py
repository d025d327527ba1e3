"""Reads the values in values.yaml together with their descriptions."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from yaml.nodes import MappingNode, Node, SequenceNode

from chartproof import yamlio
from chartproof.docs import bitnami, helm_docs
from chartproof.docs.comments import Comments, Note, Problem
from chartproof.docs.value import Value, bitnami_name, helm_docs_name, type_of
from chartproof.errors import nearest
from chartproof.paths import FieldPath

_PREVIEW_LENGTH = 60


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
class _Location:
    """A value in the file, with the 0-based position of its key."""

    path: FieldPath
    node: Node
    value: Any
    line: int
    column: int


def read(text: str) -> ValuesFile:
    """Parse a values.yaml that is a mapping or empty. Raises yaml.YAMLError."""
    root, value = yamlio.compose(text)
    reader = _Reader(Comments.from_text(text, root))
    if root is not None:
        reader.walk(_Location((), root, value, 0, 0), is_parent_described=False, section="")
    return replace(reader.result(), defaults=value or {})


def missing_description(value: Value) -> Problem:
    """Return the warning about an undocumented value."""
    return Problem(value.line, f"{value.name} has no description")


class _Reader:
    """Collects values and warnings in one pass."""

    def __init__(self, comments: Comments) -> None:
        self._comments = comments
        self._tags = bitnami.parse_tags(comments)
        self._named = dict(helm_docs.named_notes(comments))
        self._values: list[Value] = []
        self._known_names: set[str] = set()
        self._problems = list(self._tags.problems)

    def walk(self, location: _Location, *, is_parent_described: bool, section: str) -> None:
        """Collect the values at and below a location."""
        note = self._find_note(location) if location.path else Note()
        if note.is_ignored:
            self._known_names.update(_descendant_names(location))
            return

        section = note.section or section
        children = list(_children(location))
        is_group = bool(children) and (
            isinstance(location.node, MappingNode)
            or any(self._has_description(child) for child in children)
        )

        is_described = bool(note.description)
        is_undocumented_leaf = not is_group and not is_parent_described
        if location.path and (is_described or is_undocumented_leaf):
            self._add_value(location, note, section)

        if is_group or is_parent_described or is_described:
            for child in children:
                describes_children = is_parent_described or (is_described and not note.is_extra)
                self.walk(child, is_parent_described=describes_children, section=section)

    def result(self) -> ValuesFile:
        """Return the results, including comments about values that don't exist."""
        for path, note in self._tags.notes.items():
            if path not in self._known_names and (note.is_extra or note.default):
                # Documented, but not set by default.
                self._values.append(_unset_value(path, note))
            elif path not in self._known_names:
                near = nearest(path, self._known_names)
                hint = f"; did you mean {near}?" if near else ""
                self._problems.append(Problem(note.line, f"there is no value {path}{hint}"))

        self._problems += self._orphaned_descriptions()
        problems = sorted(self._problems, key=lambda problem: problem.line)
        return ValuesFile(self._values, self._tags.intros, problems)

    def _find_note(self, location: _Location) -> Note:
        """Return a value's note, from the comment above it or one that names it."""
        self._known_names |= {bitnami_name(location.path), helm_docs_name(location.path)}

        is_item = isinstance(location.path[-1], int)
        block = self._comments.above(location.line, location.column, is_item=is_item)
        if block and not helm_docs.has_text(block):
            block = [*self._comments.before(location.line - len(block), location.column), *block]

        above = helm_docs.parse_note(block, location.line - len(block) + 1)
        named = self._named.get(helm_docs_name(location.path))
        named = named or self._tags.notes.get(bitnami_name(location.path))

        if above and named and not above.description and not above.is_ignored:
            named_parts = {name: part for name, part in vars(named).items() if part}
            return replace(above, **named_parts)
        return above or named or Note()

    def _has_description(self, location: _Location) -> bool:
        """Return whether a value or any of its children is described."""
        return bool(self._find_note(location).description) or any(
            map(self._has_description, _children(location))
        )

    def _add_value(self, location: _Location, note: Note, section: str) -> None:
        default = note.default or None
        if note.is_extra:
            default = ""
        value = Value(
            location.path,
            line=location.line + 1,
            default=location.value,
            description=note.description,
            type=note.type or type_of(location.value),
            shown_default=default,
            section=section,
        )

        self._values.append(value)
        if not note.description:
            self._problems.append(missing_description(value))

    def _orphaned_descriptions(self) -> Iterator[Problem]:
        """Yield descriptions that aren't attached to a value."""
        for line, block in self._comments.blocks():
            if line + len(block) - 1 in self._comments.attached:
                continue
            note = helm_docs.parse_note(block, line + 1)
            if note and note.description:
                preview = note.description[:_PREVIEW_LENGTH]
                yield Problem(note.line, f"this description is not above a value: {preview}")


def _unset_value(path: str, note: Note) -> Value:
    return Value(
        tuple(path.split(".")),
        note.line,
        description=note.description,
        type=note.type,
        shown_default=note.default,
        section=note.section,
        is_given=False,
    )


def _children(location: _Location) -> Iterator[_Location]:
    """Yield a value's children."""
    if isinstance(location.node, MappingNode) and isinstance(location.value, Mapping):
        # Merged keys come first and the map's own override them, as in the parsed value.
        nodes = {(key.tag, key.value): (key, node) for key, node in location.node.value}
        for (key, node), value in zip(nodes.values(), location.value.values(), strict=False):
            mark = key.start_mark
            yield _Location((*location.path, key.value), node, value, mark.line, mark.column)
    elif isinstance(location.node, SequenceNode) and isinstance(location.value, list):
        items = zip(location.node.value, location.value, strict=True)
        for index, (node, value) in enumerate(items):
            mark = node.start_mark
            yield _Location((*location.path, index), node, value, mark.line, mark.column)


def _descendant_names(location: _Location) -> Iterator[str]:
    for child in _children(location):
        yield from (bitnami_name(child.path), helm_docs_name(child.path))
        yield from _descendant_names(child)
