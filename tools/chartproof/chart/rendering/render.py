"""Rendering a chart into a release."""

import re
import shlex
from collections.abc import Callable, Iterator, Mapping
from functools import lru_cache, partial
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.helm import helm_sdk, kube_version
from chartproof.chart.helm.helm_sdk import CrdCache, Rendered
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.long_texts import render_shortened
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import ChartproofError, InputError, forgotten_chart_hint
lazy from chartproof.chart.rendering import schema_errors, template_errors

# helm.sh/helm/v4 pkg/release/v1/util/kind_sorter.go
INSTALL_ORDER = (
    "PriorityClass",
    "Namespace",
    "NetworkPolicy",
    "ResourceQuota",
    "LimitRange",
    "PodSecurityPolicy",
    "PodDisruptionBudget",
    "ServiceAccount",
    "Secret",
    "SecretList",
    "ConfigMap",
    "StorageClass",
    "PersistentVolume",
    "PersistentVolumeClaim",
    "CustomResourceDefinition",
    "ClusterRole",
    "ClusterRoleList",
    "ClusterRoleBinding",
    "ClusterRoleBindingList",
    "Role",
    "RoleList",
    "RoleBinding",
    "RoleBindingList",
    "Service",
    "DaemonSet",
    "Pod",
    "ReplicationController",
    "ReplicaSet",
    "Deployment",
    "HorizontalPodAutoscaler",
    "StatefulSet",
    "Job",
    "CronJob",
    "IngressClass",
    "Ingress",
    "APIService",
    "MutatingWebhookConfiguration",
    "ValidatingWebhookConfiguration",
)
# From manifest_sorter.go in the same Go package. Helm skips hooks for other events.
HOOK_EVENTS = frozenset(
    f"{when}-{what}"
    for when in ("pre", "post")
    for what in ("install", "upgrade", "rollback", "delete")
) | {"test", "test-success"}

_RANKS = {kind: rank for rank, kind in enumerate(INSTALL_ORDER)}
# The pattern starts with a literal, which Python finds much faster than a line's start.
_SEPARATOR = re.compile(r"---(?<=^---)[ \t]*", re.MULTILINE)
_NOTES = "/templates/NOTES.txt"
_Split = Callable[[str], list[str]]


class ValuesError(InputError):
    """The schema, `fail` or `required` rejected the values.

    Example:
        >>> render(chart, {"replicaCount": "two"})
        Traceback (most recent call last):
        chartproof.chart.rendering.render.ValuesError: values at replicaCount: got string, want...
    """


class TemplateError(ChartproofError):
    """A template can't be parsed or executed. The message has its file and line.

    Example:
        >>> broken = chart.with_actions(lambda action: "{{ nonsense }}")
        >>> render(broken)
        Traceback (most recent call last):
        chartproof.chart.rendering.render.TemplateError: ...: function "nonsense" not defined...
    """


def render(
    chart: Chart,
    values: Mapping[str, Any] | None = None,
    options: RenderOptions | None = None,
) -> Release:
    """Render `chart` with `values` merged into its defaults, like Helm 4's `helm template`.

    Raises ValuesError, TemplateError, or InputError for invalid options. Documents are parsed
    lazily, so invalid YAML usually raises ManifestError on first access. It is raised here if
    sorting needs to parse the document.

    Example:
        >>> chart = Chart.load(Path("shop"))
        >>> release = render(chart, {"service": {"type": "NodePort"}})
        >>> release.get("Service", "shop").body["spec"]["type"]
        'NodePort'
    """
    values = values or {}
    options = options or RenderOptions()
    return as_release(render_files(chart, values, options), chart, values, options)


def as_release(
    rendered: Rendered, chart: Chart, values: Mapping[str, Any], options: RenderOptions
) -> Release:
    """Split a chart's output into documents, in Helm's order. Raises ManifestError."""
    prefixes = _name_prefixes(chart, values, options)

    def documents(files: Mapping[str, str], split: _Split) -> Iterator[Manifest]:
        for source, file in sorted(files.items()):
            for text in split(file):
                yield Manifest(source, text, chart, options.namespace, prefixes)

    templates = {name: text for name, text in rendered.files.items() if not name.endswith(_NOTES)}
    notes = rendered.files.get(f"{chart.name}{_NOTES}", "")
    kept = sorted(filter(_is_kept, documents(templates, _split)), key=_rank)
    crds = tuple(documents(rendered.crds, _split_once))
    return Release(chart, tuple(kept), crds, notes, values, options, rendered.files)


