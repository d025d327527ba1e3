"""Keeping version numbers out of snapshots, so that a version bump changes no snapshot."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from chartproof import yamlio
from chartproof.chart.chart import Chart, with_files
from chartproof.chart.helm import helm_sdk
from chartproof.kubernetes.names import is_label_value
from chartproof.paths import each, fields

PINNED_VERSION = "0.0.0"
_APP_VERSION_LABEL = "app.kubernetes.io/version"
_CHART_LABELS = ("helm.sh/chart", "chart")


def with_pinned_version(chart: Chart) -> Chart:
    """Set the version of a chart, and of its `file://` dependencies, to `PINNED_VERSION`."""
    files = {}
    for name, content in chart.contents.items():
        folder, _, file = name.rpartition("/")
        if folder not in chart.local_charts or file not in ("Chart.yaml", "requirements.yaml"):
            continue

        metadata = fields(yamlio.load(content.decode()))
        if file == "Chart.yaml":
            metadata["version"] = PINNED_VERSION
        for _, dependency in each(metadata, "dependencies"):
            if f"{folder}/charts/{dependency.get('name')}" in chart.local_charts:
                dependency["version"] = PINNED_VERSION
        files[name] = yamlio.dump(metadata).encode()

    pinned = with_files(chart, files)
    return replace(pinned, metadata=helm_sdk.metadata(pinned.archive))


def without_app_version_label(body: Mapping[str, Any], app_version: str) -> Mapping[str, Any]:
    """Replace an object's version label with a placeholder, if the label equals `appVersion`.

    The label of a pod template stays, because changing it replaces the pods.
    """
    labels = fields(body, "metadata", "labels")
    if labels.get(_APP_VERSION_LABEL) != app_version:
        return body
    return _with_label(body, _APP_VERSION_LABEL, "<appVersion>")


def without_version_labels(body: Mapping[str, Any], chart: Mapping[str, Any]) -> Mapping[str, Any]:
    """Replace the exact versions of a downloaded chart in an object's own labels.

    `chart` has the fields of Chart.yaml. An invalid label stays, because it fails the deployment.
    """
    version = str(chart["version"]).replace("+", "_")  # as in the helpers of `helm create`

    for key, value in fields(body, "metadata", "labels").items():
        if not is_label_value(value):
            continue
        if key in _CHART_LABELS and value.endswith(f"-{version}"):
            body = _with_label(body, key, f"{value.removesuffix(version)}<version>")
        elif key == _APP_VERSION_LABEL and value == chart.get("appVersion"):
            body = _with_label(body, key, "<appVersion>")
        elif key == _APP_VERSION_LABEL and value == version:
            body = _with_label(body, key, "<version>")
    return body


def _with_label(body: Mapping[str, Any], key: str, value: str) -> Mapping[str, Any]:
    labels = {**body["metadata"]["labels"], key: value}
    return {**body, "metadata": {**body["metadata"], "labels": labels}}
