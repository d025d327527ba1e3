"""The only place where the workers use pika's private names."""

from __future__ import annotations

from pika import SelectConnection


def abort_connection(connection: SelectConnection) -> None:
    """Close the socket of a peer that doesn't answer `close`. This triggers the close callback.

    Without it the socket would stay open until pika misses enough heartbeats.
    """
    if connection._transport is not None:
        connection._transport.abort()
