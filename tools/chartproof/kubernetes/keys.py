"""The keys of ConfigMaps and Secrets."""

from chartproof.chart.rendering.manifest import Manifest
from chartproof.paths import fields

_FILLED_IN = {"kubernetes.io/service-account-token": ["token", "ca.crt", "namespace"]}


def keys_of(manifest: Manifest) -> list[str]:
    """Return the keys of a ConfigMap or Secret, with those that Kubernetes fills in."""
    declared = [
        str(key)
        for field in ("data", "stringData", "binaryData")
        for key in fields(manifest.body, field)
    ]
    return declared + _FILLED_IN.get(str(manifest.body.get("type")), [])
