"""The broker's management API, as far as checks of a release ask it."""

from __future__ import annotations

import argparse
import base64
import json
import re
import socket
from collections.abc import Callable, Mapping
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from time import monotonic, sleep
from typing import Any, TypeVar
from urllib.parse import urlsplit

from workers.amqp.address import TlsFiles
from workers.settings import ConfigError

TIMEOUT = 10.0
AGAIN = 2.0
"""Seconds between two attempts."""
SHAPE = "http://host:15672"
PORTS = {"http": 15672, "https": 15671}
ALARMS = {"mem_alarm": "memory", "disk_free_alarm": "disk"}
COLUMNS = "name,running,applications.name,applications.version," + ",".join(ALARMS)


Series = tuple[int, int]
Found = TypeVar("Found")
Passing = type[Exception] | tuple[type[Exception], ...]


@dataclass(frozen=True)
class Version:
    """A release of RabbitMQ. Without a `patch` any of its series."""

    series: Series
    patch: int | None = None

    @classmethod
    def parse(cls, text: str) -> Version:
        """Read what a version or an image's tag begins with: 4.3.6, 4.3.6-management, 4.3.

        Raises ValueError when that is no version.
        """
        found = re.match(r"v?(\d+)\.(\d+)(?:\.(\d+))?(?![\d.])", text)
        if not found:
            raise ValueError(f"{text!r} does not begin with a version; expected one such as 4.3.6")
        major, minor, patch = found.groups()
        return cls((int(major), int(minor)), int(patch) if patch else None)

    def __str__(self) -> str:
        """Write it as RabbitMQ does."""
        patch = "" if self.patch is None else f".{self.patch}"
        return f"{named(self.series)}{patch}"


@dataclass(frozen=True)
class Flag:
    """A feature flag as the broker lists it."""

    name: str
    enabled: bool
    stable: bool
    """It has left the experiment: to be enabled before the next upgrade."""


@dataclass(frozen=True)
class Cluster:
    """What runs now. `versions` is by node, those that answer; `down` are the others."""

    versions: Mapping[str, Version]
    down: tuple[str, ...] = ()
    flags: tuple[Flag, ...] = ()
    alarms: tuple[str, ...] = ()


def named(series: Series) -> str:
    """Write a series as RabbitMQ does."""
    return f"{series[0]}.{series[1]}"


class ManagementError(Exception):
    """The API does not say what it is asked; the text says why."""


class NoHostError(ManagementError):
    """The host's name is not known: there is no such Service, and so no such release."""


class UnansweredError(ManagementError):
    """Nothing answers, or nothing that is a management API."""


class RefusedError(ManagementError):
    """It answers, and does not let this user in."""


@dataclass(frozen=True)
class Management:
    """An API and who asks it. Raises ConfigError where the URL is none."""

    url: str
    username: str
    password: str
    files: TlsFiles
    server_name: str | None
    """The name that the certificate has to be for; None for the URL's host."""

    def __post_init__(self) -> None:
        """Look at the URL."""
        parts = urlsplit(self.url)
        if parts.scheme not in PORTS or not parts.hostname:
            why = f"{self.url!r} is no address of a management API; expected {SHAPE}"
            raise ConfigError(f"--management: {why}")

    def cluster(self) -> Cluster:
        """Ask what runs: which releases on which nodes, feature flags and alarms.

        Raises ManagementError.
        """
        overview = self.ask("/api/overview")
        nodes = self.ask(f"/api/nodes?columns={COLUMNS}")
        flags = self.ask("/api/feature-flags")
        running = [node for node in nodes if node.get("running")]
        first = Version.parse(overview["rabbitmq_version"])
        return Cluster(
            versions={node["name"]: _version(node) or first for node in running},
            down=tuple(node["name"] for node in nodes if not node.get("running")),
            flags=tuple(_flag(flag) for flag in flags),
            alarms=tuple(
                f"{what} of {node['name']}"
                for node in running
                for key, what in ALARMS.items()
                if node.get(key)
            ),
        )

    def ask(self, path: str) -> Any:
        """Return what the API answers to a GET. Raises ManagementError."""
        status, body = self.get(path)
        if status in (401, 403):
            raise RefusedError(f"{self.url} refuses the user {self.username} ({status})")
        try:
            answer = json.loads(body)
        except ValueError:
            answer = None
        if status != 200 or answer is None:
            raise UnansweredError(f"{self.url}{path} answers {status}, and not as RabbitMQ does")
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
            except socket.gaierror as error:
                if error.errno == socket.EAI_NONAME:
                    raise NoHostError(f"{self.url}: {error.strerror}") from None
                raise UnansweredError(f"{self.url}: {error.strerror}") from None
            except (OSError, HTTPException) as error:
                raise UnansweredError(f"{self.url}: {error or type(error).__name__}") from None


def patiently(ask: Callable[[], Found], end: float, passing: Passing) -> Found:
    """Ask again, until the monotonic time `end`, what raises an exception that may pass."""
    while True:
        try:
            return ask()
        except passing:
            if monotonic() > end:
                raise
        sleep(AGAIN)


def add_management(command: argparse.ArgumentParser, *, required: bool, patience: float) -> None:
    """Add the arguments that say where the API is, who asks, and for how long."""
    command.add_argument(
        "--management", metavar="URL", required=required, help="the brokers' management API"
    )
    command.add_argument(
        "--login",
        metavar="FOLDER",
        type=Path,
        required=required,
        help="folder with the administrator's name and password, the files username and password",
    )
    command.add_argument(
        "--username",
        metavar="NAME",
        default="",
        help="the administrator's name where that folder has none",
    )
    command.add_argument(
        "--patience",
        metavar="SECONDS",
        type=float,
        default=patience,
        help="how long to retry failing checks (default %(default)g)",
    )


def read_login(arguments: argparse.Namespace) -> tuple[str, str]:
    """Return the administrator's name and password. Raises ConfigError."""
    username = _file(arguments.login / "username") or arguments.username
    return username, _file(arguments.login / "password")


def _file(path: Path) -> str:
    """Read a mounted Secret's key; one that is not there is no login."""
    try:
        return path.read_bytes().decode()
    except FileNotFoundError:
        return ""
    except (OSError, UnicodeDecodeError) as error:
        raise ConfigError(f"--login: {path}: {error}") from None


def _version(node: Mapping[str, Any]) -> Version | None:
    """Return the release that a node runs, which it says only some seconds after its start."""
    applications = {each["name"]: each["version"] for each in node.get("applications", [])}
    return Version.parse(applications["rabbit"]) if "rabbit" in applications else None


def _flag(flag: Mapping[str, Any]) -> Flag:
    return Flag(flag["name"], flag["state"] == "enabled", flag.get("stability") != "experimental")
