"""Default values that the API server fills in.

Source: pkg/apis/{core,apps,batch,rbac,scheduling,storage}/v1/defaults.go in Kubernetes.
"""

from collections.abc import Mapping
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.comparison import MISSING, FieldChange
from chartproof.kubernetes.pods import TEMPLATE
from chartproof.kubernetes.scope import api_group
from chartproof.paths import pattern

_PROBE = {
    "failureThreshold": 3,
    "httpGet.scheme": "HTTP",
    "initialDelaySeconds": 0,
    "periodSeconds": 10,
    "successThreshold": 1,
    "timeoutSeconds": 1,
}
_CONTAINER = {
    "ports.*.protocol": "TCP",
    "resources": {},
    "terminationMessagePath": "/dev/termination-log",
    "terminationMessagePolicy": "File",
    "volumeMounts.*.readOnly": False,
    **{
        f"{probe}.{field}": value
        for probe in ("livenessProbe", "readinessProbe", "startupProbe")
        for field, value in _PROBE.items()
    },
}
_POD = {
    "dnsPolicy": "ClusterFirst",
    "hostIPC": False,
    "hostNetwork": False,
    "hostPID": False,
    "restartPolicy": "Always",
    "schedulerName": "default-scheduler",
    "securityContext": {},
    "terminationGracePeriodSeconds": 30,
    "volumes.*.configMap.defaultMode": 0o644,
    "volumes.*.secret.defaultMode": 0o644,
    **{
        f"{containers}.*.{field}": value
        for containers in ("initContainers", "containers")
        for field, value in _CONTAINER.items()
    },
}
_POD_DEFAULTS: Mapping[str, Mapping[str, Any]] = {
    kind: {".".join(map(str, (*path, "spec", field))): value for field, value in _POD.items()}
    for kind, path in TEMPLATE.items()
}
_ROLE = {"roleRef.apiGroup": "rbac.authorization.k8s.io"}
_VOLUME_MODE = "Filesystem"
_OBJECT_DEFAULTS: Mapping[tuple[str, str], Mapping[str, Any]] = {
    ("apps", "StatefulSet"): {
        "spec.podManagementPolicy": "OrderedReady",
        "spec.serviceName": "",
        "spec.volumeClaimTemplates.*.apiVersion": "v1",
        "spec.volumeClaimTemplates.*.kind": "PersistentVolumeClaim",
        "spec.volumeClaimTemplates.*.spec.volumeMode": _VOLUME_MODE,
    },
    ("batch", "Job"): {"spec.completions": 1, "spec.completionMode": "NonIndexed"},
    ("", "PersistentVolumeClaim"): {"spec.volumeMode": _VOLUME_MODE},
    ("", "PersistentVolume"): {"spec.volumeMode": _VOLUME_MODE},
    ("", "Secret"): {"type": "Opaque"},
    ("rbac.authorization.k8s.io", "RoleBinding"): _ROLE,
    ("rbac.authorization.k8s.io", "ClusterRoleBinding"): _ROLE,
    ("storage.k8s.io", "StorageClass"): {
        "reclaimPolicy": "Delete",
        "volumeBindingMode": "Immediate",
    },
    ("scheduling.k8s.io", "PriorityClass"): {"preemptionPolicy": "PreemptLowerPriority"},
}
"""Default values by API group and kind. In the paths, `*` stands for any item of a list."""


def only_changes_default(manifest: Manifest, change: FieldChange) -> bool:
    """Return whether a change only adds or removes a default value."""
    if MISSING not in (change.old, change.new):
        return False

    value = change.new if change.old is MISSING else change.old
    path = pattern(change.path)
    tables = (
        _POD_DEFAULTS.get(manifest.kind, {}),
        _OBJECT_DEFAULTS.get((api_group(manifest), manifest.kind), {}),
    )
    return any(table.get(path, MISSING) == value for table in tables)
