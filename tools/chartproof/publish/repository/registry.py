"""A minimal client for the OCI distribution API 1.1, with Docker's token authentication.

Helm's SDK can't read a manifest's layers or push Artifact Hub's file. oras-py 0.2 can, but it has
no identity tokens or timeouts, reads responses of any size, and retries errors for two minutes.
"""

import hashlib
import re
from collections.abc import Generator, Iterator, Mapping
from typing import Any, NamedTuple

import httpx

from chartproof.errors import ChartproofError
from chartproof.registry_login import DOCKER_HUB, Login

MANIFEST = "application/vnd.oci.image.manifest.v1+json"
_READ = (
    f"{MANIFEST}, application/vnd.oci.image.index.v1+json,"
    " application/vnd.docker.distribution.manifest.v2+json"
)
_CHALLENGE = re.compile(r'(\w+)="([^"]*)"')
_REFUSALS = (httpx.codes.UNAUTHORIZED, httpx.codes.FORBIDDEN)
_NOT_AS_EXPECTED = (AttributeError, LookupError, RecursionError, TypeError, ValueError)
"""Errors from parsing invalid, deeply nested or unexpected JSON."""
TIMEOUT_S = 60
MOST_BYTES = 4 << 20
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
        self._login = f"helm registry login {host}{' --plain-http' if plain_http else ''}"
        # Docker Hub serves its API from a different host.
        server = "registry-1.docker.io" if host in DOCKER_HUB else host
        address = httpx.URL(f"{'http' if plain_http else 'https'}://{server}/v2/")
        self._client = httpx.Client(
            base_url=address,
            auth=_Authorization(address.netloc, login),
            headers={"Accept-Encoding": "identity"},
            event_hooks={"response": [_bound]},
            follow_redirects=True,
            timeout=TIMEOUT_S,
        )

    def manifest(self, reference: str) -> Manifest | None:
        """Return a tag's manifest, or None if the tag or repository doesn't exist."""
        answer = self._ask("GET", reference, _manifest(reference), headers={"Accept": _READ})
        if answer.status_code == httpx.codes.NOT_FOUND:
            return None
        try:
            body = answer.json()
            kind = (body.get("config") or {}).get("mediaType")
            layers = {it["mediaType"]: it["digest"] for it in body.get("layers") or []}
        except _NOT_AS_EXPECTED as error:
            raise ChartproofError(f"oci://{self.host}/{reference}: invalid manifest") from error
        return Manifest(_digest(answer.content), kind, layers)

    def blob(self, reference: str, digest: str) -> bytes:
        """Return a blob's content."""
        path = f"{reference.rpartition(':')[0]}/blobs/{digest}"
        return self._ask("GET", reference, path).content

    def put(
        self, reference: str, config: str, media_type: str, content: bytes, notes: Mapping[str, str]
    ) -> None:
        """Upload one file, then tag it. `config` is the media type of its empty config."""
        manifest = {
            "schemaVersion": 2,
            "mediaType": MANIFEST,
            "config": self._put_blob(reference, config, b"{}"),
            "layers": [{**self._put_blob(reference, media_type, content), "annotations": notes}],
        }
        headers = {"Content-Type": MANIFEST}
        self._ask("PUT", reference, _manifest(reference), headers=headers, json=manifest)

    def _put_blob(self, reference: str, media_type: str, content: bytes) -> dict[str, Any]:
        """Upload a blob unless it exists, and return its descriptor."""
        folder, digest = f"{reference.rpartition(':')[0]}/blobs/", _digest(content)
        if not self._ask("HEAD", reference, f"{folder}{digest}").is_success:
            begun = self._ask("POST", reference, f"{folder}uploads/")
            where = begun.url.join(begun.headers.get("Location", ""))
            headers = {"Content-Type": "application/octet-stream"}
            target = where.copy_add_param("digest", digest)
            self._ask("PUT", reference, target, headers=headers, content=content)
        return {"mediaType": media_type, "digest": digest, "size": len(content)}

    def _ask(
        self, method: str, reference: str, where: str | httpx.URL, **asked: Any
    ) -> httpx.Response:
        named = f"oci://{self.host}/{reference}"
        try:
            answer = self._client.request(method, where, **asked)
        except (httpx.HTTPError, httpx.InvalidURL, ValueError, RecursionError) as error:
            raise ChartproofError(f"{named}: request to {self.host} failed: {error}") from error
        if answer.status_code in _REFUSALS:
            raise ChartproofError(f"{named}: {_said(answer)}; log in with: {self._login}")
        is_missing = answer.status_code == httpx.codes.NOT_FOUND and method in ("GET", "HEAD")
        if not answer.is_success and not is_missing:
            raise ChartproofError(f"{named}: {method} {answer.url.path}: {_said(answer)}")
        return answer


