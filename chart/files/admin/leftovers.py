"""What must stay for the sake of messages in queues that the values no longer describe."""

from __future__ import annotations

from collections.abc import Iterator

from admin.actual import Actual
from admin.definitions import Body, Definitions, Key, of_kind, queue_type

LIMITS = ("message-ttl", "expires", "max-age", "max-length", "max-length-bytes")
"""Policy keys that drop or refuse messages. The others protect them."""
EXCHANGE_REFERENCES = ("dead-letter-exchange", "x-dead-letter-exchange", "alternate-exchange")


def retained(desired: Definitions, actual: Actual) -> dict[Key, Body]:
    """Return the policies and bindings that keep such queues from dropping messages.

    Without its policy, a quorum queue has a delivery limit of 20 and nowhere to dead-letter to.
    """
    policies = dict(_retained_policies(desired, actual))
    return policies | dict(_retained_bindings(policies, desired, actual))


def exchanges_in_use(objects: Definitions) -> set[Key]:
    """Return the exchanges that a binding, a dead-letter route or another exchange needs."""
    names = set()
    for key, body in objects.items():
        if key.kind == "binding":
            names.add((key.vhost, body["source"]))
            if body["destination_type"] == "exchange":
                names.add((key.vhost, body["destination"]))
        elif key.kind == "exchange" and body["type"] == "x-delayed-message":
            names.add((key.vhost, key.name))  # This type stores messages.
        else:
            settings = body.get("definition") or body.get("arguments") or {}
            names |= {
                (key.vhost, settings[each]) for each in EXCHANGE_REFERENCES if each in settings
            }
    return {Key("exchange", vhost, name) for vhost, name in names}


def is_retry_queue(name: str, policy_definition: Body) -> bool:
    """Return whether this is NAME.retry, whose TTL is the way back to NAME."""
    return name == f"{policy_definition.get('dead-letter-routing-key')}.retry"


def is_policy_of_queue(key: Key, policy: Body) -> bool:
    """Return whether a policy is the one that the chart makes for the queue of the same name."""
    return bool(policy["pattern"].replace("\\", "") == f"^{key.name}$".replace("\\", ""))


def _retained_policies(desired: Definitions, actual: Actual) -> Iterator[tuple[Key, Body]]:
    for key, policy in of_kind(actual.objects, "policy"):
        queue = key._replace(kind="queue")
        if key not in actual.owned or queue not in actual.objects:
            continue
        if not is_policy_of_queue(key, policy):
            continue
        if queue not in desired and key not in desired:
            definition = _without_limits(key, policy)
        elif queue in desired and queue_type(desired[queue]) != queue_type(actual.objects[queue]):
            # The new policy is for another type of queue, so it would not apply at all.
            wanted = desired.get(key, {}).get("definition", {})
            limits = {name: value for name, value in wanted.items() if name in LIMITS}
            definition = _without_limits(key, policy) | limits
        else:
            continue
        if definition:
            yield key, {**policy, "definition": definition}


def _without_limits(key: Key, policy: Body) -> dict[str, object]:
    if is_retry_queue(key.name, policy["definition"]):
        return dict(policy["definition"])
    return {name: value for name, value in policy["definition"].items() if name not in LIMITS}


def _retained_bindings(
    policies: Definitions, desired: Definitions, actual: Actual
) -> Iterator[tuple[Key, Body]]:
    """Keep the bindings of a leftover's dead-letter exchange, unless the values bind it anew."""
    leftover_queues = {
        key: queue
        for key, queue in of_kind(actual.objects, "queue")
        if key in actual.owned and key not in desired
    }
    needed = exchanges_in_use({**policies, **leftover_queues})
    rebound = {_source(binding) for _, binding in of_kind(desired, "binding")}
    for key, binding in of_kind(actual.objects, "binding"):
        if key in actual.owned and _source(binding) in needed and _source(binding) not in rebound:
            yield key, binding


def _source(binding: Body) -> Key:
    return Key("exchange", binding["vhost"], binding["source"])
