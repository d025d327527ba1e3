"""Quantities parse, and no request exceeds its limit.

The API server refuses `128MiB` and `1GB`: the suffixes are `Mi` and `G`. It also refuses negative
amounts, unknown resources, a GPU request without an equal limit, and a claim without a size.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.validation import resources
from chartproof.lint.findings import Finding
from chartproof.lint.validation import findings_of


def check(release: Release) -> Iterator[Finding]:
    """Find quantities that the API server refuses."""
    return findings_of(release, resources.CHECKS)
