"""Separates what every upgrade of the old chart does from what the new chart adds.

The baseline is the installed release, upgraded to the same chart again. A change that both the
baseline and the real upgrade make is called routine. Examples are a regenerated password, a
revision number and a timestamp.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from chartproof.comparison import MISSING
from chartproof.diff.pairing import Pairing, Resource, pair_objects


def split_upgrade(
    installed: Sequence[Resource], baseline: Sequence[Resource], new: Sequence[Resource]
) -> tuple[Pairing, Pairing]:
    """Return an upgrade as two steps: the routine changes, then the new chart's own."""
    old_by_key = {resource.key: resource for resource in installed}
    baseline_by_key = {resource.key: resource for resource in baseline}
    new_by_key = {resource.key: resource for resource in new}

    # The release halfway through: it has the routine changes, and none of the new chart's.
    between = [resource for resource in baseline if resource.key not in old_by_key]
    for key, resource in old_by_key.items():
        if key in baseline_by_key and key in new_by_key:
            body = _with_routine_changes(
                resource.body, baseline_by_key[key].body, new_by_key[key].body
            )
            between.append(replace(resource, body=body))
        elif key in baseline_by_key or key in new_by_key:
            between.append(resource)

    routine = pair_objects(installed, between)
    specific = pair_objects(between, new)
    updated = tuple(match for match in specific.same if match.old.key in old_by_key)
    recreated = tuple(match for match in specific.same if match.old.key not in old_by_key)
    return routine, replace(specific, same=updated, recreated=recreated)


def _with_routine_changes(old: Any, baseline: Any, new: Any) -> Any:
    """Return `old` with the changes that `baseline` and `new` share. Any side may be MISSING."""
    if old == baseline:
        return old
    if baseline == new:
        return baseline

    sides = (old, baseline, new)
    if all(isinstance(side, dict) for side in sides):
        merged = {
            key: _with_routine_changes(*(side.get(key, MISSING) for side in sides))
            for key in {**baseline, **old}
        }
        return {key: value for key, value in merged.items() if value is not MISSING}

    if not all(isinstance(side, list) for side in sides):
        return old
    if all(map(_has_unique_names, sides)):
        by_name = ({item["name"]: item for item in side} for side in sides)
        return list(_with_routine_changes(*by_name).values())
    if len(old) == len(baseline) == len(new):
        return list(map(_with_routine_changes, old, baseline, new, strict=True))
    return old


def _has_unique_names(items: list[Any]) -> bool:
    names = [item.get("name") if isinstance(item, dict) else None for item in items]
    return all(isinstance(name, str) for name in names) and len(set(names)) == len(names)
