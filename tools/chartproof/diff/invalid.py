"""Reports the objects that an upgrade makes invalid, by the same checks as lint."""

from collections.abc import Iterator

from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.diff.change import Change, Level
from chartproof.diff.upgrade import UPGRADE_EVENTS, Upgrade
from chartproof.kubernetes.hooks import events
from chartproof.kubernetes.served import schema_violations, schemas_of
from chartproof.kubernetes.validation import networking, objects, pods, resources, workloads
from chartproof.kubernetes.validation.nodes import validate

_TABLES = (pods.CHECKS, resources.CHECKS, workloads.CHECKS, networking.CHECKS, objects.CHECKS)


def invalid_objects(upgrade: Upgrade) -> Iterator[Change]:
    """Yield a change for each field that the API server refuses only in the new chart."""
    for subject, field, problem in new_faults(upgrade.baseline, upgrade.new):
        message = f"Kubernetes rejects it, so the upgrade fails: {problem}"
        yield Change("object-invalid", Level.MAJOR, subject, message, field, is_refused=True)


def new_faults(before: Release, after: Release) -> Iterator[tuple[str, str, str]]:
    """Yield `Kind/name`, the field and the problem of each fault that only `after` has.

    Names are ignored, so that a renamed object's old fault isn't new.
    """
    unchanged = set(before.manifests)
    changed = [it for it in after.manifests if it not in unchanged and events(it) & UPGRADE_EVENTS]
    for manifest in changed:
        for field, problem in _faults(manifest, after):
            others = (it for it in before.manifests if it.kind == manifest.kind)
            if not any(field in dict(_faults(other, before)) for other in others):
                yield f"{manifest.kind}/{manifest.name}", field, problem


def _faults(manifest: Manifest, release: Release) -> Iterator[tuple[str, str]]:
    version = schemas_of(release)[0].version
    for violation in schema_violations(manifest, version):
        # Only a wrong type is certain to fail. The API server may drop an unknown field.
        if " is expected" in violation.problem:
            yield manifest.field_name(violation.path), f"the value {violation.problem}"
    for checks in _TABLES:
        for violation in validate(manifest, version, checks):
            yield manifest.field_name(violation.path), violation.problem
