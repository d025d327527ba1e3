"""Computes the changes that turn the actual state into the desired one. It does no I/O."""

import hashlib
from base64 import b64decode
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from admin.common.definitions import (
    BROKER_OWNER,
    DECLARED_BY,
    EVERYTHING,
    Body,
    Definitions,
    Key,
    of_kind,
    queue_type,
)
from admin.common.findings import Finding
from admin.common.settings import RECONCILER_USER
from admin.topology import imports, marks
from admin.topology.actual import Actual
from admin.topology.claims import KeptBinding, resolve_ownership
from admin.topology.competitors import competitor_findings
from admin.topology.desired import Desired
from admin.topology.entries import QueuePolicies
from admin.topology.leftovers import find_retained
from admin.topology.policies import policy_to_store, stored_names

MUTABLE_FIELDS = {
    "policy": ("pattern", "apply-to", "priority", "definition"),
    "permission": ("configure", "write", "read"),
    "import": ("checksum",),
}
ADD_ORDER = (
    "vhost",
    "reconciler permission",
    "exchange",
    "queue",
    "claim",
    # A policy needs the routes that it names, and a queue needs its policy before any message.
    "policy's binding",
    "policy",
    # Only the plan that creates an adopted queue's policy knows which manual policy it replaces.
    "superseded policy",
    # An entry of `policies` follows the queues' own policies, which must outrank it from the start.
    "entry",
    # Any other change to a queue's policy follows the entries, whose keys that policy copies.
    "policy update",
    # RabbitMQ matches every queue again for each new policy, and most queues are delay queues.
    "delay queue",
    "binding",
    "disown",
    "import topology",
    # Users follow the topology, so that no client publishes into half of it.
    "user",
    "permission",
    "import users",
)
DELETE_ORDER = ("binding", "policy", "permission", "user", "import")
"""Omits queues and virtual hosts, which hold messages, and exchanges, which others may use."""
HASHES = {f"rabbit_password_hashing_{name}": name for name in ("sha256", "sha512", "md5")}
SALT_BYTES = 4
HAS_WRITTEN_PASSWORD = "has_written_password"  # noqa: S105 - a field's name
"""Set by reconciler/passwords.py. It decides only for a hash that is not in HASHES."""


@dataclass(frozen=True)
class Change:
    """One request to the broker."""

    action: Literal["create", "update", "delete", "disown"]
    """To disown an object is to hand it over to broker.definitions, whose entry is `new`."""
    key: Key
    new: Body = field(default_factory=dict, repr=False)
    old: Body = field(default_factory=dict, repr=False)

    @property
    def verb(self) -> str:
        """The action as messages name it."""
        return "release" if self.action == "disown" else self.action


class Difference(NamedTuple):
    """A queue's or exchange's setting that differs from the values, but can't be changed.

    None means that the setting is unset.
    """

    key: Key
    setting: str
    actual: object
    desired: object


class Edit(NamedTuple):
    """A policy with limits that were set by hand, and its definition in the values."""

    key: Key
    kept: Body
    wanted: Body


@dataclass(frozen=True)
class Plan:
    """The changes to apply, and the problems that the reconciler can only report."""

    changes: list[Change]
    """In order: add first, revoke last."""
    leftovers: list[Key]
    """Queues and virtual hosts that left the values, but may hold messages."""
    kept_bindings: list[KeptBinding]
    differences: list[Difference]
    edits: list[Edit]
    conflicts: dict[Key, Finding]
    """Why the values can't be applied. A conflict blocks the changes in its virtual host."""
    notices: list[Finding]
    queues: list[Key]
    """The queues that the release owns or consumes."""


