"""The Service ports that Ingresses, routes and webhooks use."""

from __future__ import annotations

from typing import Any

from chartproof.kubernetes.reference_fields import BACKENDS, SERVICE
from chartproof.kubernetes.references import Reference
from chartproof.paths import FieldPath, dig

_HTTPS = 443


def is_backend(reference: Reference) -> bool:
    """Return whether a reference names a Service to send requests to."""
    return reference.kind == SERVICE and reference.manifest.kind in BACKENDS


def asked_port(reference: Reference) -> tuple[FieldPath, Any]:
    """Return the path and value of a backend's port. The value is None if unset."""
    backend = reference.path[:-1]
    port = dig(reference.manifest.body, *backend, "port")
    if isinstance(port, dict):
        field = "name" if "name" in port else "number"
        return (*backend, "port", field), port.get(field)
    if port is None and reference.manifest.kind.endswith(("WebhookConfiguration", "APIService")):
        return reference.path, _HTTPS
    return (*backend, "port"), port
