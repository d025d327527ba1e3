"""Turns the values in desired.json into RabbitMQ's queues, exchanges, bindings and policies."""

import math
import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from admin.common.definitions import APPLY_TO, Body, Key, binding_from_values, escape

DELAY_SECONDS = {"5s": 5, "1m": 60, "10m": 600, "6h": 21600}
"""How long a message waits in a delay queue, by the suffix of that queue's name."""
AGE_UNITS = {"D": 86400, "h": 3600, "m": 60, "s": 1}
DURABLE = {"durable": True, "auto_delete": False}
NO_LIMIT = -1
MIN_RETRY_MILLISECONDS = 5_000
MAX_RETRY_MILLISECONDS = 60_000

Series = tuple[float, ...]
"""RabbitMQ's major and minor version."""


@dataclass(frozen=True)
class QueueGroup:
    """A queue in the values, with its dead-letter and delay queues. They share one owner."""

    queues: list[Key]
    """The main queue comes first."""
    is_consumed: bool = False
    is_configured: bool = False
    """Whether its entry in `queues` has a setting or a binding."""
    adopt: bool | None = None
    """True takes the queue over once no other release claims it. False never claims it."""

    @property
    def main(self) -> Key:
        """The queue that the values name."""
        return self.queues[0]

    @property
    def delay_queues(self) -> list[Key]:
        """The queues in which retries wait. They have no claim or binding."""
        return [queue for queue in self.queues[1:] if delay_target(queue.name)]

    @property
    def wants_claim(self) -> bool:
        """Whether the release wants to own the queue."""
        if self.adopt is None:
            return self.is_consumed or self.is_configured
        return self.adopt


def build_topology(values: Body) -> dict[str, list[Body]]:
    """Return the definitions for desired.json, without the users, in RabbitMQ's own format."""
    series = _parse_series(values["version"])
    consumed = consumed_queues(values)
    queues = list(values["queues"])
    exchanges = list(values["exchanges"])
    bindings = list(values["bindings"])

    for queue in values["queues"]:
        if _has_dead_letter_queue(queue):
            name, vhost = f"{queue['name']}.dead", queue["vhost"]
            queues.append(_dead_letter_queue(name, vhost, series))
            exchanges.append({"name": name, "vhost": vhost, "type": "fanout"})
            bindings.append({"vhost": vhost, "source": name, "destination": name, "kind": "queue"})

    policies = []
    for queue in queues:
        key = Key("queue", queue["vhost"], queue["name"])
        definition = _queue_settings(queue, series, (key.vhost, key.name) in consumed)
        if definition:
            priority = values["policyPriority"]
            policies.append(policy_for_queue(key, queue["type"], definition, priority))

    for vhost, name in sorted(consumed):
        queues += _delay_queues(name, vhost)

    return {
        "vhosts": [{"name": name} for name in values["vhosts"]],
        "exchanges": [_exchange(exchange) for exchange in exchanges],
        "queues": [_queue(queue) for queue in queues],
        "bindings": [binding_from_values(binding) for binding in bindings],
        "policies": policies + [_policy(policy) for policy in values["policies"]],
    }


def find_queue_groups(values: Body) -> Iterator[QueueGroup]:
    """Yield each queue in the values together with its dead-letter and delay queues."""
    consumed = consumed_queues(values)
    bindings = (binding for binding in values["bindings"] if binding["kind"] == "queue")
    bound = {(binding["vhost"], binding["destination"]) for binding in bindings}

    for queue in values["queues"]:
        vhost, names = queue["vhost"], [queue["name"]]
        if _has_dead_letter_queue(queue):
            names.append(f"{queue['name']}.dead")

        read = [name for name in names if (vhost, name) in consumed]
        is_consumed = bool(read) or "consumedByOwnImage" in queue
        is_configured = "described" in queue or any((vhost, name) in bound for name in names)
        names += [delay_queue for name in read for delay_queue in delay_queue_names(name)]

        queues = [Key("queue", vhost, name) for name in names]
        yield QueueGroup(queues, is_consumed, is_configured, queue.get("adopt"))


