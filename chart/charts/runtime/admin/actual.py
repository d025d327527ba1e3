"""The actual state: what the broker has, and which of it the chart owns."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from admin.definitions import Body, Definitions, Key, index
from admin.management import Management, path

PARAMETER_PREFIX = "rabbitmq-workers."
OWNED = f"{PARAMETER_PREFIX}owned"
"""The global parameter that lists what the chart owns. It shares the fate of the objects."""
IMPORTED = f"{PARAMETER_PREFIX}imported-"
"""The prefix of global parameters with the checksum of a finished import."""

Owned = Mapping[Key, str]
"""The role of each owned object; empty for topology."""


@dataclass(frozen=True)
class Actual:
    """A broker's definitions at one moment."""

    objects: Definitions = field(default_factory=dict)
    owned: Owned = field(default_factory=dict)


def read_actual(api: Management) -> Actual:
    """Fetch everything in one request, which doesn't depend on the broker's statistics."""
    document = api.get("definitions")
    objects: dict[Key, Body] = index(document)

    parameters = {entry["name"]: entry["value"] for entry in document["global_parameters"]}
    for name, checksum in parameters.items():
        if name.startswith(IMPORTED):
            objects[Key("import", "", name.removeprefix(IMPORTED))] = {"checksum": checksum}

    return Actual(objects, _parse_owned(parameters.get(OWNED)))


def write_owned(api: Management, owned: Owned) -> None:
    """Replace the record of what the chart owns."""
    rows = [[*key, role] for key, role in sorted(owned.items())]
    api.request("PUT", path("global-parameters", OWNED), {"value": rows})


def _parse_owned(rows: object) -> Owned:
    """Read the record. What can't be read is not ours, and so is left alone."""
    if not isinstance(rows, list):
        return {}

    owned = {}
    for row in rows:
        match row:
            case [str(kind), str(vhost), str(name), str(role)]:
                owned[Key(kind, vhost, name)] = role
    return owned
