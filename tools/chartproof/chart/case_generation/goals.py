"""Works out which values make a render take a given template branch."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from chartproof.chart.case_generation.changes import Kind, ValueChange, ValueChanges
from chartproof.chart.case_generation.choices import Choices
from chartproof.chart.case_generation.expressions import ITEM, Call, Expression, Literal, value_of
from chartproof.chart.case_generation.usage import Condition, Path

Goal = dict[Path, ValueChange | None]
"""The change to each value that a branch depends on. None means that the value must not change."""


def goal_for(conditions: Iterable[Condition], choices: Choices) -> Goal | None:
    """Return a goal that meets the conditions, or None if none is found.

    Conditions that the parser doesn't understand are ignored.
    """
    return _all_of(_solve(expression, is_true, choices) for expression, is_true in conditions)


def combine(goals: Iterable[Goal]) -> list[Goal]:
    """Merge goals into fewer ones: each joins the first group that it doesn't contradict."""
    groups: list[Goal] = []
    for goal in goals:
        group = next((group for group in groups if _agree(group, goal)), None)
        if group is None:
            groups.append(dict(goal))
        else:
            group.update(goal)
    return groups


def changes_for(goal: Goal, start: ValueChanges = ()) -> ValueChanges:
    """Return a goal's changes, plus the changes in `start` to values that the goal leaves open."""
    others = (change for change in start if change.path not in goal)
    return (*filter(None, goal.values()), *others)


def _agree(goal: Goal, other: Goal) -> bool:
    return all(goal.get(path, change) == change for path, change in other.items())


def _all_of(goals: Iterable[Goal | None]) -> Goal | None:
    joined: Goal = {}
    for goal in goals:
        if goal is None or not _agree(joined, goal):
            return None
        joined |= goal
    return joined


def _solve(expression: Expression, is_true: bool, choices: Choices) -> Goal | None:
    """Return a goal that makes an expression true or false, as `is_true` says.

    Return {} if the expression isn't understood, and None if no change can do it.
    """
    if value := value_of(expression):
        return _solve_truth(value.path, is_true, choices)
    if not isinstance(expression, Call) or not expression.arguments:
        return {}

    name, arguments = expression
    if name in ("not", "empty"):
        return _solve(arguments[0], not is_true, choices)
    if name in ("eq", "ne", "contains"):
        return _solve_equality(arguments, is_true != (name == "ne"), choices)
    if name not in ("and", "or", "coalesce"):
        return {}

    goals = [_solve(argument, is_true, choices) for argument in arguments]
    if (name == "and") == is_true:
        return _all_of(goals)
    # One argument decides a true `or` or a false `and`. Prefer the last, because the earlier ones
    # tend to repeat the enclosing conditions.
    return next(filter(None, reversed(goals)), {} if {} in goals else None)


def _solve_truth(path: Path, is_true: bool, choices: Choices) -> Goal | None:
    if ITEM in path or not path:
        return {}

    current = choices.current(path)
    if bool(current) == is_true:
        return {path: None}
    if switch := next((switch for switch in choices.switches if switch.path == path), None):
        return {path: switch}
    if not is_true and isinstance(current, dict):
        return None  # Only null empties a map, and few charts expect that.
    if not is_true:
        empty = type(current)() if isinstance(current, str | list) else None
        return {path: ValueChange.to(path, empty, Kind.GUESS)}

    change = next(_non_empty_changes(path, choices), None)
    return {change.path: change} if change else None


def _non_empty_changes(path: Path, choices: Choices) -> Iterator[ValueChange]:
    """Yield the changes that fill in the value at `path`, or a key inside it."""
    yield from choices.alternatives.get(path, ())
    for change in (*choices.samples.values(), *choices.switches):
        if change.path[: len(path)] == path:
            yield change


def _solve_equality(
    arguments: Sequence[Expression], is_equal: bool, choices: Choices
) -> Goal | None:
    value = next(filter(None, map(value_of, arguments)), None)
    literals: list[Any] = [item.value for item in arguments if isinstance(item, Literal)]
    if value is None or not literals or ITEM in value.path:
        return {}

    path = value.path
    if isinstance(literals[0], bool) or literals[0] == "":
        return _solve_truth(path, is_equal == bool(literals[0]), choices)
    if (_as_text(choices.current(path)) in map(_as_text, literals)) == is_equal:
        return {path: None}

    switches = (switch for switch in choices.switches if switch.path == path)
    for change in (*choices.alternatives.get(path, ()), *switches):
        if (_as_text(change.value) in map(_as_text, literals)) == is_equal:
            return {path: change}
    return {path: ValueChange.to(path, literals[0], Kind.GUESS)} if is_equal else None


def _as_text(value: Any) -> str:
    return str(value).lower()
