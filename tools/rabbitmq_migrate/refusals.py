"""What the new broker would refuse, or overwrite, when it imports definitions."""

from __future__ import annotations

import hashlib
import re
from base64 import b64decode
from collections.abc import Iterator
from typing import Any

from chartproof import Chart
from chartproof.chart.values import merge
from rabbitmq_migrate import accepted, policies
from rabbitmq_migrate.export import Entry, label
from rabbitmq_migrate.report import find_chart_errors

_PERMIT_TRANSIENT = "deprecated_features.permit.transient_nonexcl_queues"
_BUILT_IN = re.compile(r"amq\.(direct|fanout|headers|match|topic|rabbitmq\.(event|log|trace))")
_KINDS = {
    "queues": "queue",
    "exchanges": "exchange",
    "bindings": "binding from",
    "policies": "policy",
    "parameters": "parameter",
    "permissions": "permission of",
    "topic_permissions": "topic permission of",
}


def find_refusals(export: dict[str, Any], chart: Chart, values: dict[str, Any]) -> list[str]:
    """Return one line per problem in a normalized export, for a release with `values`."""
    if values:
        errors = find_chart_errors(chart, values)
        if errors:
            return errors

    broker = merge(chart.values, values)["broker"]
    return [
        *_check_references(export),
        *_check_conflicts(export, broker),
        *_check_transient_queues(export, broker),
        *_check_settings(export, broker),
    ]


def _check_references(export: dict[str, Any]) -> Iterator[str]:
    known = {
        "vhost": {vhost["name"] for vhost in export["vhosts"]},
        "user": {user["name"] for user in export["users"]},
    }
    for section, kind in _KINDS.items():
        for entry in export[section]:
            for key, names in known.items():
                if key in entry and entry[key] not in names:
                    yield f"{label(kind, entry)}: add the {key} {entry[key]!r} to the export"

    exchanges = {(exchange["vhost"], exchange["name"]) for exchange in export["exchanges"]}
    for binding in export["bindings"]:
        ends = [binding["source"]]
        if binding["destination_type"] == "exchange":
            ends.append(binding["destination"])
        for name in ends:
            if (binding["vhost"], name) not in exchanges and not _BUILT_IN.fullmatch(name):
                yield (
                    f"{label('binding from', binding)}: exchange {name!r} is missing; rabbitmqctl "
                    "omits internal exchanges, so export from the management UI"
                )


def _check_conflicts(export: dict[str, Any], broker: dict[str, Any]) -> Iterator[str]:
    """Compare the export with the release's users and plugins."""
    auth = broker["auth"]
    users = {user["name"]: user for user in export["users"]}
    for name, password in (("username", "password"), ("workerUsername", "workerPassword")):
        user = users.get(auth[name])
        if user and not auth["existingSecret"] and not _has_password(user, auth[password]):
            yield (
                f"user {auth[name]!r}: the chart would replace its password; "
                f"in --values, set broker.auth.{password} to it, or change broker.auth.{name}"
            )

    plugins = " ".join(broker["plugins"])
    for parameter in export["parameters"]:
        plugin = parameter["component"].partition("-")[0]
        if plugin in ("shovel", "federation") and plugin not in plugins:
            name = label(parameter["component"], parameter)
            yield f"{name}: add rabbitmq_{plugin} to broker.plugins in --values"


def _check_transient_queues(export: dict[str, Any], broker: dict[str, Any]) -> Iterator[str]:
    """The import skips such a queue without an error, and then fails on its bindings."""
    if re.search(rf"(?m)^\s*{_PERMIT_TRANSIENT}\s*=\s*true", broker["extraConfig"]):
        return
    for queue in export["queues"]:
        if not queue.get("durable", True):
            yield (
                f"{label('queue', queue)}: RabbitMQ 4.3 refuses non-durable queues, which older "
                f"Celery and kombu declare; add `{_PERMIT_TRANSIENT} = true` to "
                "broker.extraConfig in --values, or update the client and choose --quorum or --skip"
            )


def _has_password(user: Entry, password: str) -> bool:
    """Check a password against RabbitMQ's hash: 4 bytes of salt, then the digest of both."""
    algorithm = str(user.get("hashing_algorithm", "sha256")).rpartition("_")[2]
    try:
        hashed = b64decode(str(user.get("password_hash")))
        return hashlib.new(algorithm, hashed[:4] + password.encode()).digest() == hashed[4:]
    except ValueError:
        return False


def _check_settings(export: dict[str, Any], broker: dict[str, Any]) -> Iterator[str]:
    """Check arguments, types and patterns."""
    plugins = broker["plugins"]

    for queue in export["queues"]:
        yield from _label_errors("queue", queue, accepted.queue_errors(queue))
    for exchange in export["exchanges"]:
        errors = accepted.exchange_errors(exchange, plugins)
        yield from _label_errors("exchange", exchange, errors)

    for kind, entries in policies.group_by_kind(export).items():
        for policy in entries:
            errors = accepted.policy_errors(policy, plugins)
            yield from _label_errors(kind, policy, errors)
            yield from _label_errors(kind, policy, accepted.pattern_errors(policy))

    for section in ("permissions", "topic_permissions"):
        for entry in export[section]:
            yield from _label_errors(_KINDS[section], entry, accepted.pattern_errors(entry))


def _label_errors(kind: str, entry: Entry, errors: Iterator[str]) -> list[str]:
    return [f"{label(kind, entry)}: {error}" for error in errors]
