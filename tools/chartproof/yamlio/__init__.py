"""YAML with Kubernetes' rules for scalars, built on libyaml."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import lru_cache
from io import BytesIO, TextIOWrapper
from itertools import islice
from pathlib import Path
from types import NoneType
from typing import Any, NamedTuple

import yaml
from yaml import CSafeDumper
from yaml.composer import ComposerError
from yaml.constructor import ConstructorError, SafeConstructor
from yaml.events import AliasEvent
from yaml.nodes import MappingNode, Node, ScalarNode, SequenceNode
from yaml.resolver import BaseResolver

from chartproof import files
from chartproof.errors import InputError
from chartproof.paths import FieldPath
from chartproof.yamlio import limits
from chartproof.yamlio.scalars import read_plain
lazy from chartproof.secret_names import hide_secret

_TAGS = {
    bool: "tag:yaml.org,2002:bool",
    int: "tag:yaml.org,2002:int",
    float: "tag:yaml.org,2002:float",
    str: "tag:yaml.org,2002:str",
    NoneType: "tag:yaml.org,2002:null",
}
_MERGE = "tag:yaml.org,2002:merge"
_UNLIMITED = -1
"""The line width with which libyaml wraps nothing."""
_MAX_QUOTED_LENGTH = 1000
_QUOTED_NAME = re.compile(r"\b(tag|alias|anchor|handle) ['\"].*")
"""Matches a name in PyYAML's message. It may be an unquoted password that starts with `!`."""
_ANCHOR_INITIAL, _ALIAS_INITIAL = re.compile(r"&(?=(\S))"), re.compile(r"\*(?=(\S))")
"""A text has no alias unless these two find the same character. A CRD's `&&` isn't enough."""
_LINE_WITH_BOM = "\n\ufeff"
"""Joining two files can leave a byte order mark at the start of a line."""
NOT_UTF8 = "not UTF-8 text. Save it as UTF-8"
TOO_DEEP = "is nested too deeply"


class _Resolver(BaseResolver):
    """Gives each unquoted scalar the type that it has in Go, and limits the depth.

    libyaml's parser calls these methods for every node. Without a limit, it overflows its stack.
    """

    _depth = 0

    def descend_resolver(self, parent: Node | None, index: Any) -> None:  # noqa: ARG002 - PyYAML's
        if parent:
            limits.check_depth(self._depth, parent)
        self._depth += 1

    def ascend_resolver(self) -> None:
        self._depth -= 1

    def resolve(self, kind: Any, value: Any, implicit: Any) -> str:
        if kind is ScalarNode and implicit[0]:
            return _MERGE if value == "<<" else _TAGS[type(read_plain(value))]
        return super().resolve(kind, value, implicit)


class _Loader(yaml.CBaseLoader, _Resolver):
    """Parses a text into nodes with libyaml."""


class _PythonLoader(yaml.BaseLoader, _Resolver):
    """A pure-Python loader that allows redefined anchors, which are valid YAML."""

    def compose_node(self, parent: Node | None, index: Any) -> Node:
        event = self.peek_event()  # type: ignore[no-untyped-call]
        if not isinstance(event, AliasEvent) and event.anchor in self.anchors:
            del self.anchors[event.anchor]
        return super().compose_node(parent, index)


class _Constructor(SafeConstructor):
    """Turns nodes into values."""

    def flatten_mapping(self, node: MappingNode) -> None:
        """Expand each `<<` in its place. In Go, unlike in PyYAML, it overrides earlier keys."""
        entries = []
        for key, value in node.value:
            if key.tag == _MERGE:
                merged = MappingNode(node.tag, [(key, value)], node.start_mark)
                super().flatten_mapping(merged)
                entries += merged.value
            else:
                entries.append((key, value))
        node.value = entries

    def construct_plain(self, node: Any) -> Any:
        """Build a boolean or a number. Raises a YAMLError for one such as `!!bool maybe`."""
        value = read_plain(self.construct_scalar(node))
        if node.tag == _TAGS[float] and type(value) is int:
            return float(value)
        if node.tag != _TAGS[type(value)]:
            problem = f"expected a valid {node.tag.rpartition(':')[2]}"
            raise ConstructorError(problem=problem, problem_mark=node.start_mark)
        return value


for _type in (bool, int, float):
    _Constructor.add_constructor(_TAGS[_type], _Constructor.construct_plain)  # type: ignore[type-var]
# `<<` merges only as a key. As a value, it is text, and so is a date.
for _tag in (_MERGE, "tag:yaml.org,2002:timestamp"):
    _Constructor.add_constructor(_tag, _Constructor.construct_yaml_str)  # type: ignore[type-var]


