"""Functions that build the checks in each module's `CHECKS` table.

Each docstring states the condition that the check enforces. Field names may be dotted paths.
"""

import re
from collections.abc import Callable, Iterator
from typing import Any, Concatenate

from chartproof.errors import nearest
from chartproof.kubernetes.schemas import Violation
from chartproof.kubernetes.validation.nodes import Check, Node
from chartproof.paths import fields

MAX_INT32 = 2**31 - 1
MAX_PORT = 65535
DNS_LABEL = r"[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?"
DNS_SUBDOMAIN = r"[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*"
# Check only the rough shape of an IP address. Old Kubernetes versions accept spellings that
# Python's `ipaddress` refuses, such as leading zeros.
IP = r"((\d+\.){3}\d+|[0-9a-fA-F.]*:[0-9a-fA-F:.]*)"
_LABEL_VALUE = re.compile(r"(?:[A-Za-z0-9](?:[-.\w]{0,61}[A-Za-z0-9])?)?", re.ASCII)
_LABEL_CHARACTERS = "at most 63 letters, digits, '-', '_' and '.'"
_PORT_NAME = re.compile(r"(?=.*[a-z])(?!.*--)[a-z0-9](?:[-a-z0-9]{0,13}[a-z0-9])?")


def builder[**P](check: Callable[Concatenate[Node, P], Iterator[Violation]]) -> Callable[P, Check]:
    """Let a table leave out the node, as in `required("name")`. `validate` passes it later."""

    def build(*args: P.args, **kwargs: P.kwargs) -> Check:
        return lambda node: check(node, *args, **kwargs)

    return build


def is_integer(value: Any) -> bool:
    """Return whether a value is an integer. Unlike with `isinstance`, booleans don't count."""
    return type(value) is int


def _items(node: Node, field: str) -> list[Any]:
    """Return the items of a list, or any other value as the only item, unless it is unset."""
    found = node.get(field)
    if isinstance(found, list):
        return found
    return [found] if node.has(field) else []


@builder
def one_of(node: Node, field: str, *allowed: str) -> Iterator[Violation]:
    """The field, or each item of it, is unset or has one of these values."""
    for value in _items(node, field):
        if isinstance(value, str) and value not in allowed:
            same_letters = (name for name in allowed if name.lower() == value.lower())
            hint = next(same_letters, None) or nearest(value, allowed)
            yield node.violation(field, f"is {value!r}; expected {' or '.join(allowed)}", hint)


@builder
def between(
    node: Node, field: str, low: int, high: int = MAX_INT32, *, zero_is_unset: bool = False
) -> Iterator[Violation]:
    """The field, or each item of it, is unset or in this range."""
    for value in _items(node, field):
        if not is_integer(value) or (zero_is_unset and value == 0):
            continue
        if value < low or (value > high and high != MAX_INT32):
            expected = f"at least {low}" if high == MAX_INT32 else f"{low} to {high}"
            yield node.violation(field, f"is {value}; expected {expected}")


def not_negative(*names: str) -> Check:
    """None of these fields is below zero."""
    return all_of(*(between(name, 0) for name in names))


def port(field: str, *, zero_is_unset: bool = False) -> Check:
    """The field is a port's number."""
    return between(field, 1, MAX_PORT, zero_is_unset=zero_is_unset)


def port_or_name(field: str, *, zero_is_unset: bool = False) -> Check:
    """The field is a port's number or name."""
    return all_of(port(field, zero_is_unset=zero_is_unset), port_name(field))


@builder
def port_name(node: Node, field: str) -> Iterator[Violation]:
    """If the field is a string, it is a valid name for a container's port."""
    value = node.get(field)
    if not isinstance(value, str) or not value or _PORT_NAME.fullmatch(value):
        return
    if value.isdecimal():
        yield node.violation(field, f"is the string {value!r}, but a port's name needs a letter")
    else:
        expected = "at most 15 lower case letters, digits and single '-'"
        yield node.violation(field, f"is {value!r}; expected a port's name of {expected}")


@builder
def matches(node: Node, field: str, pattern: str, expected: str) -> Iterator[Violation]:
    """The field, or each item of it, is unset or matches the pattern."""
    for value in _items(node, field):
        if isinstance(value, str) and not re.fullmatch(pattern, value, re.DOTALL):
            yield node.violation(field, f"is {value!r}; expected {expected}")


