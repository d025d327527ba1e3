"""Turning the API server's validations into findings."""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.schemas import schemas_of
from chartproof.kubernetes.validation.nodes import Checks, validate
from chartproof.lint.findings import Finding


def findings_of(release: Release, *tables: Checks) -> Iterator[Finding]:
    """Validate every object of a release with `tables`, from `kubernetes.validation`."""
    schemas = schemas_of(release)
    for manifest in release.manifests:
        for checks in tables:
            for violation in validate(manifest, schemas.version, checks):
                yield Finding.at(manifest, violation.path, violation.problem, hint=violation.hint)