def consumed_queues(values: Body) -> set[tuple[str, str]]:
    """Return the virtual host and name of each queue that the chart's workers consume."""
    return {(worker["vhost"], name) for worker in values["consumers"] for name in worker["queues"]}


def delay_queue_names(queue: str) -> dict[str, int]:
    """Return the names of a queue's delay queues, each with the seconds that a message waits."""
    return {f"{queue}.delay.{suffix}": seconds for suffix, seconds in DELAY_SECONDS.items()}


def delay_target(name: str) -> str:
    """Return the queue that a delay queue of this name belongs to, or "" for any other name."""
    queue, _, suffix = name.rpartition(".delay.")
    return queue if suffix in DELAY_SECONDS else ""


def main_queue(queue: Key) -> Key:
    """Return the queue that a dead-letter or delay queue is named after, or else the queue."""
    name = delay_target(queue.name) or queue.name
    return queue._replace(name=name.removesuffix(".dead"))


def policy_for_queue(queue: Key, type_: str, definition: Body, priority: float) -> Body:
    """Describe a policy that matches only one queue, and is named after it."""
    return {
        "name": queue.name,
        "vhost": queue.vhost,
        "pattern": f"^{escape(queue.name)}$",
        "apply-to": APPLY_TO[type_],
        "priority": priority,
        "definition": definition,
    }


def _parse_series(version: str) -> Series:
    """Return the major and minor version. An image tag without a version counts as the newest."""
    match = re.match(r"v?(\d+)\.(\d+)", version)
    if match is None:
        return (math.inf,)
    return int(match[1]), int(match[2])


def _has_dead_letter_queue(queue: Body) -> bool:
    target = queue.get("deadLetter", {})
    return bool(target.get("enabled")) and not target.get("exchange") and not target.get("queue")


def _dead_letter_queue(name: str, vhost: str, series: Series) -> Body:
    """Describe the queue NAME.dead, which must have no delivery limit.

    Dead letters keep their delivery count, so any limit would drop them.
    """
    queue = {"name": name, "vhost": vhost, "type": "quorum", "deliveryLimit": NO_LIMIT}
    if series < (4, 0):
        # RabbitMQ 3 has no delivery limit to turn off. Set a harmless key anyway: with its own
        # policy, the queue escapes the limits of a broader policy.
        return {**queue, "overflow": "reject-publish"}

    # The argument holds under a policy that outranks ours, unless that policy has a delivery-limit.
    # Our policy has the same setting, for an existing queue that was declared without the argument.
    return {**queue, "arguments": {"x-delivery-limit": NO_LIMIT}}


def _delay_queues(queue: str, vhost: str) -> Iterator[Body]:
    """Describe a queue's delay queues.

    No policy can change the route in their arguments, but a policy's `overflow` beats x-overflow.
    """
    for name, seconds in delay_queue_names(queue).items():
        arguments = {
            "x-message-ttl": seconds * 1000,
            "x-dead-letter-exchange": "",
            "x-dead-letter-routing-key": queue,
            "x-dead-letter-strategy": "at-least-once",
            "x-overflow": "reject-publish",
        }
        yield {"name": name, "vhost": vhost, "type": "quorum", "arguments": arguments}


def _queue_settings(queue: Body, series: Series, is_consumed: bool) -> Body:
    """Return the definition of a queue's policy, which can change later, unlike its arguments."""
    settings = _limits(queue) | _dead_lettering(queue)

    limit = _delivery_limit(queue, series, is_consumed)
    if limit is not None:
        settings["delivery-limit"] = limit

    # RabbitMQ 4.2 refuses a policy with these keys.
    if "delayedRetry" in queue and series >= (4, 3):
        settings |= _delayed_retry(queue["delayedRetry"], queue.get("arguments", {}))

    return settings


def _delayed_retry(default_type: str, arguments: Body) -> Body:
    """Return policy keys that delay a requeued message, so that a client doesn't spin on it.

    The queue's own x-delayed-retry arguments take precedence over the defaults.
    """
    shortest = arguments.get("x-delayed-retry-min", MIN_RETRY_MILLISECONDS)
    longest = arguments.get("x-delayed-retry-max", max(shortest, MAX_RETRY_MILLISECONDS))
    return {
        "delayed-retry-type": arguments.get("x-delayed-retry-type", default_type),
        "delayed-retry-min": shortest,
        "delayed-retry-max": longest,
    }


