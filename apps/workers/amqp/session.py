"""One connection to the broker."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from itertools import takewhile
from time import monotonic
from typing import Any, Generic, TypeVar

import pika
from pika.adapters.select_connection import IOLoop
from pika.channel import Channel
from pika.exceptions import AMQPError
from pika.spec import Basic

from workers import logs
from workers.amqp import faults
from workers.amqp.address import Host
from workers.amqp.beyond_pika import hang_up
from workers.amqp.faults import Fault
from workers.settings import NO_QUEUE, Settings
from workers.shutdown import disown, own

TICK = 0.1
"""Seconds between checks of signals, deadlines and pending acks."""
CLOSE_WITHIN = 2.0
"""Seconds that the broker has to answer a close; a dead peer never does."""
ADDRESSES = 3
"""A host's addresses share the connect timeout; there is time to try this many."""


OnFrame = Callable[[Any], None]
OnReturn = Callable[[Any, Any, Any, bytes], None]


class Role:
    """What a worker does in each session. All methods run on the I/O thread."""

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

    def end(self) -> None:
        """Clean up after a session. Its in-flight messages are unsettled."""


class OwnLoop(IOLoop):
    """An I/O loop whose sockets are not inherited by forks."""

    def add_handler(self, fd: int, handler: Callable[[int, int], None], events: int) -> None:
        """Watch a socket."""
        own(fd)
        super().add_handler(fd, handler, events)

    def remove_handler(self, fd: int) -> None:
        """Stop watching a socket."""
        disown(fd)
        super().remove_handler(fd)


class Session:
    """A single-use connection with one channel. Raises OSError for unreadable TLS files.

    Each has its own I/O loop, so no timer or callback of a lost connection reaches the next.
    """

    def __init__(
        self, settings: Settings, host: Host, role: Role, on_tick: Callable[[Session], None]
    ) -> None:
        self.begun = False
        """True once the role has started."""
        self.ready = False
        """Set by the role when messages can flow."""
        self.blocked = False
        """True while a memory or disk alarm blocks publishing."""
        self.unblocked_at = 0.0
        self._role = role
        self._on_tick = on_tick
        self.queue = settings.queue
        """The queue's name, or NO_QUEUE. The role starts only if the queue exists."""
        self._broker = settings.broker.at(host)
        self._fault: Fault | None = None
        self._closing = False
        self._connect_timeout = settings.connect_timeout
        self._stage = "the connection"
        """What the broker has to answer next, for logs."""
        parameters = connection_parameters(settings, host)
        self._loop = OwnLoop()
        self._connection = pika.SelectConnection(
            parameters,
            on_open_callback=self._on_open,
            on_open_error_callback=self._on_closed,
            on_close_callback=self._on_closed,
            custom_ioloop=self._loop,
        )
        self.channel: Channel

    @property
    def open(self) -> bool:
        """True if the channel is usable."""
        return self.channel.is_open and not self._closing

    def run(self) -> Fault | None:
        """Run until the connection closes. Returns None if the role finished; raises its errors."""
        self._tick()
        self._loop.call_later(self._connect_timeout, self._on_late)
        try:
            self._loop.start()
        except ValueError as error:
            self._fault = faults.judge(faults.behind(error))
        finally:
            self._role.end()
            self._loop.close()
        return self._fault

    def confirm(self, on_confirm: OnFrame, on_return: OnReturn, then: Callable[[], None]) -> None:
        """Enable publisher confirms, then mark the session ready."""

        def begin(_frame: object) -> None:
            self.ready = True
            then()

        self.channel.add_on_return_callback(on_return)
        self.channel.confirm_delivery(on_confirm, callback=begin)

    def open_channel(self, on_open: Callable[[Channel], None]) -> None:
        """Open a second channel, for requests that may close it."""
        self._connection.channel(on_open_callback=on_open)

    def call_later(self, seconds: float, callback: Callable[[], None]) -> None:
        """Run a callback on the I/O thread after a delay, unless the session ends first."""
        self._loop.call_later(seconds, callback)

    def call_threadsafe(self, callback: Callable[[], None]) -> None:
        """Schedule a callback on the I/O thread. This is the only thread-safe method."""
        self._loop.add_callback_threadsafe(callback)

    def _on_late(self) -> None:
        """Give up on a host that exceeds the connect timeout."""
        if not self.begun:
            text = f"no answer to {self._stage} in {self._connect_timeout:g} s"
            self.close(Fault("connect_timeout", text), within=0.0)

    def _on_open(self, connection: Any) -> None:
        self._stage = "the channel request"
        connection.add_on_connection_blocked_callback(self._on_blocked)
        connection.add_on_connection_unblocked_callback(self._on_unblocked)
        connection.channel(on_open_callback=self._on_channel)

    def _on_channel(self, channel: Channel) -> None:
        self.channel = channel
        channel.add_on_close_callback(self._on_channel_closed)
        if self.queue == NO_QUEUE:
            self._begin()
            return
        self._stage = "the queue lookup"
        channel.queue_declare(self.queue, passive=True, callback=lambda _frame: self._begin())

    def _begin(self) -> None:
        if self.open:
            self.begun = True
            logs.event("connected", broker=self._broker, queue=self.queue)
            self._role.begin(self)

    def _on_blocked(self, _connection: object, frame: Any) -> None:
        self.blocked = True
        logs.event("blocked", reason=frame.method.reason)

    def _on_unblocked(self, _connection: object, _frame: object) -> None:
        self.blocked = False
        self.unblocked_at = monotonic()
        logs.event("unblocked")
        self._role.tick()

    def _on_channel_closed(self, _channel: Channel, error: Exception) -> None:
        self.close(faults.judge(error))

    def _on_closed(self, _connection: object, error: BaseException) -> None:
        if not self._closing:
            self._fault = faults.judge(error)
        self._loop.stop()

    def close(self, fault: Fault | None = None, within: float = CLOSE_WITHIN) -> None:
        """Close gracefully, and abort if the broker doesn't answer `within` seconds."""
        if self._closing:
            return
        self._closing = True
        self._fault = fault
        # Stop even if pika is still waiting for something.
        self._loop.call_later(within + CLOSE_WITHIN, self._loop.stop)
        if not (self._connection.is_closing or self._connection.is_closed):
            self._connection.close()
        self._loop.call_later(within, partial(hang_up, self._connection))

    def _tick(self) -> None:
        self._on_tick(self)
        self._loop.call_later(TICK, self._tick)


