"""The source and the handler that the workers are given; they do what the others' do."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import repeat

from workers.message import Message

BYTES = 256


def plain() -> Iterator[bytes]:
    """Give the same body for ever."""
    return repeat(b"x" * BYTES)


def nothing(_message: Message) -> None:
    """Do nothing."""
