"""Findings for what a plan can only report: leftovers, edits, and settings that can't change."""

from __future__ import annotations

import json
from collections.abc import Iterator

from admin.common.definitions import Key
from admin.common.findings import DIFFERS, EDITED, LEFTOVER, Finding
from admin.common.management import Management
from admin.common.settings import Release
from admin.topology.objects import delayed_queue
from admin.topology.plan import Difference, Edit, Plan

QUEUE_TOTALS = "queues?disable_stats=true&enable_queue_totals=true&columns=vhost,name,messages"


def read_notices(api: Management, plan: Plan, release: Release) -> Iterator[Finding]:
    """Yield a finding for each leftover, difference and edit."""
    messages = _count_messages(api) if plan.leftovers else {}
    yield from plan.notices
    for key in plan.leftovers:
        yield _leftover_finding(key, messages.get(key, 0), release)
    for difference in plan.differences:
        yield _difference_finding(difference, release)
    for edit in plan.edits:
        yield _edit_finding(edit, release)


def _count_messages(api: Management) -> dict[Key, int | None]:
    """Count by queue and by virtual host; None if unknown. The figures are up to 5 seconds old."""
    messages: dict[Key, int | None] = {}
    for queue in api.get(QUEUE_TOTALS):
        count = queue.get("messages")
        messages[Key("queue", queue["vhost"], queue["name"])] = count

        vhost = Key("vhost", "", queue["vhost"])
        total = messages.get(vhost, 0)
        if count is None or total is None:
            messages[vhost] = None
        else:
            messages[vhost] = total + count
    return messages


def _leftover_finding(key: Key, messages: int | None, release: Release) -> Finding:
    if messages is None:
        holds = "may hold messages"
    elif messages == 1:
        holds = "holds 1 message"
    else:
        holds = f"holds {messages} messages"

    drain = "To drain it, add it again."
    if key.kind == "queue" and delayed_queue(key.name):
        drain = "Messages that wait there for a retry return to their queue by themselves."

    step = f"{drain} To delete it as it is: {_delete_command(key, release)}"
    return Finding("warning", LEFTOVER, str(key), f"no longer in the values, and {holds}", step)


def _difference_finding(difference: Difference, release: Release) -> Finding:
    key, setting, actual, desired = difference
    message = (
        f"its {setting} is {_format(actual)} and can't change; the values say {_format(desired)}"
    )

    if key.kind == "exchange":
        step = (
            "Use a new name. Or, if nobody else uses it, delete it in the management UI "
            "to have it declared again."
        )
    else:
        command = _delete_command(key, release)
        step = f"Use a new name, or empty it and have it declared again: {command}"

    if setting != "type":
        return Finding("warning", DIFFERS, str(key), message, step)

    # Such a queue works, but lacks what the values promise, such as replicas or a delivery limit.
    return Finding("error", DIFFERS, str(key), message, step)


def _edit_finding(edit: Edit, release: Release) -> Finding:
    key, kept, wanted = edit
    found = kept["definition"]
    details = [
        f"{name} is {_format(found.get(name))}, not {_format(wanted.get(name))}"
        for name in sorted({*found, *wanted})
        if found.get(name) != wanted.get(name)
    ]
    message = f"edited by hand, and left so: {'; '.join(details)}"

    options = [f"--{name}={kept[name]}" for name in ("vhost", "apply-to", "priority")]
    arguments = [kept["name"], kept["pattern"], json.dumps(wanted)]
    command = release.on_broker("rabbitmqctl", "set_policy", *options, "--", *arguments)
    step = f"Put the change into the values. To undo it, which may drop messages: {command}"
    return Finding("warning", EDITED, str(key), message, step)


def _format(value: object) -> str:
    return "unset" if value is None else json.dumps(value)


def _delete_command(key: Key, release: Release) -> str:
    if key.kind == "vhost":
        return release.on_broker("rabbitmqctl", "delete_vhost", "--", key.name)
    return release.on_broker("rabbitmqctl", "delete_queue", f"--vhost={key.vhost}", "--", key.name)
