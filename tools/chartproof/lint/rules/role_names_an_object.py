"""Objects that a Role refers to by name are rendered.

A wrong entry in `resourceNames` grants nothing, and the program gets a 403. The rule warns if the
name contains the release name or resembles a rendered object's name.

It checks kinds that charts render, such as Secrets, ConfigMaps and Deployments. It skips Pods,
Leases, Endpoints, kinds that a role in the release can create, names from the values, and objects
that operators or controllers create.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.findings import Finding, Severity
from chartproof.chart.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.generated import generated_objects
from chartproof.kubernetes.operators import operator_resource_for
from chartproof.kubernetes.rbac import kinds_of, may_create
from chartproof.kubernetes.scope import SYSTEM_NAMESPACES, is_everywhere, place_of
from chartproof.lint.value_origin import origins_of
from chartproof.paths import dig, each

SEVERITIES = (Severity.WARNING,)


def check(release: Release) -> Iterator[Finding]:
    """Find `resourceNames` that match no object."""
    generated = set(generated_objects(release))
    for role in release.of_kind("Role"):
        for at, rule in each(role.body, "rules"):
            kinds = kinds_of(rule)
            if role.namespace in SYSTEM_NAMESPACES or may_create(release, *kinds.values()):
                continue
            rendered = [one for one in release.of_kind(*kinds) if place_of(one) == role.namespace]
            known = [one.name for one in rendered]
            for below, name in _names(rule):
                path, hint = (*at, *below), nearest(name, known)
                targets = [(kind, role.namespace, name) for kind in kinds]
                if name in known or any(it in generated or is_everywhere(*it) for it in targets):
                    continue
                is_own = bool(targets and (hint or release.options.release in name))
                if not is_own or operator_resource_for(release, name, *kinds):
                    continue
                # Check the values last, because that renders the chart again.
                if not origins_of(release, (role, path, name)):
                    message = f"the chart renders no {' or '.join(kinds)} {name!r}"
                    severity = Severity.WARNING
                    yield Finding.at(role, path, message, hint=hint, severity=severity)


def _names(rule: dict[str, Any]) -> Iterator[tuple[tuple[str, int], str]]:
    """Yield the relative path and value of each entry in `resourceNames`."""
    names = dig(rule, "resourceNames")
    for index, name in enumerate(names if isinstance(names, list) else []):
        yield ("resourceNames", index), str(name)
