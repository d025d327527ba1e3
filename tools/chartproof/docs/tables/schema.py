"""Updates descriptions and defaults in values.schema.json, and nothing else.

If values share a `$ref` and a description, it goes in the shared definition. Otherwise it goes next
to each `$ref`. Missing properties aren't added, and list items aren't described.
"""

import json
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from chartproof.docs.tables.json_text import Node, changed, parse, with_fields
from chartproof.docs.tables.value import Value, as_json
from chartproof.errors import InputError

_DESCRIPTION, _DEFAULT = "description", "default"


@dataclass(frozen=True)
class _Match:
    """A value, its property, and that property with any `$ref` resolved."""

    value: Value
    own: Node
    shared: Node


def filled(text: str, file: Path, values: Sequence[Value]) -> tuple[str, list[str]]:
    """Return the updated schema and any conflict warnings. Raises InputError for invalid JSON."""
    try:
        root = parse(text)
    except json.JSONDecodeError as error:
        raise InputError(f"{file}:{error.lineno}:{error.colno}: {error.msg}") from error
    matches = [match for value in values if value.is_given and (match := _match(root, value))]
    said, conflicts = dict[Node, dict[str, Any]](), list[str]()
    for name, say in ((_DESCRIPTION, _description), (_DEFAULT, _default)):
        for place, told in _places(matches, name, say).items():
            if _agree(told.values()):
                said.setdefault(place, {})[name] = next(iter(told.values()))
            # Different defaults only conflict if the shared definition states one.
            elif name in place.fields or name == _DESCRIPTION:
                line = text.count("\n", 0, place.start) + 1
                conflicts.append(
                    f"{file}:{line}: {', '.join(told)} share this but differ in {name}"
                )
    changes = [change for place, one in said.items() for change in with_fields(text, place, one)]
    return changed(text, changes), conflicts


def types(text: str, value: Value) -> list[str]:
    """Return the non-null types that the schema declares for a value."""
    match = _match(parse(text), value)
    named = match.shared.value.get("type") if match else None
    found = named if isinstance(named, list) else [named]
    return [name for name in found if isinstance(name, str) and name != "null"]


def _match(root: Node, value: Value) -> _Match | None:
    own = node = root
    for step in value.path:
        properties = node.fields.get("properties")
        found = properties.fields.get(str(step)) if properties else None
        if found is None or not isinstance(found.value, dict) or isinstance(step, int):
            return None
        own, node = found, _referred(root, found)
    return _Match(value, own, node)


def _referred(root: Node, node: Node) -> Node:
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


def _places(
    matches: Sequence[_Match], name: str, say: Callable[[_Match], Any]
) -> dict[Node, dict[str, Any]]:
    """Map each schema node to what it should contain, by value name."""
    telling = [match for match in matches if say(match) is not None]
    found = dict[Node, dict[str, Any]]()
    for match in telling:
        sharing = [other for other in telling if other.shared is match.shared]
        is_beside = any(name in other.own.fields for other in sharing)
        place = match.shared if _agree(map(say, sharing)) and not is_beside else match.own
        found.setdefault(place, {})[match.value.name] = say(match)
    return found


def _agree(told: Iterable[Any]) -> bool:
    return len({json.dumps(one) for one in told}) == 1


def _description(match: _Match) -> str | None:
    return match.value.description or None


def _default(match: _Match) -> Any:
    """Return the default, or None for a map whose properties have their own."""
    is_apart = "properties" in match.shared.fields
    return None if is_apart else json.loads(as_json(match.value.default))
