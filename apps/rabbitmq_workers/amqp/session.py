"""One connection to the broker."""

import logging
import re
import socket
from collections.abc import Callable
from functools import partial
from time import monotonic
from typing import Any

import pika
from pika import SelectConnection
from pika.adapters.select_connection import IOLoop
from pika.channel import Channel
from pika.exceptions import ConnectionClosedByClient

from rabbitmq_workers.address import Host
from rabbitmq_workers.amqp import failures, tcp
from rabbitmq_workers.amqp.failures import ConnectionFailure
from rabbitmq_workers.amqp.loop import SessionLoop
from rabbitmq_workers.settings import ConnectionSettings, load_connection
from rabbitmq_workers.telemetry import logs

TICK = 0.1
"""Seconds between checks of signals, deadlines and pending acks."""
CLOSE_WITHIN = 2.0
"""Seconds that the broker has to answer a close; a dead peer never does."""
LINGER = 0.5
"""Seconds to wait before closing: a quorum queue may miss acks that the channel still buffers."""
ADDRESSES_TO_TRY = 3
"""The connect timeout is divided so that this many IP addresses of one host can be tried."""
ELECTION_SECONDS = 10
"""How long the brokers need to replace a lost leader.

A worker that reconnects sooner may be sent to the lost leader, and then waits up to a minute.
"""


class SessionListener:
    """What a worker does in each session, such as consuming. All methods run on the I/O thread."""

    queue = ""
    """The queue that must exist before `begin` is called; empty if the listener needs none."""

    @property
    def in_flight(self) -> int:
        """How many messages would be left half-done if the worker ended now."""
        return 0

    def begin(self, session: Session) -> None:
        """Start work: the channel is open and the queue exists."""

    def tick(self) -> None:
        """Do periodic work. Called every TICK seconds, also between sessions."""

    def drain(self) -> None:
        """Finish in-flight messages, take no new ones, then close the session. Idempotent."""

    def hand_over(self) -> None:
        """Give unfinished messages back to the queue, just before a drain times out. Idempotent."""

    def end(self) -> None:
        """Clean up after a session. Its in-flight messages are unsettled."""


