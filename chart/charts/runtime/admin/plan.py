"""The pure core: from the desired and the actual state to the changes that make them equal."""

from __future__ import annotations

import hashlib
from base64 import b64decode
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from admin.actual import Actual, Applied, Owned
from admin.definitions import EVERYTHING, Body, Definitions, Key, of_kind, queue_type
from admin.desired import Desired
from admin.edits import SCOPE, find_edits, record_applied
from admin.imports import without_owned
from admin.leftovers import exchanges_in_use, find_retained
from admin.settings import RECONCILER_USER

MUTABLE_FIELDS = {
    "policy": (*SCOPE, "definition"),
    "permission": ("configure", "write", "read"),
    "import": ("checksum",),
}
ADD_ORDER = (
    "vhost",
    "reconciler permission",
    "exchange",
    "queue",
    "binding",
    "policy",
    "import topology",
    # Users follow the topology, so that no client publishes into half of it.
    "user",
    "permission",
    "import users",
)
DELETE_ORDER = ("binding", "policy", "exchange", "permission", "user", "import")
"""Queues and virtual hosts are not here: they hold messages."""
HASHES = {f"rabbit_password_hashing_{name}": name for name in ("sha256", "sha512", "md5")}
SALT_BYTES = 4


@dataclass(frozen=True)
class Change:
    """One request to the broker."""

    action: Literal["create", "update", "delete"]
    key: Key
    new: Body = field(default_factory=dict, repr=False)
    old: Body = field(default_factory=dict, repr=False)


class Difference(NamedTuple):
    """A setting that was fixed when a queue or exchange was declared. None means unset."""

    key: Key
    setting: str
    actual: object
    desired: object


class Edit(NamedTuple):
    """A policy that stays as somebody changed it, and what the values make of it."""

    key: Key
    kept: Body
    wanted: Body


@dataclass(frozen=True)
class Plan:
    """What to do, and what can only be reported."""

    changes: list[Change]
    """In order: add first, revoke last."""
    owned: Owned
    """The record to write before the changes, so that an interruption orphans nothing."""
    applied: Applied
    """The other half of that record."""
    deleted: list[Key]
    """What left the values, and has gone since the record was written."""
    leftovers: list[Key]
    differences: list[Difference]
    edits: list[Edit]


def make_plan(desired: Desired, actual: Actual) -> Plan:
    """Compare the states. An object is the chart's from the moment that the values name it."""
    wanted = {**desired.objects, **find_retained(desired.objects, actual)}
    wanted = {key: body for key, body in wanted.items() if actual.covers(key)}
    gone = {key for key in actual.owned if actual.covers(key) and key not in actual.objects}
    still_owned = {key: role for key, role in actual.owned.items() if key not in gone}
    owned = still_owned | {key: body.get("role", "") for key, body in wanted.items()}
    unwanted = [
        key
        for key, role in actual.owned.items()
        if actual.covers(key) and key not in wanted and role not in desired.unknown_roles
    ]
    obsolete = [key for key in unwanted if key not in gone]

    edits = find_edits(wanted, actual)
    applied = actual.applied if actual.topology_error else record_applied(wanted, edits, actual)
    emptied = [key for key, policy in edits.items() if not policy["definition"]]
    targets = {key: {**body, **edits.get(key, {})} for key, body in wanted.items()}
    for key in emptied:
        del targets[key]
        if key in actual.objects:
            obsolete.append(key)

    imports = {key: without_owned(body, owned) for key, body in of_kind(wanted, "import")}
    additions = _additions(targets | imports | _reconciler_permissions(owned), actual.objects)
    deletions = list(_deletions(obsolete, actual))
    deletions.sort(key=lambda change: DELETE_ORDER.index(change.key.kind))

    return Plan(
        changes=[*sorted(additions, key=_add_rank), *deletions],
        owned=owned,
        applied=applied,
        deleted=_worth_listing(gone.intersection(unwanted)),
        leftovers=sorted(_leftovers(obsolete, actual.objects)),
        differences=list(_differences(desired.objects, actual.objects)),
        edits=[Edit(key, policy, wanted[key]) for key, policy in edits.items()],
    )


