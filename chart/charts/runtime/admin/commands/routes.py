"""Finds dead-letter routes that reach no queue, for `doctor`."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence

from admin.common.dead_letters import COLUMNS, describe_route, effective_settings
from admin.common.definitions import Body, Key
from admin.common.findings import Finding
from admin.common.management import Management, list_path
from admin.common.settings import Release

TOPIC_WILDCARDS = {"*": r"\.[^.]*", "#": r"(\.[^.]*)*"}
"""In a topic binding, * stands for one word and # for any number of words."""


def route_findings(api: Management, release: Release) -> Iterator[Finding]:
    """Warn about each of the release's queues whose dead letters can't reach any queue."""
    queues = api.get(f"{list_path('queues', release)}?columns={COLUMNS}")
    rows = api.get(f"{list_path('exchanges', release)}?disable_stats=true")
    exchanges = {(row["vhost"], row["name"]): row for row in rows}

    # The list includes each queue's binding to the default exchange.
    binding_keys: dict[tuple[str, str], list[str]] = defaultdict(list)
    for row in api.get(f"{list_path('bindings', release)}?columns=vhost,source,routing_key"):
        binding_keys[row["vhost"], row["source"]].append(row["routing_key"])

    for queue in queues:
        settings = effective_settings(queue)
        if queue["name"] not in release.queues or "dead-letter-exchange" not in settings:
            continue

        name = queue["vhost"], settings["dead-letter-exchange"]
        key = settings.get("dead-letter-routing-key")
        if name in exchanges and _may_route(exchanges[name], binding_keys[name], key):
            continue

        subject = str(Key("queue", queue["vhost"], queue["name"]))
        message = f"its dead letters go to {describe_route(queue)}, but reach no queue"
        step = "Check its `deadLetter` for a typo, or add the missing queue or binding."
        yield Finding("warning", "unroutable", subject, message, step)


def _may_route(exchange: Body, binding_keys: Sequence[str], key: str | None) -> bool:
    """Return False only if no message can get through. Without a key, each keeps its own."""
    # A policy can name an alternate exchange too.
    if "alternate-exchange" in exchange["arguments"] or exchange.get("policy"):
        return True

    if key and exchange["type"] == "direct":
        return key in binding_keys
    if key and exchange["type"] == "topic":
        return any(_matches_topic(pattern, key) for pattern in binding_keys)
    return bool(binding_keys)


def _matches_topic(pattern: str, key: str) -> bool:
    words = (TOPIC_WILDCARDS.get(word, re.escape(f".{word}")) for word in pattern.split("."))
    return re.fullmatch("".join(words), f".{key}") is not None
