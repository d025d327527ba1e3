"""Immutable fields don't depend on the chart version.

If an immutable field contains the version or appVersion, every `helm upgrade` to a new version
fails. The usual cause is `helm.sh/chart` in a selector. Other immutable fields include a
StatefulSet's claim templates and service name, a Job's pod template, a binding's role and a claim's
storage class.

The rule renders the chart again with different versions and compares these fields. It skips hooks
and Jobs with `ttlSecondsAfterFinished`.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import lru_cache
from pathlib import Path

from chartproof.chart import Chart, helm_sdk
from chartproof.chart.archive import rewritten, unpacked
from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.chart.render import render
from chartproof.comparison import field_changes
from chartproof.errors import ChartproofError
from chartproof.kubernetes.immutable import KINDS, deletes_itself, is_immutable
from chartproof.kubernetes.scope import place_of
from chartproof.lint.findings import Finding
from chartproof.paths import indexed

_OWN = re.compile(rb"^(version|appVersion):.*$", re.MULTILINE)
_OF_DEPENDENCY = re.compile(rb"^([ -]+version):.*$", re.MULTILINE)
_MESSAGE = "it changes with the chart's version, and Kubernetes refuses to change it"


def check(release: Release) -> Iterator[Finding]:
    """Find immutable fields that change with the chart's version."""
    fixed = _by_key(release)
    if not fixed:
        return
    chart = _of_next_version(release.chart.path, release.chart.without_schema.archive)
    try:
        upgrade = render(chart, release.values, replace(release.options, is_upgrade=True))
        later = _by_key(upgrade)
    except ChartproofError:
        return  # a chart that refuses other versions cannot be asked
    for key, manifest in fixed.items():
        if key not in later:
            continue
        for change in field_changes(manifest.body, later[key].body):
            if is_immutable(manifest, change):
                yield Finding.at(manifest, indexed(change.path, manifest.body), _MESSAGE)


def _by_key(release: Release) -> Mapping[tuple[str, str, str], Manifest]:
    """Return the objects with such fields, but for those that an upgrade makes anew."""
    kept = (it for it in release.of_kind(*KINDS) if not (it.is_hook or deletes_itself(it)))
    return {(it.kind, place_of(it), it.name): it for it in kept}


@lru_cache(maxsize=8)
def _of_next_version(path: Path, archive: bytes) -> Chart:
    """Return the chart with nothing but its versions, and its subcharts', changed."""
    changed = rewritten(unpacked(archive), _with_other_versions)
    return Chart(path, changed, helm_sdk.metadata(changed))


def _with_other_versions(name: str, content: bytes) -> bytes:
    if not name.endswith("/Chart.yaml"):
        return content
    # The subcharts must stay those that the chart depends on.
    return _OF_DEPENDENCY.sub(rb'\1: "*"', _OWN.sub(rb"\1: 9876.5.4", content))
