"""The Secrets that a release renders, or finds in the cluster."""

import json
from base64 import b64encode

from chartproof import Release, RenderOptions
from chartproof.chart.rendering.manifest import Manifest


def secret(release: Release, name: str) -> dict[str, str]:
    """Return what a Secret of the release holds."""
    data: dict[str, str] = release.get("Secret", name).body["stringData"]
    return data


def as_stored(manifest: Manifest) -> str:
    """Return a Secret as the API server gives it back."""
    data = {
        key: b64encode(text.encode()).decode() for key, text in manifest.body["stringData"].items()
    }
    return json.dumps({**manifest.body, "data": data})


def cluster_with(data: dict[str, str], kind: str = "Secret") -> RenderOptions:
    """Return a cluster that has a Secret or ConfigMap named mine."""
    if kind == "Secret":
        data = {key: b64encode(text.encode()).decode() for key, text in data.items()}
    found = {"apiVersion": "v1", "kind": kind, "metadata": {"name": "mine"}, "data": data}
    return RenderOptions(objects=(json.dumps(found),))
