"""Finds operator policies that override the values. A queue obeys one beside its own policy."""

from collections.abc import Iterator

from admin.common.definitions import Body, Key
from admin.common.findings import Finding
from admin.common.management import Management, list_path
from admin.common.settings import Release
from admin.topology.marks import delay_policy, queue_policy
from admin.topology.objects import NO_LIMIT, delay_target
from admin.topology.policies import name_without_limits

COLUMNS = "vhost,name,policy,operator_policy,effective_policy_definition"


def override_findings(api: Management, release: Release) -> Iterator[Finding]:
    """Yield a finding for each queue whose settings an operator policy changes."""
    policies = {(each["vhost"], each["name"]): each for each in api.get("policies")}

    for row in api.get(f"{list_path('queues', release)}?columns={COLUMNS}"):
        queue, name = Key("queue", row["vhost"], row["name"]), row.get("policy") or ""
        own = (queue_policy(queue, release.owner), delay_policy(queue, release.owner))
        is_own = Key("policy", queue.vhost, name_without_limits(name)) in own
        if is_own and row.get("operator_policy") and (policy := policies.get((queue.vhost, name))):
            yield from _compare(row, policy["definition"], row["effective_policy_definition"])


def _compare(row: Body, wanted: Body, found: Body) -> Iterator[Finding]:
    changed = [name for name in sorted(found) if found[name] != wanted.get(name)]
    if delay_target(row["name"]):  # No other key can beat its arguments.
        changed = [name for name in changed if name == "overflow"]
    if not changed:
        return

    subject = str(Key("queue", row["vhost"], row["name"]))
    changes = (f"{key} is {found[key]} instead of {wanted.get(key, 'unset')}" for key in changed)
    message = f"the operator policy {row['operator_policy']} applies, so {', '.join(changes)}"
    step = "In the management UI, narrow that policy's pattern."

    limit = "delivery-limit"
    adds_limit = wanted.get(limit, NO_LIMIT) < 0 <= found.get(limit, NO_LIMIT)
    if delay_target(row["name"]):
        step = f"Messages that wait for a retry can be lost. {step}"
        yield Finding("error", "override", subject, message, step)
    elif row["name"].endswith(".dead") and adds_limit:
        step = f"Looking at a dead letter can delete it. {step}"
        yield Finding("error", "override", subject, message, step)
    else:
        yield Finding("warning", "override", subject, message, step)
