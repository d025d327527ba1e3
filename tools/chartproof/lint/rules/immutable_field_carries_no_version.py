"""Immutable fields don't depend on the chart version.

If an immutable field contains the version or appVersion, every `helm upgrade` to a new version
fails. The usual cause is `helm.sh/chart` in a selector. Other immutable fields include a
StatefulSet's claim templates and service name, a Job's pod template, a binding's role and a claim's
storage class.

The rule renders the chart again with different versions and compares these fields. It skips hooks
and Jobs with `ttlSecondsAfterFinished`. It also finds fields that change with a random value or the
revision, unless the chart uses `lookup`, which may keep them. `chartproof diff` checks those.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache

from chartproof.chart.chart import Chart, with_files
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.pinning import EARLY, FIXED, render_pinned
from chartproof.chart.rendering.release import Release
from chartproof.comparison import field_changes
from chartproof.errors import ChartproofError
from chartproof.kubernetes.immutable import KINDS, deletes_itself, immutable_parts, is_immutable
from chartproof.kubernetes.scope import namespace_of
from chartproof.lint.findings import Finding
from chartproof.paths import FieldPath, indexed

_Key = tuple[str, str, str]
_CHART_VERSION = re.compile(rb"^(version|appVersion):.*$", re.MULTILINE)
_DEPENDENCY_VERSION = re.compile(rb"^([ -]+version):.*$", re.MULTILINE)
_MESSAGE = "this immutable field changes with {}, so upgrades will fail"


def check(release: Release) -> Iterator[Finding]:
    """Find immutable fields that change in an upgrade to the next version."""
    fields = _fingerprints(release)
    stable = _stable_fingerprints(release.chart, release.options)
    if fields <= stable:
        return

    chart = release.chart.without_schema
    options = replace(release.options, is_upgrade=True, revision=release.options.revision + 1)
    with suppress(ChartproofError):  # the chart may reject other versions
        upgrade = render_pinned(_next_version(chart), release.values, options, FIXED)
        if _fingerprints(upgrade) != fields and any(_changes(release, upgrade)):
            # `release` may have real keys and certificates, while `upgrade` has fake ones. Render
            # `release` again with fake ones, so that they don't count as a change.
            earlier = render_pinned(chart, release.values, release.options, EARLY)
            yield from _explain_changes(earlier, upgrade)
        else:
            stable.update(text for text in fields if not _has_version(text, release.chart))


def _fingerprints(release: Release) -> set[str]:
    """Return a fingerprint of each object's identity and immutable fields."""
    objects = _immutable_objects(release)
    return {repr((key, *immutable_parts(manifest))) for key, manifest in objects.items()}


@lru_cache(maxsize=8)
def _stable_fingerprints(_chart: Chart, _options: RenderOptions) -> set[str]:
    """Return the cached set of fingerprints that an upgrade is known not to change.

    `check` adds to the set. Most cases have the same fingerprints, and so need no further render.
    """
    return set()


def _has_version(text: str, chart: Chart) -> bool:
    """Return whether a fingerprint contains the chart's version or appVersion.

    Such a fingerprint isn't cached: the same text may be a fixed value in one case, and come from
    Chart.yaml in another.
    """
    versions = (chart.version, chart.metadata.get("appVersion"))
    return any(version in text for version in versions if version)


def _explain_changes(release: Release, upgrade: Release) -> Iterator[Finding]:
    """Find each change's cause: pin the random values, then vary only the version or revision."""
    installed = render_pinned(release.chart, release.values, release.options, FIXED)
    same_version = render_pinned(release.chart, release.values, upgrade.options, FIXED)
    by_version = _changes(same_version, upgrade)
    by_upgrade = _changes(installed, same_version)
    may_keep_values = any("lookup" in text for text in release.chart.templates.values())

    for key, path in _changes(release, upgrade):
        if (key, path) in by_version:
            cause = "the chart version"
        elif may_keep_values:
            continue
        elif (key, path) in by_upgrade:
            cause = ".Release.IsUpgrade or .Release.Revision"
        else:
            cause = "a random value or the time"
        yield Finding.at(_immutable_objects(release)[key], path, _MESSAGE.format(cause))


def _changes(release: Release, upgrade: Release) -> list[tuple[_Key, FieldPath]]:
    later = _immutable_objects(upgrade)
    return [
        (key, indexed(change.path, manifest.body))
        for key, manifest in _immutable_objects(release).items()
        for change in field_changes(manifest.body, later.get(key, manifest).body)
        if is_immutable(manifest, change)
    ]


def _immutable_objects(release: Release) -> Mapping[_Key, Manifest]:
    """Return the objects with immutable fields, except those that an upgrade recreates."""
    return {
        (manifest.kind, namespace_of(manifest), manifest.name): manifest
        for manifest in release.of_kind(*KINDS)
        if not (manifest.is_hook or deletes_itself(manifest))
    }


@lru_cache(maxsize=8)
def _next_version(chart: Chart) -> Chart:
    """Return the chart with new versions for itself and its subcharts."""
    files = {
        # Relax the constraints, so that the subcharts still match them.
        name: _DEPENDENCY_VERSION.sub(rb'\1: "*"', _CHART_VERSION.sub(rb"\1: 9876.5.4", content))
        for name, content in chart.contents.items()
        if name.endswith("/Chart.yaml")
    }
    changed = with_files(chart, files, originals=None)
    return replace(changed, metadata=helm_sdk.metadata(changed.archive))
