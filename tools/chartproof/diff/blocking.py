"""Decides whether the upgrade of an environment is blocked.

Lost storage blocks any chart. A refusal blocks only a values folder, because the maintainers of
other charts routinely change long-lived Jobs.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from chartproof.chart.chart import Chart
from chartproof.chart.source.loader import read_metadata
from chartproof.diff.change import Change, Level, is_bumped_to, needed_version
from chartproof.diff.checks.loss import deletes_storage
from chartproof.semver import Version


@dataclass(frozen=True)
class Block:
    """The changes that block an upgrade, unless the folder's own version gets a major bump.

    `needed` is the version after such a bump, and `is_lifted` means that the folder has it.
    """

    changes: Sequence[Change]
    needed: Version
    is_lifted: bool


def find_block(
    old: Chart, new: Chart, changes: Sequence[Change], environments: Collection[str]
) -> Block | None:
    """Return the changes that block one of the `environments`, or None."""
    blocking = [
        change
        for change in changes
        if deletes_storage(change) or (change.is_refused and new.download)
        if not change.is_routine and any(case in environments for case in change.cases)
    ]
    if not blocking:
        return None

    before, after = _folder_version(old), _folder_version(new)
    needed = needed_version(before, Level.MAJOR)
    return Block(blocking, needed, is_lifted=is_bumped_to(needed, before, after))


def _folder_version(chart: Chart) -> Version:
    """Return the version in the folder's Chart.yaml, rather than the published chart's."""
    return Version.read(str(read_metadata(chart.path).get("version"))) or Version(0)
