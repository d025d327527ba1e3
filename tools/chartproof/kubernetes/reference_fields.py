"""The fields in which objects refer to other objects.

Sources: the Kubernetes API reference, KEDA v1alpha1, Prometheus Operator v1, cert-manager v1 and
Gateway API v1.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from chartproof.paths import FieldPath, dig, list_at

CONFIG_MAP, SECRET, SERVICE = "ConfigMap", "Secret", "Service"


@dataclass(frozen=True)
class ReferenceField:
    """Describes a field that refers to an object of `kind`. A sibling `kind` field overrides that.

    `within` is the dotted path of the mapping that holds the reference, with `*` for every list
    item. `name` and `key` are the fields of that mapping that name the target and one of its keys.
    The target must always have the `required_keys`. With `may_be_empty`, an empty name means "no
    reference". Without `is_essential`, the object still works if the target is missing.
    """

    kind: str
    within: str
    name: str = "name"
    key: str | None = None
    required_keys: tuple[str, ...] = ()
    may_be_empty: bool = False
    is_essential: bool = True


def mappings_at(
    body: Any, path: str, prefix: FieldPath = ()
) -> Iterator[tuple[FieldPath, dict[str, Any]]]:
    """Yield the path and body of every mapping at a dotted `path`. `*` is every item of a list."""
    step, _, rest = path.partition(".")
    if not path:
        if isinstance(body, dict):
            yield prefix, body
    elif step == "*":
        for index, item in enumerate(list_at(body)):
            yield from mappings_at(item, rest, (*prefix, index))
    elif body is not None:
        yield from mappings_at(dig(body, step), rest, (*prefix, step))


def _optional_field(kind: str, field: str, within: str = "") -> ReferenceField:
    return ReferenceField(kind, within, field, may_be_empty=True)


def _monitor_fields(endpoint: str) -> tuple[ReferenceField, ...]:
    secrets = (
        "basicAuth.username",
        "basicAuth.password",
        "authorization.credentials",
        "bearerTokenSecret",
        "tlsConfig.ca.secret",
        "tlsConfig.cert.secret",
    )
    config_maps = ("tlsConfig.ca.configMap", "tlsConfig.cert.configMap")
    return (
        *(ReferenceField(SECRET, f"{endpoint}.{field}", key="key") for field in secrets),
        *(ReferenceField(CONFIG_MAP, f"{endpoint}.{field}", key="key") for field in config_maps),
    )


IN_PODS = (
    *(
        field
        for containers in ("initContainers.*", "containers.*")
        for field in (
            ReferenceField(CONFIG_MAP, f"{containers}.envFrom.*.configMapRef"),
            ReferenceField(SECRET, f"{containers}.envFrom.*.secretRef"),
            ReferenceField(CONFIG_MAP, f"{containers}.env.*.valueFrom.configMapKeyRef", key="key"),
            ReferenceField(SECRET, f"{containers}.env.*.valueFrom.secretKeyRef", key="key"),
        )
    ),
    ReferenceField(CONFIG_MAP, "volumes.*.configMap"),
    ReferenceField(SECRET, "volumes.*.secret", name="secretName"),
    ReferenceField(CONFIG_MAP, "volumes.*.projected.sources.*.configMap"),
    ReferenceField(SECRET, "volumes.*.projected.sources.*.secret"),
    ReferenceField(SECRET, "volumes.*.csi.nodePublishSecretRef"),
    ReferenceField("PersistentVolumeClaim", "volumes.*.persistentVolumeClaim", name="claimName"),
    ReferenceField(SECRET, "imagePullSecrets.*"),
    _optional_field("ServiceAccount", "serviceAccountName"),
    _optional_field("PriorityClass", "priorityClassName"),
    _optional_field("RuntimeClass", "runtimeClassName"),
)
"""References in a pod's spec."""

BACKENDS = {
    "Ingress": (
        ReferenceField(SERVICE, "spec.defaultBackend.service"),
        ReferenceField(SERVICE, "spec.rules.*.http.paths.*.backend.service"),
    ),
    **dict.fromkeys(
        ("HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"),
        (
            ReferenceField(SERVICE, "spec.rules.*.backendRefs.*"),
            ReferenceField(SERVICE, "spec.rules.*.filters.*.requestMirror.backendRef"),
        ),
    ),
    **dict.fromkeys(
        ("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"),
        (ReferenceField(SERVICE, "webhooks.*.clientConfig.service"),),
    ),
    "APIService": (ReferenceField(SERVICE, "spec.service"),),
}
"""References to backend Services, by kind. Most include a port."""

_ROLE = (ReferenceField("Role", "roleRef"), ReferenceField("ServiceAccount", "subjects.*"))
_TRIGGERS = ReferenceField("TriggerAuthentication", "spec.triggers.*.authenticationRef")

IN_OBJECTS = {
    "ServiceAccount": (
        ReferenceField(SECRET, "imagePullSecrets.*"),
        ReferenceField(SECRET, "secrets.*", is_essential=False),
    ),
    "RoleBinding": _ROLE,
    "ClusterRoleBinding": _ROLE,
    "Ingress": (
        *BACKENDS["Ingress"],
        ReferenceField(
            SECRET,
            "spec.tls.*",
            "secretName",
            required_keys=("tls.crt", "tls.key"),
            may_be_empty=True,
        ),
        _optional_field("IngressClass", "ingressClassName", "spec"),
    ),
    "Gateway": (
        ReferenceField(
            SECRET, "spec.listeners.*.tls.certificateRefs.*", required_keys=("tls.crt", "tls.key")
        ),
    ),
    "StatefulSet": (
        ReferenceField(SERVICE, "spec", "serviceName", may_be_empty=True, is_essential=False),
        _optional_field("StorageClass", "storageClassName", "spec.volumeClaimTemplates.*.spec"),
    ),
    "PersistentVolumeClaim": (_optional_field("StorageClass", "storageClassName", "spec"),),
    "HorizontalPodAutoscaler": (ReferenceField("Deployment", "spec.scaleTargetRef"),),
    "VerticalPodAutoscaler": (ReferenceField("Deployment", "spec.targetRef"),),
    "ScaledObject": (ReferenceField("Deployment", "spec.scaleTargetRef"), _TRIGGERS),
    "ScaledJob": (_TRIGGERS,),
    "TriggerAuthentication": (
        ReferenceField(SECRET, "spec.secretTargetRef.*", key="key"),
        ReferenceField(CONFIG_MAP, "spec.configMapTargetRef.*", key="key"),
    ),
    "ServiceMonitor": _monitor_fields("spec.endpoints.*"),
    "PodMonitor": _monitor_fields("spec.podMetricsEndpoints.*"),
    "Certificate": (ReferenceField("Issuer", "spec.issuerRef"),),
    **{kind: fields for kind, fields in BACKENDS.items() if kind != "Ingress"},
    **{
        kind: (ReferenceField("Gateway", "spec.parentRefs.*"), *fields)
        for kind, fields in BACKENDS.items()
        if kind.endswith("Route")
    },
}
"""References outside pod specs, by kind."""
