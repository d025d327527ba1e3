"""`lint --server`: every object of every case as a server-side dry run.

A dry run stores nothing, so an object can't rely on those that the release creates before it.
"""

import copy
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from http import HTTPStatus
from typing import Any

from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.manifest import Manifest, ManifestError
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.api_server import ApiServer, Resource, Response, connect
from chartproof.kubernetes.crds import CRD, definition_in
from chartproof.kubernetes.status import causes, without_secrets
from chartproof.lint.explanations import SERVER_ACCEPTS_THE_OBJECT
from chartproof.lint.findings import Finding, Severity, across_cases
from chartproof.paths import dig, each, fields

_FALLBACK_NAMESPACE = "default"
_LOOKED_UP_FOR_PODS = {
    "serviceAccountName": "ServiceAccount",
    "serviceAccount": "ServiceAccount",
    "priorityClassName": "PriorityClass",
    "runtimeClassName": "RuntimeClass",
}
"""Fields of a Pod whose object must exist, or an admission plugin refuses the Pod."""
_NOT_ABOUT_THE_OBJECT = re.compile(
    r"cannot (create|patch) resource|RBAC permissions not currently held"
    r"|does not support dry run|because it is being terminated"
)
"""Refusals that are about the user or the cluster, not about the object."""


def dry_run(context: str, releases: Sequence[tuple[Case, Release]]) -> list[Finding]:
    """Return what a context's API server refuses. Raises InputError if it is unreachable."""
    with connect(context) as server:
        run = _DryRun(server)
        found = [(case, list(run.findings(release))) for case, release in releases]
    return [replace(finding, rule=SERVER_ACCEPTS_THE_OBJECT.id) for finding in across_cases(found)]


class _DryRun:
    """Sends each distinct object once."""

    def __init__(self, server: ApiServer) -> None:
        self._server = server
        self._responses: dict[tuple[str, str], Response] = {}

    def findings(self, release: Release) -> Iterator[Finding]:
        """Check a release's CRDs, objects and hooks."""
        try:
            crds = [crd for document in release.crds for crd in document.objects() if crd.body]
        except ManifestError as error:
            crds = []
            yield Finding(str(error))

        for manifest in (*crds, *release.manifests):
            if manifest.api_version and manifest.kind:  # api-is-served reports the others
                yield from self._check(release, manifest)

    def _check(self, release: Release, manifest: Manifest) -> Iterator[Finding]:
        resource = self._server.resource(manifest.api_version, manifest.kind)
        # Helm upgrades a CRD in the templates, but leaves an existing one from crds/ alone.
        in_templates = definition_in(release.of_kind(CRD), manifest)
        if in_templates or (resource is None and definition_in(release.crds, manifest)):
            reason = "the chart installs its CRD, so it was only checked offline"
            yield _unchecked(manifest, reason, Severity.NOTE)
            return
        if resource is None:
            yield self._not_served(manifest)
            return

        body = _body_to_send(release, manifest)
        response = self._send(resource, manifest.namespace, body)
        in_fallback_namespace = _lacks_namespace(response)
        if in_fallback_namespace:
            response = self._send(resource, _FALLBACK_NAMESPACE, body)

        # The server validates an object before it notices that the name is taken.
        if response.code < HTTPStatus.MULTIPLE_CHOICES or response.code == HTTPStatus.CONFLICT:
            return
        if not _is_rejection(response, in_fallback_namespace=in_fallback_namespace):
            yield _unchecked(manifest, without_secrets(response.message, release))
            return

        for path, problem in causes(response.body, manifest.body):
            message = f"the API server refuses it: {without_secrets(problem, release)}"
            yield Finding.at(manifest, path or ("kind",), message)

    def _send(self, resource: Resource, namespace: str, body: dict[str, Any]) -> Response:
        path = resource.path(namespace)
        key = path, repr(body)
        if key not in self._responses:
            response = self._server.dry_run_create(path, body)
            name = str(dig(body, "metadata", "name"))
            if "already allocated" in response.message and self._server.exists(path, name):
                response = self._server.dry_run_create(path, _without_allocations(body))
            self._responses[key] = response
        return self._responses[key]

    def _not_served(self, manifest: Manifest) -> Finding:
        discovery = self._server.discover(manifest.api_version)
        if discovery.code not in (HTTPStatus.OK, HTTPStatus.NOT_FOUND):
            return _unchecked(manifest, discovery.message)

        message = (
            f"the API server has no {manifest.api_version} {manifest.kind}; "
            "install its CRD there, or correct the apiVersion"
        )
        return Finding.at(manifest, ("apiVersion",), message)


def _body_to_send(release: Release, manifest: Manifest) -> dict[str, Any]:
    """Return the object without its namespace, and without what only an install provides."""
    body = copy.deepcopy(manifest.body)
    fields(body, "metadata").pop("namespace", None)  # the URL has it
    if (manifest.api_version, manifest.kind) == ("v1", "Pod"):
        spec = fields(body, "spec")
        for field, kind in _LOOKED_UP_FOR_PODS.items():
            if spec.get(field) in [rendered.name for rendered in release.of_kind(kind)]:
                del spec[field]
    return body


def _without_allocations(service: dict[str, Any]) -> dict[str, Any]:
    """Return a Service without the address and node ports that its installed copy holds."""
    service = copy.deepcopy(service)
    for field in ("clusterIP", "clusterIPs", "healthCheckNodePort"):
        fields(service, "spec").pop(field, None)
    for _, port in each(service, "spec", "ports"):
        port.pop("nodePort", None)
    return service


def _lacks_namespace(response: Response) -> bool:
    is_missing = response.code == HTTPStatus.NOT_FOUND
    return is_missing and dig(response.body, "details", "kind") == "namespaces"


def _is_rejection(response: Response, *, in_fallback_namespace: bool) -> bool:
    """Return whether a failure says that the object itself is unacceptable."""
    if _NOT_ABOUT_THE_OBJECT.search(response.message):
        return False
    if response.code == HTTPStatus.FORBIDDEN:
        return not in_fallback_namespace  # quotas and policies of another namespace don't count
    return response.code in (
        HTTPStatus.BAD_REQUEST,
        HTTPStatus.REQUEST_ENTITY_TOO_LARGE,
        HTTPStatus.UNPROCESSABLE_ENTITY,
    )


def _unchecked(manifest: Manifest, reason: str, severity: Severity = Severity.WARNING) -> Finding:
    message = f"the API server didn't check it: {reason}"
    return Finding.at(manifest, ("kind",), message, severity=severity)
