"""broker.definitions: a file that is imported when it changes, and never overrides the chart."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Container, Iterator

from admin.actual import PARAMETER_PREFIX
from admin.definitions import EVERYTHING, SECTIONS, Body, Key, index, key_of
from admin.settings import RECONCILER_USER

ROLE = "broker.definitions"
TOPOLOGY, USERS = Key("import", "", "topology"), Key("import", "", "users")
IMPORTED_LAST = ("users", "permissions", "topic_permissions", "parameters")
"""Sections that wait for the chart's users. Parameters start shovels, which publish."""


def parse_import(text: bytes) -> dict[Key, Body]:
    """Split a definitions file in two imports. Raises ValueError with a readable reason."""
    try:
        document = json.loads(text)
        index(document)  # Raises if an object lacks a field.
        for parameter in document.get("parameters", []):
            _parameter_key(parameter)
        # An export of another release includes its ownership record.
        document["global_parameters"] = [
            parameter
            for parameter in document.get("global_parameters", [])
            if not parameter["name"].startswith(PARAMETER_PREFIX)
        ]
    except json.JSONDecodeError as error:
        raise ValueError(f"is not JSON: line {error.lineno}: {error.msg}") from None
    except (ValueError, KeyError, TypeError, AttributeError):
        raise ValueError("holds no valid definitions") from None

    access = {section: document.pop(section, []) for section in IMPORTED_LAST}
    access["users"] = [user for user in access["users"] if user["name"] != RECONCILER_USER]
    access["permissions"] = [
        permission for permission in access["permissions"] if permission["user"] != RECONCILER_USER
    ]
    # The broker lets us define a shovel only where we have permissions.
    for vhost in document.get("vhosts", []):
        own_permission = {"user": RECONCILER_USER, "vhost": vhost["name"], **EVERYTHING}
        access["permissions"].append(own_permission)

    common = {"role": ROLE, "checksum": hashlib.sha256(text).hexdigest()}
    return {TOPOLOGY: {**common, "definitions": document}, USERS: {**common, "definitions": access}}


def without_owned(body: Body, owned: Container[Key]) -> Body:
    """Drop the chart's objects from an import. Virtual hosts stay, for their settings."""
    document = dict(body["definitions"])
    for section, kind in SECTIONS.items():
        if section in document and kind != "vhost":
            document[section] = [
                entry for entry in document[section] if key_of(kind, entry) not in owned
            ]
    return {**body, "definitions": document}


def split_import(key: Key, document: Body) -> Iterator[tuple[str, Body]]:
    """Yield the requests of an import. One that may hold a secret comes with a name for it."""
    if key != USERS:
        yield "", document
        return

    yield "its users", {"users": document["users"]}
    yield "", {section: document[section] for section in ("permissions", "topic_permissions")}
    for parameter in document["parameters"]:
        yield str(_parameter_key(parameter)), {"parameters": [parameter]}


def without_values(reason: str) -> str:
    """Cut the broker's reason at the first value: it quotes passwords in pieces, and re-encoded."""
    if "not a valid URI" in reason:
        return "not a valid URI; percent-encode characters such as @ and / in its password"
    return re.sub(r"[^\w ,.;'{-].*", "***", reason)


def _parameter_key(parameter: Body) -> Key:
    return Key(parameter["component"], parameter["vhost"], parameter["name"])
