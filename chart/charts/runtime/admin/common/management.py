"""A client for RabbitMQ's management API: https://www.rabbitmq.com/docs/http-api-reference."""

import json
import re
import socket
import ssl
from base64 import b64encode
from collections.abc import Sequence
from contextlib import AbstractContextManager, suppress
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from time import monotonic, sleep
from typing import Any
from urllib.parse import SplitResult, quote, urlsplit

from admin.common.errors import (
    ApiError,
    InputError,
    LoginError,
    NoHostError,
    NotFoundError,
    UnreachableError,
)
from admin.common.settings import Login, Release, Settings

CONNECT_TIMEOUT = 3.0
READ_TIMEOUT = 60.0
"""Seconds. An import of many definitions is slow."""
MAX_IDLE_SECONDS = 2.0
"""Reconnect after this many idle seconds, because the broker closes an idle connection after 5."""
NETWORK_SECONDS = 10.0
"""How long network policies, such as k3s's, may refuse a new pod's connections."""
MAX_REASON_LENGTH = 500
DEFAULT_PORTS = {"http": 80, "https": 443}


def path(*names: str) -> str:
    """Join names into an API path."""
    return "/".join(quote(name, safe="") for name in names)


def list_path(collection: str, release: Release) -> str:
    """Return the API path of a collection, limited to our virtual host on an external broker."""
    return path(collection, release.vhost) if release.is_external else collection


class Management(AbstractContextManager["Management"]):
    """A client of the management API. Requests raise ApiError or UnreachableError.

    It keeps one connection, so that the same broker answers a series of requests, even behind a
    Service. Pass `host` to ask one particular broker.
    """

    def __init__(self, settings: Settings, login: Login, host: str = "") -> None:
        self._url = _parse_url(settings.address())
        self._settings = settings
        port = self._url.port or DEFAULT_PORTS[self._url.scheme]
        self._connection = HTTPConnection(host or str(self._url.hostname), port)
        self._last_used = monotonic()
        self.login = login
        self.certificate_expiry: float | None = None
        """When the broker's certificate or its CA expires, as Unix time, once connected."""

    def get(self, path: str) -> Any:
        """Return the JSON at a path below /api."""
        payload = self.request("GET", path)
        try:
            return json.loads(payload)
        except ValueError:
            raise UnreachableError(f"{self}: /api/{path} is not RabbitMQ's JSON") from None

    def find(self, path: str) -> Any:
        """Return the JSON at a path, or None if there is no such object."""
        with suppress(NotFoundError):
            return self.get(path)
        return None

    def delete(self, path: str) -> None:
        """Delete an object, unless it is gone already."""
        with suppress(NotFoundError):
            self.request("DELETE", path)

    def request(self, method: str, path: str, body: object = None) -> bytes:
        """Send a request, and return the body of the response."""
        credentials = b64encode(":".join(self.login).encode()).decode()
        headers = {"Authorization": f"Basic {credentials}", "Content-Type": "application/json"}
        content = None if body is None else json.dumps(body)

        if monotonic() - self._last_used > MAX_IDLE_SECONDS:
            self.close()
        try:
            if self._connection.sock is None:
                self._connection.sock = self._connect()
            self._connection.request(method, f"{self._url.path}/api/{path}", content, headers)
            response = self._connection.getresponse()
            payload = response.read()
            self._last_used = monotonic()
        except (OSError, HTTPException) as error:
            self.close()
            if isinstance(error, socket.gaierror) and error.errno == socket.EAI_NONAME:
                raise NoHostError(f"{self}: {error.strerror}") from None
            raise UnreachableError(f"{self}: {error or type(error).__name__}") from None

        if response.status >= HTTPStatus.MULTIPLE_CHOICES:
            failure = NotFoundError if response.status == HTTPStatus.NOT_FOUND else ApiError
            raise failure(response.status, _parse_reason(response.status, payload))
        return payload

    def tags(self) -> list[str] | None:
        """Return the user's tags, or None if the broker refuses the login."""
        try:
            return list(self.get("whoami")["tags"])
        except ApiError as error:
            if error.status == HTTPStatus.UNAUTHORIZED:
                return None
            raise UnreachableError(f"{self}: {error}") from None

    def accepts_login(self) -> bool:
        """Return whether the login is that of an administrator."""
        return "administrator" in (self.tags() or [])

    def version(self) -> str:
        """Return the version of the RabbitMQ that answers."""
        overview = self.get("overview?columns=rabbitmq_version&disable_stats=true")
        return str(overview["rabbitmq_version"])

    def close(self) -> None:
        """Close the connection. The next request opens another."""
        self._connection.close()

    def __exit__(self, *_: object) -> None:
        """Close the connection."""
        self.close()

    def __str__(self) -> str:
        """Return the address."""
        return f"{self._url.scheme}://{self._connection.host}:{self._connection.port}"

    def _connect(self) -> socket.socket:
        context = self._tls_context()
        address = (self._connection.host, self._connection.port)
        connection = socket.create_connection(address, CONNECT_TIMEOUT)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.settimeout(READ_TIMEOUT)
        if context is None:
            return connection

        name = self._settings.server_name or self._url.hostname
        secured = context.wrap_socket(connection, server_hostname=name)
        self.certificate_expiry = _expiry(secured.getpeercert(), context.get_ca_certs())
        return secured

    def _tls_context(self) -> ssl.SSLContext | None:
        if self._url.scheme != "https":
            return None

        ca = self._settings.folder / "ca.crt"
        context = ssl.create_default_context(cafile=ca if ca.exists() else None)
        # Python verifies strictly, and then refuses a CA from a plain `openssl req -x509`.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        return context


