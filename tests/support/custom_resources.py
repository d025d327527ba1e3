"""Validates custom resources against their upstream CRDs.

The CRDs come from each project's Go module.
"""

from functools import cache
from typing import Any

import jsonschema
import yaml

from chartproof.chart.rendering.manifest import Manifest
from tests.support.go_modules import CERT_MANAGER, GATEWAY_API, KEDA, PROMETHEUS_OPERATOR

Schema = dict[str, Any]

# Where each API group's definitions are: the module, and the folder in it.
SOURCES = {
    "keda.sh": (KEDA, "config/crd/bases"),
    "cert-manager.io": (CERT_MANAGER, "deploy/crds"),
    "gateway.networking.k8s.io": (GATEWAY_API, "config/crd/standard"),
    "monitoring.coreos.com": (PROMETHEUS_OPERATOR, "example/prometheus-operator-crd"),
}


def is_custom(manifest: Manifest) -> bool:
    """Return whether an object is a custom resource."""
    return manifest.body["apiVersion"].partition("/")[0] in SOURCES


def validate(manifest: Manifest) -> None:
    """Validate an object against its CRD, rejecting unknown fields.

    Raises jsonschema.ValidationError, or LookupError or OSError for an unknown kind or version.
    """
    group, _, version = manifest.body["apiVersion"].partition("/")
    jsonschema.validate(manifest.body, _schemas(group, manifest.kind)[version])


def definition(group: str, kind: str) -> dict[str, Any]:
    """Return a kind's CRD. Raises OSError if there is none."""
    module, folder = SOURCES[group]
    text = (module.folder() / folder / f"{group}_{kind.lower()}s.yaml").read_text()
    found: dict[str, Any] = yaml.load(text, yaml.CSafeLoader)
    return found


@cache
def _schemas(group: str, kind: str) -> dict[str, Schema]:
    found = {}
    for version in definition(group, kind)["spec"]["versions"]:
        schema = _strict(version["schema"]["openAPIV3Schema"])
        # The API server validates metadata itself; the CRD only says `object`.
        schema["properties"]["metadata"] = {"type": "object"}
        found[version["name"]] = schema
    return found


def _strict(schema: Any) -> Any:
    """Return a copy of a schema that rejects unknown fields, which the API server just drops."""
    if isinstance(schema, list):
        return [_strict(each) for each in schema]
    if not isinstance(schema, dict):
        return schema
    strict = {key: _strict(value) for key, value in schema.items()}
    if isinstance(strict.get("properties"), dict) and "type" in strict:
        strict.setdefault("additionalProperties", False)
    if isinstance(pattern := strict.get("pattern"), str) and "(?i)" in pattern:
        # Go allows regex flags anywhere, Python only at the start.
        strict["pattern"] = "(?i)" + pattern.replace("(?i)", "")
    return strict
