"""What DNS and epmd know about a broker's pod, even if RabbitMQ doesn't answer."""

from __future__ import annotations

import re
import socket

from admin.replicas import MAX_BROKERS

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
    return [host for host in hosts if _resolves(host)]


def is_joining(host: str) -> bool:
    """Return whether RabbitMQ runs on a host while join.sh still calls it empty."""
    try:
        with socket.create_connection((host, EPMD_PORT), TIMEOUT) as connection:
            connection.sendall(b"\0\1n")  # NAMES_REQ
            with connection.makefile("rb") as answer:
                names = re.findall(rb"name (\S+) at port", answer.read())
    except OSError:
        return False

    runs_rabbitmq = any(not re.match(b"empty$|rabbitmqcli", name) for name in names)
    return runs_rabbitmq and b"empty" in names


def _resolves(host: str) -> bool:
    try:
        socket.getaddrinfo(host, None)
    except OSError:
        return False
    return True
