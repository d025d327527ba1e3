"""How a chart's templates use its values, and under which conditions, read from their source."""

import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import islice
from typing import NamedTuple

from chartproof import yamlio
from chartproof.chart.case_generation.expressions import (
    ITEM,
    Call,
    Expression,
    Literal,
    Value,
    parse,
    parts_of,
    value_of,
)
from chartproof.chart.chart import Chart
from chartproof.chart.templates.lexer import OPENS_A_BLOCK, Action, actions
from chartproof.paths import dig

Path = tuple[str, ...]

TESTED, PRINTED, RANGED, RANGED_BY_KEY = "if", "print", "range", "range by key"
ASSIGNED = "="
"""The entries of `Usage.uses` that aren't function names."""

_DECLARATION = re.compile(r"(?P<names>\$\w*(?:\s*,\s*\$\w+)?)\s*(?P<sign>:?=)(?P<rest>.*)", re.S)
_INDEX = re.compile(r"\$(?:_|i|j|n|id?x|\w*[iI]ndex)")
_COMPARISONS = ("eq", "ne", "has")
_LOGIC = ("and", "or", "not", "empty")
_MAX_TERMS = 200
"""Larger expressions are ignored. Variables that refer to each other can make one of any size."""


class Condition(NamedTuple):
    """An expression, and whether it must be true."""

    expression: Expression
    is_true: bool


Conditions = tuple[Condition, ...]


@dataclass
class _Block:
    scope: dict[str, Expression]
    conditions: Conditions = ()
    otherwise: Conditions = ()
    """The conditions under which the block's next `else` branch runs."""
    start: int = 0


