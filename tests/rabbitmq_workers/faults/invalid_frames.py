"""FakeBroker scripts that answer a client's login with invalid data.

UNNOTICED names the scripts whose data a client may ignore, so that it keeps waiting.
"""

import random
import struct

from pika import frame, spec
from pika.amqp_object import Method

from tests.rabbitmq_workers.fake_broker import Conversation, Script

MEBIBYTE = b"x" * 1024 * 1024
FLOOD = 200
"""How many mebibytes `flood_login` sends. The client must not buffer them."""


def raw(kind: int, channel: int, payload: bytes, end: int = spec.FRAME_END) -> bytes:
    """Return a frame of any kind."""
    return struct.pack(">BHI", kind, channel, len(payload)) + payload + bytes([end])


def method(number: tuple[int, int], channel: int = 0, arguments: bytes = b"") -> bytes:
    """Return a method frame by its class and number."""
    return raw(spec.FRAME_METHOD, channel, struct.pack(">HH", *number) + arguments)


def at_first(*data: bytes) -> Script:
    """Return a script that sends this data instead of `Connection.Start`."""
    return lambda peer: peer.say(*data)


def in_the_login(*methods: Method) -> Script:
    """Return a script that sends `Connection.Start`, and then these methods."""

    def script(peer: Conversation) -> None:
        peer.begin()
        for each in methods:
            peer.send(each)

    return script


def flood_login(peer: Conversation) -> None:
    """Announce a frame of 4 GiB, and send FLOOD mebibytes of it."""
    peer.say(struct.pack(">BHI", spec.FRAME_METHOD, 0, 2**32 - 1))
    for _ in range(FLOOD):
        peer.say(MEBIBYTE)


def noise(seed: int) -> Script:
    """Return a script that sends random bytes, which the seed determines."""
    return at_first(random.Random(seed).randbytes(4096))  # noqa: S311 - no secret


LOGIN: dict[str, Script] = {
    "a web server": at_first(b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n"),
    "another protocol version": at_first(b"AMQP\x03\x01\x00\x00"),
    "a frame without its end": at_first(raw(spec.FRAME_METHOD, 0, b"\0\x0a\0\x0a", end=0)),
    "a frame of unknown kind": at_first(raw(7, 0, b"")),
    "an unknown method": at_first(method((10, 99))),
    "a method without arguments": at_first(method((10, 10))),
    "an empty method": at_first(raw(spec.FRAME_METHOD, 0, b"")),
    "a body before all else": at_first(raw(spec.FRAME_BODY, 1, b"body")),
    "a tune before the start": at_first(
        frame.Method(0, spec.Connection.Tune(1, 2, 3)).marshal(),
    ),
    "a frame without end": flood_login,
    "an open before the tune": in_the_login(spec.Connection.OpenOk()),
    "a secure that nobody asked for": in_the_login(spec.Connection.Secure("challenge")),
    "a close in the login": in_the_login(spec.Connection.Close(541, "INTERNAL_ERROR", 0, 0)),
    "a frame maximum of one": in_the_login(spec.Connection.Tune(1, 1, 1)),
    **{f"noise {seed}": noise(seed) for seed in range(5)},
}


UNNOTICED = {
    "a body before all else",
    "a tune before the start",
    "an open before the tune",
    "a secure that nobody asked for",
}
