"""A minimal client for the OCI distribution API 1.1, with Docker's token authentication.

Helm's SDK can't read a manifest's layers or push Artifact Hub's file. oras-py 0.2 can, but it has
no identity tokens or timeouts, reads responses of any size, and retries errors for two minutes.
"""

import hashlib
import ipaddress
import re
from collections.abc import Generator, Iterator, Mapping
from typing import Any, NamedTuple

import httpx

from chartproof.errors import ChartproofError
from chartproof.registry_login import DOCKER_HUB, Login

MANIFEST = "application/vnd.oci.image.manifest.v1+json"
_ACCEPTED_TYPES = (
    f"{MANIFEST}, application/vnd.oci.image.index.v1+json,"
    " application/vnd.docker.distribution.manifest.v2+json"
)
_CHALLENGE = re.compile(r'(\w+)="([^"]*)"')
_REFUSALS = (httpx.codes.UNAUTHORIZED, httpx.codes.FORBIDDEN)
_PARSE_ERRORS = (AttributeError, LookupError, RecursionError, TypeError, ValueError)
"""Errors from parsing invalid, deeply nested or unexpected JSON."""
_REALM = "chartproof.realm"
"""The extension of a token request that holds its first URL. Redirects inherit it."""
TIMEOUT_SECONDS = 60
MAX_RESPONSE_BYTES = 4 << 20
"""The response size limit, which is the specification's limit for manifests."""


class Manifest(NamedTuple):
    """A manifest's digest (sha256:...) and contents."""

    digest: str
    kind: str | None
    """The media type of its config."""
    layers: Mapping[str, str]
    """The digests of its layers by their media types."""


class Registry:
    """A registry client. References look like charts/shop:1.0.0. Methods raise ChartproofError."""

    def __init__(self, host: str, plain_http: bool = False, login: Login | None = None) -> None:
        self.host = host
        self._plain_http = plain_http
        self._login_command = f"helm registry login {host}{' --plain-http' if plain_http else ''}"

        # Docker Hub serves its API from a different host.
        server = "registry-1.docker.io" if host in DOCKER_HUB else host
        address = httpx.URL(f"{'http' if plain_http else 'https'}://{server}/v2/")
        self._client = httpx.Client(
            base_url=address,
            auth=_Authorization(address, login),
            headers={"Accept-Encoding": "identity"},
            event_hooks={"request": [self._check_destination], "response": [_limit_size]},
            follow_redirects=True,
            timeout=TIMEOUT_SECONDS,
        )

    def manifest(self, reference: str) -> Manifest | None:
        """Return a tag's manifest, or None if the tag or repository doesn't exist."""
        response = self._request(
            "GET", reference, _manifest_path(reference), headers={"Accept": _ACCEPTED_TYPES}
        )
        if response.status_code == httpx.codes.NOT_FOUND:
            return None

        try:
            body = response.json()
            kind = (body.get("config") or {}).get("mediaType")
            layers = {layer["mediaType"]: layer["digest"] for layer in body.get("layers") or []}
        except _PARSE_ERRORS as error:
            raise ChartproofError(f"oci://{self.host}/{reference}: invalid manifest") from error
        return Manifest(_digest(response.content), kind, layers)

    def blob(self, reference: str, digest: str) -> bytes:
        """Return a blob's content."""
        path = f"{reference.rpartition(':')[0]}/blobs/{digest}"
        return self._request("GET", reference, path).content

    def put(
        self,
        reference: str,
        config: str,
        media_type: str,
        content: bytes,
        annotations: Mapping[str, str],
    ) -> None:
        """Upload one file, then tag it. `config` is the media type of its empty config."""
        manifest = {
            "schemaVersion": 2,
            "mediaType": MANIFEST,
            "config": self._put_blob(reference, config, b"{}"),
            "layers": [
                {**self._put_blob(reference, media_type, content), "annotations": annotations}
            ],
        }
        headers = {"Content-Type": MANIFEST}
        self._request("PUT", reference, _manifest_path(reference), headers=headers, json=manifest)

    def _check_destination(self, request: httpx.Request) -> None:
        """Refuse a request that could expose the login. httpx also calls this for redirects."""
        target = _origin(request.url)
        if request.url.scheme != "https" and not self._plain_http:
            raise ValueError(f"it names {target}; expected https, so nothing was sent there")
        realm = request.extensions.get(_REALM)
        if realm and target != _origin(realm):  # An identity token is in the body.
            raise ValueError(f"its token server redirects to {target}, so nothing was sent there")

    def _put_blob(self, reference: str, media_type: str, content: bytes) -> dict[str, Any]:
        """Upload a blob unless it exists, and return its descriptor."""
        folder, digest = f"{reference.rpartition(':')[0]}/blobs/", _digest(content)
        if not self._request("HEAD", reference, f"{folder}{digest}").is_success:
            upload = self._request("POST", reference, f"{folder}uploads/")
            location = upload.url.join(upload.headers.get("Location", ""))
            headers = {"Content-Type": "application/octet-stream"}
            target = location.copy_add_param("digest", digest)
            self._request("PUT", reference, target, headers=headers, content=content)
        return {"mediaType": media_type, "digest": digest, "size": len(content)}

    def _request(
        self, method: str, reference: str, url: str | httpx.URL, **options: Any
    ) -> httpx.Response:
        name = f"oci://{self.host}/{reference}"
        try:
            response = self._client.request(method, url, **options)
        except (httpx.HTTPError, httpx.InvalidURL, ValueError, RecursionError) as error:
            raise ChartproofError(f"{name}: request to {self.host} failed: {error}") from error

        if response.status_code in _REFUSALS:
            raise ChartproofError(
                f"{name}: {_error_message(response)}; log in with: {self._login_command}"
            )

        is_missing = response.status_code == httpx.codes.NOT_FOUND and method in ("GET", "HEAD")
        if not response.is_success and not is_missing:
            raise ChartproofError(
                f"{name}: {method} {response.url.path}: {_error_message(response)}"
            )
        return response


