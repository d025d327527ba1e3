"""The fields in which objects refer to other objects.

Sources: the Kubernetes API reference, KEDA v1alpha1, Prometheus Operator v1, cert-manager v1 and
Gateway API v1.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from chartproof.paths import FieldPath, dig

CONFIG_MAP, SECRET, SERVICE = "ConfigMap", "Secret", "Service"


@dataclass(frozen=True)
class Place:
    """A field that refers to an object of `kind`, unless a sibling `kind` field overrides it.

    `within` is the path of a mapping, with `*` for every list item. `name` and `key` are fields of
    that mapping. `needs` lists keys that the target must always have. `may_be_empty` allows an
    empty name, and `is_vital` means that a missing target is fatal.
    """

    kind: str
    within: str
    name: str = "name"
    key: str | None = None
    needs: tuple[str, ...] = ()
    may_be_empty: bool = False
    is_vital: bool = True

    def asking(self, body: Any) -> Iterator[tuple[FieldPath, dict[str, Any]]]:
        """Yield (path, mapping) for each match of `within`."""
        return spread(body, self.within.split(".") if self.within else ())


def spread(
    body: Any, path: Sequence[str], above: FieldPath = ()
) -> Iterator[tuple[FieldPath, dict[str, Any]]]:
    """Yield the path and body of every mapping at `path`, in which `*` is every item of a list."""
    if not path:
        if isinstance(body, dict):
            yield above, body
    elif path[0] == "*":
        for index, item in enumerate(body if isinstance(body, list) else []):
            yield from spread(item, path[1:], (*above, index))
    elif body is not None:
        yield from spread(dig(body, path[0]), path[1:], (*above, path[0]))


def _optional_field(kind: str, field: str, within: str = "") -> Place:
    return Place(kind, within, field, may_be_empty=True)


def _of_monitor(endpoint: str) -> tuple[Place, ...]:
    secrets = (
        "basicAuth.username",
        "basicAuth.password",
        "authorization.credentials",
        "bearerTokenSecret",
        "tlsConfig.ca.secret",
        "tlsConfig.cert.secret",
    )
    configured = ("tlsConfig.ca.configMap", "tlsConfig.cert.configMap")
    return (
        *(Place(SECRET, f"{endpoint}.{field}", key="key") for field in secrets),
        *(Place(CONFIG_MAP, f"{endpoint}.{field}", key="key") for field in configured),
    )


IN_PODS = (
    *(
        place
        for containers in ("initContainers.*", "containers.*")
        for place in (
            Place(CONFIG_MAP, f"{containers}.envFrom.*.configMapRef"),
            Place(SECRET, f"{containers}.envFrom.*.secretRef"),
            Place(CONFIG_MAP, f"{containers}.env.*.valueFrom.configMapKeyRef", key="key"),
            Place(SECRET, f"{containers}.env.*.valueFrom.secretKeyRef", key="key"),
        )
    ),
    Place(CONFIG_MAP, "volumes.*.configMap"),
    Place(SECRET, "volumes.*.secret", name="secretName"),
    Place(CONFIG_MAP, "volumes.*.projected.sources.*.configMap"),
    Place(SECRET, "volumes.*.projected.sources.*.secret"),
    Place(SECRET, "volumes.*.csi.nodePublishSecretRef"),
    Place("PersistentVolumeClaim", "volumes.*.persistentVolumeClaim", name="claimName"),
    Place(SECRET, "imagePullSecrets.*"),
    _optional_field("ServiceAccount", "serviceAccountName"),
    _optional_field("PriorityClass", "priorityClassName"),
    _optional_field("RuntimeClass", "runtimeClassName"),
)
"""Places in a pod's spec."""

BACKENDS = {
    "Ingress": (
        Place(SERVICE, "spec.defaultBackend.service"),
        Place(SERVICE, "spec.rules.*.http.paths.*.backend.service"),
    ),
    **dict.fromkeys(
        ("HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"),
        (
            Place(SERVICE, "spec.rules.*.backendRefs.*"),
            Place(SERVICE, "spec.rules.*.filters.*.requestMirror.backendRef"),
        ),
    ),
    **dict.fromkeys(
        ("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"),
        (Place(SERVICE, "webhooks.*.clientConfig.service"),),
    ),
    "APIService": (Place(SERVICE, "spec.service"),),
}
"""References to backend Services, by kind. Most include a port."""

_ROLE = (Place("Role", "roleRef"), Place("ServiceAccount", "subjects.*"))
_TRIGGERS = Place("TriggerAuthentication", "spec.triggers.*.authenticationRef")

IN_OBJECTS = {
    "ServiceAccount": (
        Place(SECRET, "imagePullSecrets.*"),
        Place(SECRET, "secrets.*", is_vital=False),
    ),
    "RoleBinding": _ROLE,
    "ClusterRoleBinding": _ROLE,
    "Ingress": (
        *BACKENDS["Ingress"],
        Place(SECRET, "spec.tls.*", "secretName", needs=("tls.crt", "tls.key"), may_be_empty=True),
        _optional_field("IngressClass", "ingressClassName", "spec"),
    ),
    "Gateway": (
        Place(SECRET, "spec.listeners.*.tls.certificateRefs.*", needs=("tls.crt", "tls.key")),
    ),
    "StatefulSet": (
        Place(SERVICE, "spec", "serviceName", may_be_empty=True, is_vital=False),
        _optional_field("StorageClass", "storageClassName", "spec.volumeClaimTemplates.*.spec"),
    ),
    "PersistentVolumeClaim": (_optional_field("StorageClass", "storageClassName", "spec"),),
    "HorizontalPodAutoscaler": (Place("Deployment", "spec.scaleTargetRef"),),
    "VerticalPodAutoscaler": (Place("Deployment", "spec.targetRef"),),
    "ScaledObject": (Place("Deployment", "spec.scaleTargetRef"), _TRIGGERS),
    "ScaledJob": (_TRIGGERS,),
    "TriggerAuthentication": (
        Place(SECRET, "spec.secretTargetRef.*", key="key"),
        Place(CONFIG_MAP, "spec.configMapTargetRef.*", key="key"),
    ),
    "ServiceMonitor": _of_monitor("spec.endpoints.*"),
    "PodMonitor": _of_monitor("spec.podMetricsEndpoints.*"),
    "Certificate": (Place("Issuer", "spec.issuerRef"),),
    **{kind: places for kind, places in BACKENDS.items() if kind != "Ingress"},
    **{
        kind: (Place("Gateway", "spec.parentRefs.*"), *places)
        for kind, places in BACKENDS.items()
        if kind.endswith("Route")
    },
}
"""References outside pod specs, by kind."""
