"""The pipelines of template actions, parsed just far enough to tell which values they read."""

import re
from collections import deque
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from chartproof.chart.templates.lexer import STRING

ITEM = "*"
"""The step of a path that stands for the items of a `range`."""

_WORD = re.compile(rf"{STRING}|\)[.\w]*|[(|]|[^\s()|]+")
_MAX_DEPTH = 50
_BUILT_IN = ("Release", "Chart", "Capabilities", "Files", "Template")
_CONVERSIONS = frozenset(
    {"default", "required", "int", "int64", "float64", "toString", "lower", "upper", "trim"}
)
"""Functions that barely change their last argument, so a call stands for that argument."""


class Value(NamedTuple):
    """A read of `.Values`."""

    path: tuple[str, ...]


class Literal(NamedTuple):
    """A string, an integer or a boolean."""

    value: str | int | bool


class Call(NamedTuple):
    """A function call. A piped value is the last argument."""

    name: str
    arguments: tuple[Expression, ...]


Expression = Value | Literal | Call | None
"""A parsed expression. None stands for one that the parser doesn't understand."""
Scope = Mapping[str, Expression]
"""What each variable holds, by name. The key "." is the template's current dot."""


def parse(pipeline: str, scope: Scope) -> Expression:
    """Parse a pipeline, replacing variables with what they hold.

    Example:
        >>> parse("not .enabled", {".": Value(("tls",))})
        Call(name='not', arguments=(Value(path=('tls', 'enabled')),))
    """
    return _pipeline(deque(_WORD.findall(pipeline)), scope, 0)


def value_of(expression: Expression) -> Value | None:
    """Return the value that an expression stands for, looking through `default` and conversions."""
    while isinstance(expression, Call) and expression.name in _CONVERSIONS:
        expression = expression.arguments[-1] if expression.arguments else None
    return expression if isinstance(expression, Value) else None


def parts_of(expression: Expression) -> Iterator[Expression]:
    """Yield an expression and all nested ones, the last argument of each call first.

    A long pipeline is too deep for recursion.
    """
    pending = [expression]
    while pending:
        part = pending.pop()
        yield part
        if isinstance(part, Call):
            pending += part.arguments


def _pipeline(words: deque[str], scope: Scope, depth: int) -> Expression:
    piped: list[Expression] = []
    terms: list[Expression] = []
    closing = ")"
    while words and depth < _MAX_DEPTH:
        word = words.popleft()
        if word.startswith(")"):
            closing = word
            break
        if word == "|":
            piped, terms = [_command(terms, piped)], []
        elif word == "(":
            terms.append(_pipeline(words, scope, depth + 1))
        else:
            terms.append(_term(word, scope))
    return _field(_command(terms, piped), closing.split(".")[1:])


def _command(terms: list[Expression], piped: list[Expression]) -> Expression:
    if not terms:
        return None

    first, *arguments = *terms, *piped
    if not isinstance(first, Call) or first.arguments:
        return first

    if first.name in ("index", "get") and arguments:
        keys = [key.value if isinstance(key, Literal) else None for key in arguments[1:]]
        if all(isinstance(key, str) for key in keys):
            return _field(arguments[0], [*map(str, keys)])
    return Call(first.name, tuple(arguments))


def _term(word: str, scope: Scope) -> Expression:
    if word[0] in '"`':
        return Literal(word[1:-1])
    if word in ("true", "false"):
        return Literal(word == "true")
    if re.fullmatch(r"[0-9]{1,9}", word):
        return Literal(int(word))
    if word[0] not in ".$":
        return Call(word, ())

    variable, *keys = word.rstrip(".").split(".")
    if "Values" in keys:  # also `$root.Values` and `.context.Values`
        return Value(tuple(keys[keys.index("Values") + 1 :]))
    if keys and keys[0] in _BUILT_IN:
        return None
    return _field(scope.get(variable or "."), keys)


def _field(expression: Expression, keys: list[str]) -> Expression:
    if not keys:
        return expression
    value = value_of(expression)
    return Value((*value.path, *keys)) if value else None
