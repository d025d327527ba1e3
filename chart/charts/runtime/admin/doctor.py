"""One report on the brokers, the queues, the drift and the chart's warnings."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass
from time import monotonic, sleep

from admin.brokers import Broker, broker_findings, read_brokers
from admin.errors import ApiError, LoginError, UnreachableError
from admin.findings import Finding, show, show_findings
from admin.management import log_in
from admin.queues import Queue, queue_findings, read_queues
from admin.settings import Settings
from admin.wait import revision_status

PAUSE = 2.0
BROKER_COLUMNS = ("BROKER", "VERSION", "MEMBERS", "ALARMS", "CERTIFICATE")
QUEUE_COLUMNS = "VHOST QUEUE TYPE READY UNACKED DELAYED DEAD CONSUMERS IN/S OUT/S REPLICAS"


@dataclass(frozen=True)
class Report:
    """The result of an examination. It holds no secret."""

    healthy: bool
    """True if no finding is an error."""
    brokers: list[Broker]
    queues: list[Queue]
    findings: list[Finding]


def examine_until_healthy(settings: Settings, timeout: float) -> Report:
    """Examine the release until it is healthy, for at most `timeout` seconds."""
    deadline = monotonic() + timeout
    while True:
        report = examine(settings)
        if report.healthy or monotonic() >= deadline:
            return report
        sleep(PAUSE)


def examine(settings: Settings) -> Report:
    """Ask the reconciler and every broker. Raises InputError."""
    release = settings.release()
    findings = [Finding("warning", "values", "values", text) for text in release.warnings]
    findings += revision_status(settings).findings

    brokers = read_brokers(settings, release)
    for broker in brokers:
        findings += broker_findings(broker, release)

    queues: list[Queue] = []
    reachable = [broker for broker in brokers if not broker.error]
    if reachable:
        # In a split cluster, the largest part knows the most queues.
        broker = max(reachable, key=lambda broker: len(broker.members))
        try:
            with closing(log_in(settings, settings.logins(), broker.host)) as api:
                queues = read_queues(api)
        except (UnreachableError, ApiError, LoginError) as error:
            step = f"Read the log: {release.kubectl('logs', broker.pod)}"
            findings.append(Finding("error", "unreachable", "queues", str(error), step))
    for queue in queues:
        findings += queue_findings(queue, release)

    healthy = all(finding.severity != "error" for finding in findings)
    return Report(healthy, brokers, queues, findings)


def show_report(report: Report) -> None:
    """Print two tables, the findings and a verdict."""
    show(*_format_table([BROKER_COLUMNS, *map(_broker_row, report.brokers)]), "")
    queues = [queue for queue in report.queues if not queue.delays_for]
    show(*_format_table([QUEUE_COLUMNS.split(), *map(_queue_row, queues)]), "")

    show_findings(report.findings)
    if report.healthy:
        show("The release is healthy, and the broker matches the values.")
    else:
        show("The release is not healthy.")


def _broker_row(broker: Broker) -> Sequence[object]:
    if broker.error:
        return broker.pod, "no answer", "-", "-", "-"

    members = len(broker.members)
    running = members - len(broker.members_down)

    alarms = None
    if broker.alarms is not None:
        alarms = ", ".join(broker.alarms) or "none"

    certificate = "no TLS"
    if broker.certificate_days is not None:
        certificate = f"{broker.certificate_days} days left"

    return broker.pod, broker.version, f"{running}/{members}", alarms, certificate


def _queue_row(queue: Queue) -> Sequence[object]:
    return (
        queue.vhost,
        queue.name,
        queue.type,
        queue.ready,
        queue.unacknowledged,
        queue.delayed,
        queue.dead,
        queue.consumers,
        f"{queue.publish_rate:.1f}",
        f"{queue.deliver_rate:.1f}",
        f"{queue.replicas_online}/{queue.replicas}",
    )


def _format_table(rows: Sequence[Sequence[object]]) -> Iterator[str]:
    cells = [["?" if cell is None else str(cell) for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    for row in cells:
        yield "  ".join(map(str.ljust, row, widths)).rstrip()
