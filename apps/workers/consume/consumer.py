"""The consumer: acknowledges each message after its handler has returned."""

from __future__ import annotations

import logging
from collections import deque
from collections.abc import Callable
from math import inf
from time import monotonic
from typing import Any

from pika.channel import Channel

from workers import logs
from workers.amqp.faults import Fault
from workers.amqp.session import Role, Session
from workers.consume.acks import Acks
from workers.consume.executor import Executor
from workers.consume.prefetch import Pause, PoisonWatch, Prefetch
from workers.consume.result import Delivery
from workers.consume.retry import Send, inspect_queue
from workers.health import ConsumerMetrics
from workers.message import Message
from workers.settings import Settings

LINGER = 0.5
"""Seconds to wait before closing: a quorum queue may miss acks that the channel still buffers."""


class Consumer(Role):
    """Passes deliveries to an executor and settles them. `send` publishes retries."""

    def __init__(
        self, settings: Settings, executor: Executor, metrics: ConsumerMetrics, send: Send
    ) -> None:
        self._prefetch = Prefetch(settings.prefetch, settings.max_buffer_bytes)
        self._subscribed = 0
        """The prefetch of the current subscription."""
        self._pause = Pause(settings.failure_pause)
        self._asked = False
        self._limit = settings.count
        self._idle_exit = settings.idle_exit
        self._busy_at = 0.0
        self._status = metrics.status
        self._metrics = metrics
        self._executor = executor
        self._acks = Acks(settings, metrics, send)
        executor.start(self._wake, self._acks.ack_every)
        self._consumer_tag: str | None = None
        self._surplus: deque[Delivery] = deque()
        """Deliveries beyond the limit, kept in case one before them fails."""
        self._poison = PoisonWatch(settings.prefetch)
        self._draining = False
        metrics.gauge("in_flight", "Messages passed to handlers", lambda: executor.in_flight)
        metrics.gauge("paused", "1 while paused after failures", lambda: bool(self._pause.until))
        metrics.gauge("threads", "Handlers that can run at the same time", lambda: executor.size)

    @property
    def in_flight(self) -> int:
        """How many messages are with handlers, or on their way to the retry queue."""
        return self._executor.in_flight + self._acks.pending

    def begin(self, session: Session) -> None:
        """Subscribe, unless draining or paused."""
        self._acks.begin(session)
        if self._draining:
            session.ready = True
            return
        session.channel.add_on_cancel_callback(self._on_broker_cancel)
        if not self._asked:
            self._asked = True
            inspect_queue(session)
        if self._pause.until:
            session.ready = True
        else:
            self._subscribe(session)

    def tick(self) -> None:
        """Flush acks, enforce timeouts and adjust the prefetch."""
        self._status.wedged = self._executor.enforce_deadlines()
        self._collect()
        self._acks.flush()
        if self._is_idle():
            self.drain()
        self._finish_if_done()
        self._adapt()

    def drain(self) -> None:
        """Cancel the subscription and requeue waiting messages."""
        if self._draining:
            return
        self._draining = True
        self._unsubscribe(self._on_cancelled)

    def end(self) -> None:
        """Drop waiting messages: the broker redelivers them."""
        self._consumer_tag = None
        self._take_back()
        self._acks.end()

    def _is_idle(self) -> bool:
        """Return True after MQ_IDLE_EXIT without work. Time while disconnected doesn't count."""
        now = monotonic()
        if self.in_flight or not self._consumer_tag:
            self._busy_at = now
        idle = now - max(self._busy_at, self._acks.answered_at)
        return self._idle_exit is not None and idle >= self._idle_exit

    def _wake(self) -> None:
        """Schedule `_collect`. Runs in a handler's thread."""
        if session := self._acks.session:
            session.call_threadsafe(self._collect)

    def _subscribe(self, session: Session, held: int = 0) -> None:
        """Subscribe, with the prefetch reduced by the messages already held."""
        self._subscribed = max(1, self._wanted - held)
        session.channel.basic_qos(prefetch_count=self._subscribed)
        self._consumer_tag = session.channel.basic_consume(
            session.queue, self._on_delivery, callback=self._on_consuming
        )

    @property
    def _wanted(self) -> int:
        """The prefetch: one for suspected poison messages, and few while handlers fail."""
        if self._poison.due:
            return 1
        if self._pause.tries:
            return self._prefetch.wanted(threads=0, least=self._pause.tries)
        return self._prefetch.wanted(self._executor.size, self._executor.least)

    def _unsubscribe(self, then: Callable[[Any], None] | None = None) -> None:
        """Stop deliveries and requeue waiting messages."""
        # Cancel first, or the broker redelivers the requeued messages here.
        self._cancel(then)
        if self._acks.session:
            self._acks.hand_back(self._take_back())

    def _cancel(self, then: Callable[[Any], None] | None = None) -> None:
        if (session := self._acks.session) and self._consumer_tag:
            session.channel.basic_cancel(self._consumer_tag, then)
            self._consumer_tag = self._consumer_tag if then else None

    def _take_back(self) -> list[Delivery]:
        taken = [*self._executor.take_back(), *self._surplus]
        self._surplus.clear()
        self._prefetch.let_go(taken)
        return taken

    def _adapt(self) -> None:
        """Resubscribe after a pause, or if the prefetch is far from what handlers need."""
        session = self._acks.session
        if session is None or self._draining or (self._pause.until and not self._pause.ends()):
            return
        held = self._executor.in_flight + len(self._surplus)
        if self._consumer_tag is None:
            # After a pause, wait for the results of the trial messages.
            if self._status.not_ready_reason or (
                held < self._wanted and not (held and self._pause.tries)
            ):
                self._status.not_ready_reason = None
                self._subscribe(session, held)
            return
        slow = held > self._executor.least and self._prefetch.stalled()
        if slow or self._prefetch.crowded(held):
            if held > self._wanted:
                self._unsubscribe()
        elif not self._subscribed / 4 < self._wanted < self._subscribed * 2:
            before = self._consumer_tag
            self._subscribe(session)  # First, or an auto-delete queue would disappear.
            session.channel.basic_cancel(before)

    def _rest(self) -> None:
        """Pause after repeated failures."""
        pause = self._pause
        self._unsubscribe()
        detail = f"handlers have failed {pause.failures} times in a row"
        self._status.not_ready_reason = f"paused for {pause.seconds:g} s: {detail}"
        logs.event("paused", logging.WARNING, seconds=pause.seconds, detail=detail)

    def _on_consuming(self, _frame: object) -> None:
        if (session := self._acks.session) and self._consumer_tag:
            session.ready = True

    def _on_delivery(self, _channel: Channel, method: Any, properties: Any, body: bytes) -> None:
        session = self._acks.session
        if session is None:
            return
        message = Message.delivered(method, properties, body)
        delivery = Delivery(session, method.delivery_tag, message)
        self._acks.expect(method.delivery_tag)
        if self._draining or self._consumer_tag is None:
            self._acks.hand_back([delivery])
            return
        if message.redelivered:
            self._metrics.redelivered.inc()
        self._prefetch.took(len(body))
        self._surplus.append(delivery)
        self._admit()
        if self._poison.due:
            self._poison.look_at(message)
            self._adapt()
        elif self._prefetch.too_large:
            self._adapt()

    def _admit(self) -> None:
        """Pass deliveries to the executor, up to MQ_COUNT."""
        while self._surplus and self._acks.handled + self.in_flight < (self._limit or inf):
            self._executor.put([self._surplus.popleft()])

    def _collect(self) -> None:
        """Settle the messages that handlers have finished."""
        outcomes = self._executor.collect()
        if self._pause.tries and any(each.result.failed for each in outcomes):
            self._cancel()  # Failed messages should wait for the next pause to end.
        self._acks.settle(outcomes)
        self._prefetch.measure(outcomes)
        if self._pause.begins(outcomes, self._executor.in_flight) and not self._draining:
            self._rest()
        elif outcomes:
            self._adapt()
        self._admit()
        if 0 < self._limit <= self._acks.handled:
            self.drain()
        if self._acks.due or not self._executor.in_flight:
            self._acks.flush()
        if self._draining:
            self._finish_if_done()

    def _on_cancelled(self, _frame: object) -> None:
        self._consumer_tag = None
        self._finish_if_done()

    def _on_broker_cancel(self, _frame: object) -> None:
        if session := self._acks.session:
            self._acks.flush()
            session.close(Fault("cancelled", "the broker ended the subscription"))

    def _finish_if_done(self) -> None:
        if not self._draining or self._consumer_tag or self.in_flight:
            return
        if session := self._acks.session:
            self._acks.flush()
            if monotonic() >= self._acks.answered_at + LINGER:
                session.close()
