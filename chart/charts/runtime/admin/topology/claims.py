"""Which queues a release may change, on a broker where others have queues too.

A release claims the queues that it consumes or describes. One that it only publishes to is declared
if it is missing, and goes to the first release that claims it.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from admin.common.definitions import (
    APPLY_TO,
    Body,
    Key,
    applies,
    escape,
    key_of,
    of_kind,
    queue_type,
)
from admin.common.findings import EDITED, FOREIGN, REFUSED, Finding
from admin.topology import marks
from admin.topology.actual import Actual
from admin.topology.desired import Desired
from admin.topology.notes import MATCHED
from admin.topology.objects import Family
from admin.topology.overrides import LOST_ROUTE, loses_dead_letters

BY_TYPE = APPLY_TO.values()


@dataclass
class Share:
    """The part of the desired state that is this release's to apply."""

    objects: dict[Key, Body]
    superseded: list[Key] = field(default_factory=list)
    """What an earlier owner made for a queue that is now this release's."""
    consumed: list[Key] = field(default_factory=list)
    """The queues of its consumers, owned or not."""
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
        self._report_foreign_bindings()
        self._check_exchanges()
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
            for queue in family.queues:
                if queue in blocked:
                    self._refuse_foreign(queue, family)
                else:
                    self._take(queue, family, family.claims)
            return

        if family.claims and (head in self._claimants or family.is_described):
            self._refuse_foreign(head, family)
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

        # Our policy outlives a queue that somebody has deleted and declared again.
        was_ours = marks.queue_policy(queue, self._owner) in self._actual.owned
        return was_ours or self._adopts(family)

    def _adopts(self, family: Family) -> bool:
        return self._actual.is_unmarked if family.adopt is None else family.adopt

    def _take(self, queue: Key, family: Family, claims: bool) -> None:
        self._ours.add(queue)
        found = self._actual.objects.get(queue)
        is_inherited = found is not None and marks.creator_of(found) != self._owner
        if claims or is_inherited:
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
        objects, superseded = self._actual.objects, self._share.superseded
        exchanges = (key.name for key, _ in of_kind(objects, "exchange"))
        owners = {name[len(marks.PREFIX) :] for name in exchanges if name.startswith(marks.PREFIX)}

        for queue in sorted(self._ours):
            candidates = [marks.queue_policy(queue, name) for name in owners - {self._owner}]
            # An entry of the platform's `policies` may be named like the queue.
            candidates = [
                key for key in candidates if objects.get(key, {}).get("apply-to") in BY_TYPE
            ]
            if queue in self._adopted:
                candidates.append(queue._replace(kind="policy"))

            pattern = f"^{escape(queue.name)}$"
            superseded += [k for k in candidates if objects.get(k, {}).get("pattern") == pattern]

        if self._actual.is_unmarked:
            superseded += [key for key in self._desired.listed_policies if key in objects]

    def _keep_claims_of_leftovers(self) -> None:
        for queue, claimants in self._claimants.items():
            if claimants[0] == self._owner and queue not in self._desired.objects:
                self._share.objects.update([marks.claim(queue, self._owner)])

    def _report_foreign_bindings(self) -> None:
        """An earlier owner may be uninstalled, and then nobody removes its routes to our queue."""
        for key, binding in of_kind(self._actual.objects, "binding"):
            queue = Key(binding["destination_type"], key.vhost, binding["destination"])
            if queue not in self._ours or key in self._actual.owned or marks.is_claim(binding):
                continue

            owner = (binding.get("arguments") or {}).get(marks.OWNER)
            own = key_of("binding", marks.mark("binding", binding, self._owner))
            if isinstance(owner, str) and own not in self._desired.objects:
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
        adopt = f"queues.{family.queues[0].name}.adopt"
        if family.adopt:
            step = (
                "It has adopted the queue since. Remove the queue from these values. "
                f"To take it back, upgrade with {adopt}: false, and then with true."
            )
        elif queue == family.queues[0]:
            step = f"Rename it, or set {adopt}: true to take it over, or false to use it as it is."
        else:
            step = f"Rename {family.queues[0].name}, or set {adopt}: true to take this one over."
        self._refuse(queue, self._belongs(queue), step)

    def _used_unchanged(self, queue: Key) -> Finding:
        message = f"{self._belongs(queue)}, so it gets no limit, binding or dead-letter route here"
        step = f"To take it over, set queues.{queue.name}.adopt: true."
        return Finding("warning", FOREIGN, str(queue), message, step)

    def _belongs(self, queue: Key) -> str:
        owner = self._claimants.get(queue, [marks.creator_of(self._actual.objects[queue])])[0]
        if not owner:
            return "it was declared by hand or by another tool"
        return f"it belongs to {marks.describe_owner(owner)}"
