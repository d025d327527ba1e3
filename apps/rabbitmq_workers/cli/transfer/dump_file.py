"""The file that `workers dump` writes and `workers load` reads.

    MAGIC
    the number of messages                            checksum
    for each message:
        the sizes of its route, properties and body   checksum
        the route, the properties and the body        checksum
    END

Numbers are big-endian. The route and the properties are encoded as in AMQP 0-9-1. Each checksum is
the CRC-32 of all data since MAGIC, so it also reveals a missing or misplaced message. Sizes have
their own, so that a damaged one can't exhaust the memory. Only a complete dump has END.
"""

from __future__ import annotations

import struct
import zlib
from collections.abc import Callable, Iterator
from typing import NamedTuple

from pika import data

from rabbitmq_workers.errors import WorkersError

MAGIC = b"workers dump 1\n"
END = b"end of dump\n"
COUNT = struct.Struct(">Q")
SIZES = struct.Struct(">HII")
CHECKSUM = struct.Struct(">I")
ADVICE = "Copy the file again, or dump the queue again"


class BadFileError(WorkersError):
    """A file is not a complete, undamaged dump."""


class Record(NamedTuple):
    """A message in a dump."""

    exchange: str | bytes
    routing_key: str | bytes
    properties: bytes
    body: bytes


class Writer:
    """Writes a dump of `total` messages."""

    def __init__(self, write: Callable[[bytes], object], total: int) -> None:
        self._write = write
        self._checksum = 0
        write(MAGIC)
        self._write_block(COUNT.pack(total))

    def add(self, record: Record) -> None:
        """Write the next message."""
        pieces: list[bytes] = []
        data.encode_short_string(pieces, record.exchange)
        data.encode_short_string(pieces, record.routing_key)
        route = b"".join(pieces)

        self._write_block(SIZES.pack(len(route), len(record.properties), len(record.body)))
        self._write_block(route, record.properties, record.body)

    def finish(self) -> None:
        """Mark the dump as complete."""
        self._write(END)

    def _write_block(self, *parts: bytes) -> None:
        for part in parts:
            self._checksum = zlib.crc32(part, self._checksum)
            self._write(part)
        self._write(CHECKSUM.pack(self._checksum))


class Reader:
    """Reads a dump. `read` returns fewer bytes only at the end. Raises BadFileError."""

    def __init__(self, read: Callable[[int], bytes]) -> None:
        self._read = read
        self._checksum = 0
        self._place = "its header"

        start = read(len(MAGIC))
        if start != MAGIC:
            found = "is not a dump" if start else "is empty"
            raise BadFileError(
                f"{found}; expected the first line {MAGIC.decode().strip()!r}."
                " Pass a file from `workers dump`, uncompressed; `kubectl exec` needs -i for that"
            )

        [count] = self._read_block(COUNT.size)
        self.total: int = COUNT.unpack(count)[0]

    def records(self) -> Iterator[Record]:
        """Yield each message once its checksum is verified, then check the end of the file."""
        for number in range(1, self.total + 1):
            self._place = f"message {number} of {self.total}"
            [sizes] = self._read_block(SIZES.size)
            route, properties, body = self._read_block(*SIZES.unpack(sizes))
            exchange, offset = data.decode_short_string(route, 0)
            routing_key, _ = data.decode_short_string(route, offset)
            yield Record(exchange, routing_key, properties, body)

        self._place = "its end mark"
        if self._read_exactly(len(END)) != END or self._read(1):
            raise self._corrupt("expected the end of the file")

    def _read_block(self, *sizes: int) -> list[bytes]:
        parts = [self._read_exactly(size) for size in sizes]
        for part in parts:
            self._checksum = zlib.crc32(part, self._checksum)
        if self._read_exactly(CHECKSUM.size) != CHECKSUM.pack(self._checksum):
            raise self._corrupt("the checksum doesn't match")
        return parts

    def _read_exactly(self, size: int) -> bytes:
        content = self._read(size)
        if len(content) < size:
            raise BadFileError(
                f"is truncated at {self._place}: the dump or a copy of it didn't finish. {ADVICE}"
            )
        return content

    def _corrupt(self, why: str) -> BadFileError:
        return BadFileError(f"is corrupt at {self._place}: {why}. {ADVICE}")