def make_plan(desired: Desired, actual: Actual) -> Plan:
    """Compare the desired state with the actual one, and return the plan.

    The plan deletes only objects with the release's mark, policies that the release's replace, and
    an exchange whose only use is a binding with that mark.
    """
    owned = resolve_ownership(desired, actual)
    wanted = {**owned.objects, **find_retained(owned.objects, actual, desired.owner)}
    policies = QueuePolicies(wanted, desired, actual)
    competitors = competitor_findings(policies, owned, desired)
    wanted = wanted | dict(policies.build())
    wanted = {key: body for key, body in wanted.items() if actual.covers(key)}
    obsolete = [
        key
        for key, role in actual.owned.items()
        if actual.covers(key) and key not in wanted and role not in desired.unknown_roles
    ]

    targets = dict(wanted)
    edits = []
    for key, policy in of_kind(wanted, "policy"):
        targets[key] = policy_to_store(policy, actual.objects.get(key, {}))
        if targets[key]["definition"] != policy["definition"]:
            edits.append(Edit(key, targets[key], policy["definition"]))

    replacements: dict[Key, Body] = {}
    for key, body in of_kind(wanted, "import"):
        ours = {each: actual.objects[each] for each in actual.owned} | wanted
        targets[key] = imports.without_owned(body, ours)
        is_new = actual.objects.get(key, {}).get("checksum") != body["checksum"]
        replacements |= imports.find_replacements(body, is_new)

    disownings = list(_disownings(obsolete, replacements, actual))
    obsolete = [key for key in obsolete if key not in replacements]
    kept = [owned.unstated[key] for key in obsolete if key in owned.unstated]
    obsolete = [key for key in obsolete if key not in owned.unstated]
    own_permissions = _reconciler_permissions({*wanted, *actual.owned}, desired.owner)
    additions = [*_additions(targets | own_permissions, actual.objects), *disownings]
    additions += _deletions(owned.superseded, actual)
    deletions = list(_deletions(obsolete, actual))

    policy_exchanges = set(_policy_exchanges(wanted))
    steps = {queue: "delay queue" for group in desired.queue_groups for queue in group.delay_queues}
    steps |= dict.fromkeys(desired.entries, "entry")
    steps |= dict.fromkeys(owned.superseded, "superseded policy")
    additions.sort(key=lambda change: _add_rank(change, policy_exchanges, steps))
    # These come first, since only the binding's mark shows that such an exchange is the release's.
    unrouted = [Change("delete", key, old=actual.objects[key]) for key in owned.unrouted]
    changes = [*unrouted, *additions, *sorted(deletions, key=_delete_rank)]

    leftovers = {key for key in obsolete if key.kind in ("queue", "vhost")}
    queues = {*(key for key in (*wanted, *actual.owned) if key.kind == "queue"), *owned.consumed}
    return Plan(
        changes=changes,
        leftovers=sorted(leftovers - owned.needed_by_others),
        kept_bindings=kept,
        differences=list(_differences(owned.objects, actual.objects, desired.owner)),
        edits=edits,
        conflicts=owned.conflicts,
        notices=[*owned.notices, *competitors],
        queues=sorted(queues),
    )


def changed_fields(kind: str, new: Body, old: Body) -> list[str]:
    """Return the fields that an update would change, so that needless, slow writes are skipped."""
    changed = [name for name in MUTABLE_FIELDS.get(kind, ()) if new[name] != old[name]]
    if kind == "policy" and stored_names(old) != [new["name"]]:
        changed.append("name")
    if kind == "user" and not _has_password(old, new["password"]):
        changed.append("password")
    if kind == "user" and set(old["tags"]) != set(new["tags"]):
        changed.append("tags")
    return changed


def _has_password(user: Body, password: str) -> bool:
    """Check a salted hash: https://www.rabbitmq.com/docs/passwords#computing-password-hash."""
    algorithm = HASHES.get(user.get("hashing_algorithm", ""))
    if algorithm is None:
        return bool(user.get(HAS_WRITTEN_PASSWORD))

    stored = b64decode(user.get("password_hash") or "")
    salt, digest = stored[:SALT_BYTES], stored[SALT_BYTES:]
    return hashlib.new(algorithm, salt + password.encode()).digest() == digest


def _reconciler_permissions(keys: Iterable[Key], owner: str) -> dict[Key, Body]:
    """Give the reconciler full permissions in each virtual host, even one that left the values."""
    if owner != BROKER_OWNER:
        return {}

    vhosts = sorted(key.name for key in keys if key.kind == "vhost")
    return {Key("permission", vhost, RECONCILER_USER): EVERYTHING for vhost in vhosts}


