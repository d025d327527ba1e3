"""What must stay for the sake of messages in queues that the values no longer describe."""

from __future__ import annotations

import re
from collections.abc import Iterator

from admin.actual import Actual
from admin.definitions import APPLY_TO, Body, Definitions, Key, matches, of_kind, queue_type

LIMITS = ("message-ttl", "expires", "max-age", "max-length", "max-length-bytes")
"""Policy keys that drop or refuse messages. The others protect them."""
PLACEHOLDER: dict[str, object] = {"overflow": "reject-publish"}
STREAM_PLACEHOLDER: dict[str, object] = {"queue-leader-locator": "client-local"}
"""Definitions that drop no message, since a policy can't be empty."""
EXCHANGE_REFERENCES = ("dead-letter-exchange", "x-dead-letter-exchange", "alternate-exchange")


def find_retained(desired: Definitions, actual: Actual) -> dict[Key, Body]:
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
            for setting in EXCHANGE_REFERENCES:
                if isinstance(settings.get(setting), str):
                    names.add((key.vhost, settings[setting]))

    return {Key("exchange", vhost, name) for vhost, name in names}


def is_retry_queue(name: str, policy_definition: Body) -> bool:
    """Return whether this is a NAME.retry of chart 0.3.0, whose TTL is the way back to NAME."""
    return name == f"{policy_definition.get('dead-letter-routing-key')}.retry"


def _retained_policies(desired: Definitions, actual: Actual) -> Iterator[tuple[Key, Body]]:
    # The chart names a queue's own policy after the queue. All others may match any queue.
    shared = {
        key: policy
        for key, policy in of_kind(actual.objects, "policy")
        if key._replace(kind="queue") not in actual.owned
    }

    for queue, body in of_kind(actual.objects, "queue"):
        key = queue._replace(kind="policy")
        type_ = queue_type(body)
        is_name_taken = key in actual.objects and key not in actual.owned
        if queue not in actual.owned or is_name_taken or type_ not in APPLY_TO:
            continue

        if queue in desired:
            if key in actual.objects and queue_type(desired[queue]) != type_:
                yield from _policy_for_other_type(key, actual.objects[key], desired)
        elif key not in desired:
            candidates = dict(shared)
            if key in actual.objects:
                candidates[key] = actual.objects[key]
            matching = {
                name: policy for name, policy in candidates.items() if _applies(policy, key, type_)
            }
            leaving = {name for name in matching if name in actual.owned and name not in desired}
            yield from _policy_for_leftover(key, type_, matching, leaving)


def _policy_for_leftover(
    key: Key, type_: str, matching: Definitions, leaving: set[Key]
) -> Iterator[tuple[Key, Body]]:
    """Give a leftover a policy of its own, with what protects it in the one that is leaving."""
    effective = max(matching, key=lambda name: matching[name]["priority"], default=key)
    source = effective if effective in leaving else key
    if source not in leaving:
        return

    definition = _without_limits(key, matching[source])
    if not definition and matching.keys() - leaving:
        # A queue obeys one policy. Without ours, it would get the limits of a broader one.
        definition = STREAM_PLACEHOLDER if type_ == "stream" else PLACEHOLDER
    if not definition:
        return

    policy = {
        "vhost": key.vhost,
        "pattern": f"^{re.escape(key.name)}$",
        "apply-to": APPLY_TO[type_],
        "priority": matching[source]["priority"],
        "definition": definition,
    }
    yield key, policy


def _policy_for_other_type(
    key: Key, policy: Body, desired: Definitions
) -> Iterator[tuple[Key, Body]]:
    """Take only the limits from a policy for another type of queue, which would not apply."""
    wanted = desired.get(key, {}).get("definition", {})
    limits = {name: value for name, value in wanted.items() if name in LIMITS}
    definition = _without_limits(key, policy) | limits
    if definition:
        yield key, {**policy, "definition": definition}


def _applies(policy: Body, queue: Key, type_: str) -> bool:
    is_for_type = policy["apply-to"] in ("all", "queues", APPLY_TO[type_])
    return policy["vhost"] == queue.vhost and is_for_type and matches(policy["pattern"], queue.name)


def _without_limits(key: Key, policy: Body) -> dict[str, object]:
    if is_retry_queue(key.name, policy["definition"]):
        return dict(policy["definition"])
    return {name: value for name, value in policy["definition"].items() if name not in LIMITS}


def _retained_bindings(
    policies: Definitions, desired: Definitions, actual: Actual
) -> Iterator[tuple[Key, Body]]:
    """Keep the bindings of a leftover's dead-letter exchange, unless the values replace them.

    Also keep those of an exchange whose type differs: the new ones are meant for another type.
    """
    leftover_queues = {
        key: queue
        for key, queue in of_kind(actual.objects, "queue")
        if key in actual.owned and key not in desired
    }
    needed = exchanges_in_use({**policies, **leftover_queues})
    rebound = {_route(binding) for _, binding in of_kind(desired, "binding")}
    retyped = {
        key
        for key, exchange in of_kind(desired, "exchange")
        if actual.objects.get(key, exchange)["type"] != exchange["type"]
    }

    for key, binding in of_kind(actual.objects, "binding"):
        source = Key("exchange", key.vhost, binding["source"])
        is_needed = source in retyped or (source in needed and _route(binding) not in rebound)
        if is_needed and key in actual.owned:
            yield key, binding


def _route(binding: Body) -> tuple[str, str, str]:
    return binding["vhost"], binding["source"], binding["routing_key"]
