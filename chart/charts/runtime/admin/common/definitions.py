"""The objects in a broker, in the format of https://www.rabbitmq.com/docs/definitions."""

import json
import re
import signal
import warnings
from collections.abc import Iterator, Mapping
from functools import lru_cache
from typing import Any, NamedTuple

Body = Mapping[str, Any]
SECTIONS = {
    "vhosts": "vhost",
    "exchanges": "exchange",
    "queues": "queue",
    "bindings": "binding",
    "policies": "policy",
    "users": "user",
    "permissions": "permission",
}
"""The sections of a definitions file that the chart manages, and the kind of their objects."""
EVERYTHING = {"configure": ".*", "write": ".*", "read": ".*"}
"""The patterns of a permission that allows everything."""
APPLY_TO = {"quorum": "quorum_queues", "classic": "classic_queues", "stream": "streams"}
"""A policy's `apply-to` for each type of queue."""
_SELECTORS = {"selector-fields", "selector-field-max-bytes"}
_FOR_STREAMS = {"max-age", "stream-max-segment-size-bytes", "initial-cluster-size"}
_FOR_QUORUM = {"delivery-limit", "dead-letter-strategy", "target-group-size"}
_FOR_QUORUM |= {"max-in-memory-length", "max-in-memory-bytes"}
_FOR_CLASSIC = {"max-priority", "queue-mode", "queue-master-locator", "ha-mode", "ha-params"}
_FOR_CLASSIC |= {"ha-sync-mode", "ha-promote-on-shutdown", "ha-promote-on-failure"}
_NOT_FOR_STREAMS = {"expires", "message-ttl", "max-length", "overflow"}
_NOT_FOR_STREAMS |= {"dead-letter-exchange", "dead-letter-routing-key"}
UNSUPPORTED_KEYS = {
    "classic": _SELECTORS | _FOR_STREAMS | _FOR_QUORUM,
    "quorum": _SELECTORS | _FOR_STREAMS | _FOR_CLASSIC,
    "stream": _SELECTORS | _FOR_QUORUM | _FOR_CLASSIC | _NOT_FOR_STREAMS,
}
"""A queue of each type ignores a whole policy that has one of these keys."""
ACCESS_KINDS = ("user", "permission")
IMPORT_ROLE = "broker.definitions"
BROKER_OWNER = "chart"
"""The owner name of the release that runs the broker. Other releases are NAMESPACE.FULLNAME."""
DECLARED_BY = "x-declared-by"
"""The argument that names the owner who created a queue; see topology/marks.py."""
OWNER, UNBIND = "x-owner", "x-unbind"
"""The arguments that name a binding's owner, and a binding that a rollback removes."""
OWNER_PREFIX = "owner:"
MATCH_SECONDS = 0.25
"""The CPU time allowed for one pattern match. RabbitMQ limits backtracking, but Python doesn't."""
BINDING_FIELDS = ("source", "destination_type", "destination", "routing_key")


class Key(NamedTuple):
    """An object's identity. A permission is named after its user, a binding by all its fields."""

    kind: str
    vhost: str
    name: str

    def __str__(self) -> str:
        """Return a readable name, such as "queue orders in vhost shop"."""
        where = "" if self.vhost in ("", "/") else f" in vhost {self.vhost}"

        if self.kind == "binding":
            source, _, destination, routing_key, _ = json.loads(self.name)
            return f"binding from {source} to {destination} with key {routing_key!r}{where}"
        if self.kind == "permission":
            return f"permissions of {self.name}{where}"
        if self.kind == "import":
            return f"{self.name} of broker.definitions"
        return f"{self.kind} {self.name}{where}"


Definitions = Mapping[Key, Body]


def key_of(kind: str, body: Body) -> Key:
    """Return an object's key. Raises KeyError if it lacks a field."""
    if kind == "binding":
        fields = [*(body[name] for name in BINDING_FIELDS), body.get("arguments") or {}]
        return Key(kind, body["vhost"], json.dumps(fields, sort_keys=True))
    if kind == "permission":
        return Key(kind, body["vhost"], body["user"])
    return Key(kind, body.get("vhost", ""), body["name"])


def index(document: Body) -> dict[Key, Body]:
    """Return the objects of a definitions file by their keys."""
    return {
        key_of(kind, body): body
        for section, kind in SECTIONS.items()
        for body in document.get(section, [])
    }


def of_kind(definitions: Definitions, kind: str) -> Iterator[tuple[Key, Body]]:
    """Yield the objects of one kind."""
    return ((key, body) for key, body in definitions.items() if key.kind == kind)


def binding_from_values(binding: Body) -> Body:
    """Return a binding of desired.json in RabbitMQ's format."""
    return {
        "vhost": binding["vhost"],
        "source": binding["source"],
        "destination": binding["destination"],
        "destination_type": binding["kind"],
        "routing_key": binding.get("routingKey", ""),
        "arguments": binding.get("arguments", {}),
    }


def destination_of(binding: Body) -> Key:
    """Return the queue or exchange that a binding leads to."""
    return Key(binding["destination_type"], binding["vhost"], binding["destination"])


def queue_type(queue: Body) -> str:
    """Return quorum, classic or stream. Old brokers export only the argument."""
    return str(queue.get("type") or queue["arguments"].get("x-queue-type", "classic"))


def applies(policy: Body, queue: Key, type_: str) -> bool:
    """Return whether a policy may match a queue of this type, whatever its priority."""
    is_for_type = policy["apply-to"] in ("all", "queues", APPLY_TO.get(type_))
    return policy["vhost"] == queue.vhost and is_for_type and matches(policy["pattern"], queue.name)


def is_usable(policy: Body, queue: Key, type_: str) -> bool:
    """Return whether a policy may match a queue of this type, and has only keys for that type."""
    unsupported = policy["definition"].keys() & UNSUPPORTED_KEYS.get(type_, set())
    return applies(policy, queue, type_) and not unsupported


def find_policy(queue: Key, body: Body, objects: Definitions) -> Key | None:
    """Return the policy among `objects` that a queue obeys. The first one wins a tie."""
    policies = of_kind(objects, "policy")
    usable = (key for key, policy in policies if is_usable(policy, queue, queue_type(body)))
    return max(usable, key=lambda key: objects[key]["priority"], default=None)


def escape(name: str) -> str:
    """Escape a name for use in a pattern. `re.escape` would also escape dashes and spaces."""
    return re.sub(r"[\\.+*?()|\[\]{}^$]", r"\\\g<0>", name)


def matches(pattern: str, name: str) -> bool:
    """Return whether a policy's or permission's pattern may match a name."""
    return try_match(pattern, name) is not False


@lru_cache(maxsize=10_000)
def try_match(pattern: str, name: str) -> bool | None:
    """Match a name's bytes, as RabbitMQ does. None if Python can't parse it, or takes too long.

    Call this only in the main thread, because the timeout uses a signal.
    """
    signal.signal(signal.SIGVTALRM, _raise_timeout)
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("error")  # Python only warns of [[:alpha:]], and misreads it.
            signal.setitimer(signal.ITIMER_VIRTUAL, MATCH_SECONDS)
            return re.search(pattern.encode() or b"^$", name.encode()) is not None
    except re.error, Warning, TimeoutError, OverflowError, RecursionError, ValueError:
        return None
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)


def _raise_timeout(*_: object) -> None:
    raise TimeoutError
