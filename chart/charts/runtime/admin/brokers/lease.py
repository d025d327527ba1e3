"""The lease of a running scale-down, kept in the broker's global parameters.

While the lease is held, the reconciler adds no replica. A scale-down's Job keeps running after Helm
has timed out, so the hook of the next upgrade or rollback asks the holder to stop.
"""

from contextlib import suppress
from time import monotonic, sleep, time
from uuid import uuid4

from admin.brokers.cluster import read_nodes
from admin.common.errors import AdminError, ApiError
from admin.common.findings import show
from admin.common.management import Management, path

LEASE = path("global-parameters", "rabbitmq-workers.scale-down")
"""The holder's id and the expiry, as Unix time. The expiry frees the lease of a killed holder."""
STOP = path("global-parameters", "rabbitmq-workers.stop-scale-down")
"""A request to stop. It names the holder, so that a stale request can't stop a later Job."""
LEASE_SECONDS = 180
POLL_INTERVAL = 1.0


def current_holder(api: Management) -> str | None:
    """Return the id of the scale-down that is under way, if any."""
    match _read_parameter(api, LEASE):
        case {"holder": str(holder), "until": int(until)} if until > time():
            # Any policymaker can write this parameter. Ignore an expiry far in the future, so that
            # a forged lease can't block scaling forever.
            return holder if until < time() + 10 * LEASE_SECONDS else None
    return None


def stop_holder(api: Management) -> None:
    """Ask an earlier scale-down to stop, and wait until it has. Raises AdminError."""
    if current_holder(api):
        show(f"waiting for an earlier scale-down to stop, up to {LEASE_SECONDS} s if it was killed")

    while holder := current_holder(api):
        if _read_parameter(api, STOP) != holder:
            # The write fails while the holder has stopped a broker that the majority needs.
            with suppress(ApiError):
                api.request("PUT", STOP, {"value": holder})
        sleep(POLL_INTERVAL)


class Lease:
    """Holds the lease for one scale-down. Methods raise AdminError."""

    def __init__(self, api: Management) -> None:
        self._api = api
        self._id = uuid4().hex
        self._renew_at = monotonic()

    def renew(self) -> None:
        """Take the lease, or extend it once a third of its time has passed."""
        if monotonic() < self._renew_at:
            return

        # If one of two brokers is stopped, writes fail until it is removed from the cluster.
        if all(node.running for node in read_nodes(self._api)):
            lease = {"holder": self._id, "until": int(time()) + LEASE_SECONDS}
            self._api.request("PUT", LEASE, {"value": lease})
            self._renew_at = monotonic() + LEASE_SECONDS / 3

    def stop_if_asked(self) -> None:
        """Raise if another hook has taken over. Call it only where it is safe to stop."""
        if _read_parameter(self._api, STOP) == self._id:
            raise AdminError("a later upgrade or rollback has taken over")

    def release(self) -> None:
        """Give the lease up."""
        self._api.request("DELETE", LEASE)
        self._api.delete(STOP)


def _read_parameter(api: Management, parameter: str) -> object:
    found = api.find(parameter)
    return found["value"] if found else None
