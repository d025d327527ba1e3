"""The actual state: what the broker has, and which of it is this release's."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from http import HTTPStatus

from admin.common.definitions import ACCESS_KINDS, IMPORT_ROLE, Body, Definitions, Key, index
from admin.common.errors import ApiError, UnreachableError
from admin.common.management import Management, path
from admin.common.settings import PRIVATE_VHOST, Release
from admin.topology.marks import find_owned
from admin.topology.notes import IMPORTS, PAUSED_SINCE, read_notes
from admin.topology.policies import group_by_name

QUEUE_COLUMNS = (
    "vhost,name,type,durable,auto_delete,arguments,"
    "messages,messages_ready,messages_unacknowledged,consumers"
)

Owned = Mapping[Key, str]
"""The release's objects, each with its role. Only users, permissions and imports have a role."""


@dataclass(frozen=True)
class Actual:
    """A broker's definitions at one moment."""

    objects: Definitions = field(default_factory=dict)
    owned: Owned = field(default_factory=dict)
    paused_since: str = ""
    topology_error: str = ""
    """Why the broker's export failed, if it did. Then only users and permissions were read."""

    def covers(self, key: Key) -> bool:
        """Return whether objects of this kind could be read."""
        return not self.topology_error or key.kind in ACCESS_KINDS


def read_actual(api: Management, release: Release) -> Actual:
    """Fetch all of the release's own broker, or one virtual host of an external broker."""
    notes = {} if release.is_external else read_notes(api)
    if release.is_external:
        document, topology_error = _read_vhost(api, release.vhost), ""
    else:
        document, topology_error = _read_broker(api)

    document = {**document, "policies": group_by_name(document.get("policies", []))}
    objects = {key: body for key, body in index(document).items() if not is_private(key)}
    owned = find_owned(objects, release.owner)

    for name in notes.keys() & IMPORTS:
        objects[Key("import", "", name)] = {"checksum": notes[name]}
        owned[Key("import", "", name)] = IMPORT_ROLE

    return Actual(objects, owned, notes.get(PAUSED_SINCE, ""), topology_error)


def is_private(key: Key) -> bool:
    """Return whether an object is, or is in, the reconciler's private virtual host (notes.py)."""
    return key.vhost == PRIVATE_VHOST or key == Key("vhost", "", PRIVATE_VHOST)


def _read_broker(api: Management) -> tuple[Body, str]:
    """Return the broker's export, and the error if only users and permissions could be read.

    The export is one request, which needs no statistics and no answer from any queue.
    """
    try:
        return api.get("definitions"), ""
    except (ApiError, UnreachableError) as error:
        # Any client can break the export, with an argument whose name isn't UTF-8. Read the users
        # and permissions separately, so that the client's login can still be revoked.
        return {section: api.get(section) for section in ("users", "permissions")}, str(error)


def _read_vhost(api: Management, vhost: str) -> Body:
    """Fetch a virtual host's objects list by list, because only administrators may export."""
    return {
        "vhosts": [{"name": vhost}],
        "queues": _list(api, "queues", vhost, f"?columns={QUEUE_COLUMNS}"),
        "exchanges": _list(api, "exchanges", vhost, "?disable_stats=true"),
        "bindings": [binding for binding in _list(api, "bindings", vhost) if binding["source"]],
        "policies": _list(api, "policies", vhost),
    }


def _list(api: Management, collection: str, vhost: str, query: str = "") -> list[Body]:
    try:
        return list(api.get(path(collection, vhost) + query))
    except ApiError as error:
        reason = f"RabbitMQ can't list the {collection} of the virtual host {vhost}: {error}"
        if error.status == HTTPStatus.INTERNAL_SERVER_ERROR:
            reason += (
                ". A name that isn't UTF-8 does that, or a routing key with ~ and arguments."
                f" The broker's owner finds it with rabbitmqctl list_{collection}"
            )
        raise ApiError(error.status, reason) from None
