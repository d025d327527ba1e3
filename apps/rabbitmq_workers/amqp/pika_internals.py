"""The only place where the workers use pika's private names."""

from __future__ import annotations

from pika import SelectConnection
from pika.exceptions import ConnectionClosedByClient


def abort_connection(connection: SelectConnection) -> None:
    """Close the socket of a peer that doesn't answer `close`. This triggers the close callback.

    Without it the socket would stay open until pika misses enough heartbeats.
    """
    if connection._transport is None:
        return

    # pika asserts that it knows why, which it doesn't unless `close` came first.
    if connection._error is None:
        connection._error = ConnectionClosedByClient(200, "Normal shutdown")
    connection._transport.abort()