class Session:
    """A single-use connection with one channel. Raises OSError for unreadable TLS files.

    By default each has its own I/O loop, so no timer or callback of a lost connection reaches the
    next.
    """

    def __init__(
        self,
        settings: ConnectionSettings,
        host: Host,
        listener: SessionListener,
        loop: IOLoop | None = None,
    ) -> None:
        self.begun = False
        """True once `SessionListener.begin` was called."""
        self.ready = False
        """Set by the listener when messages can flow."""
        self.blocked = False
        """True while a memory or disk alarm blocks publishing."""
        self.unblocked_at = 0.0
        self.closes_abruptly = False
        """If True, `close` drops the socket, since pika's graceful close cancels subscriptions."""

        self._listener = listener
        self.queue = listener.queue
        self._address = settings.broker
        self.vhost = self._address.vhost
        self.broker = self._address.at(host)
        """The broker's address as host:port/vhost."""
        self.failure: ConnectionFailure | None = None
        self._closing = False
        self._connect_timeout = settings.connect_timeout
        self._stage = "the connection"
        """What the broker has to answer next, for logs."""
        self._silence_limit = max(settings.heartbeat, ELECTION_SECONDS)
        self._answered_at = monotonic()

        parameters = _host_parameters(settings, host)
        self._loop = loop or SessionLoop()
        self._connection = pika.SelectConnection(
            parameters,
            on_open_callback=self._on_open,
            on_open_error_callback=self._on_closed,
            on_close_callback=self._on_closed,
            custom_ioloop=self._loop,
        )
        self.channel: Channel
        self._loop.call_later(self._connect_timeout, self._on_connect_timeout)

    @property
    def open(self) -> bool:
        """True if the channel is usable."""
        return self.channel.is_open and not self._closing

    @property
    def closed(self) -> bool:
        """True once the connection is gone."""
        return self._connection.is_closed

    @property
    def frame_max(self) -> int:
        """The largest frame that the broker accepts, in bytes."""
        return self._connection.params.frame_max

    @property
    def version(self) -> tuple[int, ...]:
        """The broker's version, such as (4, 3, 6)."""
        text = (self._connection.server_properties or {}).get("version", "")
        return tuple(map(int, re.findall(r"\d+", text)))

    def run(self, on_tick: Callable[[Session], None]) -> ConnectionFailure | None:
        """Run until the connection closes, and return any failure. Listener errors propagate."""
        self._tick(on_tick)
        try:
            self._loop.start()
        except ValueError as error:
            self.failure = failures.classify(failures.unwrap_network_error(error), self.broker)
        finally:
            self._listener.end()
            self._loop.close()
        return self.failure

    def open_channel(self, on_open: Callable[[Channel], None]) -> None:
        """Open an extra channel, for requests that the broker may refuse by closing the channel."""
        self._connection.channel(on_open_callback=on_open)

    def call_later(self, seconds: float, callback: Callable[[], None]) -> None:
        """Run a callback on the I/O thread after a delay, unless the session ends first."""
        self._loop.call_later(seconds, callback)

    def call_threadsafe(self, callback: Callable[[], None]) -> None:
        """Schedule a callback on the I/O thread. This is the only thread-safe method."""
        self._loop.add_callback_threadsafe(callback)

    def _on_connect_timeout(self) -> None:
        """Give up on a host that exceeds the connect timeout."""
        if not self.begun:
            text = (
                f"{failures.name_broker(self.broker)} didn't answer {self._stage} within"
                f" {self._connect_timeout:g} s. Check that the broker is running, and that no"
                " firewall blocks the connection."
            )
            self.close(ConnectionFailure("connect_timeout", text), within=0.0)

    def _on_open(self, connection: Any) -> None:
        self._stage = "the channel request"
        connection.add_on_connection_blocked_callback(self._on_blocked)
        connection.add_on_connection_unblocked_callback(self._on_unblocked)
        connection.channel(on_open_callback=self._on_channel)

    def _on_channel(self, channel: Channel) -> None:
        self.channel = channel
        channel.add_on_close_callback(self._on_channel_closed)
        if not self.queue:
            self._begin()
            return

        self._stage = "the queue lookup"
        channel.queue_declare(self.queue, passive=True, callback=lambda _frame: self._begin())

    def _begin(self) -> None:
        if not self.open:
            return

        self.begun = True
        if self.queue:
            logs.event("connected", broker=self.broker, queue=self.queue)
        self._listener.begin(self)

    def _on_blocked(self, _connection: object, frame: Any) -> None:
        self.blocked = True
        logs.event("blocked", logging.WARNING, broker=self.broker, reason=frame.method.reason)

    def _on_unblocked(self, _connection: object, _frame: object) -> None:
        self.blocked = False
        self.unblocked_at = monotonic()
        logs.event("unblocked", broker=self.broker)
        self._listener.tick()

    def _on_channel_closed(self, _channel: Channel, error: Exception) -> None:
        self.close(failures.classify(error, self.broker))

    def _on_closed(self, _connection: object, error: BaseException) -> None:
        if not self._closing:
            failure = failures.classify(error, self.broker)
            self.failure = failures.explain_login(failure, self._address)
        self._loop.stop()

    def close(self, failure: ConnectionFailure | None = None, within: float = CLOSE_WITHIN) -> None:
        """Close gracefully, and abort if the broker doesn't answer `within` seconds."""
        if self._closing:
            return
        self._closing = True
        self.failure = failure

        # Stop even if pika is still waiting for something.
        self._loop.call_later(within + CLOSE_WITHIN, self._loop.stop)

        if self.closes_abruptly:
            within = 0.0
        elif not (self._connection.is_closing or self._connection.is_closed):
            self._connection.close()
        self._loop.call_later(within, partial(_abort, self._connection))

    def _tick(self, on_tick: Callable[[Session], None]) -> None:
        self._close_if_node_is_lost()
        on_tick(self)
        self._loop.call_later(TICK, partial(self._tick, on_tick))

    def _close_if_node_is_lost(self) -> None:
        """Give up on a peer that ignores retransmissions. pika takes up to three times as long."""
        tcp_socket = _socket(self._connection)
        unanswered = tcp.unanswered_seconds(tcp_socket)
        if not (tcp_socket and unanswered):
            self._answered_at = monotonic()
        elif min(unanswered, monotonic() - self._answered_at) > self._silence_limit:
            text = (
                f"{failures.name_broker(self.broker)} has answered no TCP packet for"
                f" {self._silence_limit} s. Its node may be down, or cut off from the network."
            )
            # If the node came back, old messages would arrive after the next session's messages.
            tcp.discard_on_close(tcp_socket)
            self.close(ConnectionFailure("heartbeat", text), within=0.0)


