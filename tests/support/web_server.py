"""A web server on loopback, to stand for a chart repository."""

import ssl
import threading
from base64 import b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from chartproof import yamlio


@dataclass
class Site:
    """A fake web server. `pages` maps a path to content, a URL to redirect to, or an error code."""

    url: str = ""
    pages: dict[str, bytes | str | int] = field(default_factory=dict)
    has_password: list[bool] = field(default_factory=list)
    """For each request, whether it had an Authorization header."""
    login: str = ""
    """The `user:password` that every request must send, if any."""


@contextmanager
def serving(certificate: tuple[Path, Path] | None = None) -> Iterator[Site]:
    """Serve a site. For HTTPS, pass the certificate and key files as `certificate`."""
    site = Site()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            site.has_password.append("Authorization" in self.headers)
            expected = f"Basic {b64encode(site.login.encode()).decode()}"
            if site.login and self.headers["Authorization"] != expected:
                self.send_error(401)
                return
            page = site.pages.get(self.path, 404)
            if isinstance(page, int):
                self.send_error(page)
                return

            self.send_response(302 if isinstance(page, str) else 200)
            if isinstance(page, str):
                self.send_header("Location", page)
            self.end_headers()
            self.wfile.write(page if isinstance(page, bytes) else b"")

        def log_message(self, *_: object) -> None:
            """Keep the requests out of the output that a test captures."""

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*certificate)
            server.socket = context.wrap_socket(server.socket, server_side=True)

        threading.Thread(target=server.serve_forever, args=(0.005,), daemon=True).start()
        site.url = f"{'https' if certificate else 'http'}://127.0.0.1:{server.server_port}"
        try:
            yield site
        finally:
            server.shutdown()


def index(urls: dict[str, str], name: str = "shop") -> bytes:
    entries = [{"name": name, "version": it, "urls": [url]} for it, url in urls.items()]
    return yamlio.dump({"apiVersion": "v1", "entries": {name: entries}}).encode()
