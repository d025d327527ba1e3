"""Tells whether a client's queue has the dead-letter exchange that the release's workers expect.

A worker rejects a message during an alarm if it finds that exchange, which is usually NAME.dead. So
the exchange must not exist without the route.
"""

from admin.common.dead_letters import find_route
from admin.common.definitions import Definitions, Key, find_policy


def find_dead_letter_exchange(queue: Key, objects: Definitions) -> str | None:
    """Return the exchange in a queue's arguments, or else in the policy that the queue obeys."""
    policy = find_policy(queue, objects[queue], objects)
    route = find_route(objects[queue]["arguments"], objects[policy]["definition"] if policy else {})
    return route.exchange if route else None


def find_users(exchange: Key, objects: Definitions) -> set[Key]:
    """Return the bindings, policies, queues and exchanges that name an exchange."""
    users = set()
    for key, body in objects.items():
        settings = body.get("definition" if key.kind == "policy" else "arguments") or {}
        names = [value for name, value in settings.items() if name.endswith("-exchange")]
        if key.kind == "binding":
            names.append(body["source"])
            if body["destination_type"] == "exchange":
                names.append(body["destination"])

        if key.vhost == exchange.vhost and exchange.name in names:
            users.add(key)
    return users
