"""The last step of `up`: checks that messages flow, and that none is lost."""

import time
from collections.abc import Callable

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import ChartproofError
from chartproof.kubernetes.pods import pods
from chartproof.paths import fields
from devcluster.progress import Progress
from devcluster.release.ledger import Ledger, format_result

MIN_WATCH_SECONDS = 10
MAX_WATCH_SECONDS = 30
# A check of fewer messages could miss a loss.
ENOUGH_MESSAGES = 300
FIRST_MESSAGE_SECONDS = 60


def check_messages(
    release: Release, ledger: Ledger, progress: Progress, poll: Callable[[], None] = lambda: None
) -> str:
    """Watch messages flow, and return the result in one line.

    Calls `poll` every second, which may raise to give up. Raises ChartproofError if a confirmed
    message is never handled, or if nothing is confirmed although a producer isn't a CronJob.
    """
    producers = workloads(release, "produce")
    if not producers:
        return "The release has no producer, so no messages were checked."
    if not workloads(release, "run"):
        return "The release has no consumer, so no messages were checked."

    is_finite = all(producer.kind == "CronJob" for producer in producers)
    with progress.step("watch the messages") as show:
        for second in range(1, FIRST_MESSAGE_SECONDS + 1):
            time.sleep(1)
            poll()
            show(f"{ledger.confirmed():,} confirmed")
            if _has_watched_enough(second, ledger.confirmed(), is_finite):
                break

        show(f"waiting until all {ledger.confirmed():,} are handled")
        result = ledger.settle()

        if result.lost:
            raise ChartproofError(format_result(result))
        if result.confirmed:
            return format_result(result)
        if is_finite:
            return "The producer's CronJob published nothing new, so no messages were checked."
        raise ChartproofError(
            f"no message was confirmed in {FIRST_MESSAGE_SECONDS} s; see the producer's log"
        )


def _has_watched_enough(seconds: int, confirmed: int, is_finite: bool) -> bool:
    if confirmed >= ENOUGH_MESSAGES or is_finite:
        return seconds >= MIN_WATCH_SECONDS
    return confirmed > 0 and seconds >= MAX_WATCH_SECONDS


def workloads(release: Release, command: str) -> list[Manifest]:
    """Return the workloads with at least one pod that runs `workers COMMAND`, without hooks."""
    owners = []
    for pod in pods(release):
        if pod.owner.is_hook or fields(pod.owner.body, "spec").get("replicas") == 0:
            continue
        commands = [container.get("command") for _, container in pod.containers()]
        if ["workers", command] in commands:
            owners.append(pod.owner)
    return owners
