"""Imports the file in broker.definitions whenever it changes. The values win over the file."""

import hashlib
import json
import re
from collections.abc import Iterator
from typing import Any

from admin.common.definitions import (
    BROKER_OWNER,
    EVERYTHING,
    IMPORT_ROLE,
    SECTIONS,
    Body,
    Definitions,
    Key,
    index,
    key_of,
    of_kind,
)
from admin.common.settings import RECONCILER_USER
from admin.topology import marks
from admin.topology.actual import is_private
from admin.topology.policies import name_without_limits

TOPOLOGY, USERS = Key("import", "", "topology"), Key("import", "", "users")
IMPORTED_LAST = ("users", "permissions", "topic_permissions", "parameters")
"""Sections imported after the chart's users. Parameters too, since they start shovels."""
PARAMETER_PREFIX = "rabbitmq-workers."


def parse_import(text: bytes) -> dict[Key, Body]:
    """Split a definitions file into two imports, TOPOLOGY and USERS. Raises ValueError.

    Each import has the file's `checksum`, and its `definitions` without the chart's marks. If the
    file was exported from a release, `exported` has the keys of the objects that had a mark.
    """
    try:
        document = json.loads(text)
        exported = _remove_marks(document)
        for parameter in document.get("parameters", []):
            _parameter_key(parameter)
        document["global_parameters"] = [
            parameter
            for parameter in document.get("global_parameters", [])
            if not parameter["name"].startswith(PARAMETER_PREFIX)
        ]
    except json.JSONDecodeError as error:
        raise ValueError(f"is not JSON: line {error.lineno}: {error.msg}") from None
    except ValueError, KeyError, TypeError, AttributeError:
        raise ValueError("holds no valid definitions") from None

    access = {section: document.pop(section, []) for section in IMPORTED_LAST}
    # The reconciler can define a shovel only in a virtual host where it has permissions.
    for vhost in document.get("vhosts", []):
        own_permission = {"user": RECONCILER_USER, "vhost": vhost["name"], **EVERYTHING}
        access["permissions"].append(own_permission)

    checksum = hashlib.sha256(text).hexdigest()
    common = {"role": IMPORT_ROLE, "checksum": checksum, "exported": exported}
    return {TOPOLOGY: {**common, "definitions": document}, USERS: {**common, "definitions": access}}


def _remove_marks(document: dict[str, Any]) -> set[Key]:
    """Strip the chart's marks and the reconciler's own objects from an export, in place.

    Returns the keys of the objects that had a mark.
    """
    own_exchange = marks.exchange_name(BROKER_OWNER)
    for policy in document.get("policies", []):
        if policy["name"].startswith(f"{BROKER_OWNER}:"):
            policy["name"] = name_without_limits(policy["name"])

    exported = set()
    for section in document.keys() & SECTIONS.keys():
        kind, kept = SECTIONS[section], []
        for entry in document[section]:
            key = key_of(kind, entry)
            is_own = own_exchange in (key.name, entry.get("source")) or is_private(key)
            is_reconciler = kind in ("user", "permission") and key.name == RECONCILER_USER
            if is_own or is_reconciler or marks.only_protects(key):
                continue

            kept.append(marks.unmark(kind, entry, BROKER_OWNER))
            if kept[-1] != entry:
                exported.add(key_of(kind, kept[-1]))
        document[section] = kept
    return exported


def without_owned(body: Body, owned: Definitions) -> Body:
    """Drop the chart's objects from an import. Virtual hosts stay, for their settings."""
    # An export of 0.6.0 has an app's bindings without the app's mark.
    routes = {marks.route_of(each) for _, each in of_kind(owned, "binding")} & body["exported"]

    document = dict(body["definitions"])
    for section, kind in SECTIONS.items():
        if section in document and kind != "vhost":
            entries = (each for each in document[section] if key_of(kind, each) not in routes)
            document[section] = [each for each in entries if _marked_key(kind, each) not in owned]
    return {**body, "definitions": document}


def find_replacements(body: Body, is_new: bool) -> dict[Key, Body]:
    """Return the entries of an import that can replace an object which leaves the values.

    Each is under the key of the object that it replaces. An entry that was exported from the chart
    counts only if the file `is_new`, which means not imported yet. Otherwise an old export would
    keep a removed user alive.
    """
    replacements = {}
    for key, entry in index(body["definitions"]).items():
        subject = Key("user", "", key.name) if key.kind == "permission" else key
        if is_new or subject not in body["exported"]:
            replacements[_marked_key(key.kind, entry)] = entry
    return replacements


def _marked_key(kind: str, entry: Body) -> Key:
    if kind in ("binding", "policy"):
        entry = marks.mark(kind, entry, BROKER_OWNER)
    return key_of(kind, entry)


def split_import(key: Key, document: Body) -> Iterator[tuple[str, Body]]:
    """Split an import into request bodies, and yield each as (label, body).

    The label is empty unless the body may hold a secret. If the broker refuses such a body, the
    caller reports the label, and redacts the broker's error.
    """
    if key != USERS:
        yield "", document
        return

    yield "its users", {"users": document["users"]}
    yield "", {section: document[section] for section in ("permissions", "topic_permissions")}
    for parameter in document["parameters"]:
        yield str(_parameter_key(parameter)), {"parameters": [parameter]}


def redact_reason(reason: str) -> str:
    """Cut the broker's error message at the first value that it quotes.

    Searching for the password wouldn't do: the broker quotes it in pieces, and re-encoded.
    """
    if "not a valid URI" in reason:
        return "not a valid URI; percent-encode characters such as @ and / in its password"
    return re.sub(r"[^\w ,.;'{-].*", "***", reason)


def _parameter_key(parameter: Body) -> Key:
    return Key(parameter["component"], parameter["vhost"], parameter["name"])
