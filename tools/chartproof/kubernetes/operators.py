"""What operators may create at runtime, going by a release's custom resources and roles."""

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.crds import custom_resources
from chartproof.kubernetes.reference_fields import SECRET
from chartproof.kubernetes.schemas import group_of
from chartproof.paths import each, leaves, list_at

_PASSIVE_GROUPS = (
    "cert-manager.io",
    "external-secrets.io",
    "gateway.networking.k8s.io",
    "keda.sh",
    "monitoring.coreos.com",
    "networking.istio.io",
    "security.istio.io",
    "traefik.io",
    "autoscaling.k8s.io",
    "cilium.io",
    "kyverno.io",
    "snapshot.storage.k8s.io",
)
"""API groups whose operators create nothing, or only what `generated_objects` yields.

The kinds in `_ACTIVE_KINDS` are exceptions.
"""
_ACTIVE_KINDS = {"Alertmanager", "Prometheus", "PrometheusAgent", "ThanosRuler"}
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


def operator_resource_for(release: Release, name: str, kind: str = "") -> Manifest | None:
    """Return the custom resource whose operator may create an object called `name`, or None.

    Operators derive names from the resource, such as `db-rw` for the Cluster `db`. A Secret may
    also be named in the spec, like a VaultStaticSecret's `destination.name`.
    """
    for manifest in custom_resources(release):
        is_passive = group_of(manifest.api_version).endswith(_PASSIVE_GROUPS)
        if is_passive and manifest.kind not in _ACTIVE_KINDS:
            continue

        if manifest.name and name.startswith(manifest.name):
            return manifest
        if kind == SECRET and any(text == name for _, text in leaves(manifest.body.get("spec"))):
            return manifest
    return None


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
