"""Notes: the state that the reconciler stores in its broker, about a pause and the last import.

Global parameters won't do, because any policymaker can write them. So a note is a binding of an
exchange to itself, in a virtual host that no other user can enter. An external broker has no such
virtual host, and therefore no notes.
"""

from admin.common.definitions import EVERYTHING, Body
from admin.common.management import Management, path
from admin.common.settings import PRIVATE_VHOST

PAUSED_SINCE = "paused"
IMPORTS = ("topology", "users")
"""The parts of broker.definitions. Each has a note with the checksum of its last import."""
BINDINGS = path("bindings", PRIVATE_VHOST, "e", "amq.direct", "e", "amq.direct")


def read_notes(api: Management) -> dict[str, str]:
    """Return the notes by name."""
    return {each["routing_key"]: str(each["arguments"].get("value")) for each in _bindings(api)}


def write_note(api: Management, name: str, value: str) -> None:
    """Add or replace a note. A binding can't change, so a replaced note is briefly missing."""
    delete_note(api, name)
    _prepare_vhost(api)
    api.request("POST", BINDINGS, {"routing_key": name, "arguments": {"value": value}})


def delete_note(api: Management, name: str) -> None:
    """Delete a note, if it is there."""
    for binding in _bindings(api):
        if binding["routing_key"] == name:
            _prepare_vhost(api)
            api.delete(f"{BINDINGS}/{path(binding['properties_key'])}")


def _bindings(api: Management) -> list[Body]:
    return api.find(BINDINGS) or []


def _prepare_vhost(api: Management) -> None:
    description = {"description": "What the chart's reconciler remembers"}
    api.request("PUT", path("vhosts", PRIVATE_VHOST), description)
    api.request("PUT", path("permissions", PRIVATE_VHOST, api.login.username), EVERYTHING)
