"""Ownership marks, by which a release recognizes its objects on a broker that others use too.

    binding    the argument x-owner: OWNER; the chart adds x-app: APP to one from `appBindings`
    policy     the name OWNER:NAME; on the broker, the policy's limits follow (policies.py)
    user       the tag owner:OWNER:ROLE
    queue      a binding from the exchange owner:OWNER, which is its claim;
               if unclaimed, its policy's mark; failing that, the argument x-declared-by: OWNER

Only an administrator can tag a user. The other marks prevent accidents, not attacks: anyone who can
forge one in a virtual host can also delete the object there.
"""

import re
from collections import defaultdict
from collections.abc import Iterator

from admin.common.definitions import (
    APPLY_TO,
    BROKER_OWNER,
    DECLARED_BY,
    OWNER,
    OWNER_PREFIX,
    Body,
    Definitions,
    Key,
    escape,
    key_of,
    of_kind,
)
from admin.topology.objects import delay_target

OWNER_NAME = re.compile(rf"{BROKER_OWNER}|[a-z0-9-]+\.[a-z0-9.-]+")
APP = "x-app"
DELAY_POLICY = "amq.delay."
"""The prefix of a policy for delay queues. RabbitMQ allows no queue of such a name."""
SHIELD = "amq.shield."
"""The prefix of a policy with which 0.7.0 kept entries away from another release's queue."""
HOLDER, SUCCESSOR = "claim", "next"
"""The routing keys of claims. A successor's claim only tells the holder that somebody waits."""


def mark(kind: str, body: Body, owner: str) -> Body:
    """Return an object with the owner's mark. A kind that has no mark is returned unchanged."""
    if kind == "binding":
        return {**body, "arguments": {**(body.get("arguments") or {}), OWNER: owner}}
    if kind == "queue":
        return {**body, "arguments": {**body["arguments"], DECLARED_BY: owner}}
    if kind == "policy":
        return {**body, "name": f"{owner}:{body['name']}"}
    if kind == "user":
        return {**body, "tags": [*body["tags"], f"{OWNER_PREFIX}{owner}:{body['role']}"]}
    return body


def unmark(kind: str, body: Body, owner: str) -> Body:
    """Return an object without that owner's mark."""
    if kind == "policy":
        return {**body, "name": body["name"].removeprefix(f"{owner}:")}
    if kind == "user" and role_of(body, owner):
        return {**body, "tags": [tag for tag in _tags(body) if not tag.startswith(OWNER_PREFIX)]}

    name = {"binding": OWNER, "queue": DECLARED_BY}.get(kind)
    arguments = dict(body.get("arguments") or {})
    if name and arguments.get(name) == owner:
        del arguments[name]
        return {**body, "arguments": arguments}
    return body


def route_of(binding: Body) -> Key:
    """Return a key that is equal for bindings that differ only in their marks."""
    arguments = (binding.get("arguments") or {}).items()
    unmarked = {name: value for name, value in arguments if name not in (OWNER, APP)}
    return key_of("binding", {**binding, "arguments": unmarked})


def stating_value(binding: Body) -> str:
    """Return the path of the value that lists one of the release's bindings."""
    if APP in binding["arguments"]:
        return f"appBindings.{binding['arguments'][APP]}"
    return f"{binding['destination_type']}s.{binding['destination']}.bindings"


def role_of(user: Body, owner: str) -> str:
    """Return the role in a user's mark, or "" if it is not the owner's."""
    prefix = f"{OWNER_PREFIX}{owner}:"
    return next((tag[len(prefix) :] for tag in _tags(user) if tag.startswith(prefix)), "")


def _tags(user: Body) -> list[str]:
    tags = user.get("tags") or []
    return tags.split(",") if isinstance(tags, str) else tags  # Old exports have a string.


def exchange_name(owner: str) -> str:
    """Return the name of the exchange that holds an owner's claims."""
    return f"{OWNER_PREFIX}{owner}"


def owner_exchange(vhost: str, owner: str) -> Body:
    """Describe the exchange for an owner's claims. It isn't internal, or exports would omit it."""
    fixed = {"type": "direct", "durable": True, "auto_delete": False, "internal": False}
    return {"name": exchange_name(owner), "vhost": vhost, "arguments": {}, **fixed}


def claim(queue: Key, owner: str, rank: str = HOLDER) -> tuple[Key, Body]:
    """Return the key and the body of the binding with which an owner claims a queue."""
    ends = {"source": exchange_name(owner), "destination": queue.name, "destination_type": "queue"}
    body = mark("binding", {"vhost": queue.vhost, "routing_key": rank, **ends}, owner)
    return key_of("binding", body), body


def is_claim(body: Body) -> bool:
    """Return whether an object is a claim."""
    if body.get("destination_type") != "queue":
        return False
    return body["routing_key"] in (HOLDER, SUCCESSOR) and body["source"].startswith(OWNER_PREFIX)