def connection_parameters(settings: Settings, host: Host) -> pika.ConnectionParameters:
    """Return pika's parameters for one host. Raises OSError for unreadable TLS files."""
    broker = settings.broker
    server_name = settings.tls_server_name or host.name
    return pika.ConnectionParameters(
        host=host.name,
        port=host.port,
        virtual_host=broker.vhost,
        credentials=pika.PlainCredentials(broker.username or "", broker.password or ""),
        heartbeat=settings.heartbeat,
        socket_timeout=settings.connect_timeout / ADDRESSES,
        stack_timeout=settings.connect_timeout,
        max_inbound_message_body_size=pika.ConnectionParameters.MAX_INBOUND_MESSAGE_BODY_SIZE_LIMIT,
        ssl_options=(
            pika.SSLOptions(settings.tls_files.context(), server_name) if broker.tls else None
        ),
        client_properties={"connection_name": settings.name, "product": "workers"},
    )


def connect(settings: Settings) -> pika.Connection:
    """Log in to the first host that answers. Raises the last host's AMQPError or OSError."""
    *others, last = settings.broker.hosts
    for host in others:
        with suppress(AMQPError, OSError):
            return log_in(settings, host)
    return log_in(settings, last)


def log_in(settings: Settings, host: Host) -> pika.Connection:
    """Log in to one host. Raises AMQPError or OSError."""
    try:
        return pika.Connection(connection_parameters(settings, host))
    except ValueError as error:
        raise faults.behind(error) from None


Item = TypeVar("Item")


class Unconfirmed(Generic[Item]):
    """Messages that await a confirm, in publish order."""

    def __init__(self) -> None:
        self._items: dict[int, Item] = {}
        """By delivery tag."""
        self._last_tag = 0

    def __len__(self) -> int:
        return len(self._items)

    def __iter__(self) -> Iterator[Item]:
        return iter(self._items.values())

    def add(self, item: Item) -> None:
        """Track the next publish. Delivery tags count from 1."""
        self._last_tag += 1
        self._items[self._last_tag] = item

    def settle(self, answer: Basic.Ack | Basic.Nack) -> list[Item]:
        """Remove and return the messages that an ack or nack covers."""
        tags = [answer.delivery_tag]
        if answer.multiple:
            tags = list(takewhile(lambda tag: tag <= answer.delivery_tag, self._items))
        return [self._items.pop(tag) for tag in tags if tag in self._items]

    def lose(self) -> list[Item]:
        """Remove and return everything, and reset the tags for the next channel."""
        lost = list(self)
        self._items.clear()
        self._last_tag = 0
        return lost
