"""Words for what a plan can only report: leftovers, and settings that can't be changed."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator

from admin.definitions import Key
from admin.findings import DIFFERS, LEFTOVER, Finding
from admin.management import Management
from admin.plan import Difference, Plan
from admin.settings import Release

QUEUE_TOTALS = "queues?disable_stats=true&enable_queue_totals=true&columns=vhost,name,messages"


def notices(api: Management, plan: Plan, release: Release) -> Iterator[Finding]:
    """Yield a finding for each leftover and each difference."""
    messages = _count_messages(api) if plan.leftovers else Counter()
    for key in plan.leftovers:
        yield _leftover(key, messages[key], release)
    for difference in plan.differences:
        yield _differs(difference, release)


def _count_messages(api: Management) -> Counter[Key]:
    """Count by queue and by virtual host. The figures are up to five seconds old."""
    messages: Counter[Key] = Counter()
    for queue in api.get(QUEUE_TOTALS):
        messages[Key("queue", queue["vhost"], queue["name"])] += queue.get("messages", 0)
        messages[Key("vhost", "", queue["vhost"])] += queue.get("messages", 0)
    return messages


def _leftover(key: Key, messages: int, release: Release) -> Finding:
    if key.kind == "exchange":
        message = "no longer in the values, but still in use"
        step = "It is deleted once no binding, policy or queue refers to it."
    else:
        message = f"no longer in the values, and holds {messages} message{'s' * (messages != 1)}"
        step = f"To delete it with its messages: {_delete_command(key, release)}"
    return Finding("warning", LEFTOVER, str(key), message, step)


def _differs(difference: Difference, release: Release) -> Finding:
    key, setting, actual, desired = difference
    message = (
        f"its {setting} is {_format(actual)} and can't change; the values say {_format(desired)}"
    )
    step = "Use a new name, or delete it in the management UI to have it declared again."
    if key.kind == "queue":
        command = _delete_command(key, release)
        step = f"Use a new name, or empty it and have it declared again: {command}"
    # A queue of another type lacks what the values promise, such as replicas or a delivery limit.
    return Finding("error" if setting == "type" else "warning", DIFFERS, str(key), message, step)


def _format(value: object) -> str:
    return "unset" if value is None else json.dumps(value)


def _delete_command(key: Key, release: Release) -> str:
    if key.kind == "vhost":
        return release.on_broker("rabbitmqctl", "delete_vhost", "--", key.name)
    return release.on_broker("rabbitmqctl", "delete_queue", f"--vhost={key.vhost}", "--", key.name)
