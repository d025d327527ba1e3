"""The server for the liveness and readiness probes and the metrics."""

import errno
import logging
import os
import socket
import sys
from collections.abc import Sequence
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from time import monotonic, sleep
from typing import Any, Protocol

from prometheus_client import REGISTRY, generate_latest
from prometheus_client.exposition import CONTENT_TYPE_LATEST
from prometheus_client.registry import Collector

from rabbitmq_workers.amqp.loop import hide_from_forks
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.telemetry import logs

PORT = 8080
MAX_CONNECTIONS = 32

PAUSE_SECONDS = 0.5
"""How long open requests may hold up a restart."""
START_SECONDS = 300.0
"""How long the chart's startup probe allows a start. Restarts and new processes get as long."""


class Probes(Protocol):
    """The state behind the probes. Each property is the reason why its probe fails, or None."""

    @property
    def stuck(self) -> str | None:
        """The liveness probe."""

    @property
    def unready(self) -> str | None:
        """The readiness probe."""


class Restarting:
    """The probes while a restarted worker loads its app. No startup probe covers that time."""

    unready = "restarting"

    def __init__(self) -> None:
        self._deadline = monotonic() + START_SECONDS

    @property
    def stuck(self) -> str | None:
        """Why the liveness probe fails, or None while the app may still be loading."""
        if monotonic() < self._deadline:
            return None
        return f"the app has not started within {START_SECONDS:g} s"


class Handler(BaseHTTPRequestHandler):
    """Answers one request."""

    server: Server
    timeout = 5.0
    """Seconds that a client may leave its connection idle."""

    def do_GET(self) -> None:
        """Answer a probe or a scrape."""
        match self.path.partition("?")[0]:
            case "/livez":
                self._probe(self.server.probes.stuck)
            case "/readyz":
                self._probe(self.server.probes.unready)
            case "/metrics":
                metrics = b"".join(map(generate_latest, self.server.collectors))
                self._respond(200, metrics, CONTENT_TYPE_LATEST)
            case _:
                self._respond(404, b"Not found. Try /livez, /readyz or /metrics.\n")

    def do_HEAD(self) -> None:
        """Answer `wget --spider`."""
        self.do_GET()

    def log_message(self, *_: object) -> None:
        """Don't log probes."""

    def _probe(self, problem: str | None) -> None:
        self._respond(503 if problem else 200, f"{problem or 'ok'}\n".encode())

    def _respond(self, code: int, body: bytes, content_type: str = "text/plain") -> None:
        self.send_response(code)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)


class Server(ThreadingHTTPServer):
    """An HTTP server in a thread. It closes its oldest connection when it has too many."""

    def __init__(
        self, listener: socket.socket, probes: Probes, collectors: Sequence[Collector]
    ) -> None:
        super().__init__(("", 0), Handler, bind_and_activate=False)
        self.socket.close()
        self.socket = listener
        self.probes = probes
        self.collectors = collectors
        self._open: dict[Any, None] = {}

        hide_from_forks(listener.fileno())
        Thread(target=self.serve_forever, name="health", daemon=True).start()

    @property
    def port(self) -> int:
        """The port that it listens on."""
        return int(self.socket.getsockname()[1])

    def pause(self) -> None:
        """Finish the open requests before a restart. New ones wait in the listening socket."""
        self.shutdown()
        deadline = monotonic() + PAUSE_SECONDS
        while self._open and monotonic() < deadline:
            sleep(0.01)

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

    def handle_error(self, *_: object) -> None:
        """Log why a request failed, such as an error in a metric, unless its client has left."""
        error = sys.exception()
        if error and not isinstance(error, BrokenPipeError | ConnectionResetError):
            logs.event("request_failed", logging.WARNING, error, detail=logs.error_text(error))


_resumed: Server | None = None


def resume(descriptor: int) -> None:
    """Answer probes on the socket from before a restart, until `serve` takes it over."""
    global _resumed
    os.set_inheritable(descriptor, False)
    _resumed = Server(socket.socket(fileno=descriptor), Restarting(), [])


def serve(
    port: int | None,
    probes: Probes,
    registry: Collector,
    users: Collector = REGISTRY,
    *,
    host: str = "",
    may_use_any_port: bool = False,
) -> Server:
    """Serve /livez, /readyz and /metrics, on `host` or else on every address.

    Defaults to PORT, or a free one. Raises ConfigError if an explicit port is taken, unless
    `may_use_any_port` is True.
    """
    if _resumed:
        server = _resumed
        server.probes = probes
        server.collectors = [registry, users]
    else:
        listener = _open_port(host, port, may_use_any_port or port is None)
        server = Server(listener, probes, [registry, users])

    logs.event("listening", port=server.port)
    return server


def _open_port(host: str, port: int | None, may_use_any_port: bool) -> socket.socket:
    try:
        return _listen(host, PORT if port is None else port)
    except OSError as error:
        if host and error.errno not in (errno.EADDRINUSE, errno.EACCES):
            raise ConfigError(
                f"MQ_HEALTH_HOST={host!r} is not an IPv4 address of this machine. Use 127.0.0.1"
                " to listen locally, or unset the variable to listen on every address."
            ) from None
        if may_use_any_port:
            return _listen(host, 0)

        reason = os.strerror(error.errno or 0)
        raise ConfigError(
            f"Can't listen on MQ_HEALTH_PORT={port} ({reason}). Choose another port, or use 0 for"
            " any free port."
        ) from None


def _listen(host: str, port: int) -> socket.socket:
    dual = not host and socket.has_dualstack_ipv6()
    family = socket.AF_INET6 if dual else socket.AF_INET
    return socket.create_server((host, port), family=family, dualstack_ipv6=dual)
