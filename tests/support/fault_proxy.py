"""A TCP proxy between worker and broker that can cut, slow down or drop traffic."""

import ctypes
import socket
import struct
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from threading import Event, Lock, Thread
from time import sleep

CHUNK = 65536
RESET = struct.pack("ii", 1, 0)
"""The SO_LINGER value that makes `close` send a TCP reset."""
SO_ATTACH_FILTER = 26
DROP_ALL = struct.pack("HBBI", 6, 0, 0, 0)
"""A socket filter of one instruction, "return 0". See `man 7 socket`."""


@dataclass
class Direction:
    """One direction of the network, for all connections."""

    open: Event = field(default_factory=Event)
    """Traffic flows while this is set. While it is cleared, the proxy holds the data back."""
    bytes_per_second: float | None = None
    cut_after: int | None = None
    """Cut each connection after this many bytes, even in the middle of a frame."""
    hold_after: int | None = None
    """Clear `open` once, after a connection has carried this many bytes."""
    record: bytearray | None = None
    """If set, it collects every byte."""

    def __post_init__(self) -> None:
        self.open.set()


class FaultProxy:
    """Forwards connections to a local port. It injects no fault until a test asks for one."""

    def __init__(self, target: int) -> None:
        self._target = target
        self.to_broker, self.from_broker = Direction(), Direction()
        self._lock = Lock()
        self._ends: list[socket.socket] = []
        self._lost: set[socket.socket] = set()
        self._unplugged: set[socket.socket] = set()
        self.hung_up = Event()
        """Set when a worker closes a connection that `silence` has affected."""
        self._server: socket.socket | None = None
        self.port = 0
        self.up()

    @property
    def url(self) -> str:
        """The proxy's address, for MQ_URL."""
        return f"amqp://guest:guest@127.0.0.1:{self.port}"

    def up(self) -> None:
        """Accept connections, on the same port as before."""
        self._server = socket.create_server(("127.0.0.1", self.port))
        self.port = self._server.getsockname()[1]
        Thread(target=self._accept, args=(self._server,), daemon=True).start()

    def down(self) -> None:
        """Refuse new connections, and reset the open ones."""
        if self._server is not None:
            _close(self._server)
        self.cut()

    def cut(self) -> None:
        """Reset all open connections."""
        with self._lock:
            ends, self._ends = self._ends, []
        for end in ends:
            _reset(end)

    def silence(self) -> None:
        """Discard all traffic on the open connections. Later connections work normally."""
        with self._lock:
            self._lost |= set(self._ends)

    def unplug(self) -> None:
        """Like `silence`, but not even the kernel answers, as if the broker's node were lost."""
        self.silence()
        with self._lock:
            self._unplugged |= set(self._ends)
            for end in self._ends:
                with suppress(OSError):  # An earlier connection has ended.
                    drop_packets(end)

    @contextmanager
    def black_hole(self, *directions: Direction) -> Iterator[None]:
        """Hold back the traffic in these directions during the block, and deliver it afterwards."""
        for direction in directions:
            direction.open.clear()
        try:
            yield
        finally:
            for direction in directions:
                direction.open.set()

    def close(self) -> None:
        """Stop the proxy, and reset its connections."""
        for direction in (self.to_broker, self.from_broker):
            direction.open.set()
        self.down()

    def _accept(self, server: socket.socket) -> None:
        with suppress(OSError):
            while True:
                client, _ = server.accept()
                try:
                    broker = socket.create_connection(("127.0.0.1", self._target))
                except OSError:
                    _reset(client)
                    continue
                with self._lock:
                    self._ends += [client, broker]
                for direction in (
                    (client, broker, self.to_broker),
                    (broker, client, self.from_broker),
                ):
                    Thread(target=self._pump, args=direction, daemon=True).start()

    def _pump(self, source: socket.socket, sink: socket.socket, direction: Direction) -> None:
        carried = 0
        try:
            while data := source.recv(CHUNK):
                direction.open.wait()
                if source in self._lost:
                    continue
                if direction.record is not None:
                    direction.record += data
                if direction.bytes_per_second:
                    sleep(len(data) / direction.bytes_per_second)
                if direction.cut_after is not None and carried + len(data) > direction.cut_after:
                    sink.sendall(data[: direction.cut_after - carried])
                    break
                carried += len(data)
                if (
                    direction.hold_after is not None
                    and (excess := carried - direction.hold_after) > 0
                ):
                    sink.sendall(data[:-excess])
                    data, direction.hold_after = data[-excess:], None
                    direction.open.clear()
                    direction.open.wait()
                sink.sendall(data)
            else:
                direction.open.wait()
                if source not in self._lost:
                    sink.shutdown(socket.SHUT_WR)
                elif direction is self.to_broker:
                    self.hung_up.set()
                return
        except OSError:
            pass
        if source not in self._unplugged:
            # The other direction would take this reset for a worker that hangs up.
            with self._lock:
                self._lost -= {source, sink}
            for end in (source, sink):
                _reset(end)


def drop_packets(end: socket.socket) -> None:
    """Make Linux drop every packet that arrives at a socket, so that its peer has to retransmit.

    Mark the test with `needs("socket-filter")`.
    """
    program = ctypes.create_string_buffer(DROP_ALL)
    instructions = struct.pack("HP", 1, ctypes.addressof(program))
    end.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, instructions)


def _reset(end: socket.socket) -> None:
    with suppress(OSError):
        end.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET)
    _close(end)


def _close(end: socket.socket) -> None:
    # Only a shutdown wakes a thread that waits in accept or recv.
    with suppress(OSError):
        end.shutdown(socket.SHUT_RD)
    end.close()
