"""Which kinds are namespaced and which are cluster-scoped."""

SHARED = {
    "ClusterIssuer",
    "ClusterTriggerAuthentication",
    "GatewayClass",
    "IngressClass",
    "PriorityClass",
    "RuntimeClass",
    "StorageClass",
}
"""Kinds that cluster administrators provide. Charts refer to them but rarely create them."""

_OF_CLUSTER = SHARED | {
    "APIService",
    "ClusterRole",
    "ClusterRoleBinding",
    "CSIDriver",
    "CustomResourceDefinition",
    "MutatingWebhookConfiguration",
    "Namespace",
    "Node",
    "PersistentVolume",
    "ValidatingAdmissionPolicy",
    "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration",
}


def place_of_named(kind: str, namespace: str) -> str:
    """Return `namespace`, or "" for a cluster-scoped kind."""
    return "" if kind in _OF_CLUSTER else namespace
