"""YAML with Kubernetes' rules for scalars, built on libyaml."""

import re
from collections.abc import Callable, Iterator, Sequence
from math import inf
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

import yaml
from yaml import CSafeDumper, CSafeLoader
from yaml.composer import ComposerError
from yaml.constructor import ConstructorError
from yaml.events import AliasEvent
from yaml.nodes import MappingNode, Node, SequenceNode

from chartproof.errors import SECRET_NAME, InputError
from chartproof.paths import FieldPath

_PLAIN = {
    "tag:yaml.org,2002:bool": r"y|Y|yes|Yes|YES|n|N|no|No|NO"
    r"|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF",
    "tag:yaml.org,2002:int": r"[-+]?(?:0b[01_]+|0o?[0-7_]+|0x[0-9a-fA-F_]+|0|[1-9][0-9_]*)",
    "tag:yaml.org,2002:float": r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?"
    r"|[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN)",
}
_Result = TypeVar("_Result")
_CYCLE_SIZE = 10**9
_UNLIMITED = -1
"""The line width with which libyaml wraps nothing."""
_MAX_QUOTED_LENGTH = 1000
_SECRET_VALUE = re.compile(rf"""((?:{SECRET_NAME}|pass)["']?:) .+""", re.IGNORECASE)
"""Matches a password, to hide it when an error quotes its line.

Syntax errors on such lines are common, because an unquoted password may start with `*` or `@`.
"""
TOO_DEEP = "is nested too deeply"
_REPLACED = {*_PLAIN, "tag:yaml.org,2002:timestamp", "tag:yaml.org,2002:value"}


class _Loader(CSafeLoader):
    """A loader with Go's rules for scalars: no dates, no base 60, and y and n are booleans."""

    yaml_implicit_resolvers = {  # noqa: RUF012 - PyYAML's own protocol
        first: [resolver for resolver in resolvers if resolver[0] not in _REPLACED]
        for first, resolvers in CSafeLoader.yaml_implicit_resolvers.items()
    }
    bool_values = {**CSafeLoader.bool_values, "y": True, "n": False}  # noqa: RUF012 - same


for _tag, _pattern in _PLAIN.items():
    _first = "yYnNtTfFoO" if _tag.endswith("bool") else "-+.0123456789"
    _Loader.add_implicit_resolver(_tag, re.compile(rf"^(?:{_pattern})$"), list(_first))


class _Dumper(CSafeDumper):
    """A dumper that quotes any string that Go or PyYAML would read as another type."""

    yaml_implicit_resolvers = {  # noqa: RUF012 - PyYAML's own protocol
        first: [
            *_Loader.yaml_implicit_resolvers.get(first, []),
            *CSafeDumper.yaml_implicit_resolvers.get(first, []),
        ]
        for first in {*_Loader.yaml_implicit_resolvers, *CSafeDumper.yaml_implicit_resolvers}
    }

    def ignore_aliases(self, data: Any) -> bool:  # noqa: ARG002 - PyYAML's own protocol
        return True


class _PythonLoader(yaml.SafeLoader):
    """A pure-Python loader that allows redefined anchors, which are valid YAML."""

    yaml_implicit_resolvers = _Loader.yaml_implicit_resolvers
    bool_values = _Loader.bool_values

    def compose_node(self, parent: Node | None, index: Any) -> Node:
        event = self.peek_event()  # type: ignore[no-untyped-call]
        if not isinstance(event, AliasEvent) and event.anchor in self.anchors:
            del self.anchors[event.anchor]
        return super().compose_node(parent, index)


def _construct_scalar(loader: Any, node: Node) -> Any:
    """Build a value as PyYAML does, but raise a YAMLError for one such as `!!bool maybe`."""
    try:
        value = yaml.SafeLoader.yaml_constructors[node.tag](loader, node)
    except (AttributeError, LookupError, ValueError) as error:
        problem = f"expected a valid {node.tag.rpartition(':')[2]}"
        raise ConstructorError(problem=problem, problem_mark=node.start_mark) from error

    # Go reads a number that is too large for a float as text, such as the hash 463e788500.
    is_too_large = value in (inf, -inf) and "inf" not in node.value.lower()
    return node.value if is_too_large else value


for _tag in (*_PLAIN, "tag:yaml.org,2002:timestamp"):
    _Loader.add_constructor(_tag, _construct_scalar)
    _PythonLoader.add_constructor(_tag, _construct_scalar)

for _loader in (_Loader, _PythonLoader):
    # `<<` merges only as a key. As a value, Go reads it as text.
    _loader.add_constructor("tag:yaml.org,2002:merge", lambda _, node: node.value)


def _with_loader(read: Callable[[Any], _Result]) -> _Result:
    """Use the C loader, and fall back to Python if an anchor is redefined."""
    try:
        return read(_Loader)
    except ComposerError as error:
        if "duplicate anchor" not in str(error):
            raise
        return read(_PythonLoader)


def load(text: str) -> Any:
    """Parse one document. Raises yaml.YAMLError."""
    return _with_loader(lambda loader: yaml.load(text, Loader=loader))  # noqa: S506 - safe loaders


def load_all(text: str) -> list[Any]:
    """Parse every document. Raises yaml.YAMLError."""
    return _with_loader(lambda loader: list(yaml.load_all(text, Loader=loader)))


