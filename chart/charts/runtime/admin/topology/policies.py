"""Detects limits that were set by hand, by recording the values' limits in each policy's name.

The broker stores a policy under a name like `chart:jobs|max-length=3`. If a limit in its definition
differs from the name, somebody has edited it. Undoing the edit could drop messages, so it stays
until that limit changes in the values. All other keys are always rewritten.

The rest of the program knows a policy by its name without the limits, `chart:jobs`.
"""

import re
from collections.abc import Iterable

from admin.common.definitions import Body

LIMITS = ("delivery-limit", "max-age", "max-length", "max-length-bytes", "message-ttl")
NAME_WITH_LIMITS = re.compile(r"(?P<name>[^:]+:.*)\|(?P<limits>([a-z-]+=[^|]*)?)", re.DOTALL)


def name_with_limits(policy: Body) -> str:
    """Return the name under which the broker stores a policy of the values."""
    name: str = policy["name"]
    limits = ",".join(f"{limit}={value}" for limit, value in _limits_in(policy).items())

    # If the name itself has a |, append another, or the text after it would be read as limits.
    return f"{name}|{limits}" if limits or "|" in name else name


def name_without_limits(stored_name: str) -> str:
    """Undo `name_with_limits`."""
    match = NAME_WITH_LIMITS.fullmatch(stored_name)
    return match["name"] if match else stored_name


def group_by_name(stored_policies: Iterable[Body]) -> list[Body]:
    """Return the broker's policies under their names without limits.

    Each result's `stored` lists the broker's originals: one, or two if a rename was interrupted.
    """
    groups: dict[tuple[str, str], list[Body]] = {}
    for policy in stored_policies:
        name = name_without_limits(policy["name"])
        groups.setdefault((policy["vhost"], name), []).append(policy)

    return [{**stored[0], "name": name, "stored": stored} for (_, name), stored in groups.items()]


def stored_names(policy: Body) -> list[str]:
    """Return the broker's names for a result of `group_by_name`."""
    return [each["name"] for each in policy.get("stored", [])]


def policy_to_store(wanted: Body, found: Body) -> Body:
    """Return what the broker should have: the wanted policy, with the limits set by hand."""
    definition = dict(wanted["definition"])
    for stored in found.get("stored", []):
        definition |= _edited_limits(wanted, stored)
    definition = {name: value for name, value in definition.items() if value is not None}

    return {
        "name": name_with_limits(wanted),
        "vhost": wanted["vhost"],
        "pattern": wanted["pattern"],
        "apply-to": wanted["apply-to"],
        "priority": wanted["priority"],
        "definition": definition or wanted["definition"],  # A policy can't be empty.
    }


def _edited_limits(wanted: Body, stored: Body) -> dict[str, object]:
    """Return the limits that changed on the broker, but not in the values. None means removed."""
    in_name = _limits_in_name(stored["name"])
    in_values = _limits_in(wanted)
    on_broker = _limits_in(stored)

    unchanged = [limit for limit in LIMITS if in_values.get(limit) == in_name.get(limit)]
    edited = [limit for limit in unchanged if on_broker.get(limit) != in_name.get(limit)]
    return {limit: stored["definition"].get(limit) for limit in edited}


def _limits_in(policy: Body) -> dict[str, str]:
    definition = policy["definition"]
    return {limit: str(definition[limit]) for limit in LIMITS if limit in definition}


def _limits_in_name(stored_name: str) -> dict[str, str]:
    suffix = stored_name.removeprefix(name_without_limits(stored_name))
    return dict(re.findall(r"([a-z-]+)=([^,]*)", suffix))
