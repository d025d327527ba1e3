"""Refuses an upgrade that changes the type or the arguments of an existing queue or exchange.

RabbitMQ fixes those when it creates the object, so such an upgrade would change nothing. The guard
compares the new values (desired.json), the last revision's (previous.json), and the broker. Only a
difference that the upgrade introduces counts, so that an older one blocks no upgrade and no repair.
"""

import json
from collections.abc import Iterator

from admin.common.definitions import DECLARED_BY, Body, Key
from admin.common.findings import REFUSED, REPLACE_QUEUE, Finding
from admin.common.management import Management, path
from admin.common.settings import Settings

DEFAULT_TYPES = {"queue": "quorum", "exchange": "direct"}
RETRY_TYPE = "x-delayed-retry-type"
"""The chart puts this argument into the queue's policy, which can change."""
ONLY_FOR_QUORUM = ("x-consumer-", "x-delayed-retry-")
"""RabbitMQ 4.2 took these arguments for any queue. For 4.3, they must leave other types' values."""


def change_findings(
    api: Management, settings: Settings, owner: str, vhost: str = ""
) -> Iterator[Finding]:
    """Yield a finding for each change that can't apply. `vhost` is that of an external broker."""
    if not settings.read("previous.json"):
        return

    previous = _read_entries(settings.read("previous.json"), vhost)
    for key, entry in _read_entries(settings.read("desired.json"), vhost).items():
        wanted = _fixed_settings(key, entry)
        before = _fixed_settings(key, previous.get(key, {}))
        if wanted == before:
            continue

        found = api.find(path(f"{key.kind}s", key.vhost, key.name) + "?disable_stats=true")
        if not found or not _is_managed(entry, previous.get(key), found, owner):
            continue

        actual = _fixed_settings(key, found)
        for name in sorted(wanted.keys() | before.keys()):
            is_in_policy = name == RETRY_TYPE and name not in actual
            is_obsolete = name.startswith(ONLY_FOR_QUORUM) and actual["type"] != "quorum"
            if is_in_policy or (is_obsolete and name not in wanted):
                continue

            if wanted.get(name) not in (before.get(name), actual.get(name)):
                yield _finding(key, name, actual.get(name), wanted.get(name))


def _read_entries(text: bytes, vhost: str) -> dict[Key, Body]:
    values = json.loads(text)
    return {
        Key(kind, vhost or entry.get("vhost") or "/", entry["name"]): entry
        for kind in DEFAULT_TYPES
        for entry in values[f"{kind}s"]
    }


def _fixed_settings(key: Key, body: Body) -> dict[str, object]:
    return {**(body.get("arguments") or {}), "type": body.get("type") or DEFAULT_TYPES[key.kind]}


def _is_managed(entry: Body, previous: Body | None, found: Body, owner: str) -> bool:
    """Return whether the release had the object before this upgrade, and doesn't give it up."""
    if entry.get("adopt") is False:
        return False
    if found["arguments"].get(DECLARED_BY) == owner:
        return True
    return previous is not None and previous.get("adopt") in (True, entry.get("adopt"))


def _finding(key: Key, name: str, actual: object, wanted: object) -> Finding:
    message = f"its {name} is {format_setting(actual)} and can't change."
    message += f" The new values say {format_setting(wanted)}"
    if key.kind == "exchange":
        step = "Undo that change, or use an exchange with a new name."
        return Finding("error", REFUSED, str(key), message, step)

    step = "Undo that change, or replace the queue first."
    return Finding("error", REFUSED, str(key), message, step, REPLACE_QUEUE)


def format_setting(value: object) -> str:
    """Format a setting's value for a message."""
    return "unset" if value is None else json.dumps(value)