def dns_label(field: str) -> Check:
    """The field is unset, or is a name without dots."""
    return matches(field, DNS_LABEL, "at most 63 lower case letters, digits and '-'")


def dns_subdomain(field: str) -> Check:
    """The field, or each item of it, is unset or is a name such as most objects have."""
    return matches(field, DNS_SUBDOMAIN, "lower case letters, digits, '-' and '.'")


def label_key(field: str) -> Check:
    """The field is unset, or is valid as the key of a label."""
    pattern = rf"({DNS_SUBDOMAIN}/)?{_LABEL_VALUE.pattern}(?<!/)"
    return matches(field, f"(?a){pattern}", "a label's key, such as zone or example.com/zone")


def label_value(field: str) -> Check:
    """The field is valid as the value of a label."""
    return matches(field, f"(?a){_LABEL_VALUE.pattern}", _LABEL_CHARACTERS)


@builder
def label_values(node: Node, field: str) -> Iterator[Violation]:
    """The field is a map whose values are valid in labels."""
    for key, value in fields(node.value, field).items():
        if isinstance(value, str) and not _LABEL_VALUE.fullmatch(value):
            problem = f"{key} is {value!r}; expected {_LABEL_CHARACTERS}"
            yield Violation((*node.path, field, key), problem)


@builder
def required(node: Node, *names: str) -> Iterator[Violation]:
    """Each field is set and not empty."""
    for name in names:
        is_missing = node.get(name) is None
        if node.has(name):
            continue
        if is_missing and name in node.schema.get("required", ()):
            continue  # the schema already reports it
        yield node.violation(name, f"is {'missing' if is_missing else 'empty'}, but is required")


@builder
def not_empty(node: Node, *names: str) -> Iterator[Violation]:
    """No field is "". In these optional fields, the API server tells "" from a missing value."""
    for name in names:
        if node.get(name) == "":
            yield node.violation(name, "is an empty string; give it a value, or leave it out")


@builder
def forbidden(node: Node, field: str, reason: str) -> Iterator[Violation]:
    """The field is unset. Use it with `when`."""
    if node.has(field):
        yield node.violation(field, f"is not allowed {reason}; remove it")


@builder
def at_most_one(node: Node, *names: str) -> Iterator[Violation]:
    """No two of these fields are set."""
    given = [name for name in fields(node.value) if name in names and node.has(name)]
    if len(given) > 1:
        yield node.violation(given[1], f"is not allowed together with {given[0]}; keep only one")


@builder
def exactly_one(node: Node, *names: str) -> Iterator[Violation]:
    """Exactly one of these fields is set."""
    if not any(map(node.has, names)):
        yield node.violation("", f"needs one of {', '.join(names)}")
    yield from at_most_one(*names)(node)


@builder
def one_source(
    node: Node, *, besides: tuple[str, ...] = (), is_required: bool = True
) -> Iterator[Violation]:
    """Exactly one field is set, not counting those in `besides`.

    Without `is_required`, having none is valid too. The possible fields come from the schema,
    because new Kubernetes versions add more.
    """
    sources = [name for name in node.schema["properties"] if name not in besides]
    build = exactly_one if is_required else at_most_one
    return build(*sources)(node)


@builder
def not_above(node: Node, field: str, limit: str) -> Iterator[Violation]:
    """One integer field doesn't exceed another."""
    value, maximum = node.get(field), node.get(limit)
    if is_integer(value) and is_integer(maximum) and value > maximum:
        yield node.violation(field, f"is {value}; expected at most {limit}, which is {maximum}")


def count_or_percent(field: str, *, may_exceed_100: bool = False) -> Check:
    """The field is a count, or a string such as `25%`."""
    if may_exceed_100:
        percent = matches(field, r"[0-9]+%", "a number without quotes, or a percentage")
    else:
        percent = matches(field, r"0*(100|[0-9]?[0-9])%", "a number without quotes, or 0% to 100%")
    return all_of(not_negative(field), not_empty(field), percent)


@builder
def when(node: Node, field: str, values: tuple[Any, ...], *checks: Check) -> Iterator[Violation]:
    """Run the checks if the field has one of these values. None stands for unset."""
    value = node.get(field) if node.has(field) else None
    if value in values:
        yield from all_of(*checks)(node)


@builder
def all_of(node: Node, *checks: Check) -> Iterator[Violation]:
    """Combine checks."""
    for part in checks:
        yield from part(node)
