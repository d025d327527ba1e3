"""Message properties that are forwarded byte for byte.

Decoding and encoding them again is not faithful: pika widens small numbers, which breaks typed
clients, and discards a message whose headers nest more than 32 deep.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Self

from pika import BasicProperties, data, spec

SIZED_TYPES = b"SxAF"
"""Strings, byte arrays, arrays and tables: their values start with a four-byte length."""


class VerbatimProperties(BasicProperties):
    """Properties that stay encoded. Only `fields` can be read and changed."""

    fields: dict[str | bytes, bytes]
    """The headers: each name with its encoded type and value."""

    def decode(self, encoded: bytes, offset: int = 0) -> Self:
        """Split the properties into the headers and the bytes around them."""
        self._flags = int.from_bytes(encoded[offset : offset + 2])
        start = offset = offset + 2
        for flag in (self.FLAG_CONTENT_TYPE, self.FLAG_CONTENT_ENCODING):
            if self._flags & flag:
                offset += 1 + encoded[offset]
        self._before = encoded[start:offset]
        self.fields = {}
        if self._flags & self.FLAG_HEADERS:
            end = _skip(encoded, offset)
            offset += 4
            while offset < end:
                name, start = data.decode_short_string(encoded, offset)
                if encoded[start] in SIZED_TYPES:
                    offset = _skip(encoded, start + 1)
                else:
                    _, offset = data.decode_value(encoded, start)
                self.fields[name] = encoded[start:offset]
        self._after = encoded[offset:]
        return self

    def encode(self) -> list[bytes]:
        """Put the parts together again."""
        flags = self._flags | (self.FLAG_HEADERS if self.fields else 0)
        table: list[bytes] = []
        for name, value in self.fields.items():
            data.encode_short_string(table, name)
            table.append(value)
        if flags & self.FLAG_HEADERS:
            table.insert(0, sum(map(len, table)).to_bytes(4))
        return [flags.to_bytes(2), self._before, *table, self._after]

    def add_header(self, name: str, value: object) -> None:
        """Add a header unless the message already has it."""
        pieces: list[bytes] = []
        data.encode_value(pieces, value)
        self.fields.setdefault(name, b"".join(pieces))


def _skip(encoded: bytes, offset: int) -> int:
    return offset + 4 + int.from_bytes(encoded[offset : offset + 4])


@contextmanager
def verbatim_properties() -> Iterator[None]:
    """Make every pika connection of this process deliver VerbatimProperties."""
    before = spec.props[BasicProperties.INDEX]
    spec.props[BasicProperties.INDEX] = VerbatimProperties
    try:
        yield
    finally:
        spec.props[BasicProperties.INDEX] = before
