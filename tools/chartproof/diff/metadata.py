"""Finds changes in Chart.yaml: name, kubeVersion, appVersion and dependencies."""

from collections.abc import Iterator, Mapping
from itertools import groupby

from chartproof import yamlio
from chartproof.chart import kube_version
from chartproof.chart.chart import Chart
from chartproof.diff.change import CHART_YAML, Change, Level, step

_OLDEST, _NEWEST = 16, 60
"""The Kubernetes minor versions to test ranges against, including future ones."""


def metadata_changes(old: Chart, new: Chart) -> Iterator[Change]:
    """Compare the Chart.yaml of two charts."""
    yield from _name(old, new)
    yield from _kubernetes(old, new)
    yield from _application(old, new)
    yield from _subcharts(old, new)


def _name(old: Chart, new: Chart) -> Iterator[Change]:
    if old.name != new.name:
        message = f"is {new.name} instead of {old.name}: object names change with it"
        yield Change("chart-renamed", Level.MAJOR, CHART_YAML, message, "name")
    if new.metadata.get("deprecated") and not old.metadata.get("deprecated"):
        yield Change("chart-deprecated", Level.MINOR, CHART_YAML, "is set", "deprecated")


def _kubernetes(old: Chart, new: Chart) -> Iterator[Change]:
    """Test both kubeVersion ranges against every Kubernetes release."""
    before, after = (str(it.metadata.get("kubeVersion") or kube_version.ANY) for it in (old, new))
    if before == after:
        return
    allowed = [
        [minor for minor in range(_OLDEST, _NEWEST) if _allows(constraint, minor)]
        for constraint in (before, after)
    ]
    lost, won = set(allowed[0]) - set(allowed[1]), set(allowed[1]) - set(allowed[0])
    if lost:
        message = f"no longer allows Kubernetes {_format_ranges(lost)}: {after} instead of {before}"
        yield Change("kubernetes-dropped", Level.MAJOR, CHART_YAML, message, "kubeVersion")
    if won:
        message = f"allows Kubernetes {_format_ranges(won)} too: {after} instead of {before}"
        yield Change("kubernetes-added", Level.MINOR, CHART_YAML, message, "kubeVersion")


def _allows(constraint: str, minor: int) -> bool:
    """Return whether a range allows an early or late patch of a minor version."""
    return any(kube_version.allows(constraint, f"1.{minor}.{patch}") for patch in (0, 5, 99))


def _format_ranges(minors: set[int]) -> str:
    """Write releases as ranges: 1.16 to 1.24, 1.30."""
    runs = []
    for _, run in groupby(enumerate(sorted(minors)), key=lambda it: it[1] - it[0]):
        members = [minor for _, minor in run]
        first, last = f"1.{members[0]}", f"1.{members[-1]}"
        span = first if first == last else f"{first} to {last}"
        runs.append(f"{first} and newer" if members[-1] == _NEWEST - 1 else span)
    return ", ".join(runs)


def _application(old: Chart, new: Chart) -> Iterator[Change]:
    before, after = (str(it.metadata.get("appVersion") or "") for it in (old, new))
    if before != after:
        level = max(step(before, after) or Level.PATCH, Level.PATCH)
        message = f"is {after or 'nothing'} instead of {before or 'nothing'}"
        yield Change("application-changes", level, CHART_YAML, message, "appVersion")


def _subcharts(old: Chart, new: Chart) -> Iterator[Change]:
    before, after = (_versions(chart) for chart in (old, new))
    for name in sorted(before.keys() | after.keys()):
        if name not in after:
            message = f"{name} {before[name]} is removed"
            yield Change("dependency-removed", Level.MAJOR, CHART_YAML, message, "dependencies")
        elif name not in before:
            message = f"{name} {after[name]} is new"
            yield Change("dependency-added", Level.MINOR, CHART_YAML, message, "dependencies")
        elif before[name] != after[name]:
            level = max(step(before[name], after[name]) or Level.MINOR, Level.PATCH)
            message = f"{name} is {after[name]} instead of {before[name]}"
            yield Change("dependency-changes", level, CHART_YAML, message, "dependencies")


def _versions(chart: Chart) -> Mapping[str, str]:
    """Return the versions of the subcharts, as they are in charts/."""
    declared = {
        str(dependency["name"]): dependency
        for dependency in chart.metadata.get("dependencies") or []
    }
    found = {}
    for name, dependency in declared.items():
        text = chart.files.get(f"{chart.name}/charts/{name}/Chart.yaml", "")
        fields = yamlio.load(text) if text else None
        found[name] = str((fields or dependency).get("version", ""))
    return found
