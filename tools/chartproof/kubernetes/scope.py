"""API groups, namespaces, and the objects that every cluster has."""

from collections.abc import Mapping
from typing import Any

from chartproof.chart.helm.kinds import effective_namespace
from chartproof.chart.rendering.manifest import Manifest

SYSTEM_NAMESPACES = {"kube-system", "kube-public"}
"""System namespaces, which contain objects that don't come from the release."""

_IN_EVERY_NAMESPACE = {("ConfigMap", "kube-root-ca.crt"), ("ServiceAccount", "default")}
_IN_EVERY_CLUSTER = {
    ("ClusterRole", "admin"),
    ("ClusterRole", "cluster-admin"),
    ("ClusterRole", "edit"),
    ("ClusterRole", "view"),
    ("PriorityClass", "system-cluster-critical"),
    ("PriorityClass", "system-node-critical"),
}

# The labels of kubeadm's pods and add-ons, and of the API server's own Service.
_CLUSTER_COMPONENTS = {
    "component": ("apiserver", "kube-apiserver", "kube-controller-manager", "kube-scheduler"),
    "k8s-app": ("kube-dns", "kube-proxy"),
}

# Kubernetes moved these kinds out of `extensions`. An object is the same one in either group
# (kubernetes.io/docs/reference/using-api/deprecation-guide).
_MOVED = {
    **dict.fromkeys(("DaemonSet", "Deployment", "ReplicaSet"), "apps"),
    **dict.fromkeys(("Ingress", "NetworkPolicy"), "networking.k8s.io"),
    "PodSecurityPolicy": "policy",
}


def api_group(manifest: Manifest) -> str:
    """Return an object's current API group, or "" for the core group."""
    group = manifest.api_version.rpartition("/")[0]
    return _MOVED.get(manifest.kind, group) if group == "extensions" else group


def namespace_of(manifest: Manifest) -> str:
    """Return an object's namespace, or "" if it is cluster-scoped."""
    return effective_namespace(manifest.kind, manifest.namespace)


def selects_cluster_component(labels: Mapping[str, Any]) -> bool:
    """Return whether a selector's labels are those of a part of Kubernetes itself."""
    return any(labels.get(key) in names for key, names in _CLUSTER_COMPONENTS.items())


def exists_in_every_cluster(kind: str, namespace: str, name: str) -> bool:
    """Return whether every cluster has that object."""
    if (kind, namespace, name) == ("Service", "default", "kubernetes"):
        return True
    if kind in ("Role", "ClusterRole") and name.startswith("system:"):
        return True
    return (kind, name) in (_IN_EVERY_NAMESPACE | _IN_EVERY_CLUSTER)
