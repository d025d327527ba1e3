"""Decides which queues a release may change, on a broker where others have queues too.

A release claims each queue that it consumes or configures (marks.py), and is then its holder until
the queue leaves its values. A claim is never taken away. Another release can become the successor:
it adds its bindings at once, and takes over when the holder drops the claim. So a queue can move
between releases, and back, without missing a message.

A queue is "foreign" if another release owns it, or if it was declared by hand or by a client.
"""

from dataclasses import dataclass, field
from typing import NamedTuple

from admin.common.definitions import (
    OWNER,
    UNBIND,
    Body,
    Key,
    destination_of,
    escape,
    find_policy,
    of_kind,
    queue_type,
)
from admin.common.findings import CLASSIC_QUEUE, FOREIGN, REFUSED, RETIRE, Finding
from admin.topology import marks
from admin.topology.actual import Actual
from admin.topology.desired import Desired
from admin.topology.objects import QueueGroup, delay_target, main_queue
from admin.topology.unrouted import find_dead_letter_exchange, find_users


class KeptBinding(NamedTuple):
    """A binding that left the values, but still routes messages."""

    source: str
    destination: Key
    value: str | None
    """The path of the value that can unbind it, unless that value binds in another virtual host."""


@dataclass
class OwnedState:
    """The part of the desired state that is this release's to apply."""

    objects: dict[Key, Body]
    superseded: list[Key] = field(default_factory=list)
    """The policies that an earlier owner made for a queue that is now this release's."""
    unrouted: list[Key] = field(default_factory=list)
    """The release's dead-letter exchanges that nothing uses, and that would mislead its workers."""
    unstated: dict[Key, KeptBinding] = field(default_factory=dict)
    """The release's bindings that left the values, but that no value replaces."""
    consumed: list[Key] = field(default_factory=list)
    """The queues of the release's consumers, owned or not."""
    needed_by_others: set[Key] = field(default_factory=set)
    """Owned queues that another release needs, and that therefore aren't reported as leftovers."""
    conflicts: dict[Key, Finding] = field(default_factory=dict)
    """Why the values can't be applied. A conflict blocks the changes in its virtual host."""
    notices: list[Finding] = field(default_factory=list)


def resolve_ownership(desired: Desired, actual: Actual) -> OwnedState:
    """Return the desired objects with this release's claims, and without what others own."""
    return _OwnershipResolver(desired, actual).resolve()


