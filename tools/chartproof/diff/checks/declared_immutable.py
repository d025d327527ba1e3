"""Finds changes to the fields that a chart declares immutable, in an annotation of their object.

Only the new object needs the annotation, so it also guards the upgrade that introduces it.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from fnmatch import fnmatch
from typing import Any

import jsonschema
import yaml

from chartproof import yamlio
from chartproof.chart.config.near_misses import is_one_slip_apart
from chartproof.diff.cases.upgrade import Upgrade
from chartproof.diff.change import Change, immutable_field
from chartproof.diff.pairing import Pair, Resource
from chartproof.errors import InputError
from chartproof.paths import (
    FieldPath,
    Item,
    dig,
    each,
    format_path,
    format_pointer,
    indexed,
    leaves,
    parse_pointer,
)

ANNOTATION = "chartproof/immutable"
Rule = Mapping[str, Any]

_POINTER = {"type": "string", "pattern": "^(/([^~/]|~[01])+)+$"}
_POINTERS = {"type": "array", "items": _POINTER, "minItems": 1}
_RULE = {
    "type": "object",
    "required": ["fields"],
    "additionalProperties": False,
    "properties": {
        "fields": _POINTERS,
        "except": _POINTERS,
        "items": _POINTER,
        "keys": _POINTERS,
        "defaults": {"type": "object"},
        "unless": {
            "type": "object",
            "propertyNames": _POINTER,
            "additionalProperties": {"type": "array"},
        },
    },
}
_VALIDATOR = jsonschema.Draft202012Validator({"type": "array", "items": _RULE})
_WORD = re.compile(r"\D{4,}")
"""Shorter or numbered keys often resemble each other on purpose."""


def find_declared_changes(upgrade: Upgrade) -> Iterator[Change]:
    """Yield the changes that the chart says it refuses. Raises InputError for a bad annotation.

    They have no values, because a mask hides only a whole file and not the fields inside it.
    """
    message = "is declared immutable by the chart, so the upgrade fails"
    for pair in upgrade.objects.same:
        for rule in _rules(pair.new):
            for field in map(format_path, _changed_fields(pair, rule)):
                yield immutable_field(pair.old.label, message, field)


def _rules(resource: Resource) -> list[Rule]:
    if ANNOTATION not in resource.manifest.annotations:
        return []

    invalid = f"{resource.label}: the annotation {ANNOTATION} is invalid"
    example = 'Write a list of rules, such as "- fields: [/data/encoding]"'
    try:
        rules: list[Rule] = yamlio.load(str(resource.manifest.annotations[ANNOTATION]))
        _VALIDATOR.validate(rules)
    except yaml.YAMLError as error:
        raise InputError(f"{invalid}: it isn't YAML. {example}") from error
    except jsonschema.ValidationError as error:
        raise InputError(f"{invalid} at {error.json_path}: {error.message}. {example}") from error
    return rules


def _changed_fields(pair: Pair, rule: Rule) -> Iterator[FieldPath]:
    """Yield the fields that break a rule. An item may come or go."""
    # A rule may name a Secret's value in `stringData`, which `body` has moved into `data`.
    bodies = [{**side.manifest.body, **side.body} for side in pair]
    old_items, new_items = (_items(body, rule) for body in bodies)
    items = [item for _, item in (*old_items.values(), *new_items.values())]
    _check_spelling(pair, rule["fields"], items)
    if "items" in rule and not items:
        _check_spelling(pair, [rule["items"]], bodies)

    exceptions = rule.get("unless", {}).items()

    for key, (path, new) in new_items.items():
        if key not in old_items:
            continue
        _, old = old_items[key]
        if any(_at({"old": old, "new": new}, pointer) in values for pointer, values in exceptions):
            continue

        before, after = _fixed(old, rule), _fixed(new, rule)
        yield from ((*path, *it) for it in before | after if before.get(it) != after.get(it))


def _check_spelling(pair: Pair, pointers: Sequence[str], bodies: Sequence[Any]) -> None:
    """Raise InputError for a path that misses a key by one letter. Any other may be absent."""
    paths = [*map(parse_pointer, pointers)]
    for path in paths:
        nodes = bodies
        for step in path:
            nodes = [*map(_parsed, nodes)]
            keys = {str(key) for node in nodes if isinstance(node, dict) for key in node}
            if step not in keys and _WORD.fullmatch(step):
                for key in filter(_WORD.fullmatch, sorted(keys.difference(*paths))):
                    if is_one_slip_apart(step.lower(), key.lower()):
                        raise InputError(
                            f"{pair.new.label}: the annotation {ANNOTATION} names"
                            f" {format_pointer(path)}, but there is no {step}. Did you mean {key}?"
                        )
            nodes = [_child(node, step) for node in nodes]


def _items(body: Any, rule: Rule) -> dict[str, tuple[FieldPath, Any]]:
    """Return the path and content of each item that a rule is about, by the item's keys."""
    if "items" not in rule:
        return {"": ((), body)}

    items: dict[str, tuple[FieldPath, Any]] = {}
    for _, item in each(_at(body, rule["items"])):
        complete = {**rule.get("defaults", {}), **item}
        keys = [_at(complete, pointer) for pointer in rule.get("keys", ["/name"])]
        items[repr(keys)] = (*parse_pointer(rule["items"]), Item(keys[0])), complete
    return items


def _fixed(item: Any, rule: Rule) -> dict[FieldPath, Any]:
    """Return the scalars in an item's immutable fields."""
    return {
        path: value
        for pointer in rule["fields"]
        for path, value in leaves(_at(item, pointer), parse_pointer(pointer))
        if value not in ({}, [])
        if not any(fnmatch(f"{format_pointer(path)}/", f"{it}/*") for it in rule.get("except", []))
    }


def _at(body: Any, pointer: str) -> Any:
    """Return the value at a JSON pointer, which may lead into a string with YAML or JSON."""
    for step in parse_pointer(pointer):
        body = _child(_parsed(body), step)
    return body


def _child(node: Any, step: str) -> Any:
    return dig(node, *(indexed((Item(step),), node) or (step,)))


def _parsed(node: Any) -> Any:
    with suppress(yaml.YAMLError):
        return yamlio.load(node) if isinstance(node, str) else node
    return node
