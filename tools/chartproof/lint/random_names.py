"""Replaces random object names in findings with stable ones, so that a baseline matches them."""

from dataclasses import replace

from chartproof.chart.rendering.pinning import FIXED, render_pinned
from chartproof.chart.rendering.release import Release
from chartproof.lint.findings import Finding, without_notes


def with_stable_names(findings: list[Finding], release: Release) -> list[Finding]:
    """Replace each random name in the findings with the object's name in a pinned render.

    In a pinned render, random functions return fixed results. The rules still check the real
    render, because pinning can make two random values equal that would differ in an install.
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
