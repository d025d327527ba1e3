"""Policies and operator policies: which one a queue obeys, and what RabbitMQ 4 has removed."""

from __future__ import annotations

import re
from typing import Any

from chartproof.errors import InputError
from rabbitmq_migrate.export import Entry, label

_CLASSIC_ONLY = ("ha-", "queue-mode", "queue-master-locator")
_OBSOLETE = (*_CLASSIC_ONLY, "queue-version")
_APPLY_TO = {"classic": "classic_queues", "quorum": "quorum_queues", "stream": "streams"}


def by_kind(export: dict[str, Any]) -> dict[str, list[Entry]]:
    """Return both kinds of policy in one shape. A queue obeys at most one of each."""
    operators = [it | it["value"] for it in export["parameters"] if _is_operator_policy(it)]
    return {"policy": export["policies"], "operator policy": operators}


def effective(queue: Entry, policies: list[Entry]) -> Entry:
    """Return the policy that a queue obeys, or an empty one. Raises InputError for a pattern."""
    matching = (policy for policy in policies if _matches(policy, queue))
    return max(matching, key=lambda it: it.get("priority", 0), default={"definition": {}})


def current(policy: Entry) -> dict[str, Any]:
    """Return the settings of a policy that still mean something in RabbitMQ 4."""
    return {key: it for key, it in policy["definition"].items() if not key.startswith(_OBSOLETE)}


def modernize(export: dict[str, Any]) -> list[str]:
    """Remove obsolete settings, and policies that have no others. Return a note for each."""
    notes = []
    for section, kind in (("policies", "policy"), ("parameters", "operator policy")):
        for entry in list(export[section]):
            if section == "parameters" and not _is_operator_policy(entry):
                continue
            policy = entry["value"] if section == "parameters" else entry
            kept = current(policy)
            removed = sorted(policy["definition"].keys() - kept.keys())
            policy["definition"] = kept
            if not kept:
                export[section].remove(entry)
                notes.append(f"{label(kind, entry)}: left out, all its settings are obsolete")
            elif removed:
                notes.append(f"{label(kind, entry)}: removed {', '.join(removed)}")
            if "ha-mode" in removed and policy.get("apply-to") == "classic_queues":
                policy["apply-to"] = "queues"  # its queues are quorum queues now
    return notes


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
