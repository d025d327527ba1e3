"""Builds small CustomResourceDefinitions for inline charts."""

import json
from typing import Any

Schema = dict[str, Any]
TEXT = {"type": "string"}


def record(**properties: Schema) -> Schema:
    return {"type": "object", "properties": properties}


def version(spec: Schema, name: str = "v1", *, served: bool = True) -> Schema:
    return {"name": name, "served": served, "schema": {"openAPIV3Schema": record(spec=spec)}}


def crd(*versions: Schema, scope: str = "Namespaced") -> str:
    names = {"kind": "Shop", "plural": "shops"}
    body = {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": "shops.example.org"},
        "spec": {"group": "example.org", "scope": scope, "names": names, "versions": versions},
    }
    return json.dumps(body, indent=1)