def _limits(queue: Body) -> dict[str, Any]:
    limits = {}
    if queue.get("maxLength"):
        limits["max-length"] = queue["maxLength"]
    if queue.get("maxLengthBytes"):
        limits["max-length-bytes"] = queue["maxLengthBytes"]
    if "overflow" in queue:
        limits["overflow"] = queue["overflow"]
    if "maxAgeSeconds" in queue:
        limits["max-age"] = _format_age(queue["maxAgeSeconds"])
    if "messageTtlSeconds" in queue:
        limits["message-ttl"] = _milliseconds(queue["messageTtlSeconds"])
    if "consumerTimeoutSeconds" in queue:
        limits["consumer-timeout"] = _milliseconds(queue["consumerTimeoutSeconds"])
    return limits


def _dead_lettering(queue: Body) -> dict[str, Any]:
    target = queue.get("deadLetter", {})
    if _has_dead_letter_queue(queue):
        settings = {"dead-letter-exchange": f"{queue['name']}.dead"}
    elif target.get("exchange") or target.get("queue"):
        settings = {"dead-letter-exchange": target.get("exchange", "")}
    else:
        return {}

    routing_key = target.get("queue") or target.get("routingKey")
    if routing_key:
        settings["dead-letter-routing-key"] = routing_key

    # A quorum queue dead-letters without loss only if it rejects new messages when it is full.
    overflow = queue.get("overflow") or queue.get("arguments", {}).get("x-overflow")
    settings["overflow"] = overflow or "reject-publish"
    if queue["type"] == "quorum" and settings["overflow"] == "reject-publish":
        settings["dead-letter-strategy"] = "at-least-once"
    return settings


def _delivery_limit(queue: Body, series: Series, is_consumed: bool) -> int | None:
    if queue["type"] != "quorum":
        return None

    # RabbitMQ applies the lower of the argument and the policy, so the policy repeats the argument.
    limit: int | None = queue.get("arguments", {}).get("x-delivery-limit")
    if limit is None:
        limit = queue.get("deliveryLimit")

    # RabbitMQ 3 has no limit by default, and refuses -1.
    if limit == NO_LIMIT and series < (4, 0):
        return None

    if limit is None and is_consumed:
        # Before 4.3, a message that a worker requeues also counts toward the limit.
        return 5 if series >= (4, 3) else 10
    return limit


def _milliseconds(seconds: float) -> int:
    # Rounding first keeps 1.1 seconds from becoming 1101 milliseconds.
    return math.ceil(round(seconds * 1000, 6))


def _format_age(seconds: int) -> str:
    """Return an age as RabbitMQ's tools show it, such as 7D or 90m."""
    unit = next(unit for unit, length in AGE_UNITS.items() if seconds % length == 0)
    return f"{seconds // AGE_UNITS[unit]}{unit}"


def _queue(queue: Body) -> Body:
    arguments = {"x-queue-type": queue["type"], **queue.get("arguments", {})}
    # A retry type alone only adjusts the policy. As an argument, clients would have to repeat it.
    if "x-delayed-retry-min" not in arguments:
        arguments.pop("x-delayed-retry-type", None)
    return {"name": queue["name"], "vhost": queue["vhost"], **DURABLE, "arguments": arguments}


def _exchange(exchange: Body) -> Body:
    return {
        "name": exchange["name"],
        "vhost": exchange.get("vhost") or "/",
        "type": exchange.get("type") or "direct",
        **DURABLE,
        "internal": False,
        "arguments": exchange.get("arguments", {}),
    }


def _policy(policy: Body) -> Body:
    # RabbitMQ breaks ties arbitrarily. Shift a priority of 0 or less down by one, so that such an
    # entry always loses to a policy that is imported or made by hand with the default priority.
    priority = policy.get("priority", 0)
    if priority <= 0:
        priority -= 1

    return {
        "name": policy["name"],
        "vhost": policy.get("vhost") or "/",
        "pattern": policy["pattern"],
        "apply-to": policy.get("applyTo") or "all",
        "priority": priority,
        "definition": policy["definition"],
    }