class _OwnershipResolver:
    def __init__(self, desired: Desired, actual: Actual) -> None:
        self._desired = desired
        self._actual = actual
        self._owner = desired.owner
        self._owners = marks.find_queue_owners(actual.objects)
        self._claimants = marks.find_claimants(actual.objects)
        self._successors = marks.find_claimants(actual.objects, marks.SUCCESSOR)
        bindings = of_kind(desired.objects, "binding")
        self._wanted_routes = {marks.route_of(binding) for _, binding in bindings}
        self._state = OwnedState(dict(desired.objects))
        self._own_queues: set[Key] = set()
        self._not_to_bind: set[Key] = set()

    def resolve(self) -> OwnedState:
        for group in self._desired.queue_groups:
            self._resolve_group(group)

        self._drop_unwanted_bindings()
        self._keep_unstated_bindings()
        self._supersede_policies()
        self._find_queues_that_others_need()
        self._report_foreign_bindings()
        self._check_exchanges()
        self._check_entries()
        return self._state

    def _resolve_group(self, group: QueueGroup) -> None:
        if group.is_consumed:
            self._state.consumed += group.queues

        if self._can_take(group.main, group):
            self._take(group)
        elif self._may_become_successor(group):
            self._become_successor(group)
        else:
            self._use_as_it_is(group)

    def _can_take(self, queue: Key, group: QueueGroup) -> bool:
        if not self._is_foreign(queue):
            return True
        if self._is_claimed(queue):
            return False
        if self._owners[queue]:
            return group.wants_claim
        return bool(group.adopt)

    def _may_become_successor(self, group: QueueGroup) -> bool:
        """Return whether this release may wait for a queue that another release has claimed.

        That takes `adopt: true`, unless this release declared one of the group's queues. The
        exception lets a rollback, whose old values have no `adopt`, get a moved queue back.
        """
        if not (group.wants_claim and self._is_claimed(group.main)):
            return False
        return group.adopt or self._owner in map(self._creator, group.queues)

    def _is_foreign(self, queue: Key) -> bool:
        return queue in self._actual.objects and queue not in self._actual.owned

    def _is_claimed(self, queue: Key) -> bool:
        """Return whether a queue's owner claims it, or claims the main queue of its group."""
        claimants = self._claimants.get(queue) or self._claimants.get(main_queue(queue), [])
        return self._owners[queue] in claimants[:1]

    def _creator(self, queue: Key) -> str:
        return marks.creator_of(self._actual.objects.get(queue, {}))

    def _take(self, group: QueueGroup) -> None:
        if group.wants_claim:
            self._state.objects.update([marks.claim(group.main, self._owner)])

        for queue in group.queues:
            comes_with_main = group.main in self._actual.owned and queue not in self._claimants
            if comes_with_main or self._can_take(queue, group):
                self._own_queues.add(queue)
            else:
                self._skip_queue(queue)
                self._refuse_foreign(queue, group)

            if group.adopt:
                self._supersede_manual_policy(queue, group)

    def _become_successor(self, group: QueueGroup) -> None:
        """Wait for the holder. Until then, add only our bindings and the group's missing queues."""
        self._state.objects.update([marks.claim(group.main, self._owner, marks.SUCCESSOR)])
        for queue in filter(self._is_foreign, group.queues):
            self._skip_settings(queue)

        message = f"{self._ownership(group.main)}, whose settings apply until it drops the queue"
        exchange = marks.exchange_name(self._owners[group.main])
        step = (
            "Remove the queue from that release's values. "
            f"If the release is gone, delete the exchange {exchange} in the management UI."
        )
        self._state.notices.append(Finding("warning", FOREIGN, str(group.main), message, step))

    def _use_as_it_is(self, group: QueueGroup) -> None:
        """Leave a foreign queue unchanged, and report a conflict or a warning where needed."""
        main = group.main
        # A client's queue may have no dead-letter route, so warn even if we only publish to it.
        is_unprotected = not self._owners[main] and group.adopt is None
        if group.wants_claim and (self._is_claimed(main) or group.is_configured):
            self._refuse_foreign(main, group)
        elif group.wants_claim or group.is_configured or is_unprotected:
            self._state.notices.append(self._unchanged_warning(main))

        # Our consumers need somewhere to put retries and dead letters, even for a foreign queue.
        for queue in group.queues:
            if group.is_consumed and not self._is_foreign(queue):
                self._own_queues.add(queue)
            else:
                self._skip_queue(queue)

        if is_unprotected and group.delay_queues and main not in self._state.conflicts:
            self._withhold_dead_letter_exchange(group)

    def _withhold_dead_letter_exchange(self, group: QueueGroup) -> None:
        """Keep the workers from rejecting messages that the broker would drop (unrouted.py)."""
        main, wanted, found = group.main, self._desired.objects, self._actual.objects
        name = find_dead_letter_exchange(main, wanted)
        if name is None or name == find_dead_letter_exchange(main, found):
            return

        exchange = Key("exchange", main.vhost, name)
        users = find_users(exchange, wanted) - {marks.queue_policy(main, self._owner)}
        own = {key for key in users if wanted[key].get("destination") == name}
        is_shared = users != own or (exchange in found and find_users(exchange, found) != own)
        if is_shared or name != f"{main.name}.dead":
            message = f"{self._ownership(main)}, and lacks the dead-letter route in the values"
            adopt = f"queues.{main.name}.adopt"
            step = f"Set {adopt}: true to take it over, or false to use it as it is."
            self._refuse(main, message, step)
            return

        for key in (exchange, *own):
            self._state.objects.pop(key, None)
        if exchange in found:
            self._state.unrouted.append(exchange)

    def _skip_settings(self, queue: Key) -> None:
        """Neither declare a queue nor give it a policy."""
        self._state.objects.pop(queue, None)
        self._state.objects.pop(marks.queue_policy(queue, self._owner), None)

    def _skip_queue(self, queue: Key) -> None:
        """Leave a queue alone: no declaration, policy, binding or dead-letter exchange."""
        self._skip_settings(queue)
        self._not_to_bind.add(queue)
        if queue.name.endswith(".dead"):
            self._state.objects.pop(queue._replace(kind="exchange"), None)

    def _drop_unwanted_bindings(self) -> None:
        """Drop new bindings to skipped queues, and duplicates on plugin (x-*) exchanges."""
        objects = self._actual.objects
        routes = {marks.route_of(binding) for _, binding in of_kind(objects, "binding")}

        for key, binding in of_kind(self._desired.objects, "binding"):
            source = objects.get(Key("exchange", key.vhost, binding["source"]), {})
            # A consistent-hash exchange stops routing to a queue as soon as either of two equal
            # bindings is deleted.
            is_duplicate = marks.route_of(binding) in routes
            is_harmful_duplicate = is_duplicate and source.get("type", "").startswith("x-")
            is_unwanted = is_harmful_duplicate or destination_of(binding) in self._not_to_bind
            if is_unwanted and key not in objects:
                del self._state.objects[key]

    def _keep_unstated_bindings(self) -> None:
        """Keep the bindings whose value is absent, because that is how a forgotten file looks."""
        found = of_kind(self._actual.objects, "binding")
        own = {key: binding for key, binding in found if key in self._actual.owned}

        # A rollback's mark stays until its binding is gone, see common/unbinding.py.
        for key in [key for key, binding in own.items() if UNBIND in binding["arguments"]]:
            mark = own.pop(key)
            if own.pop(key._replace(name=mark["arguments"][UNBIND]), None):
                self._state.objects[key] = mark

        # If another value takes over one of a list's routing keys, that value replaces the whole
        # list. This is how an app's bindings get from `queues` to `appBindings`, and back.
        wanted = dict(of_kind(self._desired.objects, "binding"))
        new_routes = {marks.route_of(binding) for key, binding in wanted.items() if key not in own}
        moved_lists = {
            _list_of(each) for each in own.values() if marks.route_of(each) in new_routes
        }

        # A file with the `vhost` may be forgotten too, so bindings replace only those beside them.
        vhosts = {
            (marks.stating_value(binding), binding["destination"]): key.vhost
            for key, binding in wanted.items()
        }

        for key, binding in own.items():
            value = marks.stating_value(binding)
            is_here = vhosts.get((value, binding["destination"]), key.vhost) == key.vhost
            is_stated = is_here and value in self._desired.stated_bindings
            is_duplicate = marks.route_of(binding) in self._wanted_routes
            if is_stated or is_duplicate or _list_of(binding) in moved_lists:
                continue

            is_obsolete = marks.is_claim(binding) or self._is_unused_dead_letter_route(binding)
            destination = destination_of(binding)
            if not (is_obsolete or self._has_moved(destination)):
                kept = KeptBinding(binding["source"], destination, value if is_here else None)
                self._state.unstated[key] = kept

    def _is_unused_dead_letter_route(self, binding: Body) -> bool:
        """Return whether a binding leads from NAME.dead to NAME.dead, which nothing routes to."""
        exchange = Key("exchange", binding["vhost"], binding["source"])
        if exchange.name != binding["destination"] or not exchange.name.endswith(".dead"):
            return False

        foreign = find_users(exchange, self._actual.objects) - self._actual.owned.keys()
        users = foreign | find_users(exchange, self._state.objects)
        return all(user.kind == "binding" for user in users)

    def _has_moved(self, queue: Key) -> bool:
        """Return whether another release has taken over a queue, or is about to."""
        own_claim, _ = marks.claim(queue, self._owner, marks.SUCCESSOR)
        if queue.kind != "queue" or queue in self._own_queues or own_claim in self._state.objects:
            return False

        has_other_owner = self._owners.get(queue, "") not in ("", self._owner)
        return has_other_owner or bool(self._successors_of(queue))

    def _supersede_policies(self) -> None:
        for key, queue, owner in marks.find_queue_policies(self._actual.objects):
            if queue in self._own_queues and owner != self._owner:
                self._state.superseded.append(key)

    def _supersede_manual_policy(self, queue: Key, group: QueueGroup) -> None:
        """Mark an adopted queue's manually created policy for deletion.

        Do this only in the pass that creates our policy: `adopt: true` can stay in the values, and
        a policy that an operator adds later must be kept.
        """
        is_delay_queue = queue in group.delay_queues
        own = (marks.delay_policy if is_delay_queue else marks.queue_policy)(queue, self._owner)
        manual = self._actual.objects.get(queue._replace(kind="policy"), {})
        if own in self._actual.objects or manual.get("pattern") != f"^{escape(queue.name)}$":
            return

        # A queue without settings keeps the keys of a lower policy.
        is_lower = manual["priority"] < self._desired.policy_priority
        if is_delay_queue or own in self._state.objects or not is_lower:
            self._state.superseded.append(queue._replace(kind="policy"))

    def _find_queues_that_others_need(self) -> None:
        """Find the owned queues that aren't leftovers, even if our values don't list them.

        These are queues that a successor is about to take over, and delay queues that another
        release declared because it consumes one of our queues.
        """
        for queue in self._owners.keys() & self._actual.owned.keys():
            is_their_delay_queue = delay_target(queue.name) and self._creator(queue) != self._owner
            is_in_use = is_their_delay_queue and main_queue(queue) in self._own_queues
            if is_in_use or self._successors_of(queue):
                self._state.needed_by_others.add(queue)

    def _successors_of(self, queue: Key) -> list[str]:
        return self._successors.get(queue) or self._successors.get(main_queue(queue), [])

    def _report_foreign_bindings(self) -> None:
        """Warn about other releases' bindings to our queues, unless our values have them too.

        The queue's earlier owner may have been uninstalled, which leaves its bindings behind.
        """
        for key, binding in of_kind(self._actual.objects, "binding"):
            queue = destination_of(binding)
            if (
                queue not in self._own_queues
                or key in self._actual.owned
                or marks.is_claim(binding)
            ):
                continue

            owner = (binding.get("arguments") or {}).get(OWNER)
            if not isinstance(owner, str) or owner in self._successors_of(queue):
                continue

            if marks.route_of(binding) not in self._wanted_routes:
                message = f"it is not in the values, and belongs to {marks.describe_owner(owner)}"
                step = "If that release is gone, delete the binding in the management UI."
                self._state.notices.append(Finding("warning", FOREIGN, str(key), message, step))

    def _check_exchanges(self) -> None:
        for key, exchange in of_kind(self._state.objects, "exchange"):
            found = self._actual.objects.get(key, exchange)["type"]
            if found != exchange["type"]:
                message = f"its type is {found} and can't change; the values say {exchange['type']}"
                step = "Use its type, or a new name. Others may publish to it, so don't delete it."
                self._refuse(key, message, step)

    def _check_entries(self) -> None:
        """Refuse an entry of `policies` that another release's queue would obey.

        Before 0.8.0, a release's policies had a low priority, and shields protected its queues.
        """
        objects, priority = self._actual.objects, self._desired.policy_priority
        entries = {key: self._desired.objects[key] for key in self._desired.entries}
        policies = marks.find_queue_policies(objects)
        low_owners = {owner for key, _, owner in policies if objects[key]["priority"] < priority}

        for queue, owner in self._owners.items():
            is_exposed = owner in low_owners or marks.shield(queue) in objects
            if not is_exposed or owner in ("", self._owner) or queue in self._own_queues:
                continue

            own = (marks.queue_policy(queue, owner), marks.delay_policy(queue, owner))
            candidates = entries | {key: objects[key] for key in own if key in objects}
            if (entry := find_policy(queue, objects[queue], candidates)) in entries:
                message = f"{self._ownership(queue)}, and could lose messages to the {entry}"
                step = (
                    "Upgrade that release first, and remove its policyPriority. "
                    f"If the release is gone, delete its queues as in {RETIRE}."
                )
                self._refuse(queue, message, step)

    def _refuse(self, key: Key, message: str, step: str) -> None:
        self._state.conflicts[key] = Finding("error", REFUSED, str(key), message, step)

    def _refuse_foreign(self, queue: Key, group: QueueGroup) -> None:
        adopt = f"queues.{group.main.name}.adopt"
        if queue == group.main:
            step = f"Rename it, or set {adopt}: true to take it over, or false to use it as it is."
        elif self._is_claimed(queue):
            step = f"Rename {group.main.name}, or remove this one from that release's values."
        else:
            step = f"Rename {group.main.name}, or set {adopt}: true to take this one over."
        self._refuse(queue, self._ownership(queue), step)

    def _unchanged_warning(self, queue: Key) -> Finding:
        ownership = self._ownership(queue)
        message = f"{ownership}, so it gets no limit, binding or dead-letter route here"
        step = f"To take it over, set queues.{queue.name}.adopt: true"
        if queue_type(self._actual.objects[queue]) != "classic":
            return Finding("warning", FOREIGN, str(queue), message, f"{step}.")

        message += ". As a classic queue, it also has no replicas and no delivery limit"
        step += ", and its type: classic. To get replicas too, replace it."
        return Finding("warning", FOREIGN, str(queue), message, step, CLASSIC_QUEUE)

    def _ownership(self, queue: Key) -> str:
        """Say who owns a foreign queue, for a message."""
        owner = self._owners[queue]
        if not owner:
            return "it was declared by hand or by a client"
        return f"it belongs to {marks.describe_owner(owner)}"


def _list_of(binding: Body) -> tuple[str, Key, str]:
    """Identify the list of routing keys that a binding comes from. Helm never merges two lists."""
    return marks.stating_value(binding), destination_of(binding), binding["source"]
