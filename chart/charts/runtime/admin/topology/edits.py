"""Edits to the chart's policies: what somebody set by hand stays until its own value changes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from admin.common.definitions import Body, Definitions, Key, of_kind
from admin.topology.actual import Actual, Applied

SCOPE = ("pattern", "apply-to", "priority")
"""The fields of a policy besides its definition."""


def find_edits(wanted: Definitions, actual: Actual) -> dict[Key, Body]:
    """Return each edited policy as it should be. An empty definition stands for no policy."""
    edits: dict[Key, Body] = {}
    for key, policy, found, versions in _compare(wanted, actual):
        if not versions:
            continue

        definitions = [version["definition"] for version in versions]
        definition = _merge(policy["definition"], found["definition"], definitions)
        merged = {**_merge(policy, found, versions), "definition": definition}
        if merged != policy:
            edits[key] = merged
    return edits


def record_applied(wanted: Definitions, edits: Definitions, actual: Actual) -> Applied:
    """Return the versions to record. A new one is added before it is sent, in case of a crash."""
    applied = {}
    for key, policy, found, versions in _compare(wanted, actual):
        if found == edits.get(key, policy):
            applied[key] = [policy]
        elif versions:
            applied[key] = versions if policy in versions else [*versions, policy]
    return applied


def _compare(wanted: Definitions, actual: Actual) -> Iterator[tuple[Key, Body, Body, list[Body]]]:
    """Yield each policy as the values have it, as the broker has it, and as it was applied."""
    for key, policy in of_kind(wanted, "policy"):
        # A policy that went with its virtual host, or to another owner, was not edited.
        queue = Key("queue", key.vhost, key.name.partition(":")[2])
        was_lost = key not in actual.objects and queue in wanted and queue not in actual.owned
        if Key("vhost", "", key.vhost) in actual.objects and not was_lost:
            found = actual.objects.get(key, {**policy, "definition": {}})
            yield key, _fields(policy), _fields(found), actual.applied.get(key, [])


def _fields(policy: Body) -> Body:
    return {name: policy[name] for name in (*SCOPE, "definition")}


def _merge(wanted: Body, found: Body, versions: Sequence[Body]) -> Mapping[str, object]:
    merged = {}
    for name in {**wanted, **found}:
        ours = [version.get(name) for version in versions]
        is_edited = found.get(name) not in ours and wanted.get(name) == ours[0]
        source = found if is_edited else wanted
        if name in source:
            merged[name] = source[name]
    return merged
