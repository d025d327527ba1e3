"""What a revision has deleted. The broker stores the list, as Helm's hook may come much later."""

from __future__ import annotations

from collections.abc import Iterable
from time import gmtime, strftime, time

from admin.common.definitions import Key
from admin.common.findings import DELETED, Finding
from admin.topology.actual import Actual
from admin.topology.notes import DELETIONS, Notes

LISTED_SECONDS = 3600
STEP = "If that is a mistake, such as a forgotten values file, roll back."


def record_deletions(
    notes: Notes, actual: Actual, deleted: Iterable[Key], checksum: str
) -> list[Finding]:
    """Add to the list of the revision with this checksum, and return all of it."""
    listed = _parse(actual.notes.get(DELETIONS), checksum)
    new = dict.fromkeys(map(str, deleted), int(time()))
    if new:
        listed |= new
        notes.write(DELETIONS, {checksum: listed})

    findings = []
    for number, (subject, when) in enumerate(sorted(listed.items()), start=1):
        message = f"deleted at {strftime('%H:%M', gmtime(when))} UTC: it left the values"
        step = STEP if number == len(listed) else ""
        findings.append(Finding("warning", DELETED, subject, message, step))
    return findings


def _parse(record: object, checksum: str) -> dict[str, int]:
    listed = record.get(checksum) if isinstance(record, dict) else None
    if not isinstance(listed, dict):
        return {}

    return {
        subject: when
        for subject, when in listed.items()
        if isinstance(when, int) and time() - LISTED_SECONDS < when < time() + LISTED_SECONDS
    }
