"""The doctor's view of the brokers. Each is asked by name: a Service hides a split cluster."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass, field
from time import time

from admin.cluster import read_nodes
from admin.errors import ApiError, LoginError, UnreachableError
from admin.findings import FULL_DISK, LOST_MAJORITY, LOST_VOLUME, Finding
from admin.management import log_in
from admin.settings import Release, Settings

DAY_SECONDS = 86_400
EXPIRY_WARNING_DAYS = 14
PORT_TIMEOUT = 0.3
ALARM_REMEDIES = {
    "memory": ("broker.resources.limits.memory", ""),
    "disk": ("broker.persistence.size", FULL_DISK),
}
"""The value to raise for each alarm, and its runbook."""


@dataclass(frozen=True)
class Broker:
    """What one broker reports about itself. If it doesn't answer, only `error` is set."""

    pod: str
    host: str
    error: str = ""
    version: str = ""
    members: list[str] = field(default_factory=list)
    members_down: list[str] = field(default_factory=list)
    alarms: list[str] | None = None
    """None without statistics: just after a start, or if their collector is off."""
    certificate_days: int | None = None
    """Whole days until its certificate expires; None without TLS."""
    missing_plugins: list[str] = field(default_factory=list)
    open_ports: list[int] = field(default_factory=list)
    """Plaintext ports that should be closed."""


def read_brokers(settings: Settings, release: Release) -> list[Broker]:
    """Ask every broker of the release."""
    brokers = []
    for ordinal, host in enumerate(release.hosts):
        pod = f"{release.broker}-{ordinal}"
        try:
            brokers.append(_read_broker(settings, release, pod, host))
        except (UnreachableError, ApiError, LoginError) as error:
            brokers.append(Broker(pod, host, str(error)))
    return brokers


def _read_broker(settings: Settings, release: Release, pod: str, host: str) -> Broker:
    with closing(log_in(settings, settings.logins(), host)) as api:
        overview = api.get("overview")
        nodes = read_nodes(api)

    (this_node,) = (node for node in nodes if node.name == overview["node"])
    alarms, missing_plugins = None, []
    if this_node.applications:  # Empty without statistics.
        alarms = list(this_node.alarms)
        missing_plugins = [name for name in release.plugins if name not in this_node.applications]

    certificate_days = None
    if api.certificate_expiry is not None:
        certificate_days = int((api.certificate_expiry - time()) // DAY_SECONDS)

    return Broker(
        pod,
        host,
        version=overview["rabbitmq_version"],
        members=sorted(node.name for node in nodes),
        members_down=[node.name for node in nodes if not node.running],
        alarms=alarms,
        certificate_days=certificate_days,
        missing_plugins=missing_plugins,
        open_ports=[port for port in release.closed_ports if _is_open(host, port)],
    )


def _is_open(host: str, port: int) -> bool:
    try:
        socket.create_connection((host, port), PORT_TIMEOUT).close()
    except OSError:
        return False
    return True


def broker_findings(broker: Broker, release: Release) -> Iterator[Finding]:
    """Yield what is wrong with one broker."""

    def error(code: str, message: str, step: str, runbook: str = "") -> Finding:
        return Finding("error", code, broker.pod, message, step, runbook)

    read_log = f"Read its log: {release.kubectl('logs', broker.pod)}"
    if broker.error:
        yield error("unreachable", broker.error, read_log, LOST_VOLUME)
        return

    if len(broker.members) != len(release.hosts):
        counts = f"{len(broker.members)}, but broker.replicas is {len(release.hosts)}"
        yield error("members", f"the number of members in its cluster is {counts}", read_log)

    if broker.members_down:
        step = f"Check their pods and the network: {release.kubectl('get', 'pods')}"
        has_majority = len(broker.members_down) < len(broker.members) / 2
        runbook = LOST_VOLUME if has_majority else LOST_MAJORITY
        yield error("members", f"it can't reach {', '.join(broker.members_down)}", step, runbook)

    if broker.alarms is None:
        message = "it has no statistics, so alarms, plugins and message counts are unknown"
        step = "Try again in a moment, or turn on the metrics collector in broker.extraConfig."
        yield Finding("warning", "statistics", broker.pod, message, step)

    for alarm in broker.alarms or []:
        value, runbook = ALARM_REMEDIES[alarm]
        step = f"Consume or purge the longest queues, or raise {value}."
        yield error("alarm", f"a {alarm} alarm blocks all publishers", step, runbook)

    if broker.missing_plugins:
        message = f"it does not run {', '.join(broker.missing_plugins)} from broker.plugins"
        yield error("plugin", message, "Set broker.image to an image that includes them.")

    for port in broker.open_ports:
        step = "Remove the listener from broker.extraConfig, or set broker.tls.plainListeners."
        yield error("plaintext", f"port {port} is open without TLS", step)

    if broker.certificate_days is not None and broker.certificate_days < EXPIRY_WARNING_DAYS:
        message = f"its certificate expires in {broker.certificate_days} days"
        step = "Renew it. If the chart generated it, delete its Secret and upgrade."
        yield Finding("warning", "certificate", broker.pod, message, step)
