"""Pods and pod templates pass the API server's validation.

A schema can't say that a probe has one handler, that a variable has `value` or `valueFrom`, or that
an image isn't empty. This rule checks the common mistakes in containers, probes, volumes and
scheduling. `kubectl apply --dry-run=server` finds the rest.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.validation import pods
from chartproof.lint.findings import Finding
from chartproof.lint.validation import findings_of


def check(release: Release) -> Iterator[Finding]:
    """Find pods that the API server refuses."""
    return findings_of(release, pods.CHECKS)
