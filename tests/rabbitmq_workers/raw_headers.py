"""Encoded headers that other AMQP clients can send, but pika can't."""

import struct

from pika import BasicProperties


def with_headers(table: bytes) -> bytes:
    """Return encoded properties that are nothing but headers."""
    return struct.pack(">HI", BasicProperties.FLAG_HEADERS, len(table)) + table


def timestamp(seconds: int) -> bytes:
    """Return the header `t`, a time in seconds since 1970."""
    return b"\x01tT" + struct.pack(">Q", seconds)


def nested(depth: int) -> bytes:
    """Return the header `n`, a table that nests `depth` levels deep."""
    table = b""
    for _ in range(depth):
        table = b"\x01nF" + struct.pack(">I", len(table)) + table
    return table


class RawHeaders(BasicProperties):
    """Properties with headers as some other client writes them."""

    def __init__(self, table: bytes) -> None:
        super().__init__()
        self._table = table

    def encode(self) -> list[bytes]:
        return [with_headers(self._table)]
