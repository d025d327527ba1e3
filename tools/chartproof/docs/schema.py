"""Updates descriptions and defaults in values.schema.json, and nothing else.

If values share a `$ref` and a description, it goes in the shared definition. Otherwise it goes next
to each `$ref`. Missing properties aren't added, and list items aren't described.
"""

import json
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from chartproof.docs.json_text import Node, apply_changes, parse, set_fields
from chartproof.docs.value import Value, as_json
from chartproof.errors import InputError

_DESCRIPTION, _DEFAULT = "description", "default"


@dataclass(frozen=True)
class _Match:
    """A value, its property, and that property with any `$ref` resolved."""

    value: Value
    own: Node
    shared: Node


def update(text: str, file: Path, values: Sequence[Value]) -> tuple[str, list[str]]:
    """Return the updated schema and any conflict warnings. Raises InputError for invalid JSON."""
    try:
        root = parse(text)
    except json.JSONDecodeError as error:
        raise InputError(f"{file}:{error.lineno}:{error.colno}: {error.msg}") from error

    matches = [
        match for value in values if value.is_given and (match := _find_property(root, value))
    ]
    updates: dict[Node, dict[str, Any]] = {}
    conflicts: list[str] = []
    for name, value_of in ((_DESCRIPTION, _description), (_DEFAULT, _default)):
        for target, by_name in _targets(matches, name, value_of).items():
            if _all_equal(by_name.values()):
                updates.setdefault(target, {})[name] = next(iter(by_name.values()))
            # Different defaults only conflict if the shared definition states one.
            elif name in target.fields or name == _DESCRIPTION:
                line = text.count("\n", 0, target.start) + 1
                conflicts.append(
                    f"{file}:{line}: {', '.join(by_name)} share this but differ in {name}"
                )

    changes = [change for node, new in updates.items() for change in set_fields(text, node, new)]
    return apply_changes(text, changes), conflicts


def types(text: str, value: Value) -> list[str]:
    """Return the non-null types that the schema declares for a value."""
    match = _find_property(parse(text), value)
    declared = match.shared.value.get("type") if match else None
    names = declared if isinstance(declared, list) else [declared]
    return [name for name in names if isinstance(name, str) and name != "null"]


def _find_property(root: Node, value: Value) -> _Match | None:
    own = node = root
    for step in value.path:
        properties = node.fields.get("properties")
        child = properties.fields.get(str(step)) if properties else None
        if child is None or not isinstance(child.value, dict) or isinstance(step, int):
            return None
        own, node = child, _resolve_ref(root, child)
    return _Match(value, own, node)


def _resolve_ref(root: Node, node: Node) -> Node:
    """Follow local `$ref` pointers."""
    seen = set[int]()
    while (ref := node.fields.get("$ref")) and id(node) not in seen:
        seen.add(id(node))
        if not str(ref.value).startswith("#/"):
            break

        target: Node | None = root
        for part in ref.value[2:].split("/"):
            name = part.replace("~1", "/").replace("~0", "~")
            target = target.fields.get(name) if target else None
        if target is None or not isinstance(target.value, dict):
            break
        node = target
    return node


def _targets(
    matches: Sequence[_Match], name: str, value_of: Callable[[_Match], Any]
) -> dict[Node, dict[str, Any]]:
    """Map each schema node to what it should contain, by value name."""
    relevant = [match for match in matches if value_of(match) is not None]
    targets = dict[Node, dict[str, Any]]()
    for match in relevant:
        sharing = [other for other in relevant if other.shared is match.shared]
        is_beside_ref = any(name in other.own.fields for other in sharing)
        is_shared = _all_equal(map(value_of, sharing)) and not is_beside_ref
        target = match.shared if is_shared else match.own
        targets.setdefault(target, {})[match.value.name] = value_of(match)
    return targets


def _all_equal(values: Iterable[Any]) -> bool:
    return len({json.dumps(value) for value in values}) == 1


def _description(match: _Match) -> str | None:
    return match.value.description or None


def _default(match: _Match) -> Any:
    """Return the default, or None for a map whose properties have their own."""
    has_properties = "properties" in match.shared.fields
    return None if has_properties else json.loads(as_json(match.value.default))
