"""Finds the templates that the search for extra cases can skip."""

from collections.abc import Sequence

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.template_selection import influence_in

LARGE_CHART = 500_000
"""With fewer characters in its templates, studying a chart can cost more than skipping saves."""


def unaffected_templates(old: Chart, new: Chart, cases: Sequence[Case]) -> set[str]:
    """Return the templates that the change has nothing to do with, if only templates changed."""
    if sum(map(len, new.templates.values())) < LARGE_CHART:
        return set()

    names = old.contents.keys() | new.contents.keys()
    changed = {name for name in names if old.contents.get(name) != new.contents.get(name)}
    changed.discard(f"{new.name}/README.md")
    if {**old.metadata, "version": ""} == {**new.metadata, "version": ""}:
        changed.discard(f"{new.name}/Chart.yaml")  # The search ignores the version anyway.
    if not changed <= old.templates.keys() | new.templates.keys():
        return set()

    before, after = influence_in(old, cases), influence_in(new, cases)
    affected = before.affected_by(changed) | after.affected_by(changed)
    return before.skippable(affected) & after.skippable(affected)
