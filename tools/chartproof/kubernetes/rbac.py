"""What a release's roles allow its programs to create at runtime."""

from collections.abc import Mapping
from typing import Any

from chartproof.chart.rendering.release import Release
from chartproof.paths import each

_CREATE = {"create", "*"}
_POD_CONTROLLERS = (
    "pods",
    "replicasets",
    "replicationcontrollers",
    "deployments",
    "statefulsets",
    "daemonsets",
    "jobs",
    "cronjobs",
)
_KINDS = {
    ("", "configmaps"): "ConfigMap",
    ("", "persistentvolumeclaims"): "PersistentVolumeClaim",
    ("", "secrets"): "Secret",
    ("", "serviceaccounts"): "ServiceAccount",
    ("", "services"): "Service",
    ("apps", "daemonsets"): "DaemonSet",
    ("apps", "deployments"): "Deployment",
    ("apps", "statefulsets"): "StatefulSet",
    ("batch", "cronjobs"): "CronJob",
    ("batch", "jobs"): "Job",
    ("networking.k8s.io", "ingresses"): "Ingress",
}
"""Kinds that charts render, by API group and resource."""


def may_create_pods(release: Release) -> bool:
    """Return whether a role in the release can create pods or workloads.

    Operators and spawners do this, so their Services and policies may select pods that no template
    renders.
    """
    return may_create(release, *_POD_CONTROLLERS)


def may_create(release: Release, *resources: str) -> bool:
    """Return whether a role of the release lets its holder create one of these resources."""
    accepted = {"*", *resources}
    return any(
        _CREATE & _string_set(rule.get("verbs")) and accepted & _string_set(rule.get("resources"))
        for role in release.of_kind("Role", "ClusterRole")
        for _, rule in each(role.body, "rules")
    )


def _string_set(listed: object) -> set[str]:
    return set(map(str, listed)) if isinstance(listed, list) else set()


def kinds_of(rule: Mapping[str, Any]) -> dict[str, str]:
    """Return the kinds that a Role's rule covers, with their resources: {"Secret": "secrets"}.

    Return {} if the rule also covers an unknown resource: its `resourceNames` may mean that one.
    """
    groups = _string_set(rule.get("apiGroups"))
    resources = {resource.partition("/")[0] for resource in _string_set(rule.get("resources"))}
    known = {
        kind: resource
        for (group, resource), kind in _KINDS.items()
        if group in groups and resource in resources
    }
    return known if set(known.values()) == resources else {}
