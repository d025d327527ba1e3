"""Writes to RabbitMQ's management API, since AMQP can't set a policy."""

from __future__ import annotations

import base64
import json
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from urllib.parse import urlsplit

from rabbitmq_workers.address import Host, TlsFiles
from rabbitmq_workers.errors import ConfigError, WorkersError
from rabbitmq_workers.settings import ConnectionSettings

TIMEOUT_SECONDS = 10.0
PORTS = {"http": 15672, "https": 15671}


class ManagementError(WorkersError):
    """A request failed."""


@dataclass(frozen=True)
class Management:
    """An API and its login. Raises ConfigError for an invalid URL."""

    url: str
    username: str
    password: str
    files: TlsFiles
    server_name: str | None
    """The name to expect in the certificate; None for the URL's host."""

    def __post_init__(self) -> None:
        """Validate the URL."""
        parts = urlsplit(self.url)
        if parts.scheme not in PORTS or not parts.hostname:
            raise ConfigError(
                f"--management: {self.url!r} is not a management URL; expected http://host:15672"
            )

    def put(self, path: str, document: object) -> None:
        """PUT a JSON document. Raises ManagementError."""
        status = self._send(path, json.dumps(document))
        if status in (401, 403):
            raise ManagementError(f"{self.url} refuses the user {self.username} ({status})")
        if status not in (201, 204):
            raise ManagementError(f"{self.url}{path} answers {status}; expected 201 or 204")

    def _send(self, path: str, body: str) -> int:
        """Return the status of the response. Raises ManagementError."""
        parts = urlsplit(self.url)
        host = parts.hostname or ""
        port = parts.port or PORTS[parts.scheme]
        login = base64.b64encode(f"{self.username}:{self.password}".encode()).decode()
        headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}

        with closing(HTTPConnection(host, port, timeout=TIMEOUT_SECONDS)) as connection:
            try:
                if parts.scheme == "https":
                    connection.connect()
                    connection.sock = self.files.context().wrap_socket(
                        connection.sock, server_hostname=self.server_name or host
                    )
                connection.request("PUT", f"{parts.path.rstrip('/')}{path}", body, headers)
                return connection.getresponse().status
            except (OSError, HTTPException) as error:
                raise ManagementError(f"{self.url}: {error or type(error).__name__}") from None


def management_client(settings: ConnectionSettings, host: Host, url: str) -> Management:
    """Return the API at `url`, or on the host's default port, with the login of the settings."""
    broker = settings.broker
    scheme = "https" if broker.tls else "http"
    return Management(
        url or f"{scheme}://{Host(host.name, PORTS[scheme])}",
        broker.username or "",
        broker.password or "",
        settings.tls_files,
        settings.tls_server_name,
    )
