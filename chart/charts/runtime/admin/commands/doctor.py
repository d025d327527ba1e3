"""One report on the brokers, the queues, the drift and the chart's warnings."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from time import monotonic, sleep

from admin.commands.queues import (
    Queue,
    abandoned_findings,
    leaderless_findings,
    queue_findings,
    read_queues,
    select_own,
)
from admin.commands.routes import route_findings
from admin.commands.wait import revision_status
from admin.common.errors import ApiError, LoginError, UnreachableError
from admin.common.findings import Finding, show, show_findings
from admin.common.login import connect
from admin.common.settings import Release, Settings
from admin.reconciler.health import Broker, broker_findings, read_brokers
from admin.topology.overrides import override_findings

POLL_INTERVAL = 2.0
STATISTICS_SECONDS = 15.0
"""How long a new broker or queue may take to have statistics."""
MIN_COOKIE_LENGTH = 16
NO_STATISTICS = "no statistics. Is the metrics collector off in rabbitmq.conf?"
NEVER_CHECKED = "the workers' pods and handlers. To see the pods, run `kubectl get pods`"
BROKER_COLUMNS = ("BROKER", "VERSION", "MEMBERS", "ALARMS", "CERTIFICATE")
QUEUE_COLUMNS = "VHOST QUEUE TYPE READY UNACKED DELAYED DEAD CONSUMERS IN/S OUT/S REPLICAS"


@dataclass(frozen=True)
class Report:
    """The result of an examination. It holds no secret."""

    healthy: bool
    """True if every check ran, and no finding is an error."""
    brokers: list[Broker]
    queues: list[Queue]
    findings: list[Finding]
    unchecked: list[str]
    """The checks that could not run, and why."""

    @property
    def has_errors(self) -> bool:
        """Whether a check has failed."""
        return _has_errors(self.findings)


def examine_until_healthy(settings: Settings, timeout: float) -> Report:
    """Examine the release until it is healthy.

    Errors have `timeout` seconds to go away, and missing statistics have STATISTICS_SECONDS.
    """
    start = last_error = monotonic()
    while True:
        report = examine(settings)
        if report.has_errors:
            last_error = monotonic()

        deadline = start + timeout if report.has_errors else last_error + STATISTICS_SECONDS
        if report.healthy or monotonic() >= deadline:
            return report
        sleep(POLL_INTERVAL)


def examine(settings: Settings) -> Report:
    """Ask the reconciler and every broker. Raises InputError."""
    release = settings.release()
    status = revision_status(settings)
    findings = [Finding("warning", "values", "values", text) for text in release.warnings]
    findings += [*status.findings, *_cookie_warnings(settings)]

    unchecked = []
    if any(finding.subject in ("reconciler", "brokers", "credentials") for finding in status.drift):
        unchecked.append("whether the broker matches the values")

    brokers = read_brokers(settings, release)
    for broker in brokers:
        findings += broker_findings(broker, release)
        if broker.error:
            unchecked.append(f"the members, alarms, plugins and certificate of {broker.pod}")
        elif broker.alarms is None:
            unchecked.append(f"the alarms and plugins of {broker.pod}: {NO_STATISTICS}")

    try:
        queues, problems = _read_queues(settings, release, brokers)
    except (UnreachableError, ApiError, LoginError) as error:
        queues, problems = [], []
        unchecked.append("the queues and their policies")
        if not _has_errors(findings):
            step = f"Check the brokers' pods and logs: {release.kubectl('get', 'pods')}"
            findings.append(Finding("error", "unreachable", "queues", str(error), step))

    findings += [*problems, *abandoned_findings(queues, release)]
    queues = select_own(queues, release)
    for queue in queues:
        findings += queue_findings(queue, release)

    unknown = sum(queue.ready is None for queue in queues)
    if unknown:
        unchecked.append(f"the messages and policies of {unknown} of the queues: {NO_STATISTICS}")

    # The reconciler and several brokers may report the same finding.
    findings = list(dict.fromkeys(findings))
    healthy = not unchecked and not _has_errors(findings)
    return Report(healthy, brokers, queues, findings, unchecked)


def _cookie_warnings(settings: Settings) -> Iterator[Finding]:
    """Warn of a weak cookie. The reconciler must not, because its /status needs no login."""
    cookie = settings.read("erlang-cookie")
    if cookie and len(cookie) < MIN_COOKIE_LENGTH:
        message = "it is short enough to guess, and it gives administrator access"
        step = f"Use at least {MIN_COOKIE_LENGTH} random characters."
        yield Finding("warning", "cookie", "the Erlang cookie", message, step)


def _read_queues(
    settings: Settings, release: Release, brokers: Sequence[Broker]
) -> tuple[list[Queue], list[Finding]]:
    """Return the queues, and findings on their policies, routes and leaders. Raises AdminError."""
    # Without a majority every queue is down, and their errors would bury the cause.
    candidates = [broker for broker in brokers if broker.has_majority]
    if not candidates:
        raise UnreachableError("no broker with a majority answers")

    # In a split cluster, the largest part knows the most queues.
    broker = max(candidates, key=lambda broker: len(broker.members))
    with connect(settings, release, broker.host) as api:
        queues = read_queues(api, release)
        leaderless = leaderless_findings(api, select_own(queues, release), release)
        unroutable = route_findings(api, release)
        return queues, [*override_findings(api, release), *unroutable, *leaderless]


def _has_errors(findings: Sequence[Finding]) -> bool:
    return any(finding.severity == "error" for finding in findings)


def show_report(report: Report) -> None:
    """Print two tables, what was not checked, the findings and a verdict."""
    show(*_format_table([BROKER_COLUMNS, *map(_broker_row, report.brokers)]), "")
    queues = [queue for queue in report.queues if not queue.delays_for]
    if queues:
        show(*_format_table([QUEUE_COLUMNS.split(), *map(_queue_row, queues)]), "")

    show(*(f"not checked: {check}" for check in [NEVER_CHECKED, *report.unchecked]))
    show_findings(report.findings)
    show(_verdict(report))


def _verdict(report: Report) -> str:
    if report.has_errors:
        return "The release is not healthy."
    if report.unchecked:
        return "No error was found, but some checks could not run."

    warnings = (finding for finding in report.findings if finding.severity == "warning")
    if any(warning.code != "values" for warning in warnings):
        return "The brokers and queues are healthy, apart from the warnings above."
    return (
        "The brokers and queues are healthy, and match the values."
        " Consumers' progress was not checked."
    )


def _broker_row(broker: Broker) -> Sequence[object]:
    if broker.error:
        return broker.pod, "access refused" if broker.refuses_login else "no answer", "-", "-", "-"

    members = len(broker.members)
    running = f"{members - len(broker.members_down)}/{members}" if members else "-"

    alarms = None
    if broker.alarms is not None:
        alarms = ", ".join(broker.alarms) or "none"

    certificate = "no TLS"
    if broker.certificate_days is not None:
        certificate = f"{broker.certificate_days} days left"

    return broker.pod, broker.version, running, alarms, certificate


def _queue_row(queue: Queue) -> Sequence[object]:
    return (
        queue.vhost,
        queue.name,
        queue.type,
        queue.ready,
        queue.unacknowledged,
        queue.delayed,
        queue.dead + queue.stuck,
        queue.consumers,
        f"{queue.publish_rate:.1f}",
        f"{queue.deliver_rate:.1f}",
        f"{queue.replicas_online}/{queue.replicas}",
    )


def _format_table(rows: Sequence[Sequence[object]]) -> Iterator[str]:
    cells = [["?" if cell is None else str(cell) for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    for row in cells:
        yield "  ".join(map(str.ljust, row, widths, strict=True)).rstrip()
