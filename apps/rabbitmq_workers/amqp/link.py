"""Blocking calls on a session, for commands that run step by step and don't reconnect.

Unlike pika's BlockingConnection, it times out each call, and explains failures as a worker does.
"""

from collections import deque
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from time import monotonic
from typing import Any, NamedTuple

from pika.adapters.select_connection import IOLoop
from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker

from rabbitmq_workers.address import Host
from rabbitmq_workers.amqp import failures
from rabbitmq_workers.amqp.failures import ConnectionFailure
from rabbitmq_workers.amqp.properties import ReceivedProperties
from rabbitmq_workers.amqp.session import CLOSE_WITHIN, TICK, Session, SessionListener
from rabbitmq_workers.errors import WorkersError
from rabbitmq_workers.settings import ConnectionSettings

IDLE_SECONDS = 2.0
"""How long `receive` waits for a delivery. Messages that the caller counted may have expired."""


class LinkError(WorkersError):
    """A connection can't be used any longer."""

    def __init__(self, failure: ConnectionFailure) -> None:
        super().__init__(failure.text)
        self.failure = failure


class Received(NamedTuple):
    """The arguments of pika's delivery callback, under `keep_raw_properties()`."""

    method: Any
    properties: ReceivedProperties
    body: bytes


@contextmanager
def open_link(settings: ConnectionSettings) -> Iterator[Link]:
    """Yield a link, and close it afterwards. Raises LinkError."""
    with closing(IOLoop()) as loop:
        loop.activate_poller()
        with closing(Link(settings, loop)) as link:
            yield link


class Link:
    """A session with the first host that answers. Everything but `close` raises LinkError."""

    def __init__(self, settings: ConnectionSettings, loop: IOLoop) -> None:
        self._settings = settings
        self.timeout = settings.confirm_timeout
        """Seconds that the broker has to answer."""
        self._loop = loop
        self._channel: Channel | None = None
        self._consumer_tag = ""
        self._refusal: ChannelClosedByBroker | None = None

        *others, last = settings.broker.hosts
        for host in others:
            with suppress(LinkError):
                self._connect(host)
                return
        self._connect(last)

    def _connect(self, host: Host) -> None:
        self.host = host
        self.session = Session(self._settings, host, SessionListener(), self._loop)
        self._expect(lambda: self.session.begun)

    def channel(self) -> Channel:
        """Return the link's channel, or a new one if the broker has closed it."""
        self._raise_if_failed()
        if self._channel is None or not self._channel.is_open:
            opened: list[Channel] = []
            self.session.open_channel(opened.append)
            self._expect(lambda: opened)
            self._channel = opened[0]
            self._channel.add_on_close_callback(self._on_channel_closed)
        return self._channel

    def call(self, method: Callable[..., object], *arguments: Any, **options: Any) -> Any:
        """Call a method of Channel and return the broker's reply. Raises like `wait`."""
        frames: list[Any] = []
        method(self.channel(), *arguments, **options, callback=frames.append)
        self._expect(lambda: frames)
        return frames[0].method

    def receive(self, queue: str, count: int) -> Iterator[Received]:
        """Yield up to `count` messages.

        It subscribes, because a quorum queue with a single active consumer refuses `basic.get`. The
        subscription stays active until the next call. Call `unsubscribe` before you settle a
        message, or the broker delivers more.
        """
        arrived: deque[Received] = deque()
        self.call(Channel.basic_qos, prefetch_count=count)
        reply = self.call(
            Channel.basic_consume, queue, lambda _, *message: arrived.append(Received(*message))
        )

        self.unsubscribe()
        self._consumer_tag = reply.consumer_tag

        for _ in range(count):
            if not self.wait(lambda: arrived, IDLE_SECONDS):
                self.unsubscribe()
                yield from arrived  # On a slow network, more may have been on the way.
                return
            yield arrived.popleft()

    def unsubscribe(self) -> None:
        """Cancel the subscription of `receive`, unless it has ended."""
        if self._consumer_tag in self.channel().consumer_tags:
            self.call(Channel.basic_cancel, self._consumer_tag)

    def _expect(self, condition: Callable[[], object]) -> None:
        """Like `wait`, but raise LinkError after MQ_CONFIRM_TIMEOUT."""
        seconds = self.timeout
        if not self.wait(condition, seconds):
            broker = failures.name_broker(self.session.broker)
            text = f"{broker} didn't answer within {seconds:g} s. Try again later."
            raise LinkError(ConnectionFailure("timeout", text))

    def wait(self, condition: Callable[[], object], seconds: float) -> bool:
        """Run the loop until the condition holds, and return False if it times out.

        Raises ChannelClosedByBroker if the broker closes the channel, but only once for each.
        """
        deadline = monotonic() + seconds
        while not condition():
            self._raise_if_failed()
            if monotonic() >= deadline:
                return False

            self._poll(min(seconds, TICK))
        return True

    def sleep(self, seconds: float) -> None:
        """Run the loop for a while."""
        self.wait(lambda: False, seconds)

    def close(self) -> None:
        """Close the connection, without waiting long for a broker that doesn't answer."""
        self.session.close()
        deadline = monotonic() + 2 * CLOSE_WITHIN
        while not self.session.closed and monotonic() < deadline:
            self._poll(TICK)

    def _poll(self, seconds: float) -> None:
        timer = self._loop.call_later(seconds, lambda: None)  # ends the poll
        try:
            self._loop.poll()
            self._loop.process_timeouts()
        except ValueError as error:
            cause = failures.unwrap_network_error(error)
            self.session.failure = failures.classify(cause, self.session.broker)
        self._loop.remove_timeout(timer)

    def _raise_if_failed(self) -> None:
        if self.session.failure:
            raise LinkError(self.session.failure)

        refusal, self._refusal = self._refusal, None
        if refusal:
            raise refusal

    def _on_channel_closed(self, _channel: Channel, error: Exception) -> None:
        if isinstance(error, ChannelClosedByBroker):
            self._refusal = error
