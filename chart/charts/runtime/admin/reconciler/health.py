"""The brokers' health, for `doctor`.

Each broker is asked at its own address, because a Service would hide a split cluster.
"""

import socket
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus
from time import time

from admin.brokers.cluster import read_nodes
from admin.brokers.pods import ordinal
from admin.common.errors import AdminError, ApiError, LoginError, UnreachableError
from admin.common.findings import FULL_DISK, SILENT_BROKER, WAITING, Finding
from admin.common.login import connect
from admin.common.management import Management, log_in
from admin.common.settings import Release, Settings

EXTERNAL = "external broker"
DAY_SECONDS = 86_400
EXPIRY_WARNING_DAYS = 14
PORT_TIMEOUT = 0.3
ALARM_REMEDIES = {
    "memory": ("broker.resources.limits.memory", ""),
    "disk": ("broker.persistence.size", FULL_DISK),
}
"""For each alarm, the chart value to increase, and the runbook, if any."""


@dataclass(frozen=True)
class Broker:
    """What one broker reports about itself. If it can't be asked, `error` says why."""

    pod: str
    host: str
    error: str = ""
    refuses_login: bool = False
    version: str = ""
    members: list[str] = field(default_factory=list)
    members_down: list[str] = field(default_factory=list)
    alarms: list[str] | None = None
    """None if the broker has no statistics: just after a start, or with its collector off."""
    certificate_days: int | None = None
    """Whole days until its certificate or its CA expires; None without TLS."""
    missing_plugins: list[str] = field(default_factory=list)
    open_ports: list[int] = field(default_factory=list)
    """Plaintext ports that should be closed."""

    @property
    def has_majority(self) -> bool:
        """Whether it answers, and reaches most of its cluster."""
        if self.pod == EXTERNAL:
            return not self.error
        return len(self.members_down) < len(self.members) / 2


def read_brokers(settings: Settings, release: Release) -> list[Broker]:
    """Ask all brokers in parallel, since a frozen broker takes a minute to time out."""
    if release.is_external:
        return [_ask_external(settings, release)]

    with ThreadPoolExecutor(len(release.hosts)) as pool:
        return list(pool.map(partial(_ask, settings, release), range(len(release.hosts))))


def _ask(settings: Settings, release: Release, number: int) -> Broker:
    pod, host = f"{release.broker}-{number}", release.hosts[number]
    try:
        with log_in(settings, settings.logins(), host) as api:
            overview = api.get("overview")
            nodes = read_nodes(api)
    except (UnreachableError, ApiError, LoginError) as error:
        return Broker(pod, host, str(error), refuses_login=isinstance(error, LoginError))

    (this_node,) = (node for node in nodes if node.name == overview["node"])
    alarms, missing_plugins = None, []
    if this_node.applications:  # Empty without statistics.
        alarms = list(this_node.alarms)
        missing_plugins = [name for name in release.plugins if name not in this_node.applications]

    return Broker(
        pod,
        host,
        version=overview["rabbitmq_version"],
        members=sorted(node.name for node in nodes),
        members_down=[node.name for node in nodes if not node.running],
        alarms=alarms,
        certificate_days=_days_left(api),
        missing_plugins=missing_plugins,
        open_ports=[port for port in release.closed_ports if _is_open(host, port)],
    )


def _ask_external(settings: Settings, release: Release) -> Broker:
    """Check an external broker. A policymaker can't list its nodes, but can check for alarms."""
    try:
        with connect(settings, release) as api:
            version = api.version()
            alarms = _read_alarms(api)
    except AdminError as error:
        return Broker(EXTERNAL, "", str(error), refuses_login=isinstance(error, LoginError))

    return Broker(EXTERNAL, "", version=version, alarms=alarms, certificate_days=_days_left(api))


def _read_alarms(api: Management) -> list[str]:
    try:
        api.request("GET", "health/checks/alarms")
    except ApiError as error:
        if error.status == HTTPStatus.SERVICE_UNAVAILABLE:
            return ["memory or disk"]
        raise
    return []


