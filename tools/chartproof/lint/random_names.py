"""Replaces random object names in findings with stable ones, so that a baseline matches them."""

from dataclasses import replace
from functools import lru_cache

from chartproof.chart.chart import Chart
from chartproof.chart.rendering.pinning import FIXED, render_pinned
from chartproof.chart.rendering.release import Release
from chartproof.lint.findings import Finding, without_notes


def with_stable_names(findings: list[Finding], release: Release) -> list[Finding]:
    """Replace each random name in the findings with the object's name in a pinned render.

    In a pinned render, random functions return fixed results. The rules still check the real
    render, because pinning can make two random values equal that would differ in an install.
    """
    names = [manifest.name for manifest in release.manifests]
    known = _known_stable_names(release.chart)
    if not without_notes(findings) or known.issuperset(names):
        return findings

    pinned = render_pinned(release.chart, release.values, release.options, FIXED)
    stable_names = [manifest.name for manifest in pinned.manifests]
    known.update(stable_names)
    for name, stable in zip(names, stable_names, strict=False):
        if name and name not in stable_names:
            findings = [_renamed(finding, name, stable) for finding in findings]
    return findings


@lru_cache(maxsize=1)
def _known_stable_names(_chart: Chart) -> set[str]:
    """Return the cached set of names that pinned renders have had. Most cases share their names."""
    return set()


def _renamed(finding: Finding, old: str, new: str) -> Finding:
    return replace(
        finding,
        object=finding.object.replace(old, new),
        field=finding.field.replace(old, new),
        message=finding.message.replace(old, new),
    )