def log_in(settings: Settings, logins: Sequence[Login], host: str = "") -> Management:
    """Connect with the first login that works. Raises LoginError or UnreachableError."""
    # Without any login, still send a request: the caller needs to know whether a broker answers.
    for login in logins or [Login(settings.administrator, "")]:
        api = Management(settings, login, host)
        if api.accepts_login():
            return api
        api.close()

    names = " and ".join(dict.fromkeys(login.username for login in logins))
    names = names or "a user without a password"
    raise LoginError(f"{api} refuses the credentials of {names} (401)")


def wait_for_network(*urls: str) -> None:
    """Wait up to NETWORK_SECONDS until one of these management URLs can be reached.

    Without this, a hook's new pod could take running brokers for stopped ones.
    """
    deadline = monotonic() + NETWORK_SECONDS
    while all(map(_is_blocked, urls)) and monotonic() < deadline:
        sleep(0.5)


def _is_blocked(address: str) -> bool:
    """Return whether connecting fails in a way that waiting may cure."""
    try:
        url = _parse_url(address)
        port = url.port or DEFAULT_PORTS[url.scheme]
        socket.create_connection((url.hostname, port), CONNECT_TIMEOUT).close()
    except InputError:
        return False
    except OSError as error:
        return error.errno != socket.EAI_NONAME
    return False


def _expiry(certificate: Any, trusted: Sequence[Any]) -> float:
    """Return when a certificate or its trusted issuer expires. Python decodes no intermediates."""
    own = ssl.cert_time_to_seconds(certificate["notAfter"])

    # While a CA is being renewed, both its versions are trusted.
    issuers = [ca for ca in trusted if ca["subject"] == certificate["issuer"]]
    latest = max((ssl.cert_time_to_seconds(ca["notAfter"]) for ca in issuers), default=own)
    return min(own, latest)


def _parse_url(text: str) -> SplitResult:
    """Parse the URL of the management UI or API. Errors never quote it: it may hold a password."""
    with suppress(ValueError):
        url = urlsplit(text)
        if url.scheme in DEFAULT_PORTS and url.hostname and url.port != 0:
            return url._replace(path=url.path.rstrip("/").removesuffix("/api"))
    raise InputError("the management URL is invalid; expected one like https://mq.example.com")


def _parse_reason(status: int, payload: bytes) -> str:
    """Return the broker's reason for an error on one line, without the passwords of URLs."""
    try:
        reason = _format_term(json.loads(payload)["reason"])
    except ValueError, KeyError, TypeError:
        return f"HTTP status {status}; the broker's log may say why"

    reason = re.sub(r"(://[^:/@\s]*):\S*@", r"\1:***@", reason)
    return " ".join(reason.split())[:MAX_REASON_LENGTH]


def _format_term(term: object) -> str:
    """Format an Erlang term from JSON, where a string may be a list of code points."""
    if not isinstance(term, list):
        return str(term)
    if all(isinstance(item, int) and 0 < item < 0xD800 for item in term):
        return "".join(map(chr, term))
    return " ".join(map(_format_term, term))