def has_excessive_aliasing(body: Any) -> bool:
    """Check for excessive aliasing (a YAML bomb), using the limits of Helm's parser.

    In a document of up to 400,000 nodes, 99% may come from aliases. That share falls to 10% at
    4 million nodes. See decode.go in gopkg.in/yaml.v3. Cycles always exceed the limit.
    """
    sizes: dict[int, int] = {}
    written_nodes = 0

    def size(node: Any) -> int:
        nonlocal written_nodes
        if not isinstance(node, dict | list):
            return 1

        if id(node) not in sizes:
            children = node.values() if isinstance(node, dict) else node
            written_nodes += 1 + sum(not isinstance(child, dict | list) for child in children)
            sizes[id(node)] = _CYCLE_SIZE  # If a cycle leads back to this node, it counts as huge.
            sizes[id(node)] = 1 + sum(map(size, children))
        return sizes[id(node)]

    total = size(body)
    allowed = 0.99 - 0.89 * min(max(total - 400_000, 0) / 3_600_000, 1)
    return total > 1000 and (total - written_nodes) / total > allowed


def _compose_all(text: str) -> list[Node]:
    return _with_loader(lambda loader: list(yaml.compose_all(text, Loader=loader)))


def dump(body: Any, *, wraps: bool = True) -> str:
    """Serialize one document, keeping the order of keys."""
    width = None if wraps else _UNLIMITED
    text: str = yaml.dump(body, Dumper=_Dumper, sort_keys=False, allow_unicode=True, width=width)
    return text


def dump_sorted(body: Any) -> str:
    """Serialize one document reproducibly, with sorted keys and no line wrapping."""
    text: str = yaml.dump(body, Dumper=_Dumper, allow_unicode=True, width=_UNLIMITED)
    return text


def line_of(text: str, path: Sequence[str | int]) -> int:
    """Return the 1-based line of `path` in the last document of `text` that has it.

    If the path doesn't exist, return the line of its deepest ancestor that does.
    """
    return [1, *lines_along(text, path)][-1]


def lines_along(text: str, path: Sequence[str | int]) -> Iterator[int]:
    """Yield the 1-based line of each step of `path`, as far as the path exists."""
    nodes = _compose_all(text)
    for step in path:
        children = [child for node in nodes if (child := _child(node, step))]
        if not children:
            break
        line, nodes = children[-1][0], [node for _, node in children]
        yield line


def _child(node: Node | None, step: str | int) -> tuple[int, Node] | None:
    """Return the line and the node of a key or index, or None."""
    if isinstance(node, MappingNode):
        for key, value in node.value:
            if key.value == str(step):
                return key.start_mark.line + 1, value
    if isinstance(node, SequenceNode) and isinstance(step, int) and step < len(node.value):
        item = node.value[step]
        return item.start_mark.line + 1, item
    return None


class DuplicateKey(NamedTuple):
    """A duplicate key, with its line and the line of its first occurrence."""

    path: FieldPath
    line: int
    first: int


def duplicate_keys(text: str) -> list[DuplicateKey]:
    """Find duplicate keys in all documents of `text`.

    The merge key `<<` may be repeated. Raises yaml.YAMLError.
    """
    nodes = _compose_all(text)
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
        """Format it as `file:line:column: problem`, followed by the source line."""
        place = ":".join(str(part) for part in (file, self.line, self.column) if part)
        return "\n".join(filter(None, [f"{place}: {self.problem}", quote(text, self.line)]))


def read_text(file: Path) -> str:
    """Read a file, removing any byte order mark and converting line endings to LF.

    Raises InputError.
    """
    return _normalize(read_verbatim(file))


def decode(content: bytes, file: Path) -> str:
    """Decode the bytes that were read from `file`, like `read_text`. Raises InputError."""
    try:
        return _normalize(content.decode())
    except UnicodeDecodeError as error:
        raise InputError(f"{file}: not UTF-8 text") from error


def _normalize(text: str) -> str:
    return re.sub("\r\n?", "\n", text.removeprefix("\ufeff"))


def read_verbatim(file: Path) -> str:
    """Read a UTF-8 file verbatim. Raises InputError."""
    try:
        return file.read_bytes().decode()
    except OSError as error:
        raise InputError(f"{file}: {error.strerror}") from error
    except UnicodeDecodeError as error:
        raise InputError(f"{file}: not UTF-8 text") from error


def find_problem(text: str) -> Problem | None:
    """Return the first error in `text`, or None if all its documents are mappings."""
    try:
        for document in load_all(text):
            if not isinstance(document, dict | None):
                found = "a list" if isinstance(document, list) else "a scalar"
                return Problem(0, 0, f"expected a mapping, found {found}")
            if "*" in text and has_excessive_aliasing(document):
                return Problem(0, 0, "excessive aliasing")
    except RecursionError:
        return Problem(0, 0, TOO_DEEP)
    except yaml.YAMLError as error:
        return _locate_error(error, text)
    return None


def _locate_error(error: yaml.YAMLError, text: str) -> Problem:
    mark = getattr(error, "problem_mark", None)
    problem = getattr(error, "problem", None) or str(error)
    if mark is None:
        return Problem(0, 0, problem)

    # At an unexpected end of input, libyaml points past the last line.
    lines = text.splitlines()
    if mark.line >= len(lines):
        return Problem(len(lines), len(lines[-1]) + 1, problem)
    return Problem(mark.line + 1, mark.column + 1, problem)


def validate(text: str, file: object) -> None:
    """Raise InputError, with `file` and the line, unless all documents of `text` are mappings."""
    if problem := find_problem(text):
        raise InputError(problem.format(file, _SECRET_VALUE.sub(r"\1 (hidden)", text)))


def quote(text: str, line: int) -> str:
    """Format a source line with its number, for an error message.

    Return "" for a very long line. Cutting it could split a secret that has yet to be hidden.
    """
    lines = text.splitlines()
    is_quoted = 0 < line <= len(lines) and len(lines[line - 1]) <= _MAX_QUOTED_LENGTH
    return f"{line:6} | {lines[line - 1]}" if is_quoted else ""
