"""Publishing from any program: a web app, a script or a handler."""

from __future__ import annotations

import asyncio
import atexit
import os
from collections import deque
from collections.abc import Callable, Iterable
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from threading import Lock, Thread, current_thread
from time import monotonic, sleep
from typing import Any, Unpack
from uuid import uuid4

from pika.exceptions import ChannelClosedByBroker
from pika.spec import Basic

from workers.amqp import faults
from workers.amqp.address import HostSelector
from workers.amqp.faults import Backoff, Fault, Retry
from workers.amqp.session import CLOSE_WITHIN, Role, Session, Unconfirmed
from workers.message import Body, Outgoing, Properties, Publishing, check_text, outgoing
from workers.settings import ConfigError, Settings, publisher_settings

TIMEOUT = 10.0
"""Seconds; less than a web server's usual 30."""
LONGEST_WAIT = 2.0
"""Maximum seconds between connection attempts. Short, because a caller is waiting."""
OF_A_MESSAGE = {reason for reason, _ in faults.CHANNEL_REASONS.values()}
"""Faults caused by one message. Its caller gets the error, and the others are resent."""
SILENT = "the broker is not responding"
WINDOW = 500
"""The maximum number of unconfirmed messages."""


class PublishError(Exception):
    """A message was not confirmed."""


class UnroutableError(PublishError):
    """The message was not routed to any queue."""


class RefusedError(PublishError):
    """The broker refused the login, the exchange or the message."""


class UnconfirmedError(PublishError, TimeoutError):
    """The confirm timed out. The message may have arrived: publish it again with the same id."""


class Publisher:
    """A confirming publisher that is safe across threads, forks and event loops.

    It connects on demand using the MQ_ variables. `url` overrides MQ_URL and the login.
    """

    def __init__(self, url: str | None = None) -> None:
        self._settings = partial(publisher_settings, url)
        self._line = Line(self._settings)
        atexit.register(self.close)
        if hasattr(os, "register_at_fork"):  # Windows has no forks.
            os.register_at_fork(after_in_child=self._after_fork)

    def publish(
        self,
        body: bytes | str,
        routing_key: str,
        exchange: str = "",
        *,
        timeout: float = TIMEOUT,
        **properties: Unpack[Properties],
    ) -> None:
        """Publish a message, and return once the broker has confirmed it.

        Without an exchange, the routing key is a queue's name. See Publishing for the properties.
        After a lost connection the message is resent with the same id and the x-republished header.

        Raises UnroutableError, RefusedError, UnconfirmedError after `timeout` seconds, ValueError
        for an invalid message, or ConfigError.
        """
        self.publish_many([Publishing(body, **properties)], routing_key, exchange, timeout=timeout)

    def publish_many(
        self,
        messages: Iterable[Body],
        routing_key: str,
        exchange: str = "",
        *,
        timeout: float = TIMEOUT,
    ) -> None:
        """Publish many messages, and return once the broker has confirmed them all.

        Raises like `publish` for the first failure. Other messages may have arrived.
        """
        if isinstance(messages, str | bytes):
            raise TypeError("expected an iterable of messages; use publish() for a single one")
        until = monotonic() + timeout
        sendings = [Sending.of(each, routing_key, exchange) for each in messages]
        self._line.send(sendings)
        try:
            for each in sendings:
                each.confirm.result(max(0.0, until - monotonic()))
        except TimeoutError:
            raise self._unconfirmed(timeout) from None
        finally:
            for each in sendings:
                each.confirm.cancel()  # Don't resend after the caller has given up.

    async def publish_async(
        self,
        body: bytes | str,
        routing_key: str,
        exchange: str = "",
        *,
        timeout: float = TIMEOUT,
        **properties: Unpack[Properties],
    ) -> None:
        """Like `publish`, without blocking the asyncio event loop."""
        sending = Sending.of(Publishing(body, **properties), routing_key, exchange)
        self._line.send([sending])
        try:
            await asyncio.wait_for(asyncio.wrap_future(sending.confirm), timeout)
        except TimeoutError:
            raise self._unconfirmed(timeout) from None

    def close(self) -> None:
        """Close the connection. The next message reopens it. Called at exit."""
        self._line.close()

    def _unconfirmed(self, timeout: float) -> UnconfirmedError:
        return UnconfirmedError(f"no confirm in {timeout:g} s: {self._line.trouble}")

    def _after_fork(self) -> None:
        """After a fork, leave the connection and its messages to the parent."""
        self._line = Line(self._settings)


@dataclass(eq=False)
class Sending:
    """A message, its destination and a future for its confirm."""

    message: Outgoing
    routing_key: str
    exchange: str
    confirm: Future[None] = field(default_factory=Future)

    @classmethod
    def of(cls, given: Body, routing_key: str, exchange: str) -> Sending:
        """Validate a message, except for its size. Raises BadMessageError."""
        check_text("routing key", routing_key, least=0)
        check_text("exchange name", exchange, least=0)
        return cls(outgoing(given, uuid4().hex), routing_key, exchange)

    def settle(self, error: Exception | None = None) -> None:
        """Resolve the future, unless it is already done."""
        with suppress(InvalidStateError):
            if error:
                self.confirm.set_exception(error)
            else:
                self.confirm.set_result(None)

    def is_meant(self, text: str) -> bool:
        """Return True if the broker's channel error is about this message."""
        exchange = self.exchange or "amq.default"
        return f"exchange '{exchange}'" in text or f"size {len(self.message.body)} " in text


