"""Describes the cluster in which a rendered release runs, for the checks of an upgrade."""

import json
from base64 import b64encode
from typing import Any

from chartproof import Release, RenderOptions
from tests.chart.support.credentials import as_stored

READY = {"type": "Ready", "status": "True"}


def stateful_set(release: Release) -> dict[str, Any]:
    """Return the brokers' StatefulSet, with every broker ready and on the newest revision."""
    body = release.get("StatefulSet", "broker").body
    revisions = {"currentRevision": "newest", "updateRevision": "newest"}
    return body | {"status": {"readyReplicas": body["spec"]["replicas"], **revisions}}


def first_pod(release: Release, **metadata: str) -> dict[str, Any]:
    """Return the ready pod that stays when the StatefulSet is deleted with --cascade=orphan."""
    name = release.get("StatefulSet", "broker").name + "-0"
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, **metadata},
        "spec": stateful_set(release)["spec"]["template"]["spec"],
        "status": {"conditions": [READY]},
    }


def stored_secret(name: str, texts: dict[str, str]) -> dict[str, Any]:
    """Return a Secret as the API server gives it back."""
    data = {key: b64encode(text.encode()).decode() for key, text in texts.items()}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "data": data}


def upgrade_of(release: Release, *objects: dict[str, Any]) -> RenderOptions:
    """Describe a cluster with the release's settings, a Secret called team, and these objects."""
    keys = ("password", "worker-password", "erlang-cookie")
    team = stored_secret("team", dict.fromkeys(keys, "the team's"))
    others = (team, release.get("ConfigMap", "broker").body, *objects)
    secrets = map(as_stored, release.of_kind("Secret"))
    return RenderOptions(is_upgrade=True, objects=(*map(json.dumps, others), *secrets))
