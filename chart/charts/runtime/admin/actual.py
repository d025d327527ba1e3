"""The actual state: what the broker has, and which of it the chart owns."""

from __future__ import annotations

import json
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field

from admin.definitions import ACCESS_KINDS, Body, Definitions, Key, index
from admin.errors import ApiError, UnreachableError
from admin.management import Management, path

PARAMETER_PREFIX = "rabbitmq-workers."
OWNED = f"{PARAMETER_PREFIX}owned"
"""The global parameter that lists what the chart owns. It shares the fate of the objects."""
IMPORTED = f"{PARAMETER_PREFIX}imported-"
"""The prefix of global parameters with the checksum of a finished import."""
PAUSED_SINCE = f"{PARAMETER_PREFIX}paused"
DELETIONS = f"{PARAMETER_PREFIX}deletions"
APPLIED_ROW = "applied-policy"
"""Marks the rows of OWNED that hold `Applied`. Chart 0.3.0 drops them, as objects that are gone.

So what it writes after a rollback is not taken for an edit after the next upgrade.
"""

Owned = Mapping[Key, str]
"""The role of each owned object; empty for topology."""
Applied = Mapping[Key, list[Body]]
"""Each policy as the values had it when it was last applied, then versions that were sent since."""


@dataclass(frozen=True)
class Actual:
    """A broker's definitions at one moment."""

    objects: Definitions = field(default_factory=dict)
    owned: Owned = field(default_factory=dict)
    applied: Applied = field(default_factory=dict)
    paused_since: object = None
    deletions: object = None
    topology_error: str = ""
    """Why only users and permissions could be read, if so."""

    def covers(self, key: Key) -> bool:
        """Return whether objects of this kind could be read."""
        return not self.topology_error or key.kind in ACCESS_KINDS


def read_actual(api: Management) -> Actual:
    """Fetch everything in one request, which doesn't depend on the broker's statistics."""
    topology_error = ""
    try:
        document = api.get("definitions")
    except (ApiError, UnreachableError) as error:
        # Any client can break the export, so read enough to revoke its login anyway.
        topology_error = str(error)
        sections = ("users", "permissions", "global_parameters")
        document = {section: api.get(section.replace("_", "-")) for section in sections}

    objects: dict[Key, Body] = index(document)
    parameters = {entry["name"]: entry["value"] for entry in document["global_parameters"]}
    for name, checksum in parameters.items():
        if name.startswith(IMPORTED):
            objects[Key("import", "", name.removeprefix(IMPORTED))] = {"checksum": checksum}

    owned, applied = _parse_record(parameters.get(OWNED))
    paused_since, deletions = parameters.get(PAUSED_SINCE), parameters.get(DELETIONS)
    return Actual(objects, owned, applied, paused_since, deletions, topology_error)


def write_record(api: Management, owned: Owned, applied: Applied) -> None:
    """Replace the record of what the chart owns, and of the policies that it applied."""
    rows = [[*key, role] for key, role in sorted(owned.items())]
    rows += [[APPLIED_ROW, *key[1:], json.dumps(applied[key])] for key in sorted(applied)]
    api.request("PUT", path("global-parameters", OWNED), {"value": rows})


def _parse_record(rows: object) -> tuple[Owned, Applied]:
    """Read the record. What can't be read is not ours, and so is left alone."""
    if not isinstance(rows, list):
        return {}, {}

    owned: dict[Key, str] = {}
    applied: dict[Key, list[Body]] = {}
    for row in rows:
        match row:
            case [kind, str(vhost), str(name), str(versions)] if kind == APPLIED_ROW:
                with suppress(ValueError, TypeError, KeyError):
                    applied[Key("policy", vhost, name)] = [
                        {**version, "definition": dict(version["definition"])}
                        for version in json.loads(versions)
                    ]
            case [str(kind), str(vhost), str(name), str(role)]:
                owned[Key(kind, vhost, name)] = role
    return owned, applied
