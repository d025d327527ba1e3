"""Reports the objects that an upgrade makes invalid, by the same checks as lint."""

from collections.abc import Iterator
from functools import partial

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.diff.cases.upgrade import UPGRADE_EVENTS, Upgrade
from chartproof.diff.change import Change, Level
from chartproof.errors import ProblemKind
from chartproof.kubernetes.crds import custom_resources, definition_of, validate_resource
from chartproof.kubernetes.hooks import events
from chartproof.kubernetes.schemas import schema_violations, schemas_of
from chartproof.kubernetes.validation import networking, objects, pods, resources, workloads
from chartproof.kubernetes.validation.nodes import validate

_TABLES = (pods.CHECKS, resources.CHECKS, workloads.CHECKS, networking.CHECKS, objects.CHECKS)


def find_invalid_objects(upgrade: Upgrade) -> Iterator[Change]:
    """Yield a change for each field that the API server refuses only in the new chart."""
    for subject, field, problem in new_violations(upgrade.baseline, upgrade.new):
        message = f"Kubernetes rejects it, so the upgrade fails: {problem}"
        yield Change("object-invalid", Level.MAJOR, subject, message, field, is_refused=True)


def new_violations(before: Release, after: Release) -> Iterator[tuple[str, str, str]]:
    """Yield `Kind/name`, the field and the problem of each violation that only `after` has.

    A violation isn't new if any object of that kind in `before` has one in the same field. So
    renaming an invalid object isn't reported.
    """
    unchanged = set(before.manifests)
    # A CRD is slow to parse, and a new version changes the labels of every custom resource.
    specs = set(map(_spec, custom_resources(before)))
    edited = {it for it in custom_resources(after) if _spec(it) not in specs}

    for manifest in after.manifests:
        if manifest in unchanged or not events(manifest) & UPGRADE_EVENTS:
            continue

        same_kind = before.of_kind(manifest.kind)
        violations = partial(_violations, with_crd=manifest in edited)
        for field, problem in violations(manifest, after):
            if not any(field in dict(violations(other, before)) for other in same_kind):
                yield f"{manifest.kind}/{manifest.name}", field, problem


def _spec(resource: Manifest) -> str:
    return f"{resource.kind} {resource.body.get('spec')}"


def _violations(
    manifest: Manifest, release: Release, *, with_crd: bool
) -> Iterator[tuple[str, str]]:
    schemas = schemas_of(release)
    found = schema_violations(manifest, schemas.version)
    if with_crd and (crd := definition_of(release, manifest)):
        found = [*validate_resource(crd, manifest)]

    # The API server may fill in a missing field. It drops an unknown one only for Helm 3.
    for violation in found:
        if violation.kind is ProblemKind.WRONG_TYPE:
            yield manifest.field_name(violation.path), f"the value {violation.problem}"
        elif violation.kind is ProblemKind.UNKNOWN_FIELD:
            yield manifest.field_name(violation.path), f"{violation.problem}, with Helm 4"
    for checks in _TABLES:
        for violation in validate(manifest, schemas.version, checks):
            yield manifest.field_name(violation.path), violation.problem
