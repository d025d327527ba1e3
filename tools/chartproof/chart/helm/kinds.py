"""Which kinds are namespaced and which are cluster-scoped."""

PROVIDED_BY_CLUSTER = {
    "ClusterIssuer",
    "ClusterTriggerAuthentication",
    "GatewayClass",
    "IngressClass",
    "PriorityClass",
    "RuntimeClass",
    "StorageClass",
}
"""Kinds that cluster administrators provide. Charts refer to them but rarely create them."""

_CLUSTER_SCOPED = PROVIDED_BY_CLUSTER | {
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


def effective_namespace(kind: str, namespace: str) -> str:
    """Return `namespace`, or "" for a cluster-scoped kind."""
    return "" if kind in _CLUSTER_SCOPED else namespace
