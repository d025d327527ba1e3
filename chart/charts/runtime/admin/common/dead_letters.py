"""Where a queue sends its dead letters, and those that can't get there.

A quorum queue keeps a dead letter until the next queue has confirmed it. The functions take a queue
as the management API lists it.
"""

from admin.common.definitions import Body

COLUMNS = "vhost,name,arguments,effective_policy_definition,messages_dlx"
"""The fields of a queue that these functions read."""


def effective_settings(queue: Body) -> Body:
    """Return the settings of a queue's policy and arguments, without the prefix x-."""
    # Read only the x- arguments. RabbitMQ ignores the others, so they may hold anything.
    arguments = {name[2:]: value for name, value in queue["arguments"].items() if name[:2] == "x-"}
    return (queue.get("effective_policy_definition") or {}) | arguments


def count_stuck(queue: Body) -> int:
    """Return how many dead letters, or expired delays, are still inside a queue."""
    return int(queue.get("messages_dlx") or 0)


def describe_route(queue: Body) -> str:
    """Return the target of a queue's dead letters, such as "the queue orders.dead"."""
    settings = effective_settings(queue)
    exchange = settings.get("dead-letter-exchange")
    key = settings.get("dead-letter-routing-key")
    if exchange and key:
        return f"the exchange {exchange} with the routing key {key}"
    if exchange:
        return f"the exchange {exchange}"
    return f"the queue {key}" if key else "the default exchange"
