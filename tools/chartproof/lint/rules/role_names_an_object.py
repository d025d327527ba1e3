"""Objects that a Role refers to by name are rendered.

A wrong entry in `resourceNames` grants nothing, and the program gets a 403. The rule warns if the
name contains the release name or resembles a rendered object's name.

It checks kinds that charts render, such as Secrets, ConfigMaps and Deployments. It skips Pods,
Leases, Endpoints, kinds that a role in the release can create, names from the values, and objects
that operators or controllers create.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.generated import Target, generated_objects
from chartproof.kubernetes.operators import operator_resource_for
from chartproof.kubernetes.rbac import kinds_of, may_create
from chartproof.kubernetes.scope import SYSTEM_NAMESPACES, exists_in_every_cluster, namespace_of
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.value_origin import origins_of
from chartproof.paths import FieldPath, dig, each

SEVERITIES = (Severity.WARNING,)


def check(release: Release) -> Iterator[Finding]:
    """Find `resourceNames` that match no object."""
    generated = set(generated_objects(release))
    for role in release.of_kind("Role"):
        if role.namespace in SYSTEM_NAMESPACES:
            continue
        for at, rule in each(role.body, "rules"):
            yield from _check_rule(release, role, at, rule, generated)


def _check_rule(
    release: Release, role: Manifest, at: FieldPath, rule: dict[str, Any], generated: set[Target]
) -> Iterator[Finding]:
    kinds = kinds_of(rule)
    if not kinds or may_create(release, *kinds.values()):
        return

    known = [
        other.name for other in release.of_kind(*kinds) if namespace_of(other) == role.namespace
    ]
    for relative_path, name in _names(rule):
        targets = [(kind, role.namespace, name) for kind in kinds]
        if name in known or any(
            target in generated or exists_in_every_cluster(*target) for target in targets
        ):
            continue

        hint = nearest(name, known)
        belongs_to_release = hint or release.options.release in name
        if not belongs_to_release or operator_resource_for(release, name, *kinds):
            continue

        # Check the values last, because that renders the chart again.
        path = (*at, *relative_path)
        if not origins_of(release, (role, path, name)):
            message = f"the chart renders no {' or '.join(kinds)} {name!r}"
            yield Finding.at(role, path, message, hint=hint, severity=Severity.WARNING)


def _names(rule: dict[str, Any]) -> Iterator[tuple[tuple[str, int], str]]:
    """Yield the relative path and value of each entry in `resourceNames`."""
    names = dig(rule, "resourceNames")
    for index, name in enumerate(names if isinstance(names, list) else []):
        yield ("resourceNames", index), str(name)
