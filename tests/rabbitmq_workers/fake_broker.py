"""A scripted server that speaks as much AMQP 0-9-1 as a test needs."""

import socket
from collections.abc import Callable, Sequence
from contextlib import suppress
from threading import Lock, Thread
from types import TracebackType

from pika import frame, spec
from pika.amqp_object import Method

HEADER_BYTES = 8
"""The length of the protocol header, which a client sends first."""
CHUNK = 65536
CHANNEL_MAX, FRAME_MAX = 2047, 131072
QUIET = 60.0
"""The longest that `stay_silent` waits for data from the client, in seconds."""


class Conversation:
    """The server's side of one connection. Methods raise EOFError or OSError once it is closed."""

    def __init__(self, client: socket.socket) -> None:
        self.client = client
        self._data = b""

    def greet(self, heartbeat: int = 60) -> None:
        """Let the client log in."""
        self.begin()
        self.wait_for(spec.Connection.StartOk)
        self.send(spec.Connection.Tune(CHANNEL_MAX, FRAME_MAX, heartbeat))
        self.wait_for(spec.Connection.TuneOk)
        self.wait_for(spec.Connection.Open)
        self.send(spec.Connection.OpenOk())

    def begin(self) -> None:
        """Read the protocol header, and send `Connection.Start` with RabbitMQ's capabilities."""
        while len(self._data) < HEADER_BYTES:
            self._read()
        self._data = self._data[HEADER_BYTES:]
        capabilities = {"basic.nack": True, "publisher_confirms": True, "connection.blocked": True}
        properties = {"product": "fake_broker", "capabilities": capabilities}
        self.send(spec.Connection.Start(server_properties=properties, mechanisms="PLAIN"))

    def open_channel(self) -> None:
        """Open the channel that the client asks for."""
        self.wait_for(spec.Channel.Open)
        self.send(spec.Channel.OpenOk(), 1)

    def find_queue(self) -> None:
        """Say that the queue exists."""
        queue = self.wait_for(spec.Queue.Declare).queue
        self.send(spec.Queue.DeclareOk(queue, 0, 0), 1)

    def complete_handshake(self) -> None:
        """Answer the login, the channel request and the queue lookup, as a broker would."""
        self.greet()
        self.open_channel()
        self.find_queue()

    def send(self, method: Method, channel: int = 0) -> None:
        """Send a method."""
        self.say(frame.Method(channel, method).marshal())

    def say(self, *data: bytes) -> None:
        """Send raw bytes, which needn't be valid frames."""
        self.client.sendall(b"".join(data))

    def wait_for[M: Method](self, *kinds: type[M]) -> M:
        """Read until a method of one of these kinds comes, and return it."""
        while True:
            size, read = frame.decode_frame(self._data)
            if not size:
                self._read()
                continue
            self._data = self._data[size:]
            if isinstance(read, frame.Method) and isinstance(read.method, kinds):
                return read.method

    def stay_silent(self) -> None:
        """Discard what the client sends, without answering, until it disconnects."""
        self.client.settimeout(QUIET)
        while self.client.recv(CHUNK):
            pass

    def forward_to(self, port: int) -> None:
        """Forward the connection to a real broker on this local port."""
        with socket.create_connection(("127.0.0.1", port)) as broker:
            back = Thread(target=_pump, args=(broker, self.client), daemon=True)
            back.start()
            _pump(self.client, broker)
            back.join()

    def _read(self) -> None:
        data = self.client.recv(CHUNK)
        if not data:
            raise EOFError
        self._data += data


Script = Callable[[Conversation], None]


class FakeBroker:
    """Runs the first script for the first connection, and so on. The last script repeats."""

    def __init__(self, *scripts: Script) -> None:
        self.scripts: Sequence[Script] = scripts
        self._server = socket.create_server(("127.0.0.1", 0))
        self._clients: list[socket.socket] = []
        self._lock = Lock()
        self.port: int = self._server.getsockname()[1]
        self.done = 0
        """How many conversations have ended."""
        Thread(target=self._accept, daemon=True).start()

    @property
    def url(self) -> str:
        """The fake broker's address, for MQ_URL."""
        return f"amqp://guest:guest@127.0.0.1:{self.port}"

    def __enter__(self) -> FakeBroker:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        for end in (self._server, *self._clients):
            with suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)
            end.close()

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                client, _ = self._server.accept()
                script = self.scripts[min(len(self._clients), len(self.scripts) - 1)]
                self._clients.append(client)
                Thread(target=self._talk, args=(client, script), daemon=True).start()

    def _talk(self, client: socket.socket, script: Script) -> None:
        with suppress(OSError, EOFError):
            script(Conversation(client))
        with suppress(OSError):
            client.shutdown(socket.SHUT_RDWR)
        client.close()
        with self._lock:
            self.done += 1


def _pump(source: socket.socket, sink: socket.socket) -> None:
    with suppress(OSError):
        while data := source.recv(CHUNK):
            sink.sendall(data)
    with suppress(OSError):
        sink.shutdown(socket.SHUT_WR)
