"""Blocking calls on connections that share one I/O loop.

pika's own blocking connections don't fit a transfer between two brokers: BlockingConnection waits
for each confirm, and Connection doesn't say why the broker closed a channel.
"""

from __future__ import annotations

import logging
import re
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from time import monotonic
from typing import Any

from pika import SelectConnection
from pika.adapters.select_connection import IOLoop
from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker

from workers import logs
from workers.amqp import faults
from workers.amqp.address import Host
from workers.amqp.faults import Fault
from workers.amqp.session import CLOSE_WITHIN, TICK, connection_parameters
from workers.settings import Settings
from workers.shutdown import Drain


class LinkError(Exception):
    """A connection can't be used any longer."""

    def __init__(self, broker: str, fault: Fault) -> None:
        super().__init__(f"{broker}: {fault.text}")
        self.fault = Fault(fault.reason, str(self), fault.retry)


@contextmanager
def shared_loop() -> Iterator[IOLoop]:
    """Give an I/O loop for links."""
    with closing(IOLoop()) as loop:
        loop.activate_poller()
        yield loop


class Link:
    """A connection to the first host that answers. Waiting on one link serves all of its loop.

    Everything but `close` raises LinkError.
    """

    def __init__(self, settings: Settings, loop: IOLoop, drain: Drain) -> None:
        self._settings = settings
        self._loop = loop
        self._drain = drain
        self._blocked = False
        self._channel: Channel | None = None
        self._refusal: ChannelClosedByBroker | None = None
        *others, last = settings.broker.hosts
        for host in others:
            with suppress(LinkError):
                self._connect(host)
                return
        self._connect(last)

    def _connect(self, host: Host) -> None:
        self.host = host
        self.name = self._settings.broker.at(host)
        errors: list[BaseException] = []
        self._errors = errors
        self._connection = SelectConnection(
            connection_parameters(self._settings, host),
            on_open_error_callback=lambda _, error: errors.append(error),
            on_close_callback=lambda _, error: errors.append(error),
            custom_ioloop=self._loop,
        )
        self._connection.add_on_connection_blocked_callback(self._on_blocked)
        self._connection.add_on_connection_unblocked_callback(self._on_unblocked)
        self.expect(lambda: self._connection.is_open)

    @property
    def version(self) -> tuple[int, ...]:
        """The broker's version, such as (4, 3, 6)."""
        text = (self._connection.server_properties or {}).get("version", "")
        return tuple(map(int, re.findall(r"\d+", text)))

    def channel(self) -> Channel:
        """Return the link's channel, or a new one if the broker has closed it."""
        self._check()
        if self._channel is None or not self._channel.is_open:
            self._channel = channel = self._connection.channel()
            channel.add_on_close_callback(self._on_channel_closed)
            self.expect(lambda: channel.is_open)
        return self._channel

    def call(self, method: Callable[..., object], *arguments: Any, **options: Any) -> Any:
        """Call a method of Channel and return the broker's reply. Raises like `expect`."""
        frames: list[Any] = []
        method(self.channel(), *arguments, **options, callback=frames.append)
        self.expect(lambda: frames)
        return frames[0].method

    def expect(self, condition: Callable[[], object]) -> None:
        """Like `wait`, but raise LinkError after MQ_CONFIRM_TIMEOUT."""
        seconds = self._settings.confirm_timeout
        if not self.wait(condition, seconds):
            raise LinkError(self.name, Fault("timeout", f"no answer in {seconds:g} s"))

    def wait(self, condition: Callable[[], object], seconds: float) -> bool:
        """Run the loop until the condition holds, and return False if it times out.

        Time under a resource alarm doesn't count. Raises ChannelClosedByBroker once per channel.
        """
        deadline = monotonic() + seconds
        while not condition():
            self._check()
            if self._blocked:
                if self._drain.requested:
                    raise LinkError(self.name, Fault("blocked", "stopped during a resource alarm"))
                deadline = monotonic() + seconds
            elif monotonic() >= deadline:
                return False
            timer = self._loop.call_later(min(seconds, TICK), lambda: None)  # ends the poll
            try:
                self._loop.poll()
                self._loop.process_timeouts()
            except ValueError as error:
                self._errors.append(faults.behind(error))
            self._loop.remove_timeout(timer)
        return True

    def close(self) -> None:
        """Close the connection, without waiting long for a broker that doesn't answer."""
        if self._connection.is_open and not self._blocked:
            self._connection.close()
            with suppress(LinkError, ChannelClosedByBroker):
                self.wait(lambda: self._connection.is_closed, CLOSE_WITHIN)

    def _check(self) -> None:
        if self._errors:
            raise LinkError(self.name, faults.judge(self._errors[0]))
        if refusal := self._refusal:
            self._refusal = None
            raise refusal

    def _on_channel_closed(self, _channel: Channel, error: Exception) -> None:
        if isinstance(error, ChannelClosedByBroker):
            self._refusal = error

    def _on_blocked(self, _connection: object, frame: Any) -> None:
        self._blocked = True
        logs.event("blocked", logging.WARNING, broker=self.name, reason=frame.method.reason)

    def _on_unblocked(self, _connection: object, _frame: object) -> None:
        self._blocked = False
        logs.event("unblocked", broker=self.name)
