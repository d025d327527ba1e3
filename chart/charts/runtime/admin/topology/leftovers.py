"""Protects the messages in leftovers: queues that left the values, but stay on the broker.

A leftover keeps its dead-letter route, and loses the limits that would drop its messages. A queue
whose type differs from the values also needs a policy that fits its actual type.
"""

from collections.abc import Iterator

from admin.common.dead_letters import find_route
from admin.common.definitions import (
    APPLY_TO,
    Body,
    Definitions,
    Key,
    find_policy,
    of_kind,
    queue_type,
)
from admin.topology.actual import Actual
from admin.topology.marks import queue_policy
from admin.topology.objects import delay_target, policy_for_queue

LIMIT_KEYS = ("message-ttl", "expires", "max-age", "max-length", "max-length-bytes")
"""Policy keys that drop or refuse messages. A leftover keeps all other keys."""
COMMON_KEYS = ("dead-letter-exchange", "dead-letter-routing-key", "overflow", "consumer-timeout")
"""Keys that classic and quorum queues share. A queue ignores a policy with an unsupported key."""


def find_retained(desired: Definitions, actual: Actual, owner: str) -> dict[Key, Body]:
    """Return the policies and bindings that keep leftovers from dropping messages.

    Without its policy, a quorum queue has a delivery limit of 20 and nowhere to dead-letter to.
    """
    policies = dict(_retained_policies(desired, actual, owner))
    return policies | dict(_retained_bindings(policies, desired, actual))


def _retained_policies(
    desired: Definitions, actual: Actual, owner: str
) -> Iterator[tuple[Key, Body]]:
    found = of_kind(actual.objects, "queue")
    queues = [key for key, _ in found if key in actual.owned or key in desired]
    policies = dict(of_kind(actual.objects, "policy"))

    for queue in queues:
        key = queue_policy(queue, owner)
        type_ = queue_type(actual.objects[queue])
        if type_ not in APPLY_TO:
            continue

        if queue in desired:
            if queue_type(desired[queue]) == type_:
                continue
            if key in policies:
                yield from _policy_for_other_type(key, policies[key], desired)
            elif key in desired and type_ != "stream":
                # An adopted queue loses its earlier policy, but still needs a dead-letter route.
                yield from _policy_for_other_type(
                    key, _with_common_keys(desired[key], type_), desired
                )
        elif key not in desired and (key in policies or not delay_target(queue.name)):
            # Before 0.8.0, a queue without settings had no policy of its own.
            source = key if key in policies else find_policy(queue, actual.objects[queue], policies)
            definition = _without_limits(policies[source]) if source else {}
            yield key, {**policy_for_queue(queue, type_, definition, 0), "name": key.name}


def _policy_for_other_type(
    key: Key, policy: Body, desired: Definitions
) -> Iterator[tuple[Key, Body]]:
    """Yield the policy for a queue whose type differs from the type in the values.

    The policy in the values wouldn't apply to that queue, so give `policy` its limits instead.
    """
    wanted = desired.get(key, {}).get("definition", {})
    limits = {name: value for name, value in wanted.items() if name in LIMIT_KEYS}
    definition = _without_limits(policy) | limits
    if definition:
        yield key, {**policy, "definition": definition}


def _with_common_keys(policy: Body, type_: str) -> Body:
    definition = {
        name: value for name, value in policy["definition"].items() if name in COMMON_KEYS
    }
    return {**policy, "apply-to": APPLY_TO[type_], "definition": definition}


def _without_limits(policy: Body) -> dict[str, object]:
    return {name: value for name, value in policy["definition"].items() if name not in LIMIT_KEYS}


def _retained_bindings(
    policies: Definitions, desired: Definitions, actual: Actual
) -> Iterator[tuple[Key, Body]]:
    """Keep the bindings of a leftover's dead-letter exchange, unless the values replace them."""
    routes = {(key.vhost, find_route({}, each["definition"])) for key, each in policies.items()}
    for key, queue in of_kind(actual.objects, "queue"):
        if key in actual.owned and key not in desired:
            routes.add((key.vhost, find_route(queue["arguments"], {})))

    needed = {(vhost, route.exchange) for vhost, route in routes if route}
    rebound = {_route(binding) for _, binding in of_kind(desired, "binding")}

    for key, binding in of_kind(actual.objects, "binding"):
        is_needed = (key.vhost, binding["source"]) in needed and _route(binding) not in rebound
        if is_needed and key in actual.owned:
            yield key, binding


def _route(binding: Body) -> tuple[str, str, str]:
    return binding["vhost"], binding["source"], binding["routing_key"]
