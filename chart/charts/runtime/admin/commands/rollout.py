"""Follows the brokers' rollout through DNS, because a hook has no access to the Kubernetes API."""

from collections.abc import Sequence
from dataclasses import dataclass

from admin.brokers.pods import addresses_of, runs_rabbitmq
from admin.common.findings import OLD_REVISION, Finding


@dataclass(frozen=True)
class Rollout:
    """The brokers of one revision."""

    service: str
    """The DNS name of a headless Service that selects the ready pods of this revision."""
    hosts: Sequence[str]
    """The full DNS name of each broker's pod, under the brokers' headless Service."""

    def pending_hosts(self) -> list[str]:
        """Return the brokers that have an older revision, or aren't ready."""
        done = addresses_of(self.service)
        return [host for host in self.hosts if not done & addresses_of(host)]

    def findings(self, pending: Sequence[str], timeout: float) -> list[Finding]:
        """Explain an unfinished rollout. It is an error if no broker is updated and ready."""
        if not pending:
            return []

        kubectl = f"kubectl --namespace {self.hosts[0].split('.')[2]}"
        newest = _pod(pending[-1])  # A StatefulSet starts with its last pod.
        look = f"`{kubectl} describe pod {newest}` and `{kubectl} logs {newest}`"
        names = ", ".join(map(_pod, pending))
        if len(pending) < len(self.hosts):
            message = f"still rolling after {timeout:g} s: waiting for {names}"
            return [Finding("warning", "rollout", "brokers", message, f"If it stalls, see {look}.")]

        message = f"none is ready with these values after {timeout:g} s (reconciler.timeoutSeconds)"
        step = f"See {look}. Then correct the values and upgrade again, or roll back."
        findings = [Finding("error", "rollout", "brokers", message, step)]

        down = [_pod(host) for host in pending if not runs_rabbitmq(host)]
        if down:
            message = f"Kubernetes may not update a pod that is down: {', '.join(down)}"
            step = f"Once the values are right, run `{kubectl} delete pod {' '.join(down)}`."
            findings.append(Finding("error", "rollout", "brokers", message, step, OLD_REVISION))
        return findings


def _pod(host: str) -> str:
    return host.partition(".")[0]
