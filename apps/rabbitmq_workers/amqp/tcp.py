"""What the kernel knows about a TCP connection."""

import socket
import struct
import sys

TCP_INFO = struct.Struct("2x B 49x I I")
"""The fields `retransmits`, `last_data_recv` and `last_ack_recv` of `tcp_info` in linux/tcp.h."""


def unanswered_seconds(tcp_socket: socket.socket | None) -> float:
    """Return how long the peer has been silent while the kernel is retransmitting, and otherwise 0.

    A frozen or blocked broker gives 0, because its kernel still answers. So does any platform
    without Linux's TCP_INFO.
    """
    if tcp_socket is None or sys.platform != "linux":
        return 0.0

    try:
        info = tcp_socket.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, TCP_INFO.size)
        retransmits, data_age_ms, ack_age_ms = TCP_INFO.unpack(info)
    except OSError, struct.error:  # A sandbox may imitate Linux without TCP_INFO.
        return 0.0
    return min(data_age_ms, ack_age_ms) / 1000 if retransmits else 0.0


def discard_on_close(tcp_socket: socket.socket) -> None:
    """Make `close` drop the unsent data, which the kernel would otherwise keep retransmitting."""
    tcp_socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
