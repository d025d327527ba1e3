"""Which queues a release may change, on a broker where others have queues too.

A release claims the queues that it consumes or describes, until they leave its values. Nobody is
evicted: a successor adds its bindings at once, and takes over when the holder lets go. So a queue
moves, and moves back, without missing a message.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from admin.common.definitions import Body, Key, applies, escape, key_of, of_kind, queue_type
from admin.common.findings import CLASSIC_QUEUE, EDITED, FOREIGN, REFUSED, Finding
from admin.topology import marks
from admin.topology.actual import Actual
from admin.topology.desired import Desired
from admin.topology.objects import Family, application_queue, delayed_queue
from admin.topology.overrides import LOST_ROUTE, loses_dead_letters


@dataclass
class Share:
    """The part of the desired state that is this release's to apply."""

    objects: dict[Key, Body]
    superseded: list[Key] = field(default_factory=list)
    """The policies that an earlier owner made for a queue that is now this release's."""
    consumed: list[Key] = field(default_factory=list)
    """The queues of its consumers, owned or not."""
    needed_by_others: set[Key] = field(default_factory=set)
    """Its queues that are no leftovers, even if its own values lack them."""
    conflicts: dict[Key, Finding] = field(default_factory=dict)
    """While there is one, nothing changes in its virtual host."""
    notices: list[Finding] = field(default_factory=list)


def find_share(desired: Desired, actual: Actual) -> Share:
    """Add the claims to the desired objects, and take out what concerns other releases' queues."""
    return _Division(desired, actual).divide()


