"""The lease of a running scale-down, kept in the broker's global parameters.

While it is held, the reconciler adds no replica. A Job goes on after Helm has given up on it, so
the hook of the next upgrade or rollback asks the holder to stop.
"""

from __future__ import annotations

from http import HTTPStatus
from time import monotonic, sleep, time

from admin.actual import PARAMETER_PREFIX
from admin.cluster import read_nodes
from admin.errors import AdminError, ApiError
from admin.findings import show
from admin.management import Management, path

EXPIRY = path("global-parameters", f"{PARAMETER_PREFIX}shrinking-until")
"""A Unix time. The lease expires, in case its holder is killed."""
STOP = path("global-parameters", f"{PARAMETER_PREFIX}stop-shrinking")
SECONDS = 180
PAUSE = 1.0


def is_held(api: Management) -> bool:
    """Return whether a scale-down is under way."""
    until = _value(api, EXPIRY)
    return isinstance(until, int) and until > time()


def stop_holder(api: Management) -> None:
    """Ask an earlier scale-down to stop, and wait until it has. Raises AdminError."""
    if is_held(api):
        show("waiting for an earlier scale-down to stop")
        api.request("PUT", STOP, {"value": True})
        while is_held(api):
            sleep(PAUSE)
    if _value(api, STOP):
        api.request("DELETE", STOP)


class Lease:
    """The holder's side. Methods raise AdminError."""

    def __init__(self, api: Management) -> None:
        self._api = api
        self._renew_at = monotonic()

    def renew(self) -> None:
        """Take or extend the lease, if that is due."""
        if monotonic() < self._renew_at:
            return
        # With one of two brokers stopped, nothing can be written until that one is forgotten.
        if all(node.running for node in read_nodes(self._api)):
            self._api.request("PUT", EXPIRY, {"value": int(time()) + SECONDS})
            self._renew_at = monotonic() + SECONDS / 3

    def stop_if_asked(self) -> None:
        """Raise if another hook has taken over. Call it only where it is safe to stop."""
        if _value(self._api, STOP):
            raise AdminError("a later upgrade or rollback has taken over")

    def release(self) -> None:
        """Give the lease up."""
        self._api.request("DELETE", EXPIRY)


def _value(api: Management, parameter: str) -> object:
    try:
        return api.get(parameter)["value"]
    except ApiError as error:
        if error.status == HTTPStatus.NOT_FOUND:
            return None
        raise