class _Dumper(CSafeDumper):
    """A dumper that quotes any string that Go or PyYAML would read as another type."""

    def resolve(self, kind: Any, value: Any, implicit: Any) -> str:
        tag = super().resolve(kind, value, implicit)
        return _TAGS[type(read_plain(value))] if tag == _TAGS[str] and implicit[0] else tag

    def ignore_aliases(self, data: Any) -> bool:  # noqa: ARG002 - PyYAML's own protocol
        return True


def compose(text: str, count: int | None = None) -> list[Node]:
    """Parse the first `count` documents, or all, into nodes. Raises yaml.YAMLError."""
    try:
        nodes = [*islice(yaml.compose_all(text, Loader=_Loader), count)]
    except ComposerError as error:
        if "duplicate anchor" not in str(error):
            raise
        nodes = [*islice(yaml.compose_all(text, Loader=_PythonLoader), count)]

    if {*_ANCHOR_INITIAL.findall(text)} & {*_ALIAS_INITIAL.findall(text)}:
        limits.check_aliases(nodes, text)
    return nodes


def _construct(node: Node) -> Any:
    return _Constructor().construct_document(node)


def load(text: str) -> Any:
    """Parse the first document and ignore the rest, as Helm does. Raises yaml.YAMLError."""
    return next(map(_construct, compose(text, 1)), None)


def load_all(text: str) -> list[Any]:
    """Parse every document. Raises yaml.YAMLError."""
    return [*map(_construct, compose(text))]


def check_limits(text: str, file: object) -> None:
    """Raise InputError if a text exceeds a limit of depth or aliases. Leave its syntax to Helm."""
    try:
        compose(text.replace(_LINE_WITH_BOM, "\n"))
    except limits.LimitError as error:
        raise InputError(_locate_error(error, text).format(file, text)) from error
    except yaml.YAMLError:
        return


def dump(body: Any, *, wraps: bool = True, sorts: bool = False) -> str:
    """Serialize one document. Keep the order of keys, unless it `sorts` them."""
    width = None if wraps else _UNLIMITED
    text: str = yaml.dump(body, Dumper=_Dumper, sort_keys=sorts, allow_unicode=True, width=width)
    return text


@lru_cache(maxsize=8)
def _outline(text: str) -> list[Node]:
    """Parse a text that Helm has accepted, to find lines in it. Many findings share one text.

    Return [] for the few texts that only Helm can parse.
    """
    with suppress(yaml.YAMLError):
        return compose(text.replace(_LINE_WITH_BOM, "\n"))
    return []


def line_of(text: str, path: Sequence[str | int]) -> int:
    """Return the 1-based line of `path` in the last document of `text` that has it.

    If the path doesn't exist, return the line of its deepest ancestor that does.
    """
    return [1, *lines_along(text, path)][-1]


def lines_along(text: str, path: Sequence[str | int]) -> Iterator[int]:
    """Yield the 1-based line of each step of `path`, as far as the path exists."""
    nodes = _outline(text)
    for step in path:
        children = [child for node in nodes if (child := _child(node, step))]
        if not children:
            break
        line, nodes = children[-1][0], [node for _, node in children]
        yield line


def _child(node: Node | None, step: str | int) -> tuple[int, Node] | None:
    """Return the line and the node of a key or index, or None."""
    if isinstance(node, MappingNode):
        return _entries(node).get(str(step))
    if isinstance(node, SequenceNode) and isinstance(step, int) and step < len(node.value):
        item = node.value[step]
        return item.start_mark.line + 1, item
    return None


@lru_cache(maxsize=64)
def _entries(node: MappingNode) -> dict[str, tuple[int, Node]]:
    """Return the line and the node of each key. Of duplicate keys, the first one counts."""
    return {str(key.value): (key.start_mark.line + 1, value) for key, value in reversed(node.value)}


class DuplicateKey(NamedTuple):
    """A duplicate key, with its line and the line of its first occurrence."""

    path: FieldPath
    line: int
    first: int


def duplicate_keys(text: str) -> list[DuplicateKey]:
    """Find duplicate keys in all documents of `text`.

    The merge key `<<` may be repeated.
    """
    nodes = _outline(text)
    return [duplicate for node in nodes for duplicate in _find_duplicates(node)]


