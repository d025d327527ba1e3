"""Finds changes in Chart.yaml: name, kubeVersion, appVersion and dependencies."""

from collections.abc import Iterator, Mapping
from itertools import groupby

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.helm import kube_version
from chartproof.comparison import FieldChange
from chartproof.diff.change import CHART_YAML, Change, Level, bump_between

_OLDEST_MINOR, _NEWEST_MINOR = 16, 60
"""The span of Kubernetes 1.x versions that a `kubeVersion` is tested on, including future ones."""


def metadata_changes(old: Chart, new: Chart) -> Iterator[Change]:
    """Compare the Chart.yaml of two charts."""
    yield from support_changes(old, new)
    yield from _app_version_changes(old, new)
    yield from _subchart_changes(old, new)


def support_changes(old: Chart, new: Chart) -> Iterator[Change]:
    """Compare what concerns a release with any values: the name, deprecation and kubeVersion."""
    if old.name != new.name:
        message = f"is {new.name} instead of {old.name}: object names change with it"
        yield Change("chart-renamed", Level.MAJOR, CHART_YAML, message, "name")
    if new.metadata.get("deprecated") and not old.metadata.get("deprecated"):
        yield Change("chart-deprecated", Level.MINOR, CHART_YAML, "is set", "deprecated")
    yield from _kube_version_changes(old, new)


def _kube_version_changes(old: Chart, new: Chart) -> Iterator[Change]:
    """Test both kubeVersion ranges against every Kubernetes release."""
    before = str(old.metadata.get("kubeVersion") or kube_version.ANY)
    after = str(new.metadata.get("kubeVersion") or kube_version.ANY)
    if before == after:
        return

    old_minors, new_minors = _allowed_minors(before), _allowed_minors(after)
    ranges = f"{after} instead of {before}"
    if dropped := old_minors - new_minors:
        message = f"no longer allows Kubernetes {_format_ranges(dropped)}: {ranges}"
        yield Change("kubernetes-dropped", Level.MAJOR, CHART_YAML, message, "kubeVersion")
    if added := new_minors - old_minors:
        message = f"allows Kubernetes {_format_ranges(added)} too: {ranges}"
        yield Change("kubernetes-added", Level.MINOR, CHART_YAML, message, "kubeVersion")


def _allowed_minors(constraint: str) -> set[int]:
    """Return the Kubernetes minor versions that a range allows, sampling three patch versions."""
    return {
        minor
        for minor in range(_OLDEST_MINOR, _NEWEST_MINOR)
        if any(kube_version.allows(constraint, f"1.{minor}.{patch}") for patch in (0, 5, 99))
    }


def _format_ranges(minors: set[int]) -> str:
    """Format minor versions as ranges: `1.16 to 1.24, 1.30`."""
    runs = []
    # Within a run of consecutive numbers, number minus index is constant.
    for _, run in groupby(enumerate(sorted(minors)), key=lambda item: item[1] - item[0]):
        members = [minor for _, minor in run]
        first, last = members[0], members[-1]
        if last == _NEWEST_MINOR - 1:
            runs.append(f"1.{first} and newer")
        elif first == last:
            runs.append(f"1.{first}")
        else:
            runs.append(f"1.{first} to 1.{last}")
    return ", ".join(runs)


def _app_version_changes(old: Chart, new: Chart) -> Iterator[Change]:
    before = str(old.metadata.get("appVersion") or "")
    after = str(new.metadata.get("appVersion") or "")
    if before != after:
        level = max(bump_between(before, after) or Level.PATCH, Level.PATCH)
        field = FieldChange(("appVersion",), before, after)
        yield Change("application-changes", level, CHART_YAML, "changes", field.name, (field,))


def _subchart_changes(old: Chart, new: Chart) -> Iterator[Change]:
    before, after = _subchart_versions(old), _subchart_versions(new)
    for name in sorted(before.keys() | after.keys()):
        if name not in after:
            message = f"{name} {before[name]} is removed"
            yield Change("dependency-removed", Level.MAJOR, CHART_YAML, message, "dependencies")
        elif name not in before:
            message = f"{name} {after[name]} is new"
            yield Change("dependency-added", Level.MINOR, CHART_YAML, message, "dependencies")
        elif before[name] != after[name]:
            level = max(bump_between(before[name], after[name]) or Level.MINOR, Level.PATCH)
            message = f"{name} is {after[name]} instead of {before[name]}"
            yield Change("dependency-changes", level, CHART_YAML, message, "dependencies")


def _subchart_versions(chart: Chart) -> Mapping[str, str]:
    """Return the versions of the subcharts, as they are in charts/."""
    versions = {}
    for dependency in chart.metadata.get("dependencies") or []:
        name = str(dependency["name"])
        text = chart.files.get(f"{chart.name}/charts/{name}/Chart.yaml", "")
        versions[name] = str((yamlio.load(text) or dependency).get("version", ""))
    return versions
