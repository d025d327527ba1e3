"""Broker addresses and TLS files."""

import ssl
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import unquote

from pydantic_core import MultiHostHost, MultiHostUrl, ValidationError

SHAPE = "amqp://user:password@host:5672/vhost"
PORTS = {"amqp": 5672, "amqps": 5671}
ESCAPE_HINT = "If the password contains /, ?, # or @, write these as %2F, %3F, %23 and %40."


@dataclass(frozen=True)
class Host:
    """A broker's hostname or IP address, and its port. IPv6 addresses have no brackets."""

    name: str
    port: int

    def __str__(self) -> str:
        """Return host:port, as in a URL."""
        return f"[{self.name}]:{self.port}" if ":" in self.name else f"{self.name}:{self.port}"


@dataclass(frozen=True)
class Address:
    """The hosts of one cluster, with the URL's virtual host and login."""

    hosts: tuple[Host, ...]
    vhost: str
    tls: bool
    username: str | None
    password: str | None = field(repr=False)

    def at(self, host: Host) -> str:
        """Return host:port/vhost, for logs."""
        return f"{host}/{self.vhost.removeprefix('/')}"


def parse_address(url: str, name: str = "MQ_URL") -> Address:
    """Parse an AMQP URL with comma-separated hosts.

    Its ValueError calls the URL `name`, and never quotes the credentials.
    """
    if url.startswith("\ufeff"):
        raise ValueError(f"{name} begins with a byte order mark. Save it as UTF-8 without one.")
    if not url.lstrip().lower().startswith(("amqp://", "amqps://")):
        raise ValueError(f"{name} must start with amqp:// or amqps://, as in {SHAPE}.")

    login, at, rest = url.rpartition("@")
    if "@" not in login:  # Commas separate hosts, except in the username or password.
        url = f"{login.replace(',', '%2C')}{at}{rest}"

    try:
        parsed = MultiHostUrl(url)
    except ValidationError as error:  # Raise a new error: this one quotes the password.
        reason = error.errors()[0]["msg"].rpartition(", ")[2]
        raise ValueError(
            f"{name} is not a valid URL ({reason}). Write it as {SHAPE}. {ESCAPE_HINT}"
        ) from None

    hosts = parsed.hosts()
    vhost = (parsed.path or "").removeprefix("/")
    if problem := _find_url_problem(parsed, vhost):
        raise ValueError(f"{name} {problem}")

    return Address(
        hosts=tuple(_parse_host(host, PORTS[parsed.scheme]) for host in hosts),
        vhost=unquote(vhost) or "/",
        tls=parsed.scheme == "amqps",
        username=unquote(hosts[0]["username"] or "") or None,
        password=unquote(hosts[0]["password"] or "") or None,
    )


def _find_url_problem(url: MultiHostUrl, vhost: str) -> str | None:
    if not url.hosts():
        return f"has no host. Write it as {SHAPE}."
    if url.query or url.fragment:
        return (
            "can't have options after a ? or #. Remove them, and set variables such as MQ_HEARTBEAT"
            f" instead. {ESCAPE_HINT}"
        )
    if any(host["username"] or host["password"] for host in url.hosts()[1:]):
        return (
            "has credentials after its first host. Give them only once, as in"
            " amqp://user:password@first,second/vhost."
        )
    if "/" in vhost:
        return "has a slash in its virtual host. Write that slash as %2F."
    return None


def _parse_host(host: MultiHostHost, default_port: int) -> Host:
    name = unquote(host["host"] or "").strip("[]").lower()
    port = default_port if host["port"] is None else host["port"]
    return Host(name, port)


@dataclass(frozen=True)
class TlsFiles:
    """PEM files. `ca` defaults to the system's CAs; the client certificate is optional."""

    ca: Path | None = None
    cert: Path | None = None
    key: Path | None = None

    def context(self) -> ssl.SSLContext:
        """Build a context from the current files, which may be rotated. Raises OSError."""
        context = ssl.create_default_context(cafile=self.ca)
        # Python's strict default refuses a CA made by a plain `openssl req -x509`.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if self.cert:
            context.load_cert_chain(self.cert, self.key)
        return context

    def find_problems(self) -> Iterator[tuple[str, str]]:
        """Yield each unusable file's field, and a text that continues after the file's name."""
        is_readable = True
        for name, path in vars(self).items():
            try:
                if path:
                    path.read_bytes()
            except OSError as error:
                is_readable = False
                yield name, f"can't be read ({error.strerror}). Check the path and its permissions."

        if self.key and not self.cert:
            yield "key", "has no certificate. Set MQ_TLS_CERT to the key's certificate file."
        if not is_readable:
            return

        # OpenSSL errors don't name the file, so try each separately.
        if not TlsFiles(self.ca).is_loadable():
            yield "ca", "is not a PEM certificate. Use a file with -----BEGIN CERTIFICATE-----."
        elif self.cert and not self.is_loadable():
            advice = "Use a PEM certificate, and set MQ_TLS_KEY to that certificate's key."
            yield "cert", f"is not a certificate with a matching private key. {advice}"

    def is_loadable(self) -> bool:
        """Return True if OpenSSL accepts the files."""
        try:
            self.context()
        except ssl.SSLError:
            return False
        return True
