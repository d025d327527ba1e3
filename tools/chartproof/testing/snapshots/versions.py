"""Keeping version numbers out of snapshots, so that a version bump changes no snapshot."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.archive import repack
from chartproof.paths import each, fields

PINNED_VERSION = "0.0.0"
_APP_VERSION_LABEL = "app.kubernetes.io/version"


def with_pinned_version(chart: Chart) -> Chart:
    """Set the version of a chart, and of its `file://` dependencies, to `PINNED_VERSION`."""

    def pin(name: str, content: bytes) -> bytes:
        folder, _, file = name.rpartition("/")
        if folder not in chart.local_charts or file not in ("Chart.yaml", "requirements.yaml"):
            return content

        metadata = fields(yamlio.load(content.decode()))
        if file == "Chart.yaml":
            metadata["version"] = PINNED_VERSION
        for _, dependency in each(metadata, "dependencies"):
            if f"{folder}/charts/{dependency.get('name')}" in chart.local_charts:
                dependency["version"] = PINNED_VERSION
        return yamlio.dump(metadata).encode()

    archive = repack(chart.contents, pin)
    return replace(chart, archive=archive, metadata=helm_sdk.metadata(archive))


def without_app_version_label(body: Mapping[str, Any], app_version: str) -> Mapping[str, Any]:
    """Replace an object's version label with a placeholder, if the label equals `appVersion`.

    The label of a pod template stays, because changing it replaces the pods.
    """
    labels = fields(body, "metadata", "labels")
    if labels.get(_APP_VERSION_LABEL) != app_version:
        return body
    labels = {**labels, _APP_VERSION_LABEL: "<appVersion>"}
    return {**body, "metadata": {**body["metadata"], "labels": labels}}
