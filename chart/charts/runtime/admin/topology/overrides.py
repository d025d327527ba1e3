"""Finds policies that override the values. A queue obeys one policy and one operator policy."""

from collections.abc import Iterator

from admin.common.definitions import Body, Key
from admin.common.findings import Finding
from admin.common.management import Management, list_path
from admin.common.settings import Release
from admin.topology.marks import queue_policy
from admin.topology.objects import NO_LIMIT, delay_target
from admin.topology.policies import group_by_name, name_without_limits

COLUMNS = "vhost,name,policy,operator_policy,effective_policy_definition"
DEAD_LETTER_KEYS = ("dead-letter-exchange", "dead-letter-routing-key")
LOST_ROUTE = "Failed messages miss their dead-letter queue."
LIMITED_LOOKS = "Looking at a dead letter can delete it."


def override_findings(api: Management, release: Release) -> Iterator[Finding]:
    """Yield a finding for each policy that changes what the chart has set for a queue."""
    found = group_by_name(api.get("policies"))
    policies = {(policy["vhost"], policy["name"]): policy for policy in found}

    for row in api.get(f"{list_path('queues', release)}?columns={COLUMNS}"):
        queue = Key("queue", row["vhost"], row["name"])
        if _is_delay_queue(queue, release):
            yield from _delay_findings(queue, row)

        own = policies.get((queue.vhost, queue_policy(queue, release.owner).name))
        obeyed = policies.get((queue.vhost, name_without_limits(row.get("policy") or "")))
        if not own or not obeyed:
            continue

        cause = f"the policy {obeyed['name']} displaces its own"
        yield from _compare(queue, cause, own["definition"], obeyed["definition"])

        if row.get("operator_policy"):
            cause = f"the operator policy {row['operator_policy']} applies"
            effective = row["effective_policy_definition"]
            yield from _compare(queue, cause, obeyed["definition"], effective)


def _is_delay_queue(queue: Key, release: Release) -> bool:
    return delay_target(queue.name).removesuffix(".dead") in release.queues


def _delay_findings(queue: Key, row: Body) -> Iterator[Finding]:
    """Report a policy's `overflow`, which beats a delay queue's argument."""
    overflow = (row.get("effective_policy_definition") or {}).get("overflow")
    if overflow not in (None, "reject-publish"):
        policies = " or ".join(filter(None, (row.get("policy"), row.get("operator_policy"))))
        message = f"the policy {policies} applies, so overflow is {overflow}"
        step = "Messages that wait for a retry can be lost. Narrow the policy's pattern."
        yield Finding("error", "override", str(queue), message, step)


def _compare(queue: Key, cause: str, wanted: Body, found: Body) -> Iterator[Finding]:
    changes = [
        f"{name} is {found.get(name, 'unset')} instead of {wanted.get(name, 'unset')}"
        for name in sorted({*wanted, *found})
        if found.get(name) != wanted.get(name)
    ]
    if not changes:
        return

    message = f"{cause}, so {', '.join(changes)}"
    step = "In the management UI, give that policy the queue's settings, or narrow its pattern."
    if loses_dead_letters(wanted, found):
        yield Finding("error", "override", str(queue), message, f"{LOST_ROUTE} {step}")
    elif queue.name.endswith(".dead") and _adds_delivery_limit(wanted, found):
        yield Finding("error", "override", str(queue), message, f"{LIMITED_LOOKS} {step}")
    else:
        yield Finding("warning", "override", str(queue), message, step)


def _adds_delivery_limit(wanted: Body, found: Body) -> bool:
    limit = "delivery-limit"
    return bool(wanted.get(limit, NO_LIMIT) < 0 <= found.get(limit, NO_LIMIT))


def loses_dead_letters(wanted: Body, found: Body) -> bool:
    """Return whether a policy's definition lacks the dead-letter route that it should have."""
    return DEAD_LETTER_KEYS[0] in wanted and any(
        found.get(name) != wanted.get(name) for name in DEAD_LETTER_KEYS
    )