def connection_parameters() -> list[pika.ConnectionParameters]:
    """Return pika's parameters for each of the broker's hosts, for your own pika code.

    Connect with `pika.BlockingConnection(connection_parameters())`. The parameters have the
    worker's credentials and TLS settings. Call the function again for each new connection, because
    a password or a certificate may have changed. pika 1.5 deprecates `BlockingConnection`. Its
    successor, `pika.Connection`, takes one item of the list.

    The broker chooses the heartbeat timeout, as is pika's default. `MQ_HEARTBEAT` doesn't apply,
    because a `BlockingConnection` sends no heartbeats while your callback runs.

    Raises:
        ConfigError: A setting, such as `MQ_URL`, is missing or invalid.
    """
    settings = load_connection()
    all_parameters = [_host_parameters(settings, host) for host in settings.broker.hosts]
    for parameters in all_parameters:
        parameters.heartbeat = None
    return all_parameters


def _host_parameters(settings: ConnectionSettings, host: Host) -> pika.ConnectionParameters:
    """Return pika's parameters for one host. Raises OSError for unreadable TLS files."""
    broker = settings.broker
    ssl_options = None
    if broker.tls:
        server_name = settings.tls_server_name or host.name
        ssl_options = pika.SSLOptions(settings.tls_files.context(), server_name)

    return pika.ConnectionParameters(
        host=host.name,
        port=host.port,
        virtual_host=broker.vhost,
        credentials=pika.PlainCredentials(broker.username or "", broker.password or ""),
        heartbeat=settings.heartbeat,
        socket_timeout=settings.connect_timeout / ADDRESSES_TO_TRY,
        stack_timeout=settings.connect_timeout,
        max_inbound_message_body_size=pika.ConnectionParameters.MAX_INBOUND_MESSAGE_BODY_SIZE_LIMIT,
        ssl_options=ssl_options,
        client_properties={"connection_name": socket.gethostname(), "product": "workers"},
    )


def _socket(connection: SelectConnection) -> socket.socket | None:
    """Return the connection's socket, if it has one. pika has no public way to get it."""
    return getattr(connection._transport, "_sock", None)  # noqa: SLF001


def _abort(connection: SelectConnection) -> None:
    """Close the socket of a peer that doesn't answer `close`. This triggers the close callback.

    Without it the socket would stay open until pika misses enough heartbeats. pika has no public
    way to do this.
    """
    if connection._transport is None:  # noqa: SLF001
        return

    # pika asserts that a closing connection has an error, which only its `close` would have set.
    if connection._error is None:  # noqa: SLF001
        connection._error = ConnectionClosedByClient(200, "Normal shutdown")  # noqa: SLF001
    connection._transport.abort()  # noqa: SLF001
