"""From an export of RabbitMQ 3.8 to 4.3 to definitions that this chart's broker imports."""

from __future__ import annotations

from collections.abc import Sequence
from copy import deepcopy
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Any

from chartproof import Chart
from rabbitmq_migrate import policies
from rabbitmq_migrate.export import Entry, label, normalize
from rabbitmq_migrate.refusals import find_refusals
from rabbitmq_migrate.report import Report

_CLASSIC_ARGUMENTS = ("x-queue-mode", "x-max-priority")
_NOT_FOR_QUORUM = (*_CLASSIC_ARGUMENTS, "x-queue-master-locator", "x-queue-version")
_IDENTITY = ("cluster_name", "internal_cluster_id", "imported_definition_hash_value")


@dataclass(frozen=True)
class Choices:
    """The user's decisions, as shell patterns of queue names."""

    skip: Sequence[str] = ()
    classic: Sequence[str] = ()
    quorum: Sequence[str] = ()

    def for_queue(self, queue: Entry) -> str | None:
        """Return the first of "skip", "classic" and "quorum" that matches a queue, or None."""
        for choice, patterns in vars(self).items():
            if any(fnmatchcase(queue["name"], pattern) for pattern in patterns):
                return choice
        return None


def convert(export: Any, chart: Chart, values: dict[str, Any], choices: Choices) -> Report:
    """Convert a parsed export for the broker that `chart` runs with `values`.

    Raises InputError if the export is malformed.
    """
    old = normalize(export)
    new: dict[str, Any] = deepcopy(old) | {"queues": []}
    report = Report(new, policies.modernize(new))
    old_policies = policies.group_by_kind(old)
    new_policies = policies.group_by_kind(new)

    converted = 0
    for queue in old["queues"]:
        obeyed = {kind: policies.find_effective(queue, old_policies[kind]) for kind in old_policies}
        settings = obeyed["policy"]["definition"] | obeyed["operator policy"]["definition"]
        new_queue = _convert_queue(queue, settings, choices.for_queue(queue), report)
        if new_queue is None:
            continue

        new["queues"].append(new_queue)
        if _type(new_queue) != _type(queue):
            converted += 1
        for kind, old_policy in obeyed.items():
            new_policy = policies.find_effective(new_queue, new_policies[kind])
            _check_same_policy(queue, kind, old_policy, new_policy, report)

    if not report.errors:
        _drop_bindings(report)
    new["global_parameters"] = [
        parameter for parameter in new["global_parameters"] if parameter["name"] not in _IDENTITY
    ]

    _note_surprises(old, report)
    report.errors += find_refusals(new, chart, values)
    report.summary = f"{converted} of {len(old['queues'])} queues converted to quorum queues"
    return report


def _type(queue: Entry) -> str:
    return str(queue["arguments"]["x-queue-type"])


def _convert_queue(
    queue: Entry, settings: dict[str, Any], choice: str | None, report: Report
) -> Entry | None:
    """Return the new queue, or None to leave it out. `settings` come from its old policies."""
    name = label("queue", queue)
    # RabbitMQ names amq.* queues itself, and never imports them.
    if choice == "skip" or queue["name"].startswith("amq."):
        report.notes.append(f"{name}: left out")
        return None

    wanted = choice or ("quorum" if "ha-mode" in settings else "classic")
    if _type(queue) != "classic" or wanted == "classic":
        return _without_refused_arguments(queue, report)

    lost = ", ".join(_classic_features(queue, settings))
    if lost and not choice:
        report.errors.append(
            f"{name}: quorum queues don't support {lost}; choose --quorum, --classic or --skip"
        )
        return None
    if lost:
        report.notes.append(f"{name}: now a quorum queue, without {lost}")
    return _as_quorum(queue, settings)


def _without_refused_arguments(queue: Entry, report: Report) -> Entry:
    arguments = {}
    for key, value in queue["arguments"].items():
        # With a master locator, the import reports success and doesn't create the queue.
        if key == "x-queue-master-locator" or (key, value) == ("x-queue-version", 1):
            name = label("queue", queue)
            report.notes.append(f"{name}: removed {key}; clients that still declare it will fail")
        else:
            arguments[key] = value
    return queue | {"arguments": arguments}


def _classic_features(queue: Entry, settings: dict[str, Any]) -> list[str]:
    features = [key for key in _CLASSIC_ARGUMENTS if key in queue["arguments"]]
    features += [key for key in ("exclusive", "auto_delete") if queue.get(key)]
    if not queue.get("durable", True):
        features.append("durable=false")
    if _dead_letters_overflow(queue, settings):
        features.append("reject-publish-dlx")
    return features


def _dead_letters_overflow(queue: Entry, settings: dict[str, Any]) -> bool:
    overflow: object = queue["arguments"].get("x-overflow", settings.get("overflow"))
    return overflow == "reject-publish-dlx"


def _as_quorum(queue: Entry, settings: dict[str, Any]) -> Entry:
    arguments = {
        key: value for key, value in queue["arguments"].items() if key not in _NOT_FOR_QUORUM
    }
    # A classic queue redelivers forever. By default, a quorum queue gives up after 20 failures.
    arguments |= {"x-queue-type": "quorum", "x-delivery-limit": -1}
    if _dead_letters_overflow(queue, settings):
        arguments["x-overflow"] = "reject-publish"

    return {
        "name": queue["name"],
        "vhost": queue["vhost"],
        "durable": True,
        "auto_delete": False,
        "arguments": arguments,
    }


def _check_same_policy(queue: Entry, kind: str, old: Entry, new: Entry, report: Report) -> None:
    """Refuse a change of policy: another TTL or length limit could delete messages."""
    if policies.without_obsolete(old) != new["definition"]:
        was = _policy_name(old)
        now = _policy_name(new)
        report.errors.append(
            f"{label('queue', queue)}: its {kind} would change from {was} to {now}; "
            "edit their pattern or apply-to in the export"
        )


def _policy_name(policy: Entry) -> str:
    return repr(policy["name"]) if "name" in policy else "none"


def _drop_bindings(report: Report) -> None:
    """Drop bindings of skipped queues, and of exclusive ones, which an export omits."""
    queues = {(queue["vhost"], queue["name"]) for queue in report.document["queues"]}
    kept = []
    for binding in report.document["bindings"]:
        target = binding["destination"]
        if binding["destination_type"] != "queue" or (binding["vhost"], target) in queues:
            kept.append(binding)
        else:
            name = label("binding from", binding)
            report.notes.append(f"{name}: left out, queue {target!r} is exclusive or skipped")
    report.document["bindings"] = kept


def _note_surprises(old: dict[str, Any], report: Report) -> None:
    """Note what imports cleanly but may surprise."""
    version = str(old.get("rabbitmq_version", old.get("rabbit_version")))
    if version.startswith("3.") and any(_type(queue) == "quorum" for queue in old["queues"]):
        report.notes.append(
            "your existing quorum queues now drop or dead-letter a message after 20 failures, "
            "unless they have a delivery-limit"
        )
    report.notes += [
        f"{label('queue', queue)}: RabbitMQ has deprecated non-durable queues; consider --quorum"
        for queue in report.document["queues"]
        if not queue.get("durable", True)
    ]
    report.notes += [
        f"{label(parameter['component'], parameter)}: will run on both brokers after the import"
        for parameter in old["parameters"]
        if parameter["component"] in ("shovel", "federation-upstream")
    ]
