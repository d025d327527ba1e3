"""Reports the policies that match the release's queues, but don't apply there as they say."""

from collections import defaultdict
from collections.abc import Iterator

from admin.common.definitions import BROKER_OWNER, Key, is_usable, queue_type, try_match
from admin.common.findings import IGNORED, REFUSED, Finding, list_briefly
from admin.topology.claims import OwnedState
from admin.topology.desired import Desired
from admin.topology.entries import FOR_DEAD_LETTERS, QueuePolicies

VALUES = {
    "consumer-timeout": "consumerTimeoutSeconds",
    "dead-letter-exchange": "deadLetter",
    "dead-letter-routing-key": "deadLetter",
    "delivery-limit": "deliveryLimit",
    "max-age": "maxAgeSeconds",
    "max-length": "maxLength",
    "max-length-bytes": "maxLengthBytes",
    "message-ttl": "messageTtlSeconds",
    "overflow": "overflow",
}
"""The key under `queues` that sets each key of a policy."""
EXTERNAL_WARNING_PRIORITY = 100
"""An external broker usually has a default policy below this, which its tenants can't change."""


def competitor_findings(
    policies: QueuePolicies, owned: OwnedState, desired: Desired
) -> Iterator[Finding]:
    """Yield at most one finding for each entry of `policies`, and for each foreign policy."""
    is_external = desired.owner != BROKER_OWNER
    lowest = min(EXTERNAL_WARNING_PRIORITY, desired.policy_priority) if is_external else 0

    for key, policy in (policies.entries | policies.foreign).items():
        queues = [
            queue
            for queue, body in policies.queues.items()
            if queue in owned.objects and is_usable(policy, queue, queue_type(body))
        ]
        is_entry = key in policies.entries
        if not queues or key in owned.superseded or not (is_entry or policy["priority"] >= lowest):
            continue

        if any(try_match(policy["pattern"], queue.name) is None for queue in queues):
            yield _unreadable_finding(key, is_entry)
        elif is_entry:
            yield from _check_entry(key, queues, policies)
        elif policy["priority"] >= desired.policy_priority:
            yield _rival_finding(key, queues, desired)
        else:
            yield from _check_foreign(key, queues, policies)


def _unreadable_finding(key: Key, is_entry: bool) -> Finding:
    message = "the chart can't tell whether its pattern matches the chart's queues"
    step = "Write a pattern that Python can read too, such as [0-9] for [[:digit:]]."
    if is_entry:
        return Finding("error", REFUSED, str(key), message, step)
    return Finding("warning", IGNORED, str(key), message, step)


def _rival_finding(key: Key, queues: list[Key], desired: Desired) -> Finding:
    message = f"it displaces the chart's policies of {_names(queues)}, which can lose messages"
    step = f"Give it a priority below {desired.policy_priority}, or narrow its pattern."
    if desired.owner != BROKER_OWNER:
        step += " If you can't, set externalBroker.management.policyPriority above its priority."
    return Finding("error", REFUSED, str(key), message, step)


def _check_foreign(key: Key, queues: list[Key], policies: QueuePolicies) -> Iterator[Finding]:
    highest = [queue for queue in queues if policies.find_highest(queue) == key]
    if message := _describe_ignored(_find_ignored(key, highest, policies)):
        step = "Set what the chart's queues need in the values, and narrow this policy's pattern."
        yield Finding("warning", IGNORED, str(key), message, step)


def _check_entry(key: Key, queues: list[Key], policies: QueuePolicies) -> Iterator[Finding]:
    if policies.entries[key]["priority"] <= 0:  # It is meant for the clients' queues.
        return

    holders = list(filter(policies.holds_dead_letters, queues))
    is_for_dead_letters = policies.is_for_dead_letters(key)
    for queue in holders if is_for_dead_letters else []:
        highest = policies.find_highest(queue)
        if not policies.is_for_dead_letters(highest):
            message = f"it doesn't reach {queue.name}, because the {highest} outranks it"
            step = "To let it delete dead letters, give it a higher priority. Otherwise remove it."
            yield Finding("warning", IGNORED, str(key), message, step)
            return

    # It is usual that a broad entry leaves dead letters alone.
    concerned = [queue for queue in queues if policies.find_source(queue) == key]
    if holders != queues and not is_for_dead_letters:
        alone = set(filter(policies.is_stated_target, holders))
        concerned = [queue for queue in concerned if queue not in alone]

    ignored = _find_ignored(key, concerned, policies)
    if not ignored:
        return

    step = "Remove those keys, and give the clients' queues that need them an entry of their own."
    if not is_for_dead_letters and any(queue in holders for queue in concerned):
        step = f"Only a pattern that ends in {FOR_DEAD_LETTERS} reaches a dead-letter target."
    if values := sorted({VALUES[name] for name in ignored if name in VALUES}):
        step = f"To change the queues, set {', '.join(values)} under `queues`. {step}"
    yield Finding("warning", IGNORED, str(key), _describe_ignored(ignored), step)


def _find_ignored(key: Key, queues: list[Key], policies: QueuePolicies) -> dict[str, list[Key]]:
    """Return the queues that lack each of a policy's settings."""
    settings = (policies.entries | policies.foreign)[key]["definition"]
    ignored = defaultdict(list)
    for queue in queues:
        if not policies.is_delay_queue(queue):
            definition = policies.choose_definition(queue)
            for name in (name for name in settings if definition.get(name) != settings[name]):
                ignored[name].append(queue)
    return ignored


def _describe_ignored(ignored: dict[str, list[Key]]) -> str:
    parts = (f"its {name} doesn't apply to {_names(ignored[name])}" for name in sorted(ignored))
    return "; ".join(parts)


def _names(queues: list[Key]) -> str:
    return list_briefly([queue.name for queue in queues])
