"""A real API server, reached through `kubectl proxy`, that gets only dry runs.

kubectl handles the kubeconfig and every way to log in, so we never see a credential. The proxy
listens on a socket in a private folder. Helm's `--dry-run=server` is no alternative: it doesn't
send the objects.
"""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from http import HTTPStatus
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple
from urllib.parse import quote

import httpx

from chartproof import shell
from chartproof.errors import ChartproofError, InputError
from chartproof.paths import each, fields

_TIMEOUT_SECONDS = 30
_DRY_RUN = {"dryRun": "All", "fieldValidation": "Strict", "fieldManager": "chartproof"}
_JSON = {"Content-Type": "application/json"}


class Resource(NamedTuple):
    """Where the server keeps a kind: `/apis/apps/v1` and `deployments`."""

    api_path: str
    plural: str
    is_namespaced: bool

    def path(self, namespace: str) -> str:
        """Return the path of the kind's collection."""
        scope = f"/namespaces/{_segment(namespace)}" if self.is_namespaced else ""
        return f"{self.api_path}{scope}/{_segment(self.plural)}"


class Response(NamedTuple):
    """An HTTP status code and the JSON body, which is a `Status` for a failure."""

    code: int
    body: dict[str, Any]

    @property
    def message(self) -> str:
        """The reason for a failure."""
        return str(self.body.get("message") or f"HTTP status {self.code}")


@dataclass
class ApiServer:
    """The API server of a kubeconfig context. Methods raise InputError if it is unreachable."""

    context: str
    _client: httpx.Client
    _discovered: dict[str, Response] = field(default_factory=dict)

    def discover(self, api_version: str) -> Response:
        """Return the list of an API's resources. The code is 404 if it isn't served."""
        if api_version not in self._discovered:
            self._discovered[api_version] = self._request(_api_path(api_version))
        return self._discovered[api_version]

    def resource(self, api_version: str, kind: str) -> Resource | None:
        """Look up a kind, or return None. Subresources, such as `pods/eviction`, don't count."""
        for _, served in each(self.discover(api_version).body, "resources"):
            if served["kind"] == kind and "/" not in served["name"]:
                return Resource(_api_path(api_version), served["name"], served["namespaced"])
        return None

    def exists(self, path: str, name: str) -> bool:
        """Return whether a collection has an object of this name."""
        return self._request(f"{path}/{_segment(name)}").code == HTTPStatus.OK

    def dry_run_create(self, path: str, body: Mapping[str, Any]) -> Response:
        """Ask whether the server would create an object in a collection."""
        return self._request(path, body)

    def _request(self, path: str, body: Mapping[str, Any] | None = None) -> Response:
        """Send a GET or, with a body, a dry run. No other code sends requests."""
        try:
            if body is None:
                response = self._client.get(path)
            else:
                content = json.dumps(body, default=str)
                response = self._client.post(path, params=_DRY_RUN, content=content, headers=_JSON)
        except httpx.HTTPError as error:
            raise _unreachable(self.context, str(error)) from error

        try:
            parsed = fields(response.json())
        except ValueError:
            parsed = {}

        is_from_proxy = response.is_server_error and not parsed
        if response.status_code == HTTPStatus.UNAUTHORIZED or (is_from_proxy and body):
            raise _unreachable(self.context, f"HTTP status {response.status_code}")
        return Response(response.status_code, parsed)


@contextmanager
def connect(context: str) -> Iterator[ApiServer]:
    """Connect to a context's API server. Raises InputError if kubectl is missing or fails."""
    if not context:  # kubectl would use the current context
        raise InputError("--server: expected the name of a kubeconfig context, found none")

    kubectl = ["kubectl", f"--context={context}"]
    _check_reachable(kubectl, context)

    with TemporaryDirectory() as folder:
        socket = Path(folder, "api")
        command = [*kubectl, "proxy", f"--unix-socket={socket}", "--append-server-path"]
        with subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
        ) as proxy:
            try:
                if not (proxy.stdout and proxy.stdout.readline()):  # "Starting to serve on ..."
                    raise _unreachable(context, "`kubectl proxy` didn't start")
                with httpx.Client(
                    base_url="http://localhost",
                    transport=httpx.HTTPTransport(uds=str(socket)),
                    timeout=_TIMEOUT_SECONDS,
                    trust_env=False,
                ) as client:
                    yield ApiServer(context, client)
            finally:
                proxy.kill()


def _check_reachable(kubectl: list[str], context: str) -> None:
    command = [*kubectl, "get", "--raw=/api", f"--request-timeout={_TIMEOUT_SECONDS}s"]
    try:
        result = shell.run(command, check=False, timeout=2 * _TIMEOUT_SECONDS)
    except ChartproofError as error:
        raise InputError(f"--server {context}: {error}") from error

    if result.returncode != 0:
        # Earlier lines may come from a credential plugin.
        raise _unreachable(context, result.stderr.strip().rpartition("\n")[2])


def _unreachable(context: str, reason: str) -> InputError:
    return InputError(
        f"--server {context}: can't use this context: {reason}\n"
        "`kubectl config get-contexts` lists the contexts; check its server and your login"
    )


def _api_path(api_version: str) -> str:
    group, _, version = api_version.rpartition("/")
    return f"/apis/{_segment(group)}/{_segment(version)}" if group else f"/api/{_segment(version)}"


def _segment(text: str) -> str:
    """Quote text from a chart so that it can't add a query, or leave its part of the path."""
    return quote(text, safe="") if text.strip(".") and "/" not in text else "-"