def changed_fields(kind: str, new: Body, old: Body) -> list[str]:
    """Name the fields that an update would change. Rewriting a policy is slow, so it matters."""
    if kind != "user":
        return [name for name in MUTABLE_FIELDS.get(kind, ()) if new[name] != old[name]]

    changed = []
    if not _has_password(old, new["password"]):
        changed.append("password")
    if set(old["tags"]) != set(new["tags"]):
        changed.append("tags")
    return changed


def _has_password(user: Body, password: str) -> bool:
    """Check a salted hash: https://www.rabbitmq.com/docs/passwords#computing-password-hash."""
    algorithm = HASHES.get(user.get("hashing_algorithm", ""))
    if algorithm is None:
        return False

    stored = b64decode(user.get("password_hash") or "")
    salt, digest = stored[:SALT_BYTES], stored[SALT_BYTES:]
    return hashlib.new(algorithm, salt + password.encode()).digest() == digest


def _reconciler_permissions(owned: Owned) -> dict[Key, Body]:
    """Let the reconciler declare and unbind, also in a virtual host that left the values."""
    vhosts = (key.name for key in owned if key.kind == "vhost")
    return {Key("permission", vhost, RECONCILER_USER): EVERYTHING for vhost in vhosts}


def _additions(wanted: Definitions, actual: Definitions) -> Iterator[Change]:
    for key, body in wanted.items():
        if key not in actual:
            yield Change("create", key, body)
        elif changed_fields(key.kind, body, actual[key]):
            yield Change("update", key, body, actual[key])


def _add_rank(change: Change) -> int:
    kind, _, name = change.key
    if kind == "permission" and name == RECONCILER_USER:
        return ADD_ORDER.index("reconciler permission")
    if kind == "import":
        return ADD_ORDER.index(f"import {name}")
    return ADD_ORDER.index(kind)


def _deletions(obsolete: list[Key], actual: Actual) -> Iterator[Change]:
    leaving_users = {key.name for key in obsolete if key.kind == "user"}
    in_use = exchanges_in_use(actual.objects)

    for key in obsolete:
        goes_with_user = key.kind == "permission" and key.name in leaving_users
        is_reconciler = key.kind in ("user", "permission") and key.name == RECONCILER_USER
        if key.kind in DELETE_ORDER and not (goes_with_user or is_reconciler or key in in_use):
            yield Change("delete", key, old={**actual.objects[key], "role": actual.owned[key]})


def _worth_listing(deleted: set[Key]) -> list[Key]:
    """Leave out what the reconciler never deletes, and permissions that went with their user."""
    users = {key.name for key in deleted if key.kind == "user"} | {RECONCILER_USER}
    return [
        key
        for key in sorted(deleted)
        if key.kind in ("binding", "policy", "exchange", "user")
        or (key.kind == "permission" and key.name not in users)
    ]


def _leftovers(obsolete: list[Key], actual: Definitions) -> Iterator[Key]:
    # NAME.dead is an exchange too. That goes by itself once the queue is deleted.
    queues = {key._replace(kind="exchange") for key, _ in of_kind(actual, "queue")}
    for key in obsolete:
        if key.kind in ("queue", "vhost") or (key.kind == "exchange" and key not in queues):
            yield key


def _differences(desired: Definitions, actual: Definitions) -> Iterator[Difference]:
    for key, body in desired.items():
        if key.kind not in ("queue", "exchange") or key not in actual:
            continue

        policy = desired.get(key._replace(kind="policy"), {}).get("definition", {})
        wanted = _fixed_settings(key, body)
        found = _fixed_settings(key, actual[key])
        for name in sorted(wanted.keys() | found.keys()):
            # Dead-letter queues from before RabbitMQ 4 get their argument from the policy.
            is_in_policy = name not in found and policy.get(name.removeprefix("x-")) == wanted[name]
            if wanted.get(name) != found.get(name) and not is_in_policy:
                yield Difference(key, name, found.get(name), wanted.get(name))


def _fixed_settings(key: Key, body: Body) -> dict[str, object]:
    arguments = {name: value for name, value in body["arguments"].items() if name != "x-queue-type"}
    return {
        **arguments,
        "type": queue_type(body) if key.kind == "queue" else body["type"],
        "durable": body["durable"],
        "auto_delete": body["auto_delete"],
    }
