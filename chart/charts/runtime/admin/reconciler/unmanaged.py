"""Findings for what a plan can only report: leftovers, edits, and settings that can't change."""

import json
import shlex
from collections.abc import Iterator, Mapping

from admin.common.definitions import Key, index, of_kind
from admin.common.findings import (
    DIFFERS,
    EDITED,
    KEPT,
    LEFTOVER,
    REPLACE_QUEUE,
    Finding,
    list_briefly,
)
from admin.common.fixed_settings import format_setting
from admin.common.management import Management
from admin.common.settings import Release
from admin.topology.actual import Actual
from admin.topology.claims import KeptBinding
from admin.topology.objects import main_queue
from admin.topology.plan import Difference, Edit, Plan

QUEUE_TOTALS = "queues?disable_stats=true&enable_queue_totals=true&columns=vhost,name,messages"

Counts = Mapping[Key, int | None]
"""The messages in each queue, up to 5 seconds ago. None if the broker doesn't know yet."""


def unmanaged_findings(
    api: Management, plan: Plan, actual: Actual, release: Release
) -> Iterator[Finding]:
    """Yield a finding for each kept binding, leftover, difference and edit."""
    yield from plan.notices

    kept: dict[Key, list[KeptBinding]] = {}
    for binding in plan.kept_bindings:
        kept.setdefault(binding.destination, []).append(binding)
    for key, bindings in sorted(kept.items()):
        yield _kept_finding(key, bindings, plan.leftovers, release)

    # The finding for a bound leftover already covers its dead-letter and delay queues.
    bound = {main_queue(key) for key in kept if key in plan.leftovers}
    if leftovers := [key for key in plan.leftovers if main_queue(key) not in bound]:
        counts = _count_messages(api, actual, release)
        yield from _leftover_findings(leftovers, counts, release)

    for difference in plan.differences:
        yield _difference_finding(difference, release)
    for edit in plan.edits:
        yield _edit_finding(edit, release)


def _kept_finding(
    key: Key, bindings: list[KeptBinding], leftovers: list[Key], release: Release
) -> Finding:
    sources = list_briefly(sorted({binding.source for binding in bindings}))
    values = sorted({binding.value for binding in bindings if binding.value})
    message = f"its bindings to {sources} left the values, but still bring it messages"
    step = "If an upgrade lacked a values file, roll that upgrade back."
    if all(binding.value for binding in bindings):
        step += f" To unbind, set {' and '.join(values)} to {{}} in a values file"
    else:
        step += " To unbind, delete the bindings in the management UI"

    if key in leftovers:
        message = f"no longer in the values, but still bound to {sources}, so it keeps filling"
        queues = [queue for queue in leftovers if main_queue(queue) == main_queue(key)]
        step += f". To delete the queue with its messages: {delete_command(queues, release)}"
    return Finding("warning", KEPT, str(key), message, step)


def _count_messages(api: Management, actual: Actual, release: Release) -> Counts:
    # `actual` has no message counts if it comes from an export, as on the release's own broker.
    objects = actual.objects if release.is_external else index({"queues": api.get(QUEUE_TOTALS)})
    return {key: queue.get("messages") for key, queue in of_kind(objects, "queue")}


def _leftover_findings(leftovers: list[Key], counts: Counts, release: Release) -> Iterator[Finding]:
    """Report a queue together with its dead-letter and delay queues."""
    groups: dict[Key, list[Key]] = {}
    for queue in (key for key in leftovers if key.kind == "queue"):
        groups.setdefault(main_queue(queue), []).append(queue)

    for queues in groups.values():
        contents = {queue: counts.get(queue) for queue in queues}
        yield _leftover_finding(queues[0], contents, delete_command(queues, release))

    for vhost in (key for key in leftovers if key.kind == "vhost"):
        contents = {queue: count for queue, count in counts.items() if queue.vhost == vhost.name}
        command = release.on_broker("rabbitmqctl", "delete_vhost", "--", vhost.name)
        yield _leftover_finding(vhost, contents, command)


def _leftover_finding(key: Key, contents: Counts, command: str) -> Finding:
    if all(count == 0 for count in contents.values()):
        # A queue in use is often empty, and can get messages before the user runs the command.
        step = f"If it is still in use, add it to the values again. Otherwise, delete it: {command}"
        return Finding("note", LEFTOVER, str(key), "no longer in the values, and empty", step)

    message = f"no longer in the values, and {_describe_contents(key, contents)}"
    step = f"To drain it, add it again. To delete it with its messages: {command}"
    return Finding("warning", LEFTOVER, str(key), message, step)


def _describe_contents(key: Key, contents: Counts) -> str:
    if None in contents.values():
        return "may hold messages"

    filled = {queue: count for queue, count in contents.items() if count}
    total = sum(filled.values())
    holds = "holds 1 message" if total == 1 else f"holds {total} messages"
    if key.kind == "vhost" or list(filled) == [key]:
        return holds

    places = (f"{count} in {queue.name}" for queue, count in filled.items())
    return f"{holds}: {', '.join(places)}"


def _difference_finding(difference: Difference, release: Release) -> Finding:
    key, setting, actual, desired = difference
    message = f"its {setting} is {format_setting(actual)} and can't change;"
    message += f" the values say {format_setting(desired)}"

    if key.kind == "exchange":
        step = (
            "Use a new name. Or, if nobody else uses it, delete it in the management UI "
            "to have it declared again."
        )
    else:
        command = delete_command([key], release)
        step = (
            "Use a new name. Or stop its producers, and its consumers once it is empty. "
            f"If they can't empty it, set its messages aside as in {REPLACE_QUEUE}. "
            f"Then delete it, to have it declared again: {command}"
        )

    # A queue of another type works, but may lack the promised replicas or delivery limit.
    return Finding("error" if setting == "type" else "warning", DIFFERS, str(key), message, step)


def _edit_finding(edit: Edit, release: Release) -> Finding:
    key, kept, wanted = edit
    found = kept["definition"]
    details = [
        f"{name} is {format_setting(found.get(name))}, not {format_setting(wanted.get(name))}"
        for name in sorted({*found, *wanted})
        if found.get(name) != wanted.get(name)
    ]
    message = f"edited by hand, and left so: {'; '.join(details)}"

    options = [f"--{name}={kept[name]}" for name in ("vhost", "apply-to")]
    options.append(f"--priority={int(kept['priority'])}")  # rabbitmqctl takes no fraction.
    arguments = [kept["name"], kept["pattern"], json.dumps(wanted)]
    command = release.on_broker("rabbitmqctl", "set_policy", *options, "--", *arguments)
    step = f"Put the change into the values. To undo it, which may drop messages: {command}"
    return Finding("warning", EDITED, str(key), message, step)


def delete_command(queues: list[Key], release: Release) -> str:
    """Return a shell command that deletes queues of one virtual host."""
    delete = release.on_broker("rabbitmqctl", "delete_queue", f"--vhost={queues[0].vhost}", "--")
    names = shlex.join(queue.name for queue in queues)
    if len(queues) == 1:
        return f"{delete} {names}"
    return f'for queue in {names}; do {delete} "$queue"; done'
