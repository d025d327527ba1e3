"""Objects that operators create for a release's custom resources."""

from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.kubernetes.reference_fields import SECRET
from chartproof.kubernetes.schemas import group_of
from chartproof.kubernetes.served import schemas_of
from chartproof.paths import leaves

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
"""API groups whose operators create nothing, or only what `generated` covers.

The kinds in `_PROGRAMS` are exceptions.
"""
_PROGRAMS = {"Alertmanager", "Prometheus", "PrometheusAgent", "ThanosRuler"}


def operator_resource_for(release: Release, name: str, *kinds: str) -> Manifest | None:
    """Return the custom resource whose operator may create an object called `name`, or None.

    Operators derive names from the resource, such as `db-rw` for the Cluster `db`. A Secret may
    also be named in the spec, like a VaultStaticSecret's `destination.name`.
    """
    built_in, _ = schemas_of(release)
    for manifest in release.manifests:
        group = group_of(manifest.api_version)
        is_custom = "." in group and group not in built_in.groups
        creates_objects = manifest.kind in _PROGRAMS or not group.endswith(_PASSIVE_GROUPS)
        if not (is_custom and creates_objects):
            continue
        if manifest.name and name.startswith(manifest.name):
            return manifest
        if SECRET in kinds and any(text == name for _, text in leaves(manifest.body.get("spec"))):
            return manifest
    return None
