"""Follows a message through the exchanges, to the queues that it reaches."""

import re
from collections import defaultdict
from collections.abc import Iterable

from admin.common.dead_letters import Route
from admin.common.definitions import Body

TOPIC_WILDCARDS = {"*": r"\.[^.]*", "#": r"(\.[^.]*)*"}
"""In a topic binding, * stands for one word and # for any number of words."""

Name = tuple[str, str]
"""A virtual host, and the name of a queue or exchange in it."""


class Routes:
    """A broker's exchanges and bindings."""

    def __init__(self, exchanges: Iterable[Body], bindings: Iterable[Body]) -> None:
        self.exchanges: dict[Name, Body] = {(row["vhost"], row["name"]): row for row in exchanges}

        self.bindings: dict[Name, list[Body]] = defaultdict(list)
        """The bindings by their source."""
        for row in bindings:
            self.bindings[row["vhost"], row["source"]].append(row)

    def find_targets(self, vhost: str, route: Route | None) -> set[str]:
        """Return the queues that dead letters may reach."""
        if route is None:
            return set()

        exchange, key = route
        if not exchange and key:  # An export omits the bindings of the default exchange.
            return {key}

        queues: set[str] = set()
        pending, visited = {exchange}, set()
        while pending:
            name = pending.pop()
            visited.add(name)
            # An export omits the built-in exchanges, which are named after their types.
            built_in = {"type": name.removeprefix("amq."), "arguments": {}}
            source = self.exchanges.get((vhost, name), built_in)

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


def _may_match(exchange: Body, binding_key: str, key: str | None) -> bool:
    if key and exchange["type"] == "direct":
        return key == binding_key
    if key and exchange["type"] == "topic":
        return _matches_topic(binding_key, key)
    return True


def _matches_topic(pattern: str, key: str) -> bool:
    words = (TOPIC_WILDCARDS.get(word, re.escape(f".{word}")) for word in pattern.split("."))
    return re.fullmatch("".join(words), f".{key}") is not None
