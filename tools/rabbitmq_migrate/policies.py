"""Policies and operator policies: which one a queue obeys, and what RabbitMQ 4 has removed."""

from __future__ import annotations

import re
from typing import Any

from chartproof.errors import InputError
from rabbitmq_migrate.export import Entry, label

_CLASSIC_ONLY = ("ha-", "queue-mode", "queue-master-locator")
_OBSOLETE = (*_CLASSIC_ONLY, "queue-version")
_APPLY_TO = {"classic": "classic_queues", "quorum": "quorum_queues", "stream": "streams"}


def group_by_kind(export: dict[str, Any]) -> dict[str, list[Entry]]:
    """Return both kinds of policy in one shape. A queue obeys at most one of each."""
    operators = [
        parameter | parameter["value"]
        for parameter in export["parameters"]
        if _is_operator_policy(parameter)
    ]
    return {"policy": export["policies"], "operator policy": operators}


def find_effective(queue: Entry, policies: list[Entry]) -> Entry:
    """Return the policy that a queue obeys, or an empty one. Raises InputError for a pattern."""
    matching = (policy for policy in policies if _matches(policy, queue))
    return max(matching, key=lambda policy: policy.get("priority", 0), default={"definition": {}})


def without_obsolete(policy: Entry) -> dict[str, Any]:
    """Return the settings of a policy that still mean something in RabbitMQ 4."""
    return {
        key: value for key, value in policy["definition"].items() if not key.startswith(_OBSOLETE)
    }


def modernize(export: dict[str, Any]) -> list[str]:
    """Remove obsolete settings, and policies that have no others. Return a note for each."""
    notes = []
    for policy in list(export["policies"]):
        notes += _remove_obsolete(policy, label("policy", policy))
        if not policy["definition"]:
            export["policies"].remove(policy)

    for parameter in list(filter(_is_operator_policy, export["parameters"])):
        notes += _remove_obsolete(parameter["value"], label("operator policy", parameter))
        if not parameter["value"]["definition"]:
            export["parameters"].remove(parameter)
    return notes


def _remove_obsolete(policy: Entry, name: str) -> list[str]:
    """Change a policy in place. Return a note if it lost something."""
    kept = without_obsolete(policy)
    removed = sorted(policy["definition"].keys() - kept.keys())
    policy["definition"] = kept
    if "ha-mode" in removed and policy.get("apply-to") == "classic_queues":
        policy["apply-to"] = "queues"  # its queues are quorum queues now

    if not kept:
        return [f"{name}: left out, all its settings are obsolete"]
    if removed:
        return [f"{name}: removed {', '.join(removed)}"]
    return []


def _is_operator_policy(parameter: Entry) -> bool:
    return bool(parameter["component"] == "operator_policy")


def _matches(policy: Entry, queue: Entry) -> bool:
    kind = queue["arguments"]["x-queue-type"]
    if policy["vhost"] != queue["vhost"]:
        return False
    if policy.get("apply-to", "all") not in ("all", "queues", _APPLY_TO.get(kind)):
        return False
    # RabbitMQ skips the whole policy if the queue's type doesn't support one of its settings.
    if kind != "classic" and any(key.startswith(_CLASSIC_ONLY) for key in policy["definition"]):
        return False

    try:
        if re.search(r"\[:\w+:\]", policy["pattern"]):  # Python would silently misread it
            raise re.error("POSIX class")
        return bool(re.search(policy["pattern"], queue["name"]))
    except re.error as error:
        raise InputError(
            f"{label('policy', policy)}: can't read its pattern ({error}); rewrite it in the export"
        ) from error
