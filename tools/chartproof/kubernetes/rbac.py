"""What a release's roles allow its programs to create at runtime."""

from chartproof.chart.rendering.release import Release
from chartproof.paths import each, list_at

_CREATE = ("create", "*")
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


def may_create_pods(release: Release) -> bool:
    """Return whether a role in the release can create pods or workloads.

    Operators and spawners do this, so their Services and policies may select pods that no template
    renders.
    """
    return may_create(release, *_POD_CONTROLLERS)


def may_create(release: Release, *resources: str) -> bool:
    """Return whether a role of the release lets its holder create one of these resources."""
    roles = release.of_kind("Role", "ClusterRole")
    rules = (rule for role in roles for _, rule in each(role.body, "rules"))
    creating = (rule for rule in rules if any(verb in _CREATE for verb in list_at(rule, "verbs")))
    return any(
        name in ("*", *resources) for rule in creating for name in list_at(rule, "resources")
    )
