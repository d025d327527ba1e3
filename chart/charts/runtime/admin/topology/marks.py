"""The marks by which a release knows its objects on a broker that others use too.

    binding    the argument x-owner: OWNER
    policy     the name OWNER:NAME, to which policies.py adds its limits on the broker
    user       the tag owner:OWNER:ROLE
    queue      a binding from the exchange owner:OWNER, which is its claim;
               without any claim, the argument x-declared-by: OWNER

Only an administrator can tag a user. The other marks prevent accidents, not attacks: anyone who can
forge one in a virtual host can also delete the object there.
"""

from __future__ import annotations

from collections import defaultdict

from admin.common.definitions import Body, Definitions, Key, key_of, of_kind

BROKER_OWNER = "chart"
"""The owner for the release that runs the broker. Any other is NAMESPACE.FULLNAME."""
PREFIX = "owner:"
OWNER = "x-owner"
DECLARED_BY = "x-declared-by"


def mark(kind: str, body: Body, owner: str) -> Body:
    """Return an object with the owner's mark. Other kinds than the above have none."""
    if kind == "binding":
        return {**body, "arguments": {**(body.get("arguments") or {}), OWNER: owner}}
    if kind == "queue":
        return {**body, "arguments": {**body["arguments"], DECLARED_BY: owner}}
    if kind == "policy":
        return {**body, "name": f"{owner}:{body['name']}"}
    if kind == "user":
        return {**body, "tags": [*body["tags"], f"{PREFIX}{owner}:{body['role']}"]}
    return body


def unmark(kind: str, body: Body, owner: str) -> Body:
    """Return an object without that owner's mark."""
    if kind == "policy":
        return {**body, "name": body["name"].removeprefix(f"{owner}:")}
    if kind == "user" and role_of(body, owner):
        return {**body, "tags": [tag for tag in _tags(body) if not tag.startswith(PREFIX)]}

    name = {"binding": OWNER, "queue": DECLARED_BY}.get(kind)
    arguments = dict(body.get("arguments") or {})
    if name and arguments.get(name) == owner:
        del arguments[name]
        return {**body, "arguments": arguments}
    return body


def role_of(user: Body, owner: str) -> str:
    """Return the role in a user's mark, or "" if it is not the owner's."""
    prefix = f"{PREFIX}{owner}:"
    return next((tag[len(prefix) :] for tag in _tags(user) if tag.startswith(prefix)), "")


def _tags(user: Body) -> list[str]:
    tags = user.get("tags") or []
    return tags.split(",") if isinstance(tags, str) else tags  # Old exports have a string.


def owner_exchange(vhost: str, owner: str) -> Body:
    """Describe the exchange that holds an owner's claims. An export omits internal ones."""
    fixed = {"type": "direct", "durable": True, "auto_delete": False, "internal": False}
    return {"name": f"{PREFIX}{owner}", "vhost": vhost, "arguments": {}, **fixed}


def claim(queue: Key, owner: str) -> tuple[Key, Body]:
    """Describe an owner's claim to a queue."""
    ends = {"source": f"{PREFIX}{owner}", "destination": queue.name, "destination_type": "queue"}
    body = mark("binding", {"vhost": queue.vhost, "routing_key": "claim", **ends}, owner)
    return key_of("binding", body), body


def is_claim(body: Body) -> bool:
    """Return whether an object is a claim."""
    is_to_queue = body.get("destination_type") == "queue"
    return is_to_queue and body["routing_key"] == "claim" and body["source"].startswith(PREFIX)


def queue_policy(queue: Key, owner: str) -> Key:
    """Return the key of the policy that an owner gives to one queue."""
    return Key("policy", queue.vhost, f"{owner}:{queue.name}")


def find_claimants(objects: Definitions) -> dict[Key, list[str]]:
    """Return who claims each queue. If two raced, the first is the one that both agree on."""
    claimants = defaultdict(list)
    for key, binding in of_kind(objects, "binding"):
        if is_claim(binding):
            queue = Key("queue", key.vhost, binding["destination"])
            claimants[queue].append(binding["source"].removeprefix(PREFIX))

    for queue, names in claimants.items():
        creator = creator_of(objects.get(queue, {}))
        names.sort(key=lambda name: (name != creator, name))
    return dict(claimants)


def creator_of(queue: Body) -> str:
    """Return the owner that declared a queue, or "" if no release did."""
    creator = queue.get("arguments", {}).get(DECLARED_BY)
    return creator if isinstance(creator, str) else ""


def find_owned(objects: Definitions, owner: str) -> dict[Key, str]:
    """Return an owner's objects, each with its role; that is empty for topology."""
    claimants = find_claimants(objects)
    roles = {key.name: role_of(user, owner) for key, user in of_kind(objects, "user")}
    vhosts = {key.vhost for key, _ in of_kind(objects, "exchange") if key.name == PREFIX + owner}

    def is_owned(key: Key, body: Body) -> bool:
        if key.kind == "queue":
            return claimants.get(key, [creator_of(body)])[0] == owner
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
