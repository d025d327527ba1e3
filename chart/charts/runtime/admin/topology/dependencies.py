"""Decides which changes must wait because another change failed or was postponed."""

from collections.abc import Iterator, Mapping

from admin.common.dead_letters import find_route
from admin.common.definitions import ACCESS_KINDS, OWNER, Body, Definitions, Key, matches
from admin.common.settings import RECONCILER_USER
from admin.topology import imports, marks
from admin.topology.objects import main_queue
from admin.topology.plan import Change


def find_blocker(
    change: Change, unapplied: Mapping[Key, Change], actual: Definitions
) -> Change | None:
    """Return the unapplied change that `change` must wait for, if any.

    Such a blocker creates an object that `change` refers to, protects a queue from `change`, or
    provides the replacement for what `change` removes.
    """
    for key in _references(change):
        if key in unapplied and unapplied[key].action == "create":
            return unapplied[key]

    for other in unapplied.values():
        if _would_displace(change, other):
            return other

    if change.action in ("create", "disown"):
        return None

    for other in unapplied.values():
        if other.action in ("create", "update") and _replaces(other, change, actual):
            return other
    return None


def lets_clients_in(change: Change) -> bool:
    """Return whether a change lets new clients in. Such a change must wait for the topology."""
    kind, _, name = change.key
    if kind == "import":
        return change.key == imports.USERS
    return change.action == "create" and kind in ACCESS_KINDS and name != RECONCILER_USER


def _references(change: Change) -> Iterator[Key]:
    """Yield the objects that must exist before a change is applied."""
    kind, vhost, name = change.key
    body = change.new
    if not body or change.action == "disown":
        return

    yield Key("vhost", "", vhost)
    if kind == "permission":
        yield Key("user", "", name)
    elif kind == "binding":
        yield Key("exchange", vhost, body["source"])
        destination = Key(body["destination_type"], vhost, body["destination"])
        yield destination
        if destination.kind == "queue":
            # Without its policy, a queue has no limit and drops what fails.
            yield marks.queue_policy(destination, body["arguments"][OWNER])
    elif kind == "policy":
        # A policy also marks its queue as ours, and needs no permission on that queue. So it must
        # wait for the claim, which the broker may have refused.
        queue, owner = marks.split_queue_policy(change.key)
        claim, _ = marks.claim(main_queue(queue), owner)
        yield claim

        definition = body["definition"]
        yield Key("exchange", vhost, str(definition.get("alternate-exchange")))
        exchange, key = find_route({}, definition) or ("", None)
        yield Key("exchange", vhost, str(exchange)) if exchange else Key("queue", vhost, str(key))
    elif change.key == imports.USERS:
        yield imports.TOPOLOGY


def _would_displace(change: Change, other: Change) -> bool:
    """Return whether `change` stores a policy that the one in `other` has yet to outrank."""
    is_stored = all(each.key.kind == "policy" and each.new for each in (change, other))
    if not is_stored or change.key.vhost != other.key.vhost:
        return False

    is_rising = not other.old or other.old["priority"] <= change.new["priority"]
    return bool(is_rising and other.new["priority"] > change.new["priority"])


def _replaces(other: Change, change: Change, actual: Definitions) -> bool:
    """Return whether `other` may provide the replacement for something that `change` removes."""
    kinds = (other.key.kind, change.key.kind)
    is_same_vhost = other.key.vhost == change.key.vhost

    if change.action == "update":
        return is_same_vhost and _switches_to(change, other)

    if kinds == ("binding", "binding"):
        ends = ("source", "destination")
        return is_same_vhost and any(other.new[end] == change.old[end] for end in ends)
    if kinds == ("policy", "policy"):
        return is_same_vhost and _policies_overlap(other.new, change.old, actual)
    if kinds == ("permission", "permission"):
        return other.key.name == change.key.name

    # Any new user could replace the deleted one: its key in `users` may have changed too.
    return other.key.kind in ACCESS_KINDS and change.key.kind == "user" and other.action == "create"


def _switches_to(update: Change, other: Change) -> bool:
    """Return whether `update` moves workers or dead letters to `other`'s queue or binding."""
    kinds = (update.key.kind, other.key.kind)
    if kinds == ("permission", "queue"):
        queue = other.key.name
        return matches(update.new["read"], queue) and not matches(update.old["read"], queue)
    if kinds == ("policy", "binding"):
        old = update.old["definition"].get("dead-letter-exchange")
        new = update.new["definition"].get("dead-letter-exchange")
        return bool(new != old and new == other.new["source"])
    return False


def _policies_overlap(new: Body, old: Body, actual: Definitions) -> bool:
    if new["pattern"] == old["pattern"]:
        return True
    if not new["definition"].keys() & old["definition"].keys():
        return False

    return any(
        matches(old["pattern"], key.name) and matches(new["pattern"], key.name)
        for key in actual
        if key.kind in ("queue", "exchange") and key.vhost == old["vhost"]
    )
