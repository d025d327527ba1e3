"""The server for the liveness and readiness probes and the metrics."""

from __future__ import annotations

import os
import socket
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from typing import Any

from prometheus_client import REGISTRY, CollectorRegistry, generate_latest
from prometheus_client.exposition import CONTENT_TYPE_LATEST

from rabbitmq_workers.amqp.forks import hide_from_forks
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.status import ProcessStatus

PORT = 8080
MAX_CONNECTIONS = 32

IDLE_TIMEOUT = 5.0
"""Seconds that a client may leave its connection idle."""


class Server(ThreadingHTTPServer):
    """An HTTP server that closes its oldest connection when it has too many."""

    def __init__(self, handler: type[BaseHTTPRequestHandler]) -> None:
        super().__init__(("", 0), handler, bind_and_activate=False)
        self._open: dict[Any, None] = {}

    def process_request(self, request: Any, client_address: Any) -> None:
        """Answer in a thread."""
        self._open[request] = None
        for oldest in list(self._open)[:-MAX_CONNECTIONS]:
            self._open.pop(oldest, None)
            with suppress(OSError):
                oldest.shutdown(socket.SHUT_RDWR)

        super().process_request(request, client_address)

    def shutdown_request(self, request: Any) -> None:
        """Close a connection."""
        self._open.pop(request, None)
        super().shutdown_request(request)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore clients that disconnect."""


def serve(port: int | None, status: ProcessStatus, registry: CollectorRegistry) -> int:
    """Serve /livez, /readyz and /metrics in a thread, and return the port.

    Defaults to PORT, or a free one. Raises ConfigError if an explicit port is taken.
    """

    class Handler(BaseHTTPRequestHandler):
        timeout = IDLE_TIMEOUT

        def do_GET(self) -> None:
            match self.path.partition("?")[0]:
                case "/livez":
                    self._probe(status.stuck)
                case "/readyz":
                    self._probe(status.unready)
                case "/metrics":
                    metrics = generate_latest(registry) + generate_latest(REGISTRY)
                    self._respond(200, metrics, CONTENT_TYPE_LATEST)
                case _:
                    self._respond(404, b"not found; try /livez, /readyz or /metrics\n")

        def do_HEAD(self) -> None:  # for `wget --spider`
            self.do_GET()

        def _probe(self, problem: str | None) -> None:
            self._respond(503 if problem else 200, f"{problem or 'ok'}\n".encode())

        def _respond(self, code: int, body: bytes, content_type: str = "text/plain") -> None:
            self.send_response(code)
            self.send_header("Content-Type", content_type)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            if self.command != "HEAD":
                self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            """Don't log probes."""

    server = Server(Handler)
    server.socket.close()
    try:
        server.socket = _listen(PORT if port is None else port)
    except OSError as error:
        if port is not None:
            reason = os.strerror(error.errno or 0)
            text = f"MQ_HEALTH_PORT={port}: {reason}; unset it or use 0 for a free port"
            raise ConfigError(text) from None
        server.socket = _listen(0)

    hide_from_forks(server.socket.fileno())
    Thread(target=server.serve_forever, name="health", daemon=True).start()

    bound: int = server.socket.getsockname()[1]
    logs.event("listening", port=bound)
    return bound


def _listen(port: int) -> socket.socket:
    dual = socket.has_dualstack_ipv6()
    family = socket.AF_INET6 if dual else socket.AF_INET
    return socket.create_server(("", port), family=family, dualstack_ipv6=dual)
