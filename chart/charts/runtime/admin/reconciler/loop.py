"""Runs the reconciler in a loop, and logs new findings."""

from threading import Condition, Event
from time import monotonic, sleep, time

from admin.common.errors import AdminError, LoginError
from admin.common.findings import (
    DELETED,
    LEFTOVER,
    SILENT_BROKER,
    WAITING,
    Finding,
    show,
    show_findings,
)
from admin.common.login import login_finding
from admin.reconciler.reconciler import Reconciler
from admin.reconciler.status import PASS_TIMEOUT, Status

MIN_INTERVAL = 0.5
"""The fewest seconds between two passes, however often someone asks for a pass."""
RETRY_INTERVAL = 1.0
DEFAULT_INTERVAL = 5.0
MAX_INTERVAL = 30.0
IDLE_FACTOR = 10
"""After a slow pass, wait this many times its duration, to limit the load on the broker."""


class Loop:
    """Runs the passes. Other threads may read the attributes, and call `fresh_status`."""

    def __init__(self, reconciler: Reconciler) -> None:
        self.reconciler = reconciler
        self.status = self._waiting_status("the first pass has not ended")
        self.is_ready = False
        """True once a pass has reached our own broker, or has tried an external one."""
        self.failed_passes = 0
        self.matched_at = 0.0
        """When the broker last matched the values, as Unix time."""
        self._is_external = False
        self._started = 0
        self._finished = 0
        self._pass_finished = Condition()
        self._wake = Event()

    def run(self) -> None:
        """Reconcile until the process ends."""
        while True:
            interval = self.run_once()
            sleep(MIN_INTERVAL)
            self._wake.wait(interval - MIN_INTERVAL)

    def run_once(self) -> float:
        """Run one pass, and return the seconds until the next."""
        with self._pass_finished:
            self._wake.clear()
            self._started += 1

        start = monotonic()
        applied_before = self.reconciler.applied
        findings = self._reconcile() + self.reconciler.deletions.findings()
        status = Status(self.reconciler.settings.checksum, findings)
        self._log(status)

        with self._pass_finished:
            self.status = status
            self._finished = self._started
            self._pass_finished.notify_all()
        if not status.drift and not status.is_paused:
            self.matched_at = time()

        # The brokers aren't ready. Retry soon, because workers wait for their users and queues.
        if any(finding.subject == "brokers" for finding in status.drift):
            return RETRY_INTERVAL
        if self.reconciler.applied > applied_before:
            return DEFAULT_INTERVAL
        # Poll an external broker rarely. Many releases may share it, and they manage no users
        # there, so no password change is waiting to be applied.
        if self._is_external and not status.drift:
            return MAX_INTERVAL
        interval = IDLE_FACTOR * (monotonic() - start)
        return min(max(DEFAULT_INTERVAL, interval), MAX_INTERVAL)

    def fresh_status(self) -> Status:
        """Start a pass and return its result. The last result could predate a broker's restart."""
        with self._pass_finished:
            wanted = self._started + 1
            self._wake.set()
            if self._pass_finished.wait_for(lambda: self._finished >= wanted, PASS_TIMEOUT):
                return self.status

        return self._waiting_status(
            f"a pass has been running for more than {PASS_TIMEOUT:g} seconds"
        )

    def _reconcile(self) -> list[Finding]:
        try:
            self._is_external = self.reconciler.settings.release().is_external
            findings = self.reconciler.reconcile()
        except LoginError as error:
            failure = login_finding(error, self._is_external)
        except AdminError as error:
            failure = self._explain_failure(error)
        except Exception as error:  # Keep running: the next pass may get a valid answer.
            message = f"a pass failed: {type(error).__name__}: {error}"
            failure = Finding("error", WAITING, "reconciler", message, "Please report this.")
        else:
            self.is_ready = True
            return findings

        # Be ready even if an external broker fails. Otherwise `helm --wait` would fail every
        # upgrade and rollback, although neither can repair that broker.
        if self._is_external:
            self.is_ready = True

        self.failed_passes += 1
        self.reconciler.queues = []  # Old counts would hide a backlog.
        return [failure]

    def _explain_failure(self, error: AdminError) -> Finding:
        if self._is_external:
            step = "Check externalBroker.management, and that this pod can reach that address."
            return Finding("error", WAITING, "brokers", str(error), step)

        step = "Check that the brokers' pods are ready. One that waits says why in its log."
        return Finding("error", WAITING, "brokers", str(error), step, SILENT_BROKER)

    def _log(self, status: Status) -> None:
        known = set(map(_identity, self.status.findings))
        new = [finding for finding in status.findings if _identity(finding) not in known]
        # Deletions were already logged when they were applied.
        show_findings(finding for finding in new if finding.code != DELETED)

        if status.drift or status.is_paused:
            return
        if self.status.drift or self.status.is_paused:
            show("the broker matches the values")

    def _waiting_status(self, message: str) -> Status:
        step = "If the brokers answer, read its log. Deleting its pod is safe, and restarts it."
        finding = Finding("error", WAITING, "reconciler", message, step)
        return Status(self.reconciler.settings.checksum, [finding])


def _identity(finding: Finding) -> tuple[str, str]:
    """Return the key that tells if a finding is new. It ignores a leftover's message count."""
    return finding.subject, finding.severity if finding.code == LEFTOVER else finding.message
