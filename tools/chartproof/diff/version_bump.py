"""Sets apart the changes that follow from the chart's new version alone, such as checksums.

To find them, the old chart is rendered with the version numbers of the new chart and its subcharts.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import lru_cache

from chartproof import yamlio
from chartproof.chart.chart import Chart, with_files
from chartproof.comparison import FieldChange
from chartproof.diff.cases.upgrade import Upgrade, compare_installs, render_parsed
from chartproof.diff.change import Change
from chartproof.diff.checks.restarts import ROLLOUTS
from chartproof.errors import ChartproofError
from chartproof.paths import FieldPath

_CHART_YAML = re.compile(r"[^/]+(?:/charts/[^/]+)*/Chart\.yaml")


def split_by_version(changes: Sequence[Change], upgrade: Upgrade) -> Iterator[Change]:
    """Yield the changes, with the fields that only follow the version in changes of their own."""
    has_candidates = any(map(_is_harmless, changes))
    bumped = _bumped_fields(upgrade) if has_candidates else {}

    for change in changes:
        following = tuple(it for it in change.fields if bumped.get((change.subject, it.path)) == it)
        if not (following and _is_harmless(change)):
            yield change
            continue

        if others := tuple(field for field in change.fields if field not in following):
            yield replace(change, fields=others)
        if not (others and change.rule in ROLLOUTS):  # Pods restart only once.
            yield replace(change, fields=following, is_from_version=True)


def _is_harmless(change: Change) -> bool:
    """Return whether a change may be summed up, unlike a new image, or a Job that runs again."""
    if change.rule == "object-changes":
        return not change.subject.startswith("Job/")
    return change.rule in ("hook-changes", *ROLLOUTS)


def _bumped_fields(upgrade: Upgrade) -> dict[tuple[str, FieldPath], FieldChange]:
    """Return the strings that would also change if only the versions did, by object and path."""
    baseline = upgrade.baseline
    chart = _with_versions_of(upgrade.new.chart, baseline.chart)
    if chart is baseline.chart:
        return {}

    try:
        bump = compare_installs(baseline, render_parsed(chart, baseline.values, baseline.options))
    except ChartproofError:
        return {}
    return {
        (pair.old.label, field.path): field
        for pair in (*bump.objects.same, *bump.hooks.same)
        for field in pair.changes
        if isinstance(field.old, str) and isinstance(field.new, str)
    }


@lru_cache(maxsize=4)
def _with_versions_of(new: Chart, old: Chart) -> Chart:
    """Return the old chart with the new versions, or the same chart if no version changes."""
    names = old.contents.keys() & new.contents.keys()
    files = {name: yamlio.load(old.files[name]) for name in names if _CHART_YAML.fullmatch(name)}
    versions = {name: yamlio.load(new.files[name])["version"] for name in files}
    if all(metadata["version"] == versions[name] for name, metadata in files.items()):
        return old

    contents = {}
    for name, metadata in files.items():
        # Helm ignores the alias and the condition of a subchart whose version doesn't fit.
        needs = [{**it, "version": ">=0.0.0-0"} for it in metadata.get("dependencies") or []]
        bumped = {**metadata, "version": versions[name], "dependencies": needs}
        contents[name] = yamlio.dump(bumped).encode()
    return with_files(old, contents)
