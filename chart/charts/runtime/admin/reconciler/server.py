"""The reconciler's HTTP endpoints: /status, /metrics, /readyz, /matched and /livez."""

import json
import socket
from collections.abc import Iterator, Mapping
from dataclasses import asdict
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from threading import Thread

from admin.common.dead_letters import count_stuck, describe_route
from admin.common.definitions import Body
from admin.common.findings import DIFFERS, EDITED, KEPT, LEFTOVER, REFUSED, WAITING
from admin.reconciler.loop import Loop

PREFIX = "rabbitmq_reconciler"
QUEUE_METRICS = {
    "messages": ("messages", "All messages in a queue on an external broker."),
    "messages_ready": ("messages_ready", "Those that wait for a consumer."),
    "messages_unacked": ("messages_unacknowledged", "Those that a consumer holds."),
    "consumers": ("consumers", "The queue's consumers."),
}
"""Maps each metric, named as in RabbitMQ's exporter, to its management API field and help text."""
LABEL_ESCAPES = str.maketrans({"\\": "\\\\", '"': '\\"', "\n": "\\n"})


class Server(ThreadingTCPServer):
    """Serves a loop's state in the background, on `host` or else on every address."""

    daemon_threads = True

    def __init__(self, loop: Loop, host: str, port: int) -> None:
        super().__init__((host, port), Handler, bind_and_activate=False)
        # The base class can't listen on IPv4 and IPv6 at once, so replace its socket.
        self.socket.close()
        if not host and socket.has_dualstack_ipv6():
            self.socket = socket.create_server(
                ("", port), family=socket.AF_INET6, dualstack_ipv6=True
            )
        else:
            self.socket = socket.create_server((host, port))

        self.loop = loop
        Thread(target=self.serve_forever, args=[5.0], daemon=True).start()

    def handle_error(self, _request: object, _address: object) -> None:
        """Ignore a client that hangs up."""


class Handler(BaseHTTPRequestHandler):
    """Answers one request."""

    server: Server
    timeout = 10

    def do_GET(self) -> None:
        """Route by path."""
        loop = self.server.loop
        probes = {"/livez": True, "/readyz": loop.is_ready, "/matched": loop.matched_at > 0}

        if self.path == "/status":
            self._send(json.dumps(asdict(loop.fresh_status())), "application/json")
        elif self.path == "/metrics":
            self._send("".join(metrics(loop)), "text/plain; version=0.0.4")
        elif probes.get(self.path):
            self._send("ok\n", "text/plain")
        elif self.path in probes:
            self.send_error(HTTPStatus.SERVICE_UNAVAILABLE)
        else:
            self.send_error(HTTPStatus.NOT_FOUND)

    def log_message(self, *_arguments: object) -> None:
        """Keep probes out of the log."""

    def _send(self, text: str, content_type: str) -> None:
        self.send_response(HTTPStatus.OK)
        self.send_header("Content-Type", content_type)
        self.end_headers()
        self.wfile.write(text.encode())


def metrics(loop: Loop) -> Iterator[str]:
    """Yield lines in Prometheus's text format."""
    codes = [finding.code for finding in loop.status.findings]

    yield from _metric(
        "drift",
        "Reasons why the broker doesn't match the values.",
        {f'{{reason="{code}"}}': codes.count(code) for code in (REFUSED, WAITING)},
    )
    yield from _metric(
        "unmanaged",
        "Leftovers, kept bindings, edited policies, and settings that can't be changed.",
        {f'{{reason="{code}"}}': codes.count(code) for code in (LEFTOVER, KEPT, DIFFERS, EDITED)},
    )
    yield from _metric("paused", "1 while it is paused.", {"": int(loop.status.is_paused)})
    yield from _metric("changes_total", "Changes applied.", {"": loop.reconciler.applied})
    yield from _metric("failed_passes_total", "Passes that ended early.", {"": loop.failed_passes})
    yield from _metric(
        "last_match_timestamp_seconds",
        "When the broker last matched the values.",
        {"": loop.matched_at},
    )
    if expiry := loop.reconciler.certificate_expiry:
        description = "When the broker's certificate or its CA expires."
        yield from _metric("certificate_expiry_timestamp_seconds", description, {"": expiry})

    stuck = {
        _labels(queue, route=describe_route(queue)): count_stuck(queue)
        for queue in loop.reconciler.stuck
    }
    yield from _metric("stuck_messages", "Dead letters that can't leave their queue.", stuck)

    forgotten = {_labels(queue): queue.get("messages", 0) for queue in loop.reconciler.forgotten}
    description = "Messages in a queue that left the values, but is still bound."
    yield from _metric("forgotten_messages", description, forgotten)

    # A stream counts every message that it keeps as ready, which would look like a backlog.
    queues = [queue for queue in loop.reconciler.queues if queue.get("type") != "stream"]
    for name, (field, description) in QUEUE_METRICS.items():
        samples = {_labels(queue): queue[field] for queue in queues if field in queue}
        if samples:
            yield from _metric(f"queue_{name}", description, samples)


def _labels(queue: Body, **more: str) -> str:
    labels = {"vhost": queue["vhost"], "queue": queue["name"], **more}
    pairs = (f'{name}="{value.translate(LABEL_ESCAPES)}"' for name, value in labels.items())
    return f"{{{','.join(pairs)}}}"


def _metric(name: str, description: str, samples: Mapping[str, float]) -> Iterator[str]:
    kind = "counter" if name.endswith("_total") else "gauge"
    yield f"# HELP {PREFIX}_{name} {description}\n"
    yield f"# TYPE {PREFIX}_{name} {kind}\n"
    for labels, value in samples.items():
        yield f"{PREFIX}_{name}{labels} {value}\n"
