"""Stable names for the objects whose names are random, so that a baseline can recognize them."""

from dataclasses import replace

from chartproof.chart.rendering.pinning import FIXED, render_pinned
from chartproof.chart.rendering.release import Release
from chartproof.lint.findings import Finding, without_notes


def with_stable_names(findings: list[Finding], release: Release) -> list[Finding]:
    """Replace each random name in the findings with the one that a pinned render gives.

    The rules don't check the pinned render, because two random calls may agree in it.
    """
    if not without_notes(findings):
        return findings

    pinned = render_pinned(release.chart, release.values, release.options, FIXED)
    names = [manifest.name for manifest in release.manifests]
    stable_names = [manifest.name for manifest in pinned.manifests]
    for name, stable in zip(names, stable_names, strict=False):
        if name and name not in stable_names:
            findings = [_renamed(finding, name, stable) for finding in findings]
    return findings


def _renamed(finding: Finding, old: str, new: str) -> Finding:
    return replace(
        finding,
        object=finding.object.replace(old, new),
        field=finding.field.replace(old, new),
        message=finding.message.replace(old, new),
    )
