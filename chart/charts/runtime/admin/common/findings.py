"""The problems that the commands report, and how they are printed."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Literal

REFUSED = "refused"
"""The broker refuses a change, or the values ask for one that can't work."""
WAITING = "waiting"
"""A change is not applied yet, but a later pass may apply it without anyone's help."""
LEFTOVER = "leftover"
"""An object left the values, and deleting it could lose messages."""
KEPT = "kept"
"""Bindings left the values, perhaps in a forgotten file, so they still route messages."""
DIFFERS = "differs"
"""An object exists with settings that can't be changed."""
EDITED = "edited"
"""Somebody has edited a queue's limit. The reconciler won't undo that."""
IGNORED = "ignored"
"""A policy matches one of the release's queues, but some of its keys don't apply there."""
FOREIGN = "foreign"
"""A queue or binding belongs to somebody else, so the reconciler leaves it unchanged."""
DELETED = "deleted"
"""An object left the values in this revision, and is gone."""
PAUSED = "paused"
"""The reconciler changes nothing until somebody resumes it."""

MAX_LISTED = 5

SILENT_BROKER = "docs/operations/runbooks.md#silent-broker"
FULL_DISK = "docs/operations/runbooks.md#full-disk"
FULL_QUEUE = "docs/operations/runbooks.md#full-queue"
PENDING_ROLLBACK = "docs/operations/runbooks.md#pending-rollback"
CLASSIC_QUEUE = "docs/guides/chart/queues.md#replace-a-classic-queue"
REPLACE_QUEUE = "docs/guides/chart/clients.md#if-the-queue-already-exists"
DEAD_LETTERS = "docs/guides/chart/queues.md#read-dead-letters-from-your-own-machine"
CREDENTIALS = "docs/guides/chart/gitops.md#credentials"
OLD_REVISION = "docs/operations/runbooks.md#brokers-stuck-on-an-old-revision"
RETIRE = "docs/guides/chart/shared-broker.md#retire-a-service"
UPGRADE = "docs/operations/runbooks.md#upgrade-rabbitmq"


@dataclass(frozen=True)
class Finding:
    """Something that is wrong or risky, and what to do about it."""

    severity: Literal["error", "warning", "note"]
    """A note needs no action, so Helm's hook leaves it out."""
    code: str
    subject: str
    message: str
    next_step: str = ""
    runbook: str = ""

    def lines(self) -> list[str]:
        """Format it for a terminal."""
        lines = [f"{self.severity}: {self.subject}: {self.message}"]
        if self.next_step:
            lines.append(f"  {self.next_step}")
        if self.runbook:
            lines.append(f"  Runbook: {self.runbook}")
        return lines


def show(*lines: str) -> None:
    """Print lines with control characters escaped, since any client can choose a queue's name."""
    for line in lines:
        escaped = (char if char.isprintable() else ascii(char)[1:-1] for char in line)
        print("".join(escaped), flush=True)


def show_findings(findings: Iterable[Finding]) -> None:
    """Print findings, with the errors last: that is where a reader of a log looks."""
    for finding in sorted(merge_similar(findings), key=lambda finding: finding.severity == "error"):
        show(*finding.lines())


def merge_similar(findings: Iterable[Finding]) -> list[Finding]:
    """Merge findings that differ only in their subject, if there are more than MAX_LISTED."""
    groups: dict[Finding, list[Finding]] = {}
    for finding in findings:
        groups.setdefault(replace(finding, subject=""), []).append(finding)

    merged = []
    for common, group in groups.items():
        # Name each deletion, because the broker has no trace of it.
        if len(group) > MAX_LISTED and common.code != DELETED:
            merged.append(replace(common, subject=list_briefly([each.subject for each in group])))
        else:
            merged += group
    return merged


def list_briefly(items: Sequence[object], limit: int = MAX_LISTED) -> str:
    """Join the first `limit` items, and count the others: "a, b, and 7 more"."""
    listed = ", ".join(map(str, items[:limit]))
    return f"{listed}, and {len(items) - limit} more" if len(items) > limit else listed
