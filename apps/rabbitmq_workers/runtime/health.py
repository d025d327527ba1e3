"""Liveness and readiness, and the server that reports them and the metrics."""

from __future__ import annotations

import os
import socket
from collections.abc import Mapping
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from time import monotonic
from typing import Any

from prometheus_client import REGISTRY, CollectorRegistry, generate_latest
from prometheus_client.exposition import CONTENT_TYPE_LATEST

from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.runtime.shutdown import own
from rabbitmq_workers.telemetry import logs

LIVE_WITHIN = 10.0
"""Seconds without a tick of the I/O loop before liveness fails."""
PORT = 8080
CONNECTIONS = 32
"""The limit on open connections."""
ANSWER_WITHIN = 5.0
"""Seconds that a client may leave its connection idle."""


class Status:
    """The state of one queue's worker. Only the I/O thread writes it."""

    def __init__(self) -> None:
        self.ticked_at = monotonic()
        self.connected = False
        self.blocked = False
        self.draining = False
        self.has_ended = False
        self.wedged: str | None = None
        """A problem that only a restart can fix."""
        self.not_ready_reason: str | None = None
        """Any other reason why messages don't flow."""

    @property
    def stuck(self) -> str | None:
        """Why the process needs a restart. Broker outages never count."""
        silent = monotonic() - self.ticked_at
        if silent > LIVE_WITHIN:
            return f"the I/O loop has not run for {silent:.0f} s"
        return self.wedged

    @property
    def unready(self) -> str | None:
        """Why messages can't flow, or None."""
        if self.draining:
            return "draining"
        if not self.connected:
            return "not connected"
        return "blocked by the broker" if self.blocked else self.not_ready_reason


class ProcessStatus:
    """The state of all queues of a process. Each reason names its queue if there are several."""

    def __init__(self, by_queue: Mapping[str, Status]) -> None:
        self._by_queue = by_queue

    @property
    def stuck(self) -> str | None:
        """Why the process needs a restart, or None."""
        return self._join({queue: status.stuck for queue, status in self._running.items()})

    @property
    def unready(self) -> str | None:
        """Why messages can't flow on every queue, or None."""
        reasons = {queue: status.unready for queue, status in self._running.items()}
        return self._join(reasons) if reasons else "draining"

    @property
    def _running(self) -> dict[str, Status]:
        return {queue: status for queue, status in self._by_queue.items() if not status.has_ended}

    def _join(self, reasons: Mapping[str, str | None]) -> str | None:
        if len(self._by_queue) == 1:
            return next(iter(reasons.values()), None)
        return "; ".join(f"queue {queue!r}: {why}" for queue, why in reasons.items() if why) or None


class Server(ThreadingHTTPServer):
    """An HTTP server that closes its oldest connection when it has too many."""

    def __init__(self, handler: type[BaseHTTPRequestHandler]) -> None:
        super().__init__(("", 0), handler, bind_and_activate=False)
        self._open: dict[Any, None] = {}

    def process_request(self, request: Any, client_address: Any) -> None:
        """Answer in a thread."""
        self._open[request] = None
        for oldest in list(self._open)[:-CONNECTIONS]:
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
        timeout = ANSWER_WITHIN

        def do_GET(self) -> None:
            match self.path.partition("?")[0]:
                case "/livez":
                    self._probe(status.stuck)
                case "/readyz":
                    self._probe(status.unready)
                case "/metrics":
                    metrics = generate_latest(registry) + generate_latest(REGISTRY)
                    self._answer(200, metrics, CONTENT_TYPE_LATEST)
                case _:
                    self._answer(404, b"not found; try /livez, /readyz or /metrics\n")

        def do_HEAD(self) -> None:  # for `wget --spider`
            self.do_GET()

        def _probe(self, fault: str | None) -> None:
            self._answer(503 if fault else 200, f"{fault or 'ok'}\n".encode())

        def _answer(self, code: int, body: bytes, content_type: str = "text/plain") -> None:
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
    own(server.socket.fileno())
    Thread(target=server.serve_forever, name="health", daemon=True).start()
    bound: int = server.socket.getsockname()[1]
    logs.event("listening", port=bound)
    return bound


def _listen(port: int) -> socket.socket:
    dual = socket.has_dualstack_ipv6()
    family = socket.AF_INET6 if dual else socket.AF_INET
    return socket.create_server(("", port), family=family, dualstack_ipv6=dual)