class _LimitedStream(httpx.SyncByteStream):
    """A response stream that fails after MAX_RESPONSE_BYTES."""

    def __init__(self, stream: httpx.SyncByteStream) -> None:
        self._stream = stream

    def __iter__(self) -> Iterator[bytes]:
        size = 0
        for part in self._stream:
            size += len(part)
            if size > MAX_RESPONSE_BYTES:
                raise httpx.ReadError(f"the response exceeds {MAX_RESPONSE_BYTES:,} bytes")
            yield part

    def close(self) -> None:
        self._stream.close()


def _limit_size(response: httpx.Response) -> None:
    response.headers.pop("Content-Encoding", None)  # Never decompress: it may be a zip bomb.
    if isinstance(response.stream, httpx.SyncByteStream):
        response.stream = _LimitedStream(response.stream)


class _Authorization(httpx.Auth):
    """Basic and bearer token authentication."""

    requires_response_body = True

    def __init__(self, address: httpx.URL, login: Login | None) -> None:
        self._address = address
        self._login = login
        self._header = ""

    def auth_flow(self, request: httpx.Request) -> Generator[httpx.Request, httpx.Response, None]:
        """Answer the registry's challenge, but no other host's."""
        home = _origin(self._address)
        if _origin(request.url) == home and self._header:
            request.headers["Authorization"] = self._header
        response = yield request

        is_from_home = _origin(request.url) == _origin(response.url) == home
        if not is_from_home or response.status_code != httpx.codes.UNAUTHORIZED:
            return

        challenge = response.headers.get("WWW-Authenticate", "")
        parameters = dict(_CHALLENGE.findall(challenge))
        if challenge.lower().startswith("basic"):
            self._header = self._add_basic_auth(request)
        elif "realm" in parameters:
            token_response = yield self._token_request(parameters)
            if token_response.status_code in _REFUSALS:
                return
            if not token_response.is_success:
                raise ValueError(f"the token server returned {_error_message(token_response)}")

            token = token_response.json()
            if not isinstance(token, dict):
                raise ValueError("the token server returned no token")
            self._header = f"Bearer {token.get('token') or token.get('access_token')}"

        if self._header:
            request.headers["Authorization"] = self._header
            yield request

    def _add_basic_auth(self, request: httpx.Request) -> str:
        if self._login is None:
            return ""
        authorized = next(httpx.BasicAuth(*self._login).auth_flow(request))
        return str(authorized.headers["Authorization"])

    def _token_request(self, parameters: dict[str, str]) -> httpx.Request:
        realm = httpx.URL(parameters.pop("realm"))
        # Helm's client, oras-go, refuses this too.
        if realm.host != self._address.host and _is_private(realm.host):
            raise ValueError(f"its token server {realm.host} is a private address")

        extensions = {_REALM: realm, "timeout": httpx.Timeout(TIMEOUT_SECONDS).as_dict()}
        if self._login and not self._login.name:
            refresh = {"grant_type": "refresh_token", "refresh_token": self._login.password}
            form = {**parameters, **refresh, "client_id": "chartproof"}
            return httpx.Request("POST", realm, data=form, extensions=extensions)

        request = httpx.Request("GET", realm, params=parameters, extensions=extensions)
        self._add_basic_auth(request)
        return request


def _origin(url: httpx.URL) -> str:
    return f"{url.scheme}://{url.netloc.decode()}"


def _is_private(host: str) -> bool:
    """Return whether a host is a loopback, link-local or private IP address."""
    try:
        return ipaddress.ip_address(host).is_private
    except ValueError:
        return False


def _manifest_path(reference: str) -> str:
    repository, _, tag = reference.rpartition(":")
    return f"{repository}/manifests/{tag}"


def _digest(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def _error_message(response: httpx.Response) -> str:
    """Return the registry's error message, or else the HTTP status."""
    try:
        messages = ", ".join(
            error.get("message") or error["code"] for error in response.json()["errors"]
        )
    except _PARSE_ERRORS:
        messages = ""
    return messages or f"{response.status_code} {response.reason_phrase}"
