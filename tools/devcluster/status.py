"""A release's revision, pods, queue lengths and logs."""

import os
import re
import sys
from collections.abc import Sequence
from contextlib import AbstractContextManager, suppress
from dataclasses import dataclass

from rich.table import Table

from chartproof.errors import ChartproofError, InputError
from chartproof.terminal import sanitize
from devcluster.engine import PodStatus
from devcluster.engines.choose import require_running_engine
from devcluster.release.helm import Helm, Target
from devcluster.release.logs import Line, follower
from devcluster.release.watch import API_ERRORS, COMPONENT, Watch, is_hook, pod_status

METRICS_PORT = 15692
QUEUED = re.compile(r"^rabbitmq_queue_messages (\d+)", re.MULTILINE)


@dataclass(frozen=True)
class Status:
    """A release's headline and pods."""

    headline: str
    pods: Sequence[PodStatus]

    @property
    def all_ready(self) -> bool:
        """Whether there are pods, and each is ready or has finished its job."""
        return bool(self.pods) and all(pod.ready or pod.state == "Succeeded" for pod in self.pods)


def release_status(context: str | None, engine: str | None, namespace: str, release: str) -> Status:
    """Return a release's status. Raises ChartproofError if nothing is up."""
    running = require_running_engine(context, engine)
    target = Target(running.connect(), namespace, release)
    watch = Watch(target)
    history = Helm(target).history()
    if not history:
        return Status(f"no release {release} in namespace {namespace}", ())

    parts = [f"{release} in {namespace}", f"revision {history[-1].number} {history[-1].status}"]
    queued = messages_queued(watch)
    if queued is not None:
        parts.append(f"messages in queues: {queued:,}")
    return Status(", ".join(parts), watch.statuses())


def messages_queued(watch: Watch) -> int | None:
    """Return the number of queued messages, or None if no RabbitMQ pod reports it."""
    counts = []
    for pod in watch.pods(f"{COMPONENT}=broker"):
        if not is_hook(pod) and pod_status(pod).ready:
            with suppress(*API_ERRORS):
                counts += QUEUED.findall(watch.get_from(pod, METRICS_PORT, "metrics"))
    return sum(map(int, counts)) if counts else None


def table(statuses: Sequence[PodStatus]) -> Table:
    """Tabulate the pods."""
    pods = Table(box=None, pad_edge=False, header_style="bold")
    pods.add_column("name", no_wrap=True)
    pods.add_column("ready")
    pods.add_column("restarts", justify="right")
    pods.add_column("state")

    for status in statuses:
        ready = "[green]yes[/]" if status.ready else "[red]no[/]"
        pods.add_row(status.name, ready, str(status.restarts), status.state)
    return pods


def following(
    component: str, context: str | None, engine: str | None, namespace: str, release: str
) -> AbstractContextManager[object]:
    """Return a context manager that prints pod logs. Raises ChartproofError without pods."""
    status = release_status(context, engine, namespace, release)
    components = sorted({pod.component for pod in status.pods})
    if not components:
        raise ChartproofError(f"no pods to follow: {status.headline}")
    if component and component not in components:
        raise InputError(f"no component {component}; choose from {', '.join(components)}")

    running = require_running_engine(context, engine)
    return follower(Target(running.connect(), namespace, release), write, component)


def write(line: Line) -> None:
    """Print a line with its source in one write. Exit if the pipe is closed, as by `| head`."""
    try:
        sys.stdout.write(sanitize(f"{line.source} | {line.text}") + "\n")
        sys.stdout.flush()
    except BrokenPipeError:
        os._exit(0)  # Unlike sys.exit, this works from any thread.