def queue_policy(queue: Key, owner: str) -> Key:
    """Return the key of the policy that an owner gives to one queue."""
    return Key("policy", queue.vhost, f"{owner}:{queue.name}")


def delay_policy(queue: Key, owner: str) -> Key:
    """Return the key of the policy that a delay queue shares with the three others of its queue."""
    return Key("policy", queue.vhost, f"{owner}:{DELAY_POLICY}{delay_target(queue.name)}")


def shield(queue: Key) -> Key:
    """Return the key of a queue's shield."""
    return Key("policy", queue.vhost, f"{BROKER_OWNER}:{SHIELD}{queue.name}")


def only_protects(key: Key) -> bool:
    """Return whether an object is a release's policy for delay queues, or a shield."""
    return key.kind == "policy" and key.name.partition(":")[2].startswith((DELAY_POLICY, SHIELD))


def split_queue_policy(policy: Key) -> tuple[Key, str]:
    """Return the queue and the owner that a policy is named after."""
    owner, _, name = policy.name.partition(":")
    return Key("queue", policy.vhost, name), owner


def find_queue_policies(objects: Definitions) -> Iterator[tuple[Key, Key, str]]:
    """Yield each policy that a release gave to one queue, with that queue and the owner."""
    for key, policy in of_kind(objects, "policy"):
        queue, owner = split_queue_policy(key)
        # The name isn't enough: an entry in the value `policies` may be named like a queue.
        is_for_one_type = policy["apply-to"] in APPLY_TO.values()
        is_for_the_queue = policy["pattern"] == f"^{escape(queue.name)}$"
        if is_for_one_type and is_for_the_queue and OWNER_NAME.fullmatch(owner):
            yield key, queue, owner


def find_claimants(objects: Definitions, rank: str = HOLDER) -> dict[Key, list[str]]:
    """Return the owners that claim each queue.

    If two releases claimed a queue at once, the first in its list wins. The queue's creator sorts
    first and the rest by name, so every release picks the same winner.
    """
    claimants = defaultdict(list)
    for key, binding in of_kind(objects, "binding"):
        if is_claim(binding) and binding["routing_key"] == rank:
            queue = Key("queue", key.vhost, binding["destination"])
            claimants[queue].append(binding["source"].removeprefix(OWNER_PREFIX))

    for queue, names in claimants.items():
        creator = creator_of(objects.get(queue, {}))
        names.sort(key=lambda name: (name != creator, name))
    return dict(claimants)


def creator_of(queue: Body) -> str:
    """Return the owner that declared a queue, or "" if no release did."""
    creator = queue.get("arguments", {}).get(DECLARED_BY)
    return creator if isinstance(creator, str) else ""


def find_queue_owners(objects: Definitions) -> dict[Key, str]:
    """Return the owner of each queue, or "" if it was declared by hand or by a client."""
    creators = {key: creator_of(queue) for key, queue in of_kind(objects, "queue")}
    # The policy still names the owner after the claim is dropped, or after somebody has deleted the
    # queue and declared it again.
    by_policy = {queue: owner for _, queue, owner in sorted(find_queue_policies(objects))}
    holders = {queue: names[0] for queue, names in find_claimants(objects).items()}
    marked = creators | by_policy | holders

    owners = {}
    for queue in creators:
        # A delay queue has no claim, so it goes with the queue that it serves.
        served = queue._replace(name=delay_target(queue.name))
        owners[queue] = holders.get(queue) or marked.get(served) or marked[queue]
    return owners


def find_owned(objects: Definitions, owner: str) -> dict[Key, str]:
    """Return an owner's objects, each with its role. Only users and permissions have one."""
    queue_owners = find_queue_owners(objects)
    roles = {key.name: role_of(user, owner) for key, user in of_kind(objects, "user")}
    exchanges = of_kind(objects, "exchange")
    vhosts = {key.vhost for key, _ in exchanges if key.name == exchange_name(owner)}

    def is_owned(key: Key, body: Body) -> bool:
        if key.kind == "queue":
            return queue_owners[key] == owner
        if key.kind == "vhost":
            return key.name in vhosts
        return key.kind in ("binding", "policy") and unmark(key.kind, body, owner) != body

    owned = {key: "" for key, body in objects.items() if is_owned(key, body)}
    for key in objects:
        # Anyone who creates a virtual host by hand gets permissions there, and should keep them.
        is_access = key.kind == "user" or (key.kind == "permission" and key.vhost in vhosts)
        if is_access and roles.get(key.name):
            owned[key] = roles[key.name]
    return owned


def describe_owner(owner: str) -> str:
    """Name an owner for a message."""
    if owner == BROKER_OWNER:
        return "the release that runs the broker"
    namespace, _, name = owner.partition(".")
    return f"the release {name} in the namespace {namespace}"