def _days_left(api: Management) -> int | None:
    if api.certificate_expiry is None:
        return None
    return int((api.certificate_expiry - time()) // DAY_SECONDS)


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

    if release.is_external:
        yield from _external_findings(broker)
        return

    if broker.error:
        yield _explain_error(broker, release)
        return

    removed = find_removed_members(broker.members_down, release)
    if removed:
        yield removed
    elif broker.members_down:
        step = f"Check their pods and the network: {release.kubectl('get', 'pods')}"
        message = f"it can't reach {', '.join(broker.members_down)}"
        yield error("members", message, step, SILENT_BROKER)

    if not removed and len(broker.members) != len(release.hosts):
        counts = f"{len(broker.members)}, but broker.replicas is {len(release.hosts)}"
        step = f"Read its log: {release.kubectl('logs', broker.pod)}"
        yield error("members", f"the number of members in its cluster is {counts}", step)

    for alarm in broker.alarms or []:
        value, runbook = ALARM_REMEDIES[alarm]
        step = f"Give the longest queues consumers, or raise {value}."
        yield error("alarm", f"a {alarm} alarm blocks all publishers", step, runbook)

    if broker.missing_plugins:
        message = f"it does not run {', '.join(broker.missing_plugins)} from broker.plugins"
        yield error("plugin", message, "Set broker.image to an image that includes them.")

    for port in broker.open_ports:
        step = (
            "Remove the listener from broker.extraConfig. To accept unencrypted ports, set "
            "broker.tls.plainListeners, which also opens those of AMQP, management and metrics."
        )
        yield error("plaintext", f"port {port} is open without TLS", step)

    if broker.certificate_days is not None and broker.certificate_days < EXPIRY_WARNING_DAYS:
        message = f"its certificate or its CA expires in {broker.certificate_days} days"
        yield Finding("warning", "certificate", broker.pod, message, _renewal(release))


def _external_findings(broker: Broker) -> Iterator[Finding]:
    step = "Tell the broker's owner."
    if broker.error:
        step = "Check externalBroker.management, or tell the broker's owner."
        yield Finding("error", "unreachable", EXTERNAL, broker.error, step)
    if broker.alarms:
        yield Finding("error", "alarm", EXTERNAL, "an alarm blocks all publishers", step)
    if broker.certificate_days is not None and broker.certificate_days < EXPIRY_WARNING_DAYS:
        message = f"its certificate or its CA expires in {broker.certificate_days} days"
        yield Finding("warning", "certificate", EXTERNAL, message, step)


def find_removed_members(members_down: Iterable[str], release: Release) -> Finding | None:
    """Explain members whose pods were removed without the scale-down hook, if there are any."""
    size = len(release.hosts)
    last = max(map(ordinal, members_down), default=0)
    if last < size:
        return None

    before = last + 1 + last % 2  # Round up: broker.replicas must be odd.
    message = f"broker.replicas is {size}, but the cluster still counts on {release.broker}-{last}"
    step = (
        f"Set broker.replicas back to {before}, and keep the PersistentVolumeClaims. "
        "To remove brokers, use an upgrade that runs Helm's hooks."
    )
    return Finding("error", WAITING, "brokers", message, step)


def _explain_error(broker: Broker, release: Release) -> Finding:
    if broker.refuses_login:
        step = "Check that the Secret of broker.auth exists, with the credentials and the cookie."
        return Finding("error", "login", broker.pod, broker.error, step)

    if "certificate has expired" in broker.error:
        return Finding("error", "certificate", broker.pod, broker.error, _renewal(release))

    step = f"See why: {release.kubectl('describe', 'pod', broker.pod)}"
    return Finding("error", "unreachable", broker.pod, broker.error, step, SILENT_BROKER)


def _renewal(release: Release) -> str:
    if not release.has_generated_certificate:
        return "Renew whichever expires first, where broker.tls.source gets it."

    command = release.kubectl("delete", "secret", f"{release.broker}-tls")
    return f"To renew both, run `{command}` and upgrade. Then give your own clients the new ca.crt."