def render_files(chart: Chart, values: Mapping[str, Any], options: RenderOptions) -> Rendered:
    """Render `chart` to raw text. Raises ValuesError, TemplateError or InputError."""
    _check_installable(chart, options)
    in_helm = partial(helm_sdk.render, values=values, options=options, crds=_crd_cache(chart))
    try:
        return render_shortened(chart.archive, in_helm)
    except helm_sdk.ValuesRefusedError as error:
        raise ValuesError(schema_errors.explain(str(error), chart)) from error
    except helm_sdk.NotUtf8Error as error:
        problem, place = template_errors.explain_not_utf8(chart, *error.args)
        raise TemplateError(problem, places=[place]) from error
    except helm_sdk.TemplateFailedError as error:
        is_refusal = template_errors.is_refusal(str(error))
        error_class = ValuesError if is_refusal else TemplateError
        raise template_errors.explain(str(error), chart, error_class) from error


def _split(file: str) -> list[str]:
    return [text.lstrip() for text in _SEPARATOR.split(file.lstrip()) if text.strip()]


_split_once = lru_cache(maxsize=256)(_split)
"""For the files of crds/, which are large, and the same in every render."""


def _crd_cache(chart: Chart) -> CrdCache | None:
    """Return the cache that a chart shares with its rewritten copies.

    Helm tells which subcharts are enabled only two levels deep, so deeper CRDs get no cache.
    """
    crds = [name for name in chart.files if "/crds/" in name]
    if any(name.count("/charts/") > 2 for name in crds):
        return None

    metadata = [name for name in chart.files if name.endswith(("Chart.yaml", "requirements.yaml"))]
    return _cache_for(tuple((name, chart.files[name]) for name in (*crds, *metadata)))


@lru_cache(maxsize=4)
def _cache_for(_files: tuple[tuple[str, str], ...]) -> CrdCache:
    return {}


def _check_installable(chart: Chart, options: RenderOptions) -> None:
    """Run the checks that the Helm CLI makes before rendering but the SDK skips."""
    helm_sdk.check_release_name(options.release)

    if chart.metadata.get("type") == "library":
        hint = forgotten_chart_hint(chart.path)
        raise InputError(f"{chart.path}: a library chart renders only inside another chart{hint}")
    if chart.missing_dependencies:
        missing = ", ".join(chart.missing_dependencies)
        raise InputError(
            f"{chart.path / 'charts'}: lacks {missing}, which Chart.yaml depends on: "
            f"run `chartproof dependencies {shlex.quote(str(chart.path))}`"
        )

    constraint = chart.metadata.get("kubeVersion")
    version = kube_version.resolved(options.kube_version)
    if constraint and not kube_version.allows(constraint, version):
        raise InputError(
            f"{chart.path / 'Chart.yaml'}: kubeVersion {constraint!r} does not allow "
            f"Kubernetes {version}: choose another with --kube-version"
        )


def _name_prefixes(
    chart: Chart, values: Mapping[str, Any], options: RenderOptions
) -> tuple[str, ...]:
    """Return the prefixes to remove from object names, in order."""

    def override(key: str) -> Any:
        return values.get(key) or chart.values.get(key)

    parts = (override("fullnameOverride"), options.release, override("nameOverride"), chart.name)
    return tuple(str(part) for part in parts if part)


def _is_kept(document: Manifest) -> bool:
    """Return False for a hook with an unknown event, which Helm skips."""
    return not document.is_hook or HOOK_EVENTS.issuperset(document.hook_events)


def _rank(document: Manifest) -> tuple[bool, int, str]:
    """Sort by Helm's install order, then unknown kinds by name, with hooks last."""
    rank = _RANKS.get(document.kind, len(_RANKS))
    return document.is_hook, rank, "" if document.kind in _RANKS else document.kind
