"""Decides whether an upgrade of a values folder is blocked.

Other charts are never blocked. Their maintainers routinely change long-lived Jobs, and the
version in their Chart.yaml already has another meaning.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from chartproof.chart.chart import Chart
from chartproof.chart.source.loader import read_metadata
from chartproof.diff.change import Change, Level, is_bumped_to, needed_version
from chartproof.diff.loss import deletes_storage
from chartproof.semver import Version


@dataclass(frozen=True)
class Block:
    """The changes that block a values folder, unless its own version gets a major bump.

    `needed` is the version after such a bump, and `is_lifted` means that the folder has it.
    """

    changes: Sequence[Change]
    needed: Version
    is_lifted: bool


def find_block(
    old: Chart, new: Chart, changes: Sequence[Change], environments: Collection[str]
) -> Block | None:
    """Return the refusals and deletions of storage in a values folder's environments, or None."""
    blocking = [
        change
        for change in changes
        if change.is_refused or deletes_storage(change)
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
