"""A minimal client for RabbitMQ's management API."""

from __future__ import annotations

import argparse
import base64
import json
import socket
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from time import monotonic, sleep
from typing import Any, TypeVar
from urllib.parse import urlsplit

from workers.amqp.address import TlsFiles
from workers.errors import ConfigError, WorkersError

TIMEOUT = 10.0
AGAIN = 2.0
"""Seconds between two attempts."""
SHAPE = "http://host:15672"
PORTS = {"http": 15672, "https": 15671}
Found = TypeVar("Found")
Passing = type[Exception] | tuple[type[Exception], ...]


class ManagementError(WorkersError):
    """A request failed."""


class NoHostError(ManagementError):
    """The hostname doesn't resolve, so the release has no Service yet."""


class UnansweredError(ManagementError):
    """No management API responded."""


class RefusedError(ManagementError):
    """The API refused the login."""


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
            why = f"{self.url!r} is not a management URL; expected {SHAPE}"
            raise ConfigError(f"--management: {why}")

    def ask(self, path: str) -> Any:
        """GET a path and return its JSON. Raises ManagementError."""
        status, body = self.get(path)
        if status in (401, 403):
            raise RefusedError(f"{self.url} refuses the user {self.username} ({status})")
        try:
            answer = json.loads(body)
        except ValueError:
            answer = None
        if status != 200 or answer is None:
            raise UnansweredError(f"{self.url}{path} answers {status}; expected RabbitMQ's JSON")
        return answer

    def get(self, path: str) -> tuple[int, bytes]:
        """Return the status and body of a GET. Raises NoHostError or UnansweredError."""
        parts = urlsplit(self.url)
        host, port = parts.hostname or "", parts.port or PORTS[parts.scheme]
        with closing(HTTPConnection(host, port, timeout=TIMEOUT)) as connection:
            try:
                if parts.scheme == "https":
                    connection.connect()
                    connection.sock = self.files.context().wrap_socket(
                        connection.sock, server_hostname=self.server_name or host
                    )
                path = f"{parts.path.rstrip('/')}{path}"
                login = base64.b64encode(f"{self.username}:{self.password}".encode()).decode()
                headers = {"Authorization": f"Basic {login}"} if self.username else {}
                connection.request("GET", path, headers=headers)
                answer = connection.getresponse()
                return answer.status, answer.read()
            except (OSError, HTTPException) as error:
                if isinstance(error, socket.gaierror) and error.errno == socket.EAI_NONAME:
                    raise NoHostError(f"{self.url}: {error.strerror}") from None
                raise UnansweredError(f"{self.url}: {error or type(error).__name__}") from None


def retry_until(ask: Callable[[], Found], end: float, passing: Passing) -> Found:
    """Retry a call on `passing` errors until the monotonic time `end`."""
    while True:
        try:
            return ask()
        except passing:
            if monotonic() > end:
                raise
        sleep(AGAIN)


def add_management(command: argparse.ArgumentParser, *, required: bool, timeout: float) -> None:
    """Add the arguments for the API's URL, login and retry time."""
    command.add_argument(
        "--management", metavar="URL", required=required, help="the brokers' management API"
    )
    command.add_argument(
        "--credentials-dir",
        metavar="FOLDER",
        type=Path,
        required=required,
        help="folder with the administrator's login, in files named username and password",
    )
    command.add_argument(
        "--username",
        metavar="NAME",
        default="",
        help="the administrator's name, if that folder has no username file",
    )
    command.add_argument(
        "--timeout",
        metavar="SECONDS",
        type=float,
        default=timeout,
        help="how long to retry failing checks (default %(default)g)",
    )


def read_login(arguments: argparse.Namespace) -> tuple[str, str]:
    """Return the administrator's name and password. Raises ConfigError."""
    username = _file(arguments.credentials_dir / "username") or arguments.username
    return username, _file(arguments.credentials_dir / "password")


def _file(path: Path) -> str:
    """Read a key of a mounted Secret. A missing one is empty."""
    try:
        return path.read_bytes().decode()
    except FileNotFoundError:
        return ""
    except (OSError, UnicodeDecodeError) as error:
        raise ConfigError(f"--credentials-dir: {path}: {error}") from None