@dataclass
class Usage:
    """What the templates of a chart, and of its libraries, do with `.Values`."""

    uses: dict[Path, set[str]] = field(default_factory=lambda: defaultdict(set))
    """How each value is used: a function's name, or a constant such as `TESTED`.

    The values are in the order in which the templates first read them.
    """
    literals: dict[Path, list[str]] = field(default_factory=lambda: defaultdict(list))
    """The strings that each value is compared with."""
    conditions: dict[tuple[str, int], Conditions] = field(default_factory=dict)
    """The conditions of each branch, by its file and offset. Branches that `fail` are left out."""
    refusals: list[Conditions] = field(default_factory=list)
    """The conditions under which each `fail` is called."""
    _lines: dict[tuple[str, int], list[tuple[Expression, Conditions]]] = field(default_factory=dict)

    @classmethod
    def of(cls, chart: Chart) -> Usage:
        """Read a chart's templates."""
        usage = cls()
        folders = tuple(_template_folders(chart))
        for file, text in sorted(chart.templates.items()):
            if file.startswith(folders):
                usage.add(file, text)
        return usage

    def keys_of(self, path: Path) -> list[str]:
        """Return the keys that templates read from a value. `ITEM` stands for a `range`'s items."""
        below = (other for other in self.uses if other[: len(path)] == path and other != path)
        return list(dict.fromkeys(other[len(path)] for other in below))

    def read_at(self, file: str, line: int) -> Iterator[Path]:
        """Yield the values that a line reads."""
        for statement, _ in self._lines.get((file, line), ()):
            yield from _paths_in(statement)

    def paths_at(self, file: str, line: int) -> Iterator[Path]:
        """Yield the values that a line reads, then those in its conditions, innermost first."""
        yield from self.read_at(file, line)

        while line > 1 and (file, line) not in self._lines:  # a line without actions
            line -= 1
        for _, conditions in self._lines.get((file, line), ()):
            for condition in reversed(conditions):
                yield from _paths_in(condition.expression)

    def add(self, file: str, text: str) -> None:
        """Read one more template."""
        blocks = [_Block({})]
        line, offset = 1, 0
        for action in actions(text):
            line, offset = line + text.count("\n", offset, action.start), action.start
            statement = self._read_action(file, action, blocks)
            self._lines.setdefault((file, line), []).append((statement, blocks[-1].conditions))

    def _read_action(self, file: str, action: Action, blocks: list[_Block]) -> Expression:
        """Record an action. Return its expression, or None if it opens or closes a block."""
        is_nested = len(blocks) > 1
        if action.word == "end" and is_nested:
            self.conditions.setdefault((file, action.start), blocks.pop().otherwise)
            return None

        if action.word in OPENS_A_BLOCK:
            blocks.append(self._open(action, blocks[-1], blocks[-1].conditions))
        elif action.word.startswith("else") and is_nested:
            blocks[-1] = self._open(action, blocks[-2], blocks[-1].otherwise)
        else:
            if action.word == "fail":
                self.conditions.pop((file, blocks[-1].start), None)
                self.refusals.append(blocks[-1].conditions)
            return self._read_statement(action, blocks[-1])

        blocks[-1].start = action.end
        self.conditions[file, action.end] = blocks[-1].conditions
        return None

    def _open(self, action: Action, outer: _Block, conditions: Conditions) -> _Block:
        keyword = action.word.removeprefix("else ")
        if keyword in ("define", "block"):
            return _Block({})
        scope = dict(outer.scope)
        if keyword == "else":
            return _Block(scope, conditions)

        declaration = _DECLARATION.fullmatch(action.rest)
        names = re.findall(r"\$\w*", declaration["names"]) if declaration else []
        expression = _bounded(parse(declaration["rest"] if declaration else action.rest, scope))

        held = expression
        if keyword == "range":
            has_keys = len(names) == 2 and not _INDEX.fullmatch(names[0])
            self._record(expression, RANGED_BY_KEY if has_keys else RANGED)
            value = value_of(expression)
            held = Value((*value.path, ITEM)) if value else None
        else:
            self._record(expression, TESTED)

        scope |= dict.fromkeys(names[:-1]) | dict.fromkeys(names[-1:], held)
        if keyword != "if":
            scope["."] = held
        taken, skipped = Condition(expression, is_true=True), Condition(expression, is_true=False)
        return _Block(scope, (*conditions, taken), (*conditions, skipped))

    def _read_statement(self, action: Action, block: _Block) -> Expression:
        pipeline = action.text[2:-2].strip("-").strip()
        declaration = _DECLARATION.fullmatch(pipeline)
        expression = _bounded(parse(declaration["rest"] if declaration else pipeline, block.scope))

        self._record(expression, ASSIGNED if declaration else PRINTED)
        if declaration:
            block.scope[declaration["names"]] = expression
        return expression

    def _record(self, expression: Expression, use: str) -> None:
        if value := value_of(expression):
            self.uses[value.path].add(use)
        if not isinstance(expression, Call):
            return

        for argument in expression.arguments:
            self._record(argument, TESTED if expression.name in _LOGIC else expression.name)
        if expression.name in _COMPARISONS:
            for compared in filter(None, map(value_of, expression.arguments)):
                self.literals[compared.path] += _strings(expression)


def _paths_in(expression: Expression) -> Iterator[Path]:
    return (part.path for part in parts_of(expression) if isinstance(part, Value))


def _strings(call: Call) -> Iterator[str]:
    for argument in call.arguments:
        if isinstance(argument, Literal) and isinstance(argument.value, str) and argument.value:
            yield argument.value
        elif isinstance(argument, Call) and argument.name == "list":
            yield from _strings(argument)


def _bounded(expression: Expression) -> Expression:
    """Return the expression, or None if it has too many terms."""
    parts = [*islice(parts_of(expression), _MAX_TERMS)]
    return expression if len(parts) < _MAX_TERMS else None


def _template_folders(chart: Chart) -> Iterator[str]:
    """Yield the folders whose templates get the chart's own `.Values`."""
    yield f"{chart.name}/templates/"
    for name, text in chart.files.items():
        is_subchart = re.fullmatch(r"[^/]+/charts/[^/]+/Chart\.yaml", name)
        if is_subchart and dig(yamlio.load(text), "type") == "library":
            yield name.removesuffix("Chart.yaml") + "templates/"
