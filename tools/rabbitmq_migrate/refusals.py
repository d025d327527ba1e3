"""What the new broker would refuse, or overwrite, when it imports definitions."""

from __future__ import annotations

import hashlib
import json
import re
from base64 import b64decode
from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from chartproof.chart import Chart
from chartproof.chart.values import merge
from rabbitmq_migrate import policies
from rabbitmq_migrate.export import Entry, label
from rabbitmq_migrate.report import check

# The chart refuses these for new queues, but the broker accepts them, and clients still send them.
_TOLERATED = (
    ("x-queue-leader-locator", "least-leaders"),
    ("x-queue-leader-locator", "random"),
    ("x-overflow", "reject-publish-dlx"),
)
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


def refusals(export: dict[str, Any], chart: Chart, values: dict[str, Any]) -> list[str]:
    """Return one line per problem in a normalized export, for a release with `values`."""
    if values and (errors := check(chart, values)):
        return errors
    broker = merge(chart.values, values)["broker"]
    return [*_references(export), *_conflicts(export, broker), *_settings(export, chart, broker)]


def _references(export: dict[str, Any]) -> Iterator[str]:
    known = {key: {it["name"] for it in export[f"{key}s"]} for key in ("vhost", "user")}
    for section, kind in _KINDS.items():
        for entry in export[section]:
            for key, names in known.items():
                if key in entry and entry[key] not in names:
                    yield f"{label(kind, entry)}: add the {key} {entry[key]!r} to the export"
    exchanges = {(it["vhost"], it["name"]) for it in export["exchanges"]}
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


def _conflicts(export: dict[str, Any], broker: dict[str, Any]) -> Iterator[str]:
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


def _has_password(user: Entry, password: str) -> bool:
    """Check a password against RabbitMQ's hash: 4 bytes of salt, then the digest of both."""
    algorithm = str(user.get("hashing_algorithm", "sha256")).rpartition("_")[2]
    try:
        hashed = b64decode(str(user.get("password_hash")))
        return hashlib.new(algorithm, hashed[:4] + password.encode()).digest() == hashed[4:]
    except ValueError:
        return False


def _settings(export: dict[str, Any], chart: Chart, broker: dict[str, Any]) -> Iterator[str]:
    """Have the chart check arguments, types and patterns, as if they were its own values."""
    # Thousands of queues share a few sets of arguments, so check each set once.
    groups = defaultdict(list)
    for section, name, entry in _as_values(export):
        groups[section, json.dumps(entry, sort_keys=True)].append(name)
    values: dict[str, Any] = {"broker": {key: broker[key] for key in ("plugins", "image")}}
    names = {}
    for number, ((section, text), group) in enumerate(groups.items()):
        values.setdefault(section, {})[f"entry{number}"] = json.loads(text)
        names[f"entry{number}"] = group
    path = re.compile(r"(?:values at )?\w+\.(entry\d+)\.?")
    for error in check(chart, values):
        found = path.search(error)
        for name in names[found[1]] if found else ["export"]:
            yield f"{name}: {path.sub('', error)}"


def _as_values(export: dict[str, Any]) -> Iterator[tuple[str, str, Entry]]:
    for queue in export["queues"]:
        arguments = dict(it for it in queue["arguments"].items() if it not in _TOLERATED)
        entry = {"type": arguments.pop("x-queue-type"), "arguments": arguments}
        yield "queues", label("queue", queue), entry
    for exchange in export["exchanges"]:
        yield "exchanges", label("exchange", exchange), _pick(exchange, "type", "arguments")
    for kind, entries in policies.by_kind(export).items():
        for policy in entries:
            yield "policies", label(kind, policy), _pick(policy, "pattern", "definition")
    for section in ("permissions", "topic_permissions"):
        for permission in export[section]:
            rights = _pick(permission, "configure", "write", "read")
            yield "users", label(_KINDS[section], permission), {"permissions": {"/": rights}}


def _pick(entry: Entry, *keys: str) -> Entry:
    return {key: entry[key] for key in keys if key in entry}
