"""Immutable fields don't depend on the chart version.

If an immutable field contains the version or appVersion, every `helm upgrade` to a new version
fails. The usual cause is `helm.sh/chart` in a selector. Other immutable fields include a
StatefulSet's claim templates and service name, a Job's pod template, a binding's role and a claim's
storage class.

The rule renders the chart again with different versions and compares these fields. It skips hooks
and Jobs with `ttlSecondsAfterFinished`.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache

from chartproof.chart import helm_sdk
from chartproof.chart.archive import rewritten
from chartproof.chart.chart import Chart
from chartproof.chart.findings import Finding
from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.chart.render import render
from chartproof.comparison import field_changes
from chartproof.errors import ChartproofError
from chartproof.kubernetes.immutable import KINDS, deletes_itself, is_immutable
from chartproof.kubernetes.scope import place_of
from chartproof.paths import indexed

_OWN = re.compile(rb"^(version|appVersion):.*$", re.MULTILINE)
_OF_DEPENDENCY = re.compile(rb"^([ -]+version):.*$", re.MULTILINE)
_MESSAGE = "this immutable field changes with the chart version, so upgrades will fail"


def check(release: Release) -> Iterator[Finding]:
    """Find immutable fields that change with the chart's version."""
    if not _by_key(release):
        return
    chart = release.chart.without_schema
    options = replace(release.options, is_upgrade=True)
    with suppress(ChartproofError):  # the chart may reject other versions
        upgrade = render(_next_version(chart), release.values, options)
        if any(_changes(release, upgrade)):
            # `release` may contain real keys, so confirm with the same fake ones on both sides.
            yield from _changes(render(chart, release.values, release.options), upgrade)


def _changes(release: Release, upgrade: Release) -> Iterator[Finding]:
    later = _by_key(upgrade)
    for key, manifest in _by_key(release).items():
        for change in field_changes(manifest.body, later.get(key, manifest).body):
            if is_immutable(manifest, change):
                yield Finding.at(manifest, indexed(change.path, manifest.body), _MESSAGE)


def _by_key(release: Release) -> Mapping[tuple[str, str, str], Manifest]:
    """Return the objects with immutable fields, except those that an upgrade recreates."""
    kept = (it for it in release.of_kind(*KINDS) if not (it.is_hook or deletes_itself(it)))
    return {(it.kind, place_of(it), it.name): it for it in kept}


@lru_cache(maxsize=8)
def _next_version(chart: Chart) -> Chart:
    """Return the chart with new versions for itself and its subcharts."""
    changed = rewritten(chart.contents, _with_other_versions)
    return replace(chart, archive=changed, metadata=helm_sdk.metadata(changed), originals=None)


def _with_other_versions(name: str, content: bytes) -> bytes:
    if not name.endswith("/Chart.yaml"):
        return content
    # Relax the constraints, so that the subcharts still match them.
    return _OF_DEPENDENCY.sub(rb'\1: "*"', _OWN.sub(rb"\1: 9876.5.4", content))
