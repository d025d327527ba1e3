"""Finds free ports, and forwards TCP connections into an isolated network.

A listening socket stays in the network namespace that created it. So if a process in another
namespace inherits a socket from the host, the host can reach that process on that port only.
"""

import errno
import random
import socket
import threading
import time
from collections.abc import Sequence
from contextlib import suppress

LOOPBACK = "127.0.0.1"
RETRY_SECONDS = 0.1
BUFFER_BYTES = 256 * 1024
# Stay below Linux's ephemeral ports: a client that keeps retrying an ephemeral port while its
# server is down eventually connects to itself.
SERVER_PORTS = range(10_000, 32_768)

Address = tuple[str, int]


def free_ports(count: int) -> list[int]:
    """Return free loopback TCP ports, which no other caller gets until this process ends.

    A broker binds its ports only seconds after this call. To keep other callers off each port,
    hold the UDP port with the same number.
    """
    found: set[int] = set()
    while len(found) < count:
        port = random.choice(SERVER_PORTS)  # noqa: S311 - no secret
        with (
            socket.socket() as trial,
            socket.socket(type=socket.SOCK_DGRAM) as reservation,
            suppress(OSError),
        ):
            reservation.bind((LOOPBACK, port))
            trial.bind((LOOPBACK, port))
            reservation.detach()  # Keep the UDP port bound after the `with` block.
            found.add(port)
    return list(found)


def listen(preferred_port: int = 0) -> socket.socket:
    """Return a socket that listens on loopback: on this port if it is free, else on any."""
    with suppress(OSError):
        return socket.create_server((LOOPBACK, preferred_port))
    return socket.create_server((LOOPBACK, 0))


def forward_in_background(listener: socket.socket, targets: Sequence[Address]) -> None:
    """Connect each accepted connection to the first target that answers. Hosts are IP addresses."""
    listener.set_inheritable(False)
    threading.Thread(target=_accept, args=(listener, targets), daemon=True).start()


def connect(address: Address) -> socket.socket | None:
    """Return a connection to an IP address and port, or None if it is refused.

    Unlike `socket.create_connection`, it imports no codec: a node's init process can't import.
    """
    connection = socket.socket(socket.AF_INET6 if ":" in address[0] else socket.AF_INET)
    if connection.connect_ex(address) == 0:
        return connection
    connection.close()
    return None


def _accept(listener: socket.socket, targets: Sequence[Address]) -> None:
    while True:
        try:
            client, _ = listener.accept()
        except OSError as error:
            if error.errno in (errno.EBADF, errno.EINVAL):  # The listener was closed.
                return
            time.sleep(RETRY_SECONDS)  # out of file descriptors, for example
            continue
        threading.Thread(target=_serve, args=(client, targets), daemon=True).start()


def _serve(client: socket.socket, targets: Sequence[Address]) -> None:
    """Relay a connection until both directions end: a half-closed peer may still expect a reply."""
    with client:
        server = next(filter(None, map(connect, targets)), None)
        if server is None:
            return

        with server:
            replies = threading.Thread(target=_copy, args=(server, client), daemon=True)
            replies.start()
            _copy(client, server)
            replies.join()


def _copy(source: socket.socket, destination: socket.socket) -> None:
    with suppress(OSError):  # A reset ends the copy, as the end of the stream does.
        destination.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while chunk := source.recv(BUFFER_BYTES):
            destination.sendall(chunk)
    with suppress(OSError):
        destination.shutdown(socket.SHUT_WR)
