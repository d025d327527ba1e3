"""Which queues a release may change, on a broker where others have queues too.

A release claims the queues that it consumes or describes. One that it only publishes to is declared
if it is missing, and goes to the first release that claims it.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from admin import marks
from admin.actual import Actual
from admin.definitions import Body, Key, applies, escape, key_of, of_kind, queue_type
from admin.desired import Desired
from admin.findings import EDITED, FOREIGN, REFUSED, Finding
from admin.notes import MATCHED
from admin.overrides import LOST_ROUTE, loses_dead_letters
from admin.topology import Family


@dataclass
class Share:
    """The part of the desired state that is this release's to apply."""

    objects: dict[Key, Body]
    superseded: list[Key] = field(default_factory=list)
    """What an earlier owner made for a queue that is now this release's."""
    consumed: list[Key] = field(default_factory=list)
    """The queues of its consumers, owned or not."""
    conflicts: list[Finding] = field(default_factory=list)
    """While there is one, no topology changes."""
    notices: list[Finding] = field(default_factory=list)


def find_share(desired: Desired, actual: Actual) -> Share:
    """Add the claims to the desired objects, and take out what concerns other releases' queues."""
    return _Division(desired, actual).divide()


class _Division:
    def __init__(self, desired: Desired, actual: Actual) -> None:
        self._desired = desired
        self._actual = actual
        self._owner = desired.owner
        self._claimants = marks.find_claimants(actual.objects)
        self._share = Share(dict(desired.objects))
        self._ours: set[Key] = set()
        self._adopted: set[Key] = set()
        self._foreign: set[Key] = set()
        # Only once for each revision, or two releases could take a queue from each other forever.
        self._may_evict = actual.notes.get(MATCHED) != desired.checksum

    def divide(self) -> Share:
        for family in self._desired.families:
            self._divide_family(family)

        self._divide_bindings()
        self._supersede_policies()
        self._keep_claims_of_leftovers()
        self._share.conflicts += self._exchange_conflicts()
        if self._owner != marks.BROKER_OWNER:
            self._check_priorities()
        return self._share

    def _divide_family(self, family: Family) -> None:
        head = family.queues[0]
        if family.is_consumed:
            self._share.consumed += family.queues

        blocked = [queue for queue in family.queues if not self._can_have(queue, family)]
        for queue in blocked:
            self._leave_alone(queue)

        if head not in blocked:
            self._share.conflicts += [self._conflict(queue, family) for queue in blocked]
            for queue in family.queues:
                if queue not in blocked:
                    self._take(queue, family, family.claims)
            return

        if family.claims and (head in self._claimants or family.is_described):
            self._share.conflicts.append(self._conflict(head, family))
        elif family.claims or family.is_described:
            self._share.notices.append(self._used_unchanged(head))

        # Our consumers need somewhere to put retries and dead letters, even for a foreign queue.
        for queue in family.queues[1:]:
            if not family.is_consumed:
                self._leave_alone(queue)
            elif queue not in self._actual.objects or queue in self._actual.owned:
                self._take(queue, family, claims=False)
            elif queue not in blocked:
                self._leave_alone(queue)

    def _can_have(self, queue: Key, family: Family) -> bool:
        if queue not in self._actual.objects or queue in self._actual.owned:
            return True
        if queue in self._claimants:
            return bool(family.adopt) and self._may_evict
        if marks.creator_of(self._actual.objects[queue]):
            return family.claims
        return self._adopts(family)

    def _adopts(self, family: Family) -> bool:
        return self._actual.is_unmarked if family.adopt is None else family.adopt

    def _take(self, queue: Key, family: Family, claims: bool) -> None:
        self._ours.add(queue)
        found = self._actual.objects.get(queue)
        is_inherited = found is not None and marks.creator_of(found) != self._owner
        if claims or (is_inherited and family.adopt is not False):
            self._share.objects.update([marks.claim(queue, self._owner)])

        if self._adopts(family):
            self._adopted.add(queue)
        if family.adopt and self._may_evict:
            others = (name for name in self._claimants.get(queue, []) if name != self._owner)
            self._share.superseded += [marks.claim(queue, name)[0] for name in others]

    def _leave_alone(self, queue: Key) -> None:
        self._foreign.add(queue)
        self._share.objects.pop(queue, None)
        self._share.objects.pop(marks.queue_policy(queue, self._owner), None)
        if queue.name.endswith(".dead"):
            self._share.objects.pop(queue._replace(kind="exchange"), None)

    def _divide_bindings(self) -> None:
        """Add no binding to a foreign queue, and replace the unmarked twins on an adopted one."""
        for key, binding in of_kind(self._desired.objects, "binding"):
            destination = Key(binding["destination_type"], key.vhost, binding["destination"])
            twin = key_of("binding", marks.unmark("binding", binding, self._owner))
            source = self._actual.objects.get(Key("exchange", key.vhost, binding["source"]), {})

            # A consistent-hash exchange drops the queue with either of two equal bindings.
            keeps_twin = twin in self._actual.objects and source.get("type", "").startswith("x-")
            if keeps_twin or destination in self._foreign:
                if key not in self._actual.objects:
                    del self._share.objects[key]
            elif twin in self._actual.objects and (
                destination in self._adopted or self._actual.is_unmarked
            ):
                self._share.superseded.append(twin)

    def _supersede_policies(self) -> None:
        exchanges = (key.name for key, _ in of_kind(self._actual.objects, "exchange"))
        owners = {name[len(marks.PREFIX) :] for name in exchanges if name.startswith(marks.PREFIX)}

        candidates = []
        for queue in sorted(self._ours):
            candidates += [marks.queue_policy(queue, name) for name in owners - {self._owner}]
            twin = queue._replace(kind="policy")
            pattern = self._actual.objects.get(twin, {}).get("pattern")
            if queue in self._adopted and pattern == f"^{escape(queue.name)}$":
                candidates.append(twin)

        if self._actual.is_unmarked:
            candidates += self._desired.listed_policies
        self._share.superseded += [key for key in candidates if key in self._actual.objects]

    def _keep_claims_of_leftovers(self) -> None:
        for queue, claimants in self._claimants.items():
            if claimants[0] == self._owner and queue not in self._desired.objects:
                self._share.objects.update([marks.claim(queue, self._owner)])

    def _exchange_conflicts(self) -> Iterator[Finding]:
        for key, exchange in of_kind(self._share.objects, "exchange"):
            found = self._actual.objects.get(key, exchange)["type"]
            if found != exchange["type"]:
                message = f"its type is {found} and can't change; the values say {exchange['type']}"
                step = "Use its type, or a new name. Others may publish to it, so don't delete it."
                yield Finding("error", REFUSED, str(key), message, step)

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
            self._share.conflicts.append(Finding("error", REFUSED, str(queue), message, step))

    def _conflict(self, queue: Key, family: Family) -> Finding:
        adopt = f"queues.{family.queues[0].name}.adopt"
        if family.adopt:
            step = f"It has adopted the queue since. Remove the queue or {adopt} from one release."
        elif queue == family.queues[0]:
            step = f"Rename it, or set {adopt}: true to take it over, or false to use it as it is."
        else:
            step = f"Rename {family.queues[0].name}, or set {adopt}: true to take this one over."
        return Finding("error", REFUSED, str(queue), self._belongs(queue), step)

    def _used_unchanged(self, queue: Key) -> Finding:
        message = f"{self._belongs(queue)}, so it gets no limit, binding or dead-letter route here"
        step = f"To take it over, set queues.{queue.name}.adopt: true."
        return Finding("warning", FOREIGN, str(queue), message, step)

    def _belongs(self, queue: Key) -> str:
        owner = self._claimants.get(queue, [marks.creator_of(self._actual.objects[queue])])[0]
        if not owner:
            return "it was declared by hand or by another tool"
        return f"it belongs to {marks.describe_owner(owner)}"
