"""Where a queue sends its dead letters, and those that can't get there.

A quorum queue keeps a dead letter until the next queue has confirmed it. A `row` is a queue as the
management API lists it.
"""

from typing import NamedTuple

from admin.common.definitions import Body

COLUMNS = "vhost,name,arguments,effective_policy_definition,messages_dlx"
"""The fields of a row that these functions read."""
ROUTE_KEYS = ("dead-letter-exchange", "dead-letter-routing-key")


class Route(NamedTuple):
    """Where dead letters go. Without a `key`, each keeps its own routing key."""

    exchange: str
    key: str | None


def find_route(arguments: Body, definition: Body) -> Route | None:
    """Return the route of a queue with these arguments and this policy. An argument wins."""
    exchange, key = (arguments.get(f"x-{name}", definition.get(name)) for name in ROUTE_KEYS)
    return None if exchange is None else Route(exchange, key)


def route_in(row: Body) -> Route | None:
    """Return a listed queue's route."""
    return find_route(row["arguments"], row.get("effective_policy_definition") or {})


def count_stuck(row: Body) -> int:
    """Return how many dead letters, or expired delays, are still inside a queue."""
    return int(row.get("messages_dlx") or 0)


def describe_route(row: Body) -> str:
    """Return the target of a queue's dead letters, such as "the queue orders.dead"."""
    exchange, key = route_in(row) or ("", None)
    if exchange and key:
        return f"the exchange {exchange} with the routing key {key}"
    if exchange:
        return f"the exchange {exchange}"
    return f"the queue {key}" if key else "the default exchange"
