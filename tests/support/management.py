"""A fake management API, for RabbitMQ versions that the tests can't start."""

import json
import ssl
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any
from urllib.parse import urlsplit


@contextmanager
def serving(
    answers: dict[str, tuple[int, Any]], certificate: tuple[Path, Path] | None = None, port: int = 0
) -> Iterator[str]:
    """Serve `answers`, a status and JSON for each path, and yield the URL. Other paths get 404.

    With `certificate`, a certificate file and its key file, it serves HTTPS as localhost.
    """

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            status, answer = answers.get(urlsplit(self.path).path, (404, {"error": "Not Found"}))
            self.send_response(status)
            self.end_headers()
            self.wfile.write(json.dumps(answer).encode())

        def do_PUT(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"]))
            self.do_GET()

        def log_message(self, *_arguments: object) -> None:
            """Don't log requests."""

    with ThreadingHTTPServer(("127.0.0.1", port), Handler) as server:
        url = f"http://127.0.0.1:{server.server_port}"
        if certificate:
            context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
            context.load_cert_chain(*certificate)
            server.socket = context.wrap_socket(server.socket, server_side=True)
            url = f"https://localhost:{server.server_port}"
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield url
        finally:
            server.shutdown()


def answers_of(version: str, *flags: tuple[str, str, str], **nodes: bool) -> dict[str, Any]:
    """Return the answers for `serving` of a cluster that runs this RabbitMQ version.

    Each of `flags` is a feature flag's name, state and stability. `nodes` says for each node name
    whether it is running.
    """
    application = [{"name": "rabbit", "version": version}]
    return {
        "/api/overview": (200, {"rabbitmq_version": version}),
        "/api/nodes": (
            200,
            [
                {"name": name, "running": runs, "applications": application}
                for name, runs in (nodes or {"rabbit@0": True}).items()
            ],
        ),
        "/api/feature-flags": (
            200,
            [
                {"name": name, "state": state, "stability": stability}
                for name, state, stability in flags
            ],
        ),
    }
