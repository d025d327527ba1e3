"""Checks of metadata, selectors, storage, ConfigMaps, Secrets, roles and webhooks.

Sources: the validation packages in pkg/apis, and apimachinery's pkg/api/validation.
"""

from collections.abc import Iterator

from chartproof.kubernetes.schemas import Violation
from chartproof.kubernetes.validation.checks import (
    dns_subdomain,
    forbidden,
    label_key,
    label_values,
    not_empty,
    one_of,
    required,
    when,
)
from chartproof.kubernetes.validation.nodes import Checks, Node
from chartproof.paths import each, fields

MAX_DATA_BYTES = 1024 * 1024
"""The limit on the data of one ConfigMap or Secret."""
_MAX_ANNOTATION_BYTES = 256 * 1024
_SECRET_KEYS = {
    "kubernetes.io/tls": ("tls.crt", "tls.key"),
    "kubernetes.io/dockerconfigjson": (".dockerconfigjson",),
    "kubernetes.io/dockercfg": (".dockercfg",),
    "kubernetes.io/ssh-auth": ("ssh-privatekey",),
}


def _size(text: object) -> int:
    return len(text.encode(errors="replace")) if isinstance(text, str) else 0


def _decoded_size(text: object) -> int:
    return len("".join(text.split()).rstrip("=")) * 3 // 4 if isinstance(text, str) else 0


def _object_has_a_name(node: Node) -> Iterator[Violation]:
    if node.path == ("metadata",) and not node.has("generateName"):
        yield from required("name")(node)


def _crd_is_named_after_its_resource(node: Node) -> Iterator[Violation]:
    plural, group = node.get("spec.names.plural"), node.get("spec.group")
    if plural and group and node.get("metadata.name") != f"{plural}.{group}":
        yield node.violation("metadata.name", f"must be {plural}.{group}")


def _keys_differ(node: Node) -> Iterator[Violation]:
    for key in fields(node.value, "binaryData"):
        if key in fields(node.value, "data"):
            yield Violation(("binaryData", key), f"data has the key {key} too; keep only one")


def _annotations_fit(node: Node) -> Iterator[Violation]:
    annotations = fields(node.value, "annotations")
    size = sum(_size(key) + _size(value) for key, value in annotations.items())
    if size > _MAX_ANNOTATION_BYTES:
        problem = f"have {size:,} bytes; {_MAX_ANNOTATION_BYTES:,} are allowed"
        yield node.violation("annotations", problem)


def _data_fits(node: Node) -> Iterator[Violation]:
    if node.type == "core.Secret":
        encoded, plain = "data", "stringData"
    else:
        encoded, plain = "binaryData", "data"

    sizes = {key: _decoded_size(value) for key, value in fields(node.value, encoded).items()}
    sizes |= {key: _size(value) for key, value in fields(node.value, plain).items()}

    size = sum(sizes.values())
    if size > MAX_DATA_BYTES:
        field = plain if node.get(plain) else encoded
        problem = f"has {size:,} bytes; {MAX_DATA_BYTES:,} are allowed, so split it"
        yield node.violation(field, problem)


def _secret_has_the_keys_of_its_type(node: Node) -> Iterator[Violation]:
    keys = {*fields(node.value, "data"), *fields(node.value, "stringData")}
    for key in _SECRET_KEYS.get(str(node.get("type")), ()):
        if key not in keys:
            yield node.violation("type", f"is {node.get('type')}, which needs the key {key}")


def _single_pod_mode_stands_alone(node: Node) -> Iterator[Violation]:
    modes = node.get("accessModes")
    if isinstance(modes, list) and 0 < modes.count("ReadWriteOncePod") < len(modes):
        yield node.violation("accessModes", "has ReadWriteOncePod and another mode; keep only one")


def _service_accounts_have_namespaces(node: Node) -> Iterator[Violation]:
    for path, subject in each(node.value, "subjects"):
        if subject.get("kind") == "ServiceAccount" and not subject.get("namespace"):
            yield Violation(path, "a ServiceAccount needs its namespace in a ClusterRoleBinding")


_WEBHOOK = [required("sideEffects"), not_empty("failurePolicy", "matchPolicy")]

CHECKS: Checks = {
    "meta.ObjectMeta": [_object_has_a_name, _annotations_fit],
    "apiextensions.CustomResourceDefinition": [_crd_is_named_after_its_resource],
    "meta.LabelSelector": [label_values("matchLabels")],
    "meta.LabelSelectorRequirement": [
        required("key", "operator"),
        label_key("key"),
        one_of("operator", "In", "NotIn", "Exists", "DoesNotExist"),
        when("operator", ("In", "NotIn"), required("values")),
        when("operator", ("Exists", "DoesNotExist"), forbidden("values", "with this operator")),
    ],
    "core.PersistentVolumeClaimSpec": [
        required("accessModes"),
        one_of("accessModes", "ReadWriteOnce", "ReadOnlyMany", "ReadWriteMany", "ReadWriteOncePod"),
        one_of("volumeMode", "Filesystem", "Block"),
        not_empty("volumeMode"),
        dns_subdomain("storageClassName"),
        _single_pod_mode_stands_alone,
    ],
    "core.PersistentVolumeSpec": [not_empty("volumeMode", "volumeAttributesClassName")],
    "storage.StorageClass": [required("provisioner"), not_empty("volumeBindingMode")],
    "scheduling.PriorityClass": [not_empty("preemptionPolicy")],
    "admissionregistration.MutatingWebhook": [*_WEBHOOK, not_empty("reinvocationPolicy")],
    "admissionregistration.ValidatingWebhook": _WEBHOOK,
    "admissionregistration.ServiceReference": [required("name", "namespace")],
    "core.ConfigMap": [_data_fits, _keys_differ],
    "core.Secret": [_data_fits, _secret_has_the_keys_of_its_type],
    "rbac.PolicyRule": [
        required("verbs"),
        when("nonResourceURLs", (None,), required("apiGroups", "resources")),
    ],
    "rbac.Subject": [
        required("kind", "name"),
        one_of("kind", "ServiceAccount", "User", "Group"),
        when(
            "kind",
            ("ServiceAccount",),
            dns_subdomain("name"),
            forbidden("apiGroup", "for a ServiceAccount"),
        ),
    ],
    "rbac.RoleRef": [required("kind", "name"), one_of("apiGroup", "rbac.authorization.k8s.io")],
    "rbac.RoleBinding": [one_of("roleRef.kind", "Role", "ClusterRole")],
    "rbac.ClusterRoleBinding": [
        one_of("roleRef.kind", "ClusterRole"),
        _service_accounts_have_namespaces,
    ],
}
