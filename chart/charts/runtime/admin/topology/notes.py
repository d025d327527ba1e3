"""What a reconciler remembers, such as a pause. It is in the broker, so it outlives the pod.

Any policymaker can write RabbitMQ's global parameters. So a note is a binding of the release's own
exchange to itself: in its virtual host, or on its own broker in one that no other user can enter.
"""

from __future__ import annotations

import json
from contextlib import suppress
from http import HTTPStatus
from typing import Any

from admin.common.definitions import EVERYTHING, Body
from admin.common.errors import ApiError
from admin.common.management import Management, path
from admin.common.settings import PRIVATE_VHOST, Release
from admin.topology.marks import owner_exchange

PAUSED_SINCE = "paused"
IMPORTED = "imported"
"""The checksum of each finished import."""


class Notes:
    """A release's notes, by name. Methods raise ApiError or UnreachableError."""

    def __init__(self, api: Management, release: Release) -> None:
        self._api = api
        self._is_private = not release.is_external
        self._vhost = release.vhost if release.is_external else PRIVATE_VHOST
        self._exchange = owner_exchange(self._vhost, release.owner)
        name = self._exchange["name"]
        self._path = path("bindings", self._vhost, "e", name, "e", name)

    def read(self) -> dict[str, Any]:
        """Return the newest value of each note. One that isn't JSON doesn't count."""
        notes = {}
        for binding in sorted(self._bindings(), key=_version):
            with suppress(ValueError, KeyError, TypeError):
                notes[binding["routing_key"]] = json.loads(binding["arguments"]["value"])
        return notes

    def write(self, name: str, value: object) -> None:
        """Replace a note, or delete it if the value is None."""
        old = [binding for binding in self._bindings() if binding["routing_key"] == name]

        # A binding can't change. The new one comes first, in case of a crash.
        if value is not None:
            version = max(map(_version, old), default=0) + 1
            arguments = {"version": version, "value": json.dumps(value)}
            self._send("POST", self._path, {"routing_key": name, "arguments": arguments})
        for binding in old:
            self._send("DELETE", f"{self._path}/{path(binding['properties_key'])}")

    def _bindings(self) -> list[Body]:
        try:
            return list(self._api.get(self._path))
        except ApiError as error:
            if error.status == HTTPStatus.NOT_FOUND:
                return []
            raise

    def _send(self, method: str, where: str, body: object = None) -> None:
        try:
            self._api.request(method, where, body)
        except ApiError as error:
            if (method, error.status) != ("DELETE", HTTPStatus.NOT_FOUND):
                self._prepare()
                self._api.request(method, where, body)

    def _prepare(self) -> None:
        if self._is_private:
            description = {"description": "What the chart's reconciler remembers"}
            self._api.request("PUT", path("vhosts", self._vhost), description)
            permission = path("permissions", self._vhost, self._api.login.username)
            self._api.request("PUT", permission, EVERYTHING)

        exchange = path("exchanges", self._vhost, self._exchange["name"])
        self._api.request("PUT", exchange, self._exchange)


def _version(binding: Body) -> int:
    version = binding["arguments"].get("version")
    return version if isinstance(version, int) else 0
