"""Merges the entries of the value `policies` into the policies of the release's queues.

A queue obeys only one policy, so an entry would take away its dead-letter route. Instead, the
queue's own policy outranks every entry that matches, and gets a copy of the winning entry's keys.

Only the entries on the broker are merged, because the broker has accepted those. So a new entry
takes three steps: the queues' policies rise above it, the entry is stored, and its keys are copied.

On a shared broker, entries also match the queues of other releases, which can't act before an entry
is stored. So such a queue gets a shield: a copy of its own policy, which takes the same steps.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import Any

from admin.common.definitions import (
    APPLY_TO,
    Body,
    Definitions,
    Key,
    applies,
    escape,
    is_usable,
    matches,
    of_kind,
    queue_type,
    try_match,
)
from admin.common.findings import REFUSED, Finding
from admin.topology.actual import Actual
from admin.topology.desired import Desired
from admin.topology.leftovers import placeholder
from admin.topology.marks import delay_policy, find_queue_owners, is_shield, queue_policy, shield
from admin.topology.objects import DELAY_SECONDS, delay_target, policy_for_queue
from admin.topology.routes import Routes

EXCHANGE, ROUTING_KEY = "dead-letter-exchange", "dead-letter-routing-key"
LENGTHS = {"max-length", "max-length-bytes"}
RETENTION = {*LENGTHS, "message-ttl", "max-age", "overflow"}
"""The keys with which an entry takes messages out of a queue."""
DEFAULT_DELIVERY_LIMIT = 20

Definition = dict[str, Any]


class Entries:
    """The entries on the broker, and what they mean for the releases' queues and leftovers."""

    def __init__(self, wanted: Definitions, desired: Desired, actual: Actual) -> None:
        self._wanted = wanted
        self._desired = desired
        self._actual = actual.objects

        ours = {key for key in (*wanted, *actual.owned) if key.kind == "queue"}
        owners = find_queue_owners(actual.objects) | dict.fromkeys(ours, desired.owner)
        self._owners = {queue: owner for queue, owner in owners.items() if owner}

        own = {queue_policy(queue, desired.owner) for queue in self._owners} - desired.entries
        own |= {delay_policy(queue, desired.owner) for queue in self._owners}
        own |= set(filter(is_shield, actual.owned))
        policies = dict(sorted(of_kind(actual.objects, "policy")))
        self._stored = [policies[key] for key in policies if key in actual.owned and key not in own]
        known = {*actual.owned, *(queue_policy(*each) for each in self._owners.items())}
        self._foreign = [policies[key] for key in policies if key not in known]
        self._entries = self._stored + [desired.objects[key] for key in desired.entries]

        # A queue's type and arguments can't change, so those on the broker count.
        found = {**wanted, **actual.objects}
        concerned = self._owners if self._entries else ours
        self._queues = {
            key: queue
            for key, queue in of_kind(found, "queue")
            if key in concerned and queue_type(queue) in APPLY_TO
        }
        self._main_queues = {group.main for group in desired.queue_groups}
        exchanges = (exchange for _, exchange in of_kind(found, "exchange"))
        self._routes = Routes(exchanges, (binding for _, binding in of_kind(found, "binding")))

    def queue_policies(self) -> Iterator[tuple[Key, Body]]:
        """Yield the policies of the queues that need one."""
        sources = self._find_sources()
        clients = self._find_clients_sources() if self._entries else {}
        delay_policies: dict[Key, Body] = {}

        for queue, body in self._queues.items():
            key, type_ = queue_policy(queue, self._desired.owner), queue_type(body)
            key = key if self._is_ours(queue) else shield(queue)
            own = self._wanted.get(key, {})
            if key in self._desired.entries or (own and not applies(own, queue, type_)):
                continue

            definition = self._choose_definition(queue, sources[queue], clients.get(queue, set()))
            usable = (entry for entry in self._entries if is_usable(entry, queue, type_))
            above = [entry["priority"] + 1 for entry in usable]
            is_needed = self._needs_shield(queue, above) if is_shield(key) else definition or above
            if not is_needed or (not own and self._obeys_foreign_policy(queue, above)):
                continue

            priority = self._choose_priority(queue, own, above)
            policy = policy_for_queue(queue, type_, definition or placeholder(body), priority)
            if definition or not self._is_delay_queue(queue):
                yield key, {**policy, "name": key.name}
            else:
                delay_policies[queue] = policy

        yield from _group_delay_policies(delay_policies, self._desired.owner).items()

    def findings(self) -> Iterator[Finding]:
        """Refuse each entry that might apply to a queue, but whose pattern Python can't read."""
        for entry in self._stored:
            key = Key("policy", entry["vhost"], entry["name"])
            queues = (queue for queue in self._queues if self._may_merge(entry, queue))
            if any(try_match(entry["pattern"], queue.name) is None for queue in queues):
                message = "the chart can't tell whether its pattern matches the chart's queues"
                step = "Write a pattern that Python can read too, such as [0-9] for [[:digit:]]."
                yield Finding("error", REFUSED, str(key), message, step)

    def _is_ours(self, queue: Key) -> bool:
        return self._owners[queue] == self._desired.owner

    def _own_settings(self, queue: Key) -> Definition:
        policies = self._wanted if self._is_ours(queue) else self._actual
        policy = policies.get(queue_policy(queue, self._owners[queue]), {})
        return dict(policy.get("definition", {}))

    def _choose_definition(self, queue: Key, sources: set[str], clients: set[str]) -> Definition:
        """Return a queue's settings. `sources` and the `clients`' queues dead-letter to it."""
        # A client's retry queue dead-letters to a work queue, which should keep its limits. So a
        # client's queue counts as a source only if what the limits drop would be lost.
        definition = self._merge(queue, sources)
        if clients and self._find_targets(queue, definition) <= {queue}:
            definition = self._merge(queue, sources | clients)

        # A full dead-letter target that refused messages would hold up its sources.
        return definition if sources else _refuse_when_full(definition, self._queues[queue])

    def _choose_priority(self, queue: Key, own: Body, above: list[float]) -> float:
        """Return the priority for a queue's policy. `above` has one to outrank each entry."""
        # Stay between the entries and a foreign policy just above them, without a tie.
        is_outranked = self._obeys_foreign_policy(queue, above)
        if is_outranked and not self._obeys_foreign_policy(queue, [each + 1 for each in above]):
            above = [each - 0.5 for each in above]

        lowest: float = own.get("priority", self._desired.policy_priority)
        return max([lowest, *above])

    def _needs_shield(self, queue: Key, above: list[float]) -> bool:
        """Return whether another release's queue has no policy that outranks the entries."""
        own = self._actual.get(queue_policy(queue, self._owners[queue]))
        return any(not own or own["priority"] < priority for priority in above)

    def _obeys_foreign_policy(self, queue: Key, above: list[float]) -> bool:
        """Return whether somebody else's policy already keeps the entries away from a queue."""
        type_ = queue_type(self._queues[queue])
        higher = (each for each in self._foreign if all(each["priority"] >= it for it in above))
        return any(is_usable(policy, queue, type_) for policy in higher)

    def _is_delay_queue(self, queue: Key) -> bool:
        return bool(delay_target(queue.name)) and queue not in self._main_queues

    def _may_merge(self, entry: Body, queue: Key) -> bool:
        if self._is_delay_queue(queue):
            return False
        if not (self._is_ours(queue) or self._needs_shield(queue, [entry["priority"] + 1])):
            return False

        # A leftover whose policy loses its limits must not get those of a lower entry instead.
        policy = queue_policy(queue, self._desired.owner)
        is_leaving = queue not in self._wanted and policy in self._actual
        is_high_enough = entry["priority"] > 0 or not (self._own_settings(queue) or is_leaving)
        return is_high_enough and is_usable(entry, queue, queue_type(self._queues[queue]))

    def _merge(self, queue: Key, sources: set[str]) -> Definition:
        """Return a queue's settings with those of the entry that RabbitMQ would choose.

        `sources` are the queues that dead-letter to it.
        """
        own = self._own_settings(queue)
        usable = (entry for entry in self._stored if self._may_merge(entry, queue))
        matching = [entry for entry in usable if try_match(entry["pattern"], queue.name)]
        if not matching:
            return own

        entry = max(matching, key=lambda entry: entry["priority"])
        added = _harmless_keys(entry, own, queue_type(self._queues[queue]), sources)
        merged = own | added
        if merged.get(EXCHANGE) != own.get(EXCHANGE) and ROUTING_KEY not in added:
            merged.pop(ROUTING_KEY, None)

        targets = self._find_targets(queue, merged)
        if (EXCHANGE in own and targets <= {queue}) or (sources and targets == {queue}):
            # The entry's route reaches no other queue, so it would lose dead letters, or loop.
            merged = own | _without(added, {EXCHANGE, ROUTING_KEY})
        return merged

    def _find_sources(self) -> Mapping[Key, set[str]]:
        """Return the names of the queues that dead-letter to each queue."""
        sources = defaultdict(set)
        for queue in self._queues:
            # Workers publish to NAME.dead, even if NAME is a client's queue, or has another route.
            if queue.name.endswith(".dead"):
                sources[queue].add(queue.name.removesuffix(".dead"))
            if not self._is_delay_queue(queue):
                for target in self._find_targets(queue, self._merge(queue, set())) - {queue}:
                    sources[target].add(queue.name)

        # A client's queue obeys an entry as it is.
        for entry in (each for each in self._stored if EXCHANGE in each["definition"]):
            for queue, body in of_kind(self._actual, "queue"):
                if queue not in self._queues and is_usable(entry, queue, queue_type(body)):
                    for target in self._find_targets(queue, entry["definition"]):
                        sources[target].add(queue.name)
        return sources

    def _find_clients_sources(self) -> Mapping[Key, set[str]]:
        """Return the names of the clients' queues whose arguments dead-letter to each queue."""
        sources = defaultdict(set)
        for queue, _ in of_kind(self._actual, "queue"):
            if queue not in self._queues and not self._is_delay_queue(queue):
                for target in self._find_targets(queue, {}):
                    sources[target].add(queue.name)
        return sources

    def _find_targets(self, queue: Key, definition: Definition) -> set[Key]:
        """Return the queues that may get a queue's dead letters under a policy."""
        arguments = (self._queues.get(queue) or self._actual[queue])["arguments"]
        exchange = arguments.get(f"x-{EXCHANGE}", definition.get(EXCHANGE))
        key = arguments.get(f"x-{ROUTING_KEY}", definition.get(ROUTING_KEY))
        if exchange == "":
            target = queue._replace(name=key)
            return {target} if target in self._queues or target in self._actual else set()

        names = self._routes.find_queues(queue.vhost, exchange, key) if exchange else set()
        return {queue._replace(name=name) for name in names}