def _find_duplicates(node: Node, path: FieldPath = ()) -> Iterator[DuplicateKey]:
    if isinstance(node, MappingNode):
        lines: dict[str, int] = {}
        for key, value in node.value:
            line = key.start_mark.line + 1
            name = str(key.value)
            if name in lines and name != "<<":
                yield DuplicateKey((*path, name), line, lines[name])
            lines.setdefault(name, line)
            yield from _find_duplicates(value, (*path, name))
    if isinstance(node, SequenceNode):
        for index, item in enumerate(node.value):
            yield from _find_duplicates(item, (*path, index))


class Problem(NamedTuple):
    """A syntax error. Line and column start at 1, and are 0 if unknown."""

    line: int
    column: int
    problem: str

    def format(self, file: object, text: str) -> str:
        """Format it as `file:line:column: problem`, followed by the line without any secret."""
        place = ":".join(str(part) for part in (file, self.line, self.column) if part)
        return "\n".join(
            filter(None, [f"{place}: {self.problem}", quote(text, self.line, hides=True)])
        )


def read_text(file: Path, max_mib: int = files.MAX_MIB) -> str:
    """Read a file and `decode` it. Raises InputError."""
    return decode(files.read(file, max_mib), file)


def decode(content: bytes, file: Path) -> str:
    """Decode UTF-8, without a byte order mark and with LF line endings. Raises InputError."""
    if b"\0" in content[:2]:  # UTF-16 without a byte order mark
        raise InputError(f"{file}: {NOT_UTF8}")
    try:
        return TextIOWrapper(BytesIO(content), "utf-8-sig").read()
    except UnicodeDecodeError as error:
        raise InputError(f"{file}: {NOT_UTF8}") from error


def find_problem(text: str) -> Problem | None:
    """Return the first error in `text`, or None if all its documents are mappings."""
    try:
        for document in load_all(text):
            if not isinstance(document, dict | None):
                return _describe_non_mapping(document)
    except yaml.YAMLError as error:
        return _locate_error(error, text)
    return None


def _describe_non_mapping(document: Any) -> Problem:
    found = "a list" if isinstance(document, list) else "a scalar"
    return Problem(0, 0, f"expected a mapping, found {found}")


def _locate_error(error: yaml.YAMLError, text: str) -> Problem:
    mark = getattr(error, "problem_mark", None)
    problem = _QUOTED_NAME.sub(r"\1", getattr(error, "problem", None) or str(error))
    if mark is None:
        return Problem(0, 0, problem)

    lines = text.splitlines()
    if any("\xa0" in line for line in lines[max(mark.line - 1, 0) : mark.line + 1]):
        problem += ". Replace the no-break space in this line or the one above with a plain space"

    # At an unexpected end of input, libyaml points past the last line.
    if mark.line >= len(lines):
        return Problem(len(lines), len(lines[-1]) + 1, problem)
    return Problem(mark.line + 1, mark.column + 1, problem)


def validate(text: str, file: object) -> None:
    """Raise InputError, with `file` and the line, unless all documents of `text` are mappings."""
    if problem := find_problem(text):
        raise InputError(problem.format(file, text))


def explain_refusal(text: str, file: object) -> None:
    """Raise InputError for the likely reason why Helm refuses a text, if there is one."""
    validate(text.replace(_LINE_WITH_BOM, "\n"), file)
    if _LINE_WITH_BOM in text:
        line = text.partition(_LINE_WITH_BOM)[0].count("\n") + 2
        raise InputError(f"{file}:{line}: has a byte order mark, which is invisible. Remove it")


def load_mapping(text: str, file: object) -> dict[Any, Any]:
    """Parse a file that has one mapping, apart from empty documents. Raises InputError."""
    text = text.replace(_LINE_WITH_BOM, "\n")
    try:
        nodes = [node for node in compose(text) if node.tag != _TAGS[NoneType]]
        bodies = [*map(_construct, nodes)] or [{}]
    except yaml.YAMLError as error:
        raise InputError(_locate_error(error, text).format(file, text)) from error

    if not isinstance(bodies[0], dict):
        raise InputError(_describe_non_mapping(bodies[0]).format(file, text))
    if len(nodes) > 1:
        raise InputError(
            f"{file}:{nodes[1].start_mark.line + 1}: expected one YAML document, found a second."
            " Remove the --- above this line"
        )
    return bodies[0]


def quote(text: str, line: int, *, hides: bool = False) -> str:
    """Format a source line with its number, for an error message. `hides` hides a secret in it.

    Return "" for a very long line. Cutting it could split a secret that has yet to be hidden.
    """
    lines = text.splitlines()
    if not 0 < line <= len(lines) or len(lines[line - 1]) > _MAX_QUOTED_LENGTH:
        return ""
    return f"{line:6} | {hide_secret(lines, line - 1) if hides else lines[line - 1]}"
