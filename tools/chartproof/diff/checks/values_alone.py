"""Finds the storage that a values folder loses if somebody deploys its values.yaml alone.

A folder with environments has no case for values.yaml, but production often deploys just that file.
Since we can't know that, no other change of this release is reported.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from chartproof.chart.chart import Chart
from chartproof.chart.config.file import base_case, environments_of
from chartproof.diff.cases.selection import CasePair, is_readable
from chartproof.diff.cases.upgrade import (
    Upgrade,
    compare_installs,
    simulate_install,
    simulate_upgrade,
)
from chartproof.diff.change import Change
from chartproof.diff.checks.loss import (
    deletes_storage,
    find_removed_claim_templates,
    find_removed_objects,
    find_scale_downs,
)
from chartproof.errors import ChartproofError

VALUES_ALONE = "values.yaml alone"
"""The name of the case in a report."""


def values_alone(old: Chart, new: Chart, environments: Sequence[CasePair]) -> CasePair | None:
    """Return the case to check, or None if nobody deploys it or an environment equals it."""
    if not (environments_of(new.path).may_deploy_values_alone() and old.download):
        return None

    before, after = (base_case(chart.path, VALUES_ALONE) for chart in (old, new))
    if not (before.files and is_readable(before) and is_readable(after)):
        return None

    values = before.values, after.values
    if any((pair.old.values, pair.new.values) == values for pair in environments):
        return None
    if any(it.old.files == before.files and it.old.name != it.new.name for it in environments):
        return None  # values.yaml was renamed to an environment's file.
    return CasePair(replace(before, options=after.options), after, is_environment=True)


def try_upgrade(old: Chart, new: Chart, pair: CasePair) -> Upgrade | None:
    """Simulate the upgrade, or return None if the values don't render alone."""
    try:
        installed, wanted = simulate_install(old, pair.old), simulate_install(new, pair.new)
    except ChartproofError:
        return None

    try:
        return simulate_upgrade(installed, new, pair.new)
    except ChartproofError:  # The chart may refuse the upgrade just because it loses storage.
        return compare_installs(installed, wanted)


def find_lost_storage(upgrade: Upgrade) -> Iterator[Change]:
    """Yield the claims and StatefulSets that are deleted, and the claims that pods lose."""
    yield from filter(deletes_storage, (*find_removed_objects(upgrade), *find_scale_downs(upgrade)))
    yield from find_removed_claim_templates(upgrade)