class _Bounded(httpx.SyncByteStream):
    """A response stream that fails after MOST_BYTES."""

    def __init__(self, stream: httpx.SyncByteStream) -> None:
        self._stream = stream

    def __iter__(self) -> Iterator[bytes]:
        size = 0
        for part in self._stream:
            size += len(part)
            if size > MOST_BYTES:
                raise httpx.ReadError(f"the response exceeds {MOST_BYTES:,} bytes")
            yield part

    def close(self) -> None:
        self._stream.close()


def _bound(answer: httpx.Response) -> None:
    answer.headers.pop("Content-Encoding", None)  # Never decompress: it may be a zip bomb.
    if isinstance(answer.stream, httpx.SyncByteStream):
        answer.stream = _Bounded(answer.stream)


class _Authorization(httpx.Auth):
    """Basic and bearer token authentication."""

    requires_response_body = True

    def __init__(self, host: bytes, login: Login | None) -> None:
        self._host, self._login = host, login
        self._known = ""

    def auth_flow(self, request: httpx.Request) -> Generator[httpx.Request, httpx.Response, None]:
        """Answer the registry's challenge, but no other host's."""
        is_here = request.url.netloc == self._host
        if is_here and self._known:
            request.headers["Authorization"] = self._known
        answer = yield request
        if not is_here or answer.status_code != httpx.codes.UNAUTHORIZED:
            return
        challenge = answer.headers.get("WWW-Authenticate", "")
        wanted = dict(_CHALLENGE.findall(challenge))
        if challenge.lower().startswith("basic"):
            self._known = self._basic(request)
        elif "realm" in wanted:
            given = yield self._asking_for_token(wanted)
            if given.status_code in _REFUSALS:
                return
            if not given.is_success:
                raise ValueError(f"the token server returned {_said(given)}")
            token = given.json()
            if not isinstance(token, dict):
                raise ValueError("the token server returned no token")
            self._known = f"Bearer {token.get('token') or token.get('access_token')}"
        if self._known:
            request.headers["Authorization"] = self._known
            yield request

    def _basic(self, request: httpx.Request) -> str:
        if self._login is None:
            return ""
        asking = next(httpx.BasicAuth(*self._login).auth_flow(request))
        return str(asking.headers["Authorization"])

    def _asking_for_token(self, wanted: dict[str, str]) -> httpx.Request:
        realm = wanted.pop("realm")
        if self._login and not self._login.name:
            refresh = {"grant_type": "refresh_token", "refresh_token": self._login.password}
            form = {**wanted, **refresh, "client_id": "chartproof"}
            return httpx.Request("POST", realm, data=form)
        request = httpx.Request("GET", realm, params=wanted)
        self._basic(request)
        return request


def _manifest(reference: str) -> str:
    repository, _, tag = reference.rpartition(":")
    return f"{repository}/manifests/{tag}"


def _digest(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def _said(answer: httpx.Response) -> str:
    """Return the registry's error message, or else the HTTP status."""
    try:
        words = ", ".join(it.get("message") or it["code"] for it in answer.json()["errors"])
    except _NOT_AS_EXPECTED:
        words = ""
    return words or f"{answer.status_code} {answer.reason_phrase}"