def _group_delay_policies(policies: Mapping[Key, Body], owner: str) -> dict[Key, Body]:
    """Give a queue's four delay queues one policy, because RabbitMQ is slow to store many."""
    shared: dict[Key, Body] = {}
    for queue, policy in policies.items():
        key = delay_policy(queue, owner)
        if policy["priority"] >= shared.get(key, policy)["priority"]:
            shared[key] = {**policy, "name": key.name, "pattern": _delay_pattern(queue)}
    return shared


def _delay_pattern(queue: Key) -> str:
    """Return a pattern for a delay queue and the three others of its queue."""
    return rf"^{escape(delay_target(queue.name))}\.delay\.({'|'.join(DELAY_SECONDS)})$"


def _harmless_keys(entry: Body, own: Definition, type_: str, sources: set[str]) -> Definition:
    """Return an entry's definition without the keys that would lose a queue's messages."""
    definition = entry["definition"]
    harmful = {"expires"}

    # A quorum queue lacks this kind of overflow, and drops its oldest messages instead.
    if type_ == "quorum" and definition.get("overflow") == "reject-publish-dlx":
        harmful.add("overflow")
    # Looking at a dead letter counts as a delivery, so an entry may only raise that limit.
    limit = definition.get("delivery-limit", 0)
    is_higher = limit < 0 or limit > own.get("delivery-limit", DEFAULT_DELIVERY_LIMIT) >= 0
    if sources and not is_higher:
        harmful.add("delivery-limit")
    # Only an entry that is aimed at the dead letters, and not at their source, may drop them.
    if any(matches(entry["pattern"], source) for source in sources):
        harmful |= RETENTION
    return _without(definition, harmful)


def _refuse_when_full(definition: Definition, queue: Body) -> Definition:
    """Keep a queue with a length limit from dropping its oldest messages, unless the user asks."""
    names = {*definition, *(name.removeprefix("x-") for name in queue["arguments"])}
    if names & LENGTHS and "overflow" not in names and queue_type(queue) != "stream":
        return definition | {"overflow": "reject-publish"}
    return definition


def _without(definition: Body, names: set[str]) -> Definition:
    return {name: value for name, value in definition.items() if name not in names}
