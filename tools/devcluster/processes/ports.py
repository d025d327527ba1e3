"""Publishes the broker's client ports on localhost."""

from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from chartproof.chart.release import Release
from chartproof.paths import fields
from devcluster.forward import Address, listen
from devcluster.processes.pods import Pod

# The URL scheme of each published port, by its name in the broker's container.
SCHEMES = {"amqp": "amqp", "amqps": "amqps", "management": "http", "management-tls": "https"}


@dataclass(frozen=True)
class PublishedPort:
    """A listening socket on localhost, and the addresses of the brokers behind it."""

    url: str
    descriptor: int
    targets: Sequence[Address]


@contextmanager
def published_ports(pods: Sequence[Pod]) -> Iterator[list[PublishedPort]]:
    """Listen for the brokers, on their own port numbers where those are free.

    The sockets close when the block ends, unless a child process has inherited them.
    """
    brokers = [pod for pod in pods if pod.component == "broker"]
    declared = brokers[0].template.ports() if brokers else ()
    published = []
    with ExitStack() as sockets:
        for port in declared:
            if port.get("name") not in SCHEMES:
                continue

            number = port["containerPort"]
            listener = sockets.enter_context(listen(number))
            url = f"{SCHEMES[port['name']]}://localhost:{listener.getsockname()[1]}"
            targets = [(str(broker.address), number) for broker in brokers]
            published.append(PublishedPort(url, listener.fileno(), targets))
        yield published


def administrator_login(release: Release) -> str | None:
    """Return the name and password of the broker's administrator as text, if the release has it."""
    for secret in release.of_kind("Secret"):
        data = fields(secret.body, "stringData")
        if secret.name.endswith("-broker") and {"username", "password"} <= data.keys():
            return f"user: {data['username']}\npassword: {data['password']}\n"
    return None
