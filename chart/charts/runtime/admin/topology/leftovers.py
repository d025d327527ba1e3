"""Protects the messages in leftovers: queues that left the values, but stay on the broker.

A leftover keeps its dead-letter route, and loses the limits that would drop its messages. A queue
whose type differs from the values also needs a policy that fits its actual type.
"""

from collections.abc import Iterator

from admin.common.definitions import APPLY_TO, Body, Definitions, Key, applies, of_kind, queue_type
from admin.topology.actual import Actual
from admin.topology.marks import queue_policy
from admin.topology.objects import policy_for_queue

LIMIT_KEYS = ("message-ttl", "expires", "max-age", "max-length", "max-length-bytes")
"""Policy keys that drop or refuse messages. A leftover keeps all other keys."""
COMMON_KEYS = ("dead-letter-exchange", "dead-letter-routing-key", "overflow", "consumer-timeout")
"""Keys that classic and quorum queues share. A queue ignores a policy with an unsupported key."""


def placeholder(queue: Body) -> dict[str, object]:
    """Return a harmless definition for a policy that only keeps others away: it can't be empty."""
    if queue_type(queue) == "stream":
        return {"queue-leader-locator": "client-local"}
    return {"overflow": queue["arguments"].get("x-overflow", "reject-publish")}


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
    own_policies = {queue_policy(queue, owner) for queue in queues}
    policies = dict(of_kind(actual.objects, "policy"))
    shared = {key: policy for key, policy in policies.items() if key not in own_policies}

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
        elif key not in desired:
            candidates = dict(shared)
            if key in policies:
                candidates[key] = policies[key]
            matching = {
                name: policy for name, policy in candidates.items() if applies(policy, queue, type_)
            }
            leaving = {name for name in matching if name in actual.owned and name not in desired}
            yield from _policy_for_leftover(key, queue, actual.objects[queue], matching, leaving)


def _policy_for_leftover(
    key: Key, queue: Key, body: Body, matching: Definitions, leaving: set[Key]
) -> Iterator[tuple[Key, Body]]:
    """Give a leftover its own policy: the one that is about to be deleted, without its limits.

    `matching` has the policies that match the queue, and `leaving` those that left the values.
    """
    effective = max(matching, key=lambda name: matching[name]["priority"], default=key)
    source = effective if effective in leaving else key
    if source not in leaving:
        return

    definition = _without_limits(matching[source])
    if not definition and matching.keys() - leaving:
        # A queue obeys one policy. Without ours, it would get the limits of a broader one.
        definition = placeholder(body)

    if definition:
        policy = policy_for_queue(queue, queue_type(body), definition, matching[source]["priority"])
        yield key, {**policy, "name": key.name}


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
    settings = [(key.vhost, policy["definition"]) for key, policy in policies.items()]
    for key, queue in of_kind(actual.objects, "queue"):
        if key in actual.owned and key not in desired:
            settings.append((key.vhost, queue["arguments"]))

    names = ("dead-letter-exchange", "x-dead-letter-exchange")
    needed = {
        (vhost, str(each[name])) for vhost, each in settings for name in names if name in each
    }
    rebound = {_route(binding) for _, binding in of_kind(desired, "binding")}

    for key, binding in of_kind(actual.objects, "binding"):
        is_needed = (key.vhost, binding["source"]) in needed and _route(binding) not in rebound
        if is_needed and key in actual.owned:
            yield key, binding


def _route(binding: Body) -> tuple[str, str, str]:
    return binding["vhost"], binding["source"], binding["routing_key"]
