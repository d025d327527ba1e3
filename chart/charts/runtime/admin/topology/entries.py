"""Gives each of the release's queues a policy, and adds the keys of an entry of `policies` to it.

A queue obeys only one policy, so any other that won would take away its dead-letter route. That is
why the queues' policies have one fixed priority, above every entry's, and get a copy of its keys.
Only the entries on the broker are copied, because the broker has accepted those.
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from admin.common.dead_letters import ROUTE_KEYS, find_route
from admin.common.definitions import (
    APPLY_TO,
    Body,
    Definitions,
    Key,
    applies,
    escape,
    find_policy,
    of_kind,
    queue_type,
    try_match,
)
from admin.topology import marks
from admin.topology.actual import Actual
from admin.topology.desired import Desired
from admin.topology.objects import DELAY_SECONDS, NO_LIMIT, delay_target, policy_for_queue
from admin.topology.routes import Routes

FOR_DEAD_LETTERS = r"\.dead$"
"""Only an entry whose pattern ends like this reaches a queue that holds dead letters."""
LENGTHS = {"max-length", "max-length-bytes"}

Definition = dict[str, Any]


class QueuePolicies:
    """The policies of the release's queues and leftovers."""

    def __init__(self, wanted: Definitions, desired: Desired, actual: Actual) -> None:
        self._wanted = wanted
        self._desired = desired

        found = {**wanted, **actual.objects}  # A queue's type and arguments can't change.
        self.queues = {
            key: queue
            for key, queue in sorted(of_kind(found, "queue"))
            if (key in wanted or key in actual.owned) and queue_type(queue) in APPLY_TO
        }

        generated = {key for key, _, _ in marks.find_queue_policies(actual.objects)}
        generated = (generated - desired.entries) | set(filter(marks.only_protects, actual.objects))
        stored = sorted(of_kind(actual.objects, "policy"))
        others = {key: policy for key, policy in stored if key not in generated}
        entries = {key: policy for key, policy in others.items() if key in actual.owned}
        self.entries = _without_leaving(entries, desired)
        self.foreign = {key: policy for key, policy in others.items() if key not in entries}

        # Version 0.7.0 stored entries of any priority. Stay above such an entry until it is gone.
        above = (entry["priority"] + 1 for entry in entries.values())
        self._priority = max([desired.policy_priority, *above])

        exchanges = (exchange for _, exchange in of_kind(found, "exchange"))
        self._routes = Routes(exchanges, (binding for _, binding in of_kind(found, "binding")))
        self._listed = {group.main: group for group in desired.queue_groups}
        self._targets = self._find_all_targets(actual.objects)
        self._stated_targets = self._find_all_targets(wanted)
        self._stated_targets |= self._find_all_targets({key: found[key] for key in generated})

    def build(self) -> Iterator[tuple[Key, Body]]:
        """Yield the policies."""
        for queue, body in self.queues.items():
            key, type_ = marks.queue_policy(queue, self._desired.owner), queue_type(body)
            is_for_other_type = key in self._wanted and not applies(self._wanted[key], queue, type_)
            if self.is_delay_queue(queue) or is_for_other_type or key in self._desired.entries:
                continue

            definition = self.choose_definition(queue) or _placeholder(body)
            policy = policy_for_queue(queue, type_, definition, self._priority)
            yield key, {**policy, "name": key.name}

        yield from self._delay_policies()

    def choose_definition(self, queue: Key) -> Definition:
        """Return a queue's own settings, with the keys that it takes from a lower policy."""
        body, own = self.queues[queue], self._own_settings(queue) or {}
        source = self.find_source(queue)
        added = self._addable_keys(queue, source)

        is_aimed = self.is_for_dead_letters(source) and source == self.find_highest(queue)
        if self.holds_dead_letters(queue) and not is_aimed:
            added = self._protective_keys(queue, added)

        # A full dead-letter target that refused messages would hold up its sources.
        if self.is_stated_target(queue) or source in self.foreign:
            return added | own
        return _refuse_when_full(added | own, body)

    def find_highest(self, queue: Key) -> Key | None:
        """Return the policy that a queue would obey without its own. An entry wins a tie."""
        return find_policy(queue, self.queues[queue], self._lower_policies())

    def find_source(self, queue: Key) -> Key | None:
        """Return the policy whose keys a work queue gets: the highest entry above 0.

        A queue without settings may rely on any policy, such as an imported one with its route.
        """
        policies = self._lower_policies()
        if self._own_settings(queue) is not None:
            policies = {key: entry for key, entry in self.entries.items() if entry["priority"] > 0}

        matching = (key for key in policies if try_match(policies[key]["pattern"], queue.name))
        return find_policy(queue, self.queues[queue], {key: policies[key] for key in matching})

    def is_delay_queue(self, queue: Key) -> bool:
        """Return whether retries wait in a queue. The values may list a queue of such a name."""
        is_listed = queue in self._listed or self._own_settings(queue) is not None
        return bool(delay_target(queue.name)) and not is_listed

    def is_stated_target(self, queue: Key) -> bool:
        """Return whether a queue is named NAME.dead, or a release sends dead letters there."""
        return queue.name.endswith(".dead") or queue in self._stated_targets

    def holds_dead_letters(self, queue: Key) -> bool:
        """Return whether a queue is named NAME.dead, or a dead-letter route leads to it.

        A retry queue's route leads to a work queue, which passes its own dead letters on.
        """
        if not self.is_stated_target(queue):
            is_stream = queue_type(self.queues[queue]) == "stream"
            return queue in self._targets and not (is_stream or self._passes_on(queue))

        is_consumed = queue in self._listed and self._listed[queue].is_consumed
        return queue.name.endswith(".dead") or not (is_consumed and self._passes_on(queue))

    def is_for_dead_letters(self, policy: Key | None) -> bool:
        """Return whether a policy is an entry that may reach dead letters."""
        return policy in self.entries and self.entries[policy]["pattern"].endswith(FOR_DEAD_LETTERS)

    def _lower_policies(self) -> Definitions:
        limit = self._desired.policy_priority
        foreign = {key: each for key, each in self.foreign.items() if each["priority"] < limit}
        return self.entries | foreign

    def _own_settings(self, queue: Key) -> Definition | None:
        policy = self._wanted.get(marks.queue_policy(queue, self._desired.owner))
        return dict(policy["definition"]) if policy else None

    def _addable_keys(self, queue: Key, source: Key | None) -> Definition:
        """Return a policy's keys, without those that would lose messages or beat an argument."""
        body = self.queues[queue]
        definition = self._lower_policies()[source]["definition"] if source else {}

        excluded = {"expires", *(name.removeprefix("x-") for name in body["arguments"])}
        if find_route(body["arguments"], self._own_settings(queue) or {}):
            excluded.update(ROUTE_KEYS)
        # A quorum queue lacks this kind of overflow, and drops its oldest messages instead.
        if queue_type(body) == "quorum" and definition.get("overflow") == "reject-publish-dlx":
            excluded.add("overflow")
        return {name: value for name, value in definition.items() if name not in excluded}

    def _protective_keys(self, queue: Key, added: Definition) -> Definition:
        """Return the keys without which a queue would drop messages. NAME.dead has its own."""
        if queue.name.endswith(".dead"):
            return {}

        names = [*ROUTE_KEYS] if self._passes_on(queue) else []
        if added.get("delivery-limit") == NO_LIMIT:
            names.append("delivery-limit")
        return {name: added[name] for name in names if name in added}

    def _passes_on(self, queue: Key) -> bool:
        """Return whether the dead letters of a work queue would reach another queue."""
        own = self._own_settings(queue) or {}
        added = self._addable_keys(queue, self.find_source(queue))
        route = find_route(self.queues[queue]["arguments"], added | own)
        return bool(self._routes.find_targets(queue.vhost, route) - {queue.name})

    def _find_all_targets(self, objects: Definitions) -> set[Key]:
        """Return the queues that the routes in these policies and queues may reach."""
        routes = {
            (key.vhost, find_route(body.get("arguments", {}), body.get("definition", {})))
            for key, body in objects.items()
            if key.kind == "policy" or (key.kind == "queue" and not delay_target(key.name))
        }
        return {
            Key("queue", vhost, name)
            for vhost, route in routes
            for name in self._routes.find_targets(vhost, route)
        }

    def _delay_policies(self) -> Iterator[tuple[Key, Body]]:
        """Give a queue's delay queues one policy, because RabbitMQ is slow to store many."""
        groups = defaultdict(list)
        for queue in filter(self.is_delay_queue, self.queues):
            groups[marks.delay_policy(queue, self._desired.owner)].append(queue)

        for key, queues in groups.items():
            served = escape(delay_target(queues[0].name))
            found = {queue.name.rpartition(".")[2] for queue in queues}
            suffixes = "|".join(suffix for suffix in DELAY_SECONDS if suffix in found)
            definition = {"overflow": "reject-publish"}
            policy = policy_for_queue(queues[0], "quorum", definition, self._priority)
            yield key, {**policy, "name": key.name, "pattern": rf"^{served}\.delay\.({suffixes})$"}


def _without_leaving(stored: dict[Key, Body], desired: Desired) -> dict[Key, Body]:
    """Drop the entries that left the values, once the broker has those that may replace them."""
    for key in desired.entries:
        if not desired.objects[key].items() <= stored.get(key, {}).items():
            return stored
    return {key: entry for key, entry in stored.items() if key in desired.entries}


def _placeholder(queue: Body) -> Definition:
    """Return a harmless definition for a policy that only keeps others away: it can't be empty."""
    if queue_type(queue) == "stream":
        return {"queue-leader-locator": "client-local"}

    is_limited = any(f"x-{name}" in queue["arguments"] for name in LENGTHS)
    default = "drop-head" if is_limited else "reject-publish"
    return {"overflow": queue["arguments"].get("x-overflow", default)}


def _refuse_when_full(definition: Definition, queue: Body) -> Definition:
    """Keep a queue with a length limit from dropping its oldest messages, unless the user asks."""
    names = {*definition, *(name.removeprefix("x-") for name in queue["arguments"])}
    if names & LENGTHS and "overflow" not in names and queue_type(queue) != "stream":
        return definition | {"overflow": "reject-publish"}
    return definition
