"""A release's revision, pods, queue lengths and logs."""

import os
import re
import sys
from collections.abc import Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass

from rich.console import Console
from rich.table import Table

from chartproof.cluster.choose import ClusterEngine, at_work
from chartproof.cluster.engine import Member
from chartproof.cluster.follow import Line, follower
from chartproof.cluster.helm import Helm, Target
from chartproof.cluster.processes.engine import ProcessesEngine
from chartproof.cluster.progress import Progress
from chartproof.cluster.watch import COMPONENT, FAULTS, Watch, is_hook, member
from chartproof.errors import ChartproofError
from chartproof.terminal import legible

METRICS_PORT = 15692
QUEUED = re.compile(r"^rabbitmq_queue_messages (\d+)", re.MULTILINE)


@dataclass(frozen=True)
class Status:
    """A release's headline and pods."""

    headline: str
    members: Sequence[Member]

    @property
    def all_ready(self) -> bool:
        """Whether there are pods and each is ready."""
        return bool(self.members) and all(member.ready for member in self.members)


def status(context: str | None, engine: str | None, namespace: str, release: str) -> Status | None:
    """Return a release's status, or None if no engine is running."""
    at = at_work(context, engine)
    if at is None:
        return None
    if isinstance(at, ProcessesEngine):
        return Status(f"{at.release()} as processes", at.members())
    target = reach(at, namespace, release)
    watch = Watch(target)
    with Helm(target) as helm:
        history = helm.history()
    if not history:
        return Status(f"no release {release} in namespace {namespace}", ())
    parts = [f"{release} in {namespace}", f"revision {history[-1].number} {history[-1].status}"]
    if (queued := messages_queued(watch)) is not None:
        parts.append(f"messages in queues: {queued:,}")
    return Status(", ".join(parts), watch.members())


def reach(engine: ClusterEngine, namespace: str, release: str) -> Target:
    """Return the Helm target for a release on a running engine."""
    return Target(engine.start(Progress(Console(quiet=True))), namespace, release)


def messages_queued(watch: Watch) -> int | None:
    """Return the number of queued messages, or None if no RabbitMQ pod reports it."""
    counts = []
    for pod in watch.pods(f"{COMPONENT}=broker"):
        if not is_hook(pod) and member(pod).ready:
            try:
                counts += QUEUED.findall(watch.get_from(pod, METRICS_PORT, "metrics"))
            except FAULTS:
                continue
    return sum(map(int, counts)) if counts else None


def table(members: Sequence[Member]) -> Table:
    """Tabulate the pods."""
    shown = Table(box=None, pad_edge=False, header_style="bold")
    for column in ("component", "name", "ready", "restarts", "state"):
        shown.add_column(column, justify="right" if column == "restarts" else "left")
    for found in members:
        ready = "[green]yes[/]" if found.ready else "[red]no[/]"
        shown.add_row(found.component, found.name, ready, str(found.restarts), found.state)
    return shown


def following(
    component: str, context: str | None, engine: str | None, namespace: str, release: str
) -> AbstractContextManager[object]:
    """Return a context manager that prints pod logs. Raises ChartproofError if nothing is up."""
    at = at_work(context, engine)
    if at is None:
        raise ChartproofError("nothing is up; run: chartproof up")
    place = at if isinstance(at, ProcessesEngine) else reach(at, namespace, release)
    return follower(place, write, component)


def write(line: Line) -> None:
    """Print a line with its source in one write. Exit if the pipe is closed, as by `| head`."""
    try:
        sys.stdout.write(legible(f"{line.source} | {line.text}") + "\n")
        sys.stdout.flush()
    except BrokenPipeError:
        os._exit(0)  # Unlike sys.exit, this works from any thread.
