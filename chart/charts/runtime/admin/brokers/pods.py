"""What DNS and epmd know about a broker's pod, even if RabbitMQ doesn't answer."""

import re
import socket

from admin.brokers.replicas import MAX_BROKERS

EPMD_PORT = 4369
TIMEOUT = 3.0
ORDINAL = re.compile(r"(?<=-)\d+(?=\.)")
"""The number in a broker's host name, such as demo-broker-2.demo-broker-nodes."""


def host_of(node: str) -> str:
    """Return the host in a node's name."""
    return node.partition("@")[2]


def ordinal(node: str) -> int:
    """Return the number of a node's pod, or 0 for a name without one."""
    match = ORDINAL.search(host_of(node))
    return int(match[0]) if match else 0


def existing_hosts(first: str) -> list[str]:
    """Return the hosts from `first` upward whose pod has an address, ready or not."""
    numbers = range(ordinal(f"@{first}"), MAX_BROKERS)
    hosts = (ORDINAL.sub(str(number), first, 1) for number in numbers)
    return [host for host in hosts if addresses_of(host)]


def addresses_of(host: str) -> set[str]:
    """Return the addresses that DNS has for a name, if any."""
    try:
        return {str(address[0]) for *_, address in socket.getaddrinfo(host, None)}
    except OSError:
        return set()


def runs_rabbitmq(host: str) -> bool:
    """Return whether RabbitMQ has started on a host. It may not be ready."""
    return any(not re.match(b"empty$|rabbitmqcli", name) for name in _erlang_nodes(host))


def is_joining(host: str) -> bool:
    """Return whether RabbitMQ runs on a host that join.sh still announces as having no data."""
    return b"empty" in _erlang_nodes(host) and runs_rabbitmq(host)


def _erlang_nodes(host: str) -> list[bytes]:
    try:
        with socket.create_connection((host, EPMD_PORT), TIMEOUT) as connection:
            connection.sendall(b"\0\1n")  # NAMES_REQ
            with connection.makefile("rb") as answer:
                return re.findall(rb"name (\S+) at port", answer.read())
    except OSError:
        return []
