"""What each user may do: what the values list, and what its workers need.

A permission is a pattern of names, and matches queues and exchanges alike:

    read     consumes and purges a queue
    write    publishes to an exchange; amq.default reaches every queue, also the delay queues
    either   allows a passive declare, with which a worker checks that a queue exists

Removing a binding takes read on its source and write on its destination. To prevent that, no
name gets both, unless the values have an exchange that is named like a consumer's queue.

A worker with `framework: none` usually declares its queues again, so it gets all rights to them.
"""

from __future__ import annotations

from collections.abc import Sequence

from admin.common.definitions import Body, escape
from admin.topology.objects import delay_queue_names

NOTHING = {"configure": "^$", "write": "^$", "read": "^$"}
BUILT_IN_EXCHANGES = {"amq.direct", "amq.fanout", "amq.headers", "amq.match", "amq.topic"}
SHARED_ROLE = "worker"
OWN_IMAGE = "own-image"
"""The role of a worker with `framework: none`, whether it publishes or consumes."""


def build_permissions(user: Body, values: Body) -> dict[str, Body]:
    """Return the patterns of one of the users in desired.json, by virtual host."""
    listed = user["permissions"]
    permissions: dict[str, Body] = {vhost: NOTHING | listed[vhost] for vhost in listed}

    own_workers = [worker for worker in values["workers"] if worker["user"] == user["role"]]
    for vhost in sorted({worker["vhost"] for worker in own_workers}):
        workers = [worker for worker in own_workers if worker["vhost"] == vhost]
        declarable = _declarable(workers)
        readable = _readable([worker for worker in workers if worker["role"] != OWN_IMAGE])
        writable = _writable(workers, readable)

        # Only the shared user may write to every exchange. Other users list exchanges in `users`.
        if user["role"] == SHARED_ROLE:
            writable |= _exchanges(values, vhost)

        patterns = listed.get(vhost, {})
        permissions[vhost] = {
            "configure": _pattern(declarable, patterns.get("configure")),
            "write": _pattern(writable | declarable, patterns.get("write")),
            "read": _pattern(readable | declarable, patterns.get("read")),
        }

    return permissions


def _declarable(workers: Sequence[Body]) -> set[str]:
    return {name for worker in workers if worker["role"] == OWN_IMAGE for name in worker["queues"]}


def _readable(workers: Sequence[Body]) -> set[str]:
    names = set()
    for worker in workers:
        if "testQueue" in worker:
            names.add(worker["testQueue"])

        for queue in worker["queues"]:
            names.add(f"{queue}.dead")
            if worker["role"] == "consumer":
                names |= {queue, *delay_queue_names(queue)}

        for target in worker.get("deadLetterTargets", []):
            if "exchange" not in target:
                names.add(target["routingKey"])
    return names


def _writable(workers: Sequence[Body], readable: set[str]) -> set[str]:
    names = {"amq.default"}
    for worker in workers:
        names |= set(worker["queues"]) - readable

        for target in worker.get("deadLetterTargets", []):
            if "exchange" in target:
                names.add(target["exchange"])
    return names


def _exchanges(values: Body, vhost: str) -> set[str]:
    declared = (each for each in values["exchanges"] if (each.get("vhost") or "/") == vhost)
    return BUILT_IN_EXCHANGES | {exchange["name"] for exchange in declared}


def _pattern(names: set[str], listed: str | None) -> str:
    """Return a pattern that matches exactly the names, and whatever the listed pattern matches."""
    if not names:
        return listed or "^$"

    pattern = f"^(?:{'|'.join(escape(name) for name in sorted(names))})$"
    if listed:
        return f"{pattern}|{listed}"
    return pattern
