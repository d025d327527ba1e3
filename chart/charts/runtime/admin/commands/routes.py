"""Follows dead letters through the exchanges, to the queues that they reach."""

import re
from collections import defaultdict
from collections.abc import Iterator

from admin.common.dead_letters import COLUMNS, describe_route, effective_settings
from admin.common.definitions import Body, Key
from admin.common.findings import Finding
from admin.common.management import Management, list_path
from admin.common.settings import Release

BINDING_COLUMNS = "vhost,source,routing_key,destination,destination_type"
TOPIC_WILDCARDS = {"*": r"\.[^.]*", "#": r"(\.[^.]*)*"}
"""In a topic binding, * stands for one word and # for any number of words."""

Name = tuple[str, str]
"""A virtual host, and the name of a queue or exchange in it."""


class Routes:
    """The exchanges and bindings of the broker, or of the release's virtual host."""

    def __init__(self, api: Management, release: Release) -> None:
        rows = api.get(f"{list_path('exchanges', release)}?disable_stats=true")
        self.exchanges: dict[Name, Body] = {(row["vhost"], row["name"]): row for row in rows}

        self.bindings: dict[Name, list[Body]] = defaultdict(list)
        """The bindings by their source. Each queue has one from the default exchange."""
        for row in api.get(f"{list_path('bindings', release)}?columns={BINDING_COLUMNS}"):
            self.bindings[row["vhost"], row["source"]].append(row)

    def find_queues(self, vhost: str, exchange: str, key: str | None) -> set[str]:
        """Return the queues that a message may reach. A key of None stands for any key."""
        queues: set[str] = set()
        pending, visited = {exchange}, set()
        while pending:
            name = pending.pop()
            visited.add(name)
            source = self.exchanges.get((vhost, name))
            if source is None:
                continue

            bindings = self.bindings.get((vhost, name), [])
            matching = [each for each in bindings if _may_match(source, each["routing_key"], key)]
            for binding in matching:
                found = queues if binding["destination_type"] == "queue" else pending
                found.add(binding["destination"])

            alternate = source["arguments"].get("alternate-exchange")
            is_surely_routed = matching and key and source["type"] != "headers"
            if alternate and not is_surely_routed:
                pending.add(alternate)
            pending -= visited

        return queues


def route_findings(api: Management, release: Release) -> Iterator[Finding]:
    """Warn about each of the release's queues whose dead letters can't reach any queue."""
    routes = Routes(api, release)
    for queue in api.get(f"{list_path('queues', release)}?columns={COLUMNS}"):
        settings = effective_settings(queue)
        if queue["name"] not in release.queues or "dead-letter-exchange" not in settings:
            continue

        vhost, exchange = queue["vhost"], settings["dead-letter-exchange"]
        # A policy can name an alternate exchange too, which the list of exchanges doesn't show.
        has_policy = routes.exchanges.get((vhost, exchange), {}).get("policy")
        key = settings.get("dead-letter-routing-key")
        if has_policy or routes.find_queues(vhost, exchange, key):
            continue

        subject = str(Key("queue", vhost, queue["name"]))
        message = f"its dead letters go to {describe_route(queue)}, but reach no queue"
        step = "Check its `deadLetter` for a typo, or add the missing queue or binding."
        yield Finding("warning", "unroutable", subject, message, step)


def _may_match(exchange: Body, binding_key: str, key: str | None) -> bool:
    if key and exchange["type"] == "direct":
        return key == binding_key
    if key and exchange["type"] == "topic":
        return _matches_topic(binding_key, key)
    return True


def _matches_topic(pattern: str, key: str) -> bool:
    words = (TOPIC_WILDCARDS.get(word, re.escape(f".{word}")) for word in pattern.split("."))
    return re.fullmatch("".join(words), f".{key}") is not None
