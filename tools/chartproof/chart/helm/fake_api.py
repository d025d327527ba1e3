"""A fake Kubernetes API server for Helm's `lookup` function.

Each lookup makes two requests. GET /api/v1 or /apis/<group>/<version> lists the kinds and their
plurals. GET .../namespaces/<namespace>/<plural>[/<name>] returns a list or one object.
"""

import json
import re
import threading
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, NamedTuple

from chartproof.chart.helm.kinds import effective_namespace

# The lookbehind replaces a leading \b, which would make the search slow: the regex engine would try
# it at every position of the chart.
_LOOKUP = re.compile(r'lookup(?<!\wlookup)\s+"(?P<api>[^"]+)"\s+"(?P<kind>[^"]+)"')
_PATH = re.compile(
    r"/api(?:s/(?P<group>[^/]+))?/(?P<version>[^/?]+)"
    r"(?:/namespaces/(?P<namespace>[^/?]+)(?=/))?"
    r"(?:/(?P<plural>[^/?]+)(?:/(?P<name>[^/?]+))?)?(?:\?.*)?"
)
_POLL_SECONDS = 0.005
_NOT_FOUND = {
    "kind": "Status",
    "apiVersion": "v1",
    "status": "Failure",
    "code": HTTPStatus.NOT_FOUND,
    "reason": "NotFound",
}

Object = Mapping[str, Any]


class Kind(NamedTuple):
    """A kind of object: `apps/v1`, `Deployment`."""

    api: str
    name: str

    @property
    def plural(self) -> str:
        """The resource name in URLs."""
        return f"{self.name.lower()}s"


def looked_up_kinds(templates: Iterable[str]) -> set[Kind]:
    """Find the kinds that templates look up. The server must list even those without objects."""
    return {
        Kind(match["api"], match["kind"]) for text in templates for match in _LOOKUP.finditer(text)
    }


@contextmanager
def serving(objects: Sequence[Object], kinds: Iterable[Kind], namespace: str) -> Iterator[str]:
    """Serve `objects` on loopback, and yield a kubeconfig for the server.

    Objects without a namespace are served in `namespace`.
    """
    server = _Server(objects, kinds, namespace)
    thread = threading.Thread(target=server.serve_forever, args=(_POLL_SECONDS,), daemon=True)
    thread.start()
    try:
        yield _kubeconfig(server.server_port)
    finally:
        server.shutdown()
        server.server_close()
        thread.join()


class _Server(ThreadingHTTPServer):
    """A server whose threads are daemons, so it doesn't wait for idle connections to close."""

    def __init__(self, objects: Sequence[Object], kinds: Iterable[Kind], namespace: str) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.objects = objects
        self.kinds = {*kinds, *(Kind(body["apiVersion"], body["kind"]) for body in objects)}
        self.namespace = namespace

    def respond(self, path: str) -> Mapping[str, Any] | None:
        """Return the response to a GET, or None if the path isn't found."""
        request = _PATH.fullmatch(path)
        if request is None:
            return None

        api = f"{request['group']}/{request['version']}" if request["group"] else request["version"]
        kinds = [kind for kind in self.kinds if kind.api == api]
        if request["plural"] is None:
            return self._resources(api, kinds)

        kind = next((kind for kind in kinds if kind.plural == request["plural"]), None)
        if kind is None:
            return None

        found = [*self._objects_of_kind(kind, request["namespace"])]
        if name := request["name"]:
            return next((body for body in found if body["metadata"]["name"] == name), None)
        return _as_list(kind, found)

    def _resources(self, api: str, kinds: Sequence[Kind]) -> Mapping[str, Any] | None:
        resources = [
            {
                "name": kind.plural,
                "kind": kind.name,
                "namespaced": bool(effective_namespace(kind.name, "any")),
                "verbs": ["get", "list"],
            }
            for kind in sorted(kinds)
        ]
        listed = {"kind": "APIResourceList", "groupVersion": api, "resources": resources}
        return listed if resources else None

    def _objects_of_kind(self, kind: Kind, namespace: str | None) -> Iterator[Object]:
        """Yield the objects of a kind, in one namespace or in all."""
        for body in self.objects:
            is_in_scope = namespace in (None, body["metadata"].get("namespace") or self.namespace)
            if is_in_scope and Kind(body["apiVersion"], body["kind"]) == kind:
                yield body


class _Handler(BaseHTTPRequestHandler):
    """Answers Helm's `lookup` requests."""

    server: _Server
    protocol_version = "HTTP/1.1"
    # Without buffering and with Nagle's algorithm, each lookup would take about 90 ms.
    wbufsize = -1
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        """Respond with an object, a list or a NotFound status."""
        body = self.server.respond(self.path)
        text = json.dumps(body or _NOT_FOUND).encode()

        self.send_response(HTTPStatus.OK if body else HTTPStatus.NOT_FOUND)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_: object) -> None:
        """Don't log requests to stderr."""


def _as_list(kind: Kind, items: Sequence[Object]) -> Object:
    return {"apiVersion": kind.api, "kind": f"{kind.name}List", "metadata": {}, "items": items}


def _kubeconfig(port: int) -> str:
    cluster = {"server": f"http://127.0.0.1:{port}"}
    return json.dumps(
        {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "given", "cluster": cluster}],
            "users": [{"name": "given", "user": {}}],
            "contexts": [{"name": "given", "context": {"cluster": "given", "user": "given"}}],
            "current-context": "given",
        }
    )