class _Division:
    def __init__(self, desired: Desired, actual: Actual) -> None:
        self._desired = desired
        self._actual = actual
        self._owner = desired.owner
        self._owners = marks.find_queue_owners(actual.objects)
        self._claimants = marks.find_claimants(actual.objects)
        self._successors = marks.find_claimants(actual.objects, marks.SUCCESSOR)
        self._share = Share(dict(desired.objects))
        self._ours: set[Key] = set()
        self._not_to_bind: set[Key] = set()

    def divide(self) -> Share:
        for family in self._desired.families:
            self._divide_family(family)

        self._divide_bindings()
        self._supersede_policies()
        self._find_queues_that_others_need()
        self._report_foreign_bindings()
        self._check_exchanges()
        if self._owner != marks.BROKER_OWNER:
            self._check_priorities()
        return self._share

    def _divide_family(self, family: Family) -> None:
        if family.is_consumed:
            self._share.consumed += family.queues

        if self._can_take(family.head, family):
            self._take(family)
        elif self._may_wait_for(family):
            self._wait_for(family)
        else:
            self._use_as_it_is(family)

    def _can_take(self, queue: Key, family: Family) -> bool:
        if not self._is_foreign(queue):
            return True
        if self._is_held(queue):
            return False
        if self._owners[queue]:
            return family.claims
        return bool(family.adopt)

    def _may_wait_for(self, family: Family) -> bool:
        """Who declared one of the queues needs no `adopt`: its old revisions don't have that."""
        if not (family.claims and self._is_held(family.head)):
            return False
        return family.adopt or self._owner in map(self._creator, family.queues)

    def _is_foreign(self, queue: Key) -> bool:
        return queue in self._actual.objects and queue not in self._actual.owned

    def _is_held(self, queue: Key) -> bool:
        """Return whether its owner claims it. That covers the dead-letter and delay queues."""
        claimants = self._claimants.get(queue) or self._claimants.get(application_queue(queue), [])
        return self._owners[queue] in claimants[:1]

    def _creator(self, queue: Key) -> str:
        return marks.creator_of(self._actual.objects.get(queue, {}))

    def _take(self, family: Family) -> None:
        if family.claims:
            self._share.objects.update([marks.claim(family.head, self._owner)])

        for queue in family.queues:
            comes_with_head = family.head in self._actual.owned and queue not in self._claimants
            if comes_with_head or self._can_take(queue, family):
                self._ours.add(queue)
            else:
                self._leave_alone(queue)
                self._refuse_foreign(queue, family)

            if family.adopt:
                self._supersede_hand_made_policy(queue)

    def _wait_for(self, family: Family) -> None:
        """Add only the bindings, and whatever queue the holder doesn't have."""
        self._share.objects.update([marks.claim(family.head, self._owner, marks.SUCCESSOR)])
        for queue in filter(self._is_foreign, family.queues):
            self._leave_settings(queue)

        message = f"{self._belongs(family.head)}, whose settings apply until it drops the queue"
        exchange = marks.exchange_name(self._owners[family.head])
        step = (
            "Remove the queue from that release's values. "
            f"If the release is gone, delete the exchange {exchange} in the management UI."
        )
        self._share.notices.append(Finding("warning", FOREIGN, str(family.head), message, step))

    def _use_as_it_is(self, family: Family) -> None:
        head = family.head
        # Unlike another release's queue, one that a client declared may drop rejected messages.
        is_unprotected = not self._owners[head] and family.adopt is None
        if family.claims and (self._is_held(head) or family.is_described):
            self._refuse_foreign(head, family)
        elif family.claims or family.is_described or is_unprotected:
            self._share.notices.append(self._used_unchanged(head))

        # Our consumers need somewhere to put retries and dead letters, even for a foreign queue.
        for queue in family.queues:
            if family.is_consumed and not self._is_foreign(queue):
                self._ours.add(queue)
            else:
                self._leave_alone(queue)

    def _leave_settings(self, queue: Key) -> None:
        self._share.objects.pop(queue, None)
        self._share.objects.pop(marks.queue_policy(queue, self._owner), None)

    def _leave_alone(self, queue: Key) -> None:
        self._leave_settings(queue)
        self._not_to_bind.add(queue)
        if queue.name.endswith(".dead"):
            self._share.objects.pop(queue._replace(kind="exchange"), None)

    def _divide_bindings(self) -> None:
        """Add no binding to a queue that we leave alone, and no twin on a plugin's exchange."""
        objects = self._actual.objects
        routes = {self._as_ours(binding) for _, binding in of_kind(objects, "binding")}

        for key, binding in of_kind(self._desired.objects, "binding"):
            source = objects.get(Key("exchange", key.vhost, binding["source"]), {})
            # A consistent-hash exchange drops the queue with either of two equal bindings.
            is_harmful_twin = key in routes and source.get("type", "").startswith("x-")
            is_unwanted = is_harmful_twin or _destination(binding) in self._not_to_bind
            if is_unwanted and key not in objects:
                del self._share.objects[key]

    def _as_ours(self, binding: Body) -> Key:
        return key_of("binding", marks.mark("binding", binding, self._owner))

    def _supersede_policies(self) -> None:
        for key, queue, owner in marks.find_queue_policies(self._actual.objects):
            if queue in self._ours and owner != self._owner:
                self._share.superseded.append(key)

    def _supersede_hand_made_policy(self, queue: Key) -> None:
        """Only as our own arrives: `adopt` may stay set, and later policies are somebody's will."""
        own = marks.queue_policy(queue, self._owner)
        if own in self._actual.objects or own not in self._share.objects:
            return

        hand_made = queue._replace(kind="policy")
        if self._actual.objects.get(hand_made, {}).get("pattern") == f"^{escape(queue.name)}$":
            self._share.superseded.append(hand_made)

    def _find_queues_that_others_need(self) -> None:
        """A successor takes over in its next pass. Anybody's consumers may add delay queues."""
        for queue in self._owners.keys() & self._actual.owned.keys():
            is_their_delay_queue = delayed_queue(queue.name) and self._creator(queue) != self._owner
            is_in_use = is_their_delay_queue and application_queue(queue) in self._ours
            if is_in_use or self._successors_of(queue):
                self._share.needed_by_others.add(queue)

    def _successors_of(self, queue: Key) -> list[str]:
        return self._successors.get(queue) or self._successors.get(application_queue(queue), [])

    def _report_foreign_bindings(self) -> None:
        """An earlier owner may be uninstalled, and then nobody removes its routes to our queue."""
        for key, binding in of_kind(self._actual.objects, "binding"):
            queue = _destination(binding)
            if queue not in self._ours or key in self._actual.owned or marks.is_claim(binding):
                continue

            owner = (binding.get("arguments") or {}).get(marks.OWNER)
            if not isinstance(owner, str) or owner in self._successors_of(queue):
                continue

            if self._as_ours(binding) not in self._desired.objects:
                message = f"it is not in the values, and belongs to {marks.describe_owner(owner)}"
                step = "If that release is gone, delete the binding in the management UI."
                self._share.notices.append(Finding("warning", FOREIGN, str(key), message, step))

    def _check_exchanges(self) -> None:
        for key, exchange in of_kind(self._share.objects, "exchange"):
            found = self._actual.objects.get(key, exchange)["type"]
            if found != exchange["type"]:
                message = f"its type is {found} and can't change; the values say {exchange['type']}"
                step = "Use its type, or a new name. Others may publish to it, so don't delete it."
                self._refuse(key, message, step)

    def _check_priorities(self) -> None:
        """A queue obeys only one policy, and managed brokers come with one for all queues."""
        rivals = [
            policy
            for key, policy in of_kind(self._actual.objects, "policy")
            if key not in self._actual.owned and key not in self._share.superseded
        ]

        for queue in sorted(self._ours):
            own = self._share.objects.get(marks.queue_policy(queue, self._owner))
            if own is None:
                continue

            type_ = queue_type(self._share.objects[queue])
            for rival in rivals:
                outranks = rival["priority"] >= own["priority"] and applies(rival, queue, type_)
                if outranks and loses_dead_letters(own["definition"], rival["definition"]):
                    self._report_rival(queue, rival)

    def _report_rival(self, queue: Key, rival: Body) -> None:
        message = f"the policy {rival['name']} displaces its own, with priority {rival['priority']}"
        step = f"{LOST_ROUTE} Set externalBroker.management.policyPriority higher than that."
        if queue in self._actual.owned:
            # Somebody may be fighting a fire with it, so upgrades go on.
            self._share.notices.append(Finding("error", EDITED, str(queue), message, step))
        else:
            self._refuse(queue, message, step)

    def _refuse(self, key: Key, message: str, step: str) -> None:
        self._share.conflicts[key] = Finding("error", REFUSED, str(key), message, step)

    def _refuse_foreign(self, queue: Key, family: Family) -> None:
        adopt = f"queues.{family.head.name}.adopt"
        if queue == family.head:
            step = f"Rename it, or set {adopt}: true to take it over, or false to use it as it is."
        elif self._is_held(queue):
            step = f"Rename {family.head.name}, or remove this one from that release's values."
        else:
            step = f"Rename {family.head.name}, or set {adopt}: true to take this one over."
        self._refuse(queue, self._belongs(queue), step)

    def _used_unchanged(self, queue: Key) -> Finding:
        message = f"{self._belongs(queue)}, so it gets no limit, binding or dead-letter route here"
        step = f"To take it over, set queues.{queue.name}.adopt: true"
        if queue_type(self._actual.objects[queue]) != "classic":
            return Finding("warning", FOREIGN, str(queue), message, f"{step}.")

        message += ". As a classic queue, it also has no replicas and no delivery limit"
        step += ", and its type: classic. To get replicas too, replace it."
        return Finding("warning", FOREIGN, str(queue), message, step, CLASSIC_QUEUE)

    def _belongs(self, queue: Key) -> str:
        owner = self._owners[queue]
        if not owner:
            return "it was declared by hand or by a client"
        return f"it belongs to {marks.describe_owner(owner)}"


def _destination(binding: Body) -> Key:
    return Key(binding["destination_type"], binding["vhost"], binding["destination"])