def _additions(wanted: Definitions, actual: Definitions) -> Iterator[Change]:
    for key, body in wanted.items():
        if key not in actual:
            yield Change("create", key, body)
        elif changed_fields(key.kind, body, actual[key]):
            yield Change("update", key, body, actual[key])


def _policy_exchanges(wanted: Definitions) -> Iterator[Key]:
    for key, policy in of_kind(wanted, "policy"):
        for setting in policy["definition"].keys() & {"dead-letter-exchange", "alternate-exchange"}:
            yield Key("exchange", key.vhost, str(policy["definition"][setting]))


def _add_rank(change: Change, policy_exchanges: set[Key], steps: Mapping[Key, str]) -> int:
    kind, vhost, name = change.key
    if change.action == "disown":
        return ADD_ORDER.index("disown")
    if marks.is_claim(change.new):
        return ADD_ORDER.index("claim")
    if change.key in steps:
        return ADD_ORDER.index(steps[change.key])
    if kind == "binding" and Key("exchange", vhost, change.new["source"]) in policy_exchanges:
        return ADD_ORDER.index("policy's binding")
    if kind == "permission" and name == RECONCILER_USER:
        return ADD_ORDER.index("reconciler permission")
    if kind == "policy" and change.old and change.new["priority"] <= change.old["priority"]:
        return ADD_ORDER.index("policy update")
    if kind == "import":
        return ADD_ORDER.index(f"import {name}")
    return ADD_ORDER.index(kind)


def _delete_rank(change: Change) -> int:
    return DELETE_ORDER.index(change.key.kind)


def _disownings(obsolete: list[Key], replacements: Definitions, actual: Actual) -> Iterator[Change]:
    for key in obsolete:
        if key not in replacements or key.kind not in DELETE_ORDER:
            continue

        # A permission has no mark to remove, so it needs a change only if its patterns differ.
        found = actual.objects[key]
        if key.kind != "permission" or changed_fields(
            key.kind, {**found, **replacements[key]}, found
        ):
            yield Change("disown", key, replacements[key], found)


def _deletions(obsolete: list[Key], actual: Actual) -> Iterator[Change]:
    leaving_users = {key.name for key in obsolete if key.kind == "user"}

    for key in obsolete:
        goes_with_user = key.kind == "permission" and key.name in leaving_users
        is_reconciler = key.kind in ("user", "permission") and key.name == RECONCILER_USER
        if key.kind in DELETE_ORDER and not (goes_with_user or is_reconciler):
            yield Change("delete", key, old={**actual.objects[key], "role": actual.owned.get(key)})


def _differences(desired: Definitions, actual: Definitions, owner: str) -> Iterator[Difference]:
    for key, body in desired.items():
        if key.kind not in ("queue", "exchange") or key not in actual:
            continue

        policy = desired.get(marks.queue_policy(key, owner), {}).get("definition", {})
        wanted = _fixed_settings(key, body)
        found = _fixed_settings(key, actual[key])
        if key.kind == "exchange":
            del wanted["type"], found["type"]  # claims.py reports this as a conflict.

        for name in sorted(wanted.keys() | found.keys()):
            # An argument that only one side has is no difference if the policy has that setting.
            # A dead-letter queue's x-delivery-limit depends on when and how it was declared.
            in_policy = policy.get(name.removeprefix("x-"))
            if wanted.get(name, in_policy) != found.get(name, in_policy):
                yield Difference(key, name, found.get(name), wanted.get(name))


def _fixed_settings(key: Key, body: Body) -> dict[str, object]:
    ignored = ("x-queue-type", DECLARED_BY)
    arguments = {name: value for name, value in body["arguments"].items() if name not in ignored}
    return {
        **arguments,
        "type": queue_type(body) if key.kind == "queue" else body["type"],
        "durable": body["durable"],
        "auto_delete": body["auto_delete"],
    }
