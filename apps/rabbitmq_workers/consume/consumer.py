"""The consumer. A message's path is `_on_delivery`, `_dispatch`, its runner, then `settle`."""

from __future__ import annotations

from time import monotonic, time
from typing import Any

from rabbitmq_workers.amqp.failures import ConnectionFailure
from rabbitmq_workers.amqp.publisher import Sender
from rabbitmq_workers.amqp.session import Role, Session
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.consume.backlog import Backlog, Throttle
from rabbitmq_workers.consume.failures import FailurePath
from rabbitmq_workers.consume.parking import Turn
from rabbitmq_workers.consume.queue_check import inspect_queue
from rabbitmq_workers.consume.results import Delivery, Outcome
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.consume.subscription import Isolation, Subscription
from rabbitmq_workers.message import Message, Result
from rabbitmq_workers.settings import Settings
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics

CANCELLED = (
    "the broker ended the subscription: the queue is gone, or a message was held for longer than"
    " the queue's consumer timeout"
)


class Consumer(Role):
    """Acknowledges each message after its handler returns. Needs `keep_raw_properties()`."""

    def __init__(
        self, settings: Settings, runner: Runner, metrics: ConsumerMetrics, sender: Sender
    ) -> None:
        limits = runner.limits
        self._settings = settings
        self._runner = runner
        self._metrics = metrics

        self._acks = Acks(limits.prefetch, settings.audit)
        self._failures = FailurePath(settings, self._acks, sender, metrics)
        self._parking = self._failures.parking
        self._throttle = Throttle(settings.throttle_rate, settings.queue)
        self._backlog = Backlog(limits.batch, settings.batch_wait, self._throttle)
        self._subscription = Subscription(self._on_delivery)
        retries = settings.retries if settings.retries >= 0 else None
        self._isolation = Isolation(self._subscription, limits.prefetch, retries)

        self._handled = 0
        self._busy_at = 0.0
        self._draining = False
        self._timer_is_set = False
        self._is_inspected = False

        runner.start(self._wake, max(1, self._acks.ack_every // limits.batch))
        metrics.gauge("in_flight", "Messages passed to handlers", lambda: runner.in_flight)
        metrics.gauge("concurrency", "Handlers that can run at once", lambda: limits.concurrency)
        metrics.gauge("throttled", "1 while failures slow it down", lambda: self._throttle.is_on)

    def _on_delivery(self, _channel: object, method: Any, properties: Any, body: bytes) -> None:
        """Step 1: a message arrives, and joins the backlog."""
        session = self._acks.session
        if session is None:
            return

        message = Message.delivered(method, properties, body)
        turn = self._parking.find_turn(message)
        message.attempt = turn.attempt
        delivery = Delivery(session, method, properties.encoded, body, message.attempt, message)
        self._acks.expect(delivery)
        if message.redelivered:
            self._metrics.redelivered.inc()

        if self._draining or not self._subscription.is_active:
            self._requeue([delivery])
        elif turn.due_at > time():
            self._postpone(delivery, turn)
        elif failure := self._failures.fail_unhandled(delivery, properties.unreadable):
            self._metrics.count(failure.result, 0.0)
        elif not self._settings.single_active_consumer and self._isolation.intercept(delivery):
            self._requeue(self._take_back())
        else:
            self._backlog.add(delivery)
            self._dispatch()

    def _dispatch(self) -> None:
        """Step 2: the runner gets what the throttle, the batch size and MQ_COUNT allow."""
        while self._backlog:
            job = self._backlog.take(self._wanted, allow_partial=self._runner.has_room)
            if not job:
                self._set_timer()
                return
            self._runner.submit(job)

    def settle(self, outcome: Outcome) -> None:
        """Step 3: the handler has ended, so the message is acknowledged, retried or given up."""
        delivery, result, seconds, failure = outcome
        self._metrics.count(result, seconds)
        self._throttle.count(result)
        if result is Result.HANDLED:
            self._acks.audit(delivery.message)

        if delivery.session is not self._acks.session:
            self._metrics.stale.inc()  # Its channel is closed, so the broker redelivers it.
        elif failure is None:
            self._acks.ack(delivery)
            if result is Result.HANDLED:
                self._handled += 1
        elif result is Result.INTERRUPTED:
            self.drain()  # First, or the message would come straight back.
            self._requeue([delivery])
        else:
            self._failures.settle(delivery, failure)
            self._isolation.end(delivery.session)

    @property
    def in_flight(self) -> int:
        """How many messages are with handlers, or wait for the confirm of their copies."""
        return self._runner.in_flight + self._failures.in_flight

    def begin(self, session: Session) -> None:
        """Subscribe, unless draining."""
        self._acks.begin(session)
        self._busy_at = monotonic()
        session.closes_abruptly = self._settings.single_active_consumer  # See `drain`.
        if self._draining:
            session.ready = True
            return

        session.channel.add_on_cancel_callback(self._on_broker_cancel)
        if not self._is_inspected:
            self._is_inspected = True
            inspect_queue(session)
        self._subscription.start(session, self._runner.limits.prefetch)

    def tick(self) -> None:
        """Enforce timeouts, flush acks, and go on once everything is settled."""
        self._runner.tick()
        if self._runner.is_retiring:
            self.drain()
            self._requeue(self._runner.take_back())  # A stuck handler may strand others later.

        self._failures.tick()
        self._collect()
        self._acks.flush()

        if self._is_idle():
            self.drain()

        if self._draining:
            self._requeue(self._parking.release())

        session = self._acks.session
        if session:
            self._make_room(session)
        if session and self._is_settled:
            self._continue(session)

    def drain(self) -> None:
        """Take no more messages, and give back those that no handler has started."""
        if self._draining:
            return
        self._draining = True

        waiting = self._take_back()
        if self._isolation.suspect:
            waiting.append(self._isolation.suspect)

        # A cancel activates the next single consumer, which would overtake what is held here.
        session = self._acks.session
        if session and not self._settings.single_active_consumer:
            self._subscription.cancel(session)
        self._requeue(waiting)

    def end(self) -> None:
        """Drop waiting messages: the broker redelivers them."""
        self._take_back()
        self._acks.end()
        self._failures.end()
        self._subscription.forget()
        self._isolation.suspect = None
        self._timer_is_set = False

    @property
    def _wanted(self) -> int:
        """How many more messages handlers may get."""
        if not self._settings.count:
            return self._runner.limits.batch
        return max(0, self._settings.count - self._handled - self._runner.in_flight)

    @property
    def _is_settled(self) -> bool:
        """True if no message is on its way here, to a handler or back to the queue."""
        is_busy = self.in_flight or self._backlog or self._subscription.is_cancelling
        return not is_busy and self._acks.have_arrived

    def _continue(self, session: Session) -> None:
        """Finish a drain, or take the next step of an isolation."""
        if self._draining:
            session.close()
            return
        if self._subscription.is_active:
            return

        if suspect := self._isolation.advance(session):
            self._backlog.add(suspect)
            self._dispatch()

    def _postpone(self, delivery: Delivery, turn: Turn) -> None:
        """Make an early message wait again. A retry on a single-active queue keeps its place."""
        if self._settings.single_active_consumer and turn.attempt > 1:
            self._parking.hold(delivery, turn)
        else:
            self._parking.park(delivery, turn)

    def _make_room(self, session: Session) -> None:
        """Subscribe anew if stalled copies fill the prefetch: only consuming ends an alarm."""
        if self._settings.single_active_consumer or not self._subscription.is_active:
            return

        is_starved = self._runner.has_room and not self._backlog
        if is_starved and self._parking.claim_room():
            self._subscription.start(session, self._subscription.prefetch)

    def _is_idle(self) -> bool:
        """Return True after MQ_IDLE_EXIT without work. Time while disconnected doesn't count."""
        if self._settings.idle_exit is None:
            return False

        now = monotonic()
        has_work = self.in_flight or self._backlog or self._parking.held
        if has_work or not self._subscription.is_active:
            self._busy_at = now

        idle_seconds = now - max(self._busy_at, self._acks.answered_at)
        return idle_seconds >= self._settings.idle_exit

    def _wake(self) -> None:
        """Schedule `_collect`. Runs in a handler's thread."""
        if session := self._acks.session:
            session.call_threadsafe(self._collect)

    def _collect(self) -> None:
        for outcome in self._runner.collect():
            self.settle(outcome)
        if 0 < self._settings.count <= self._handled:
            self.drain()

        self._dispatch()
        if self._acks.is_due or not self._runner.in_flight:
            self._acks.flush()

    def _set_timer(self) -> None:
        """Dispatch again when the throttle or a partial batch is due."""
        session = self._acks.session
        if session is None or self._timer_is_set:
            return

        seconds = self._backlog.due_in
        if seconds is not None:
            self._timer_is_set = True
            session.call_later(seconds, self._on_timer)

    def _on_timer(self) -> None:
        self._timer_is_set = False
        self._dispatch()

    def _take_back(self) -> list[Delivery]:
        return [*self._runner.take_back(), *self._backlog.clear()]

    def _requeue(self, deliveries: list[Delivery]) -> None:
        """Requeue messages. Without a cancel they would return here, so the close does it."""
        if not self._subscription.is_active:
            self._acks.requeue(deliveries)

    def _on_broker_cancel(self, _frame: object) -> None:
        if session := self._acks.session:
            self._take_back()
            self._collect()
            self._acks.flush()
            self._failures.note_taken_back(self._runner.deliveries)
            session.close(ConnectionFailure("cancelled", CANCELLED))