class Line(Role):
    """Publishes from any thread on one connection, opened on demand with fresh `settings`."""

    def __init__(self, settings: Callable[[], Settings]) -> None:
        self.trouble = SILENT
        """Why confirms are late, for the timeout error."""
        self._settings = settings
        self._lock = Lock()
        self._waiting: deque[Sending] = deque()
        self._sent: Unconfirmed[Sending] = Unconfirmed()
        self._suspects = 0
        """How many messages to resend singly, to find the one that the broker refuses."""
        self._app_id = ""
        self._session: Session | None = None
        self._thread: Thread | None = None

    def send(self, sendings: Iterable[Sending]) -> None:
        """Queue messages. Raises PublishError from its own thread, where waiting would deadlock."""
        if current_thread() is self._thread:
            raise PublishError("a logging handler can't publish the publisher's own log records")
        with self._lock:
            self._waiting.extend(sendings)
            if self._thread is None:
                self._thread = Thread(target=self._run, name="publisher", daemon=True)
                self._thread.start()
            elif self._session is not None:
                self._session.call_threadsafe(self.tick)

    def close(self) -> None:
        """Close the connection, if there is one."""
        with self._lock:
            thread, session = self._thread, self._session
            if session is not None:
                session.call_threadsafe(session.close)
        if thread is not None and session is not None:
            thread.join(2 * CLOSE_WITHIN)

    def begin(self, session: Session) -> None:
        """Enable confirms, then publish."""
        session.channel.add_on_close_callback(self._on_channel_closed)
        session.confirm(self._on_confirm, self._on_return, lambda: self._open(session))

    def tick(self) -> None:
        """Publish queued messages."""
        session = self._session
        if session is None or not session.open:
            return
        if session.blocked:
            self.trouble = "the broker is low on memory or disk and is blocking publishers"
            return
        while self._waiting and len(self._sent) < (1 if self._suspects else WINDOW):
            sending = self._waiting.popleft()
            self._suspects = max(0, self._suspects - 1)
            if sending.confirm.done():
                continue
            self._sent.add(sending)
            body, properties, _ = sending.message
            properties.app_id = properties.app_id or self._app_id
            session.channel.basic_publish(
                sending.exchange, sending.routing_key, body, properties, mandatory=True
            )

    def end(self) -> None:
        """Queue unconfirmed messages to be resent first."""
        with self._lock:
            self._session = None
        for sending in reversed(self._sent.lose()):
            sending.message = sending.message.republished()
            self._waiting.appendleft(sending)

    def _open(self, session: Session) -> None:
        with self._lock:
            self._session = session
        self.trouble = SILENT
        self.tick()

    def _run(self) -> None:
        """Reconnect for as long as a caller is waiting."""
        hosts_to_try, backoff = HostSelector(), Backoff(cap=LONGEST_WAIT)
        while self._is_needed():
            fault = self._work(hosts_to_try)
            if fault is None:
                continue
            self.trouble = f"{fault.reason}: {fault.text}"
            if hosts_to_try.over:
                sleep(backoff.delay())

    def _is_needed(self) -> bool:
        with self._lock:
            if any(not each.confirm.done() for each in self._waiting):
                return True
            self._waiting.clear()
            self._thread = None
            return False

    def _work(self, hosts_to_try: HostSelector) -> Fault | None:
        """Run one session. Returns a connection fault; refusals go to the waiting callers."""
        try:
            settings = self._settings()
            self._app_id = settings.app_id
            host = hosts_to_try.take(settings.broker.hosts)
            session = Session(settings, host, self, lambda _: self.tick())
            fault = session.run()
        except ConfigError as error:
            self._fail(error)
            return None
        except Exception as error:  # If this thread died, callers would hang.
            return faults.judge(error)
        if session.begun:
            hosts_to_try.renew()
            return None if fault and fault.reason in OF_A_MESSAGE else fault
        if fault and fault.retry is not Retry.ALWAYS:
            self._fail(RefusedError(fault.text))
            return None
        return fault

    def _fail(self, error: Exception) -> None:
        with self._lock:
            for sending in self._waiting:
                sending.settle(error)

    def _on_confirm(self, frame: Any) -> None:
        refused = isinstance(frame.method, Basic.Nack)
        for sending in self._sent.settle(frame.method):
            why = "the broker refused the message: its queue is full or has lost its quorum"
            sending.settle(RefusedError(why) if refused else None)
        self.tick()

    def _on_return(self, _channel: object, method: Any, properties: Any, _body: bytes) -> None:
        """Fail an unroutable message before its confirm arrives."""
        # Messages with the same id and route can't be told apart, so all of them fail.
        returned = (properties.message_id, method.routing_key, method.exchange)
        why = f"there is no queue {method.routing_key!r}"
        if method.exchange:
            why = f"exchange {method.exchange!r} has no queue for the key {method.routing_key!r}"
        for each in self._sent:
            if (each.message.properties.message_id, each.routing_key, each.exchange) == returned:
                each.settle(UnroutableError(why))

    def _on_channel_closed(self, _channel: object, error: Exception) -> None:
        """Fail the message that closed the channel. The broker only names its exchange or size."""
        if not isinstance(error, ChannelClosedByBroker):
            return
        sent = list(self._sent)
        meant = [each for each in sent if each.is_meant(error.reply_text)]
        if len(sent) == 1:
            meant = sent
        for each in meant:
            each.settle(RefusedError(error.reply_text))
        self._suspects = 0 if meant else len(sent)


_publisher = Publisher()
publish = _publisher.publish
publish_many = _publisher.publish_many
publish_async = _publisher.publish_async
