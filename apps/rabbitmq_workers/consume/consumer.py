"""The consumer. A message's path is `_on_delivery`, `_dispatch`, its runner, then `settle`."""

from __future__ import annotations

from time import monotonic, time
from typing import Any

from rabbitmq_workers.amqp.failures import TIMED_OUT, ConnectionFailure
from rabbitmq_workers.amqp.publisher import Sender
from rabbitmq_workers.amqp.session import Role, Session
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.consume.backlog import Backlog, Throttle
from rabbitmq_workers.consume.batches import Split, is_final
from rabbitmq_workers.consume.failures import FailurePath
from rabbitmq_workers.consume.isolation import Isolation, is_suspect, log_suspect
from rabbitmq_workers.consume.parking import Turn
from rabbitmq_workers.consume.prefetch import Prefetch
from rabbitmq_workers.consume.queue_check import inspect_queue
from rabbitmq_workers.consume.quota import Quota
from rabbitmq_workers.consume.results import Delivery, Outcome
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.consume.subscription import Subscription
from rabbitmq_workers.message import Message, Result
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics

CANCELLED = (
    "the broker ended the subscription: the queue is gone, or a message was held for longer than"
    " the queue's consumer timeout"
)


class Consumer(Role):
    """Acknowledges each message after its handler returns. Needs `keep_raw_properties()`."""

    def __init__(
        self,
        settings: ConsumerSettings,
        runner: Runner,
        metrics: ConsumerMetrics,
        sender: Sender,
        quota: Quota | None = None,
    ) -> None:
        self.queue = runner.spec.queue
        self._options = options = runner.spec.options
        self._settings = settings
        self._runner = runner
        self._metrics = metrics
        self._quota = quota or Quota(settings)

        self._acks = Acks(options["prefetch"], settings.audit)
        self._failures = FailurePath(
            settings, runner.spec, runner.dispatcher, self._acks, sender, metrics
        )
        self.parking = self._failures.parking
        self._throttle = Throttle(options["throttle_rate"], self.queue)
        self._backlog = Backlog(options["batch"], options["batch_wait"], self._throttle)
        self._subscription = Subscription(self._on_delivery, on_started=self._dispatch)
        self._prefetch = Prefetch(
            self._subscription, self._acks, options["prefetch"], settings.prefetch_bytes
        )
        self._isolation = Isolation()
        self._splits: dict[int, Split] = {}
        """The failed batches, by the tag of the message that runs alone now."""

        self._handled = 0
        self._draining = False
        self._timer_is_set = False
        self._is_inspected = False

        metrics.add_handlers(runner.dispatcher.reporters)
        runner.start(self._wake, max(1, self._acks.ack_every // options["batch"]))
        metrics.gauge("in_flight", "Messages passed to handlers", lambda: runner.in_flight)
        metrics.gauge(
            "concurrency", "Handlers that can run at once", lambda: options["concurrency"]
        )
        metrics.gauge("throttled", "1 while failures slow it down", lambda: self._throttle.is_on)

    def _on_delivery(self, _channel: object, method: Any, properties: Any, body: bytes) -> None:
        """Step 1: a message arrives, and joins the backlog."""
        session = self._acks.session
        if session is None:
            return

        message = Message.delivered(method, properties, body)
        turn = self.parking.find_turn(message)
        message.attempt = turn.attempt
        delivery = Delivery(session, method, properties.encoded, body, message.attempt, message)
        self._acks.expect(delivery)
        self._prefetch.measure(body)
        if message.redelivered:
            self._metrics.redelivered.inc()

        is_wanted = self._subscription.is_active or self._isolation.keeps_late_deliveries(session)
        if self._draining or not is_wanted:
            self._requeue([delivery])
        elif turn.due_at > time():
            self._postpone(delivery, turn)
        elif failure := self._failures.fail_unhandled(delivery, properties.unreadable):
            self._metrics.count(failure.handler, failure.result, 0.0)
        elif is_suspect(delivery):
            self._isolate(delivery)
        else:
            self._accept(delivery)

    def _accept(self, delivery: Delivery) -> None:
        if not self._options["single_active_consumer"]:
            self._prefetch.adjust(delivery.session)

        # Even a handler that hangs, so that its batch can't be split, then fails no other for good.
        if delivery.attempt > 1:
            policy = self._failures.policy(self._runner.dispatcher.find_name(delivery.message))
            delivery = delivery._replace(runs_alone=policy.is_last(delivery.attempt))

        if self._needs_backlog:
            self._backlog.add(delivery)
            self._dispatch()
        else:
            self._runner.submit([delivery])

    @property
    def _needs_backlog(self) -> bool:
        """False if nothing can make a message wait. That is usual, and the backlog costs time."""
        if self._options["batch"] > 1 or self._settings.count or self._splits:
            return True
        return self._throttle.is_on or self._subscription.is_replacing or bool(self._backlog)

    def _isolate(self, suspect: Delivery) -> None:
        """Run a suspect if nothing else can run. Otherwise stop the deliveries, and let it wait."""
        if self._subscription.prefetch == 1 and not (self._runner.in_flight or self._backlog):
            self._run_alone(suspect)
        elif self._options["single_active_consumer"]:
            self._accept(suspect)  # A cancel would hand the queue over.
        else:
            self._subscription.cancel(suspect.session)
            self._isolation.add(suspect)

    def _run_alone(self, suspect: Delivery) -> None:
        log_suspect(suspect, self._runner.dispatcher.find_name(suspect.message))
        self._backlog.add(suspect._replace(runs_alone=True))
        self._dispatch()

    def _dispatch(self) -> None:
        """Step 2: the runner gets what the throttle, the batch size and MQ_COUNT allow."""
        if self._subscription.is_replacing:
            return  # An ack would make the broker deliver to the subscription that is ending.
        if self._splits and self._options["single_active_consumer"]:
            return  # Later messages would overtake the rest of the failed batch.

        while self._backlog:
            limit = self._claim(self._options["batch"])
            job = self._backlog.take(limit, allow_partial=self._runner.has_room)
            if not job:
                self._set_timer()
                return
            self._runner.submit(job)

    def settle(self, outcome: Outcome) -> None:
        """Step 3: the handler has ended, so the message is acknowledged, retried or given up."""
        delivery, result, seconds, failure, handler = outcome
        self._metrics.count(handler, result, seconds)
        self._throttle.count(result)
        if result is Result.HANDLED:
            self._acks.audit(delivery.message)

        if delivery.session is not self._acks.session:
            self._metrics.stale.inc()  # Its channel is closed, so the broker redelivers it.
        elif failure is None or result is Result.SKIPPED:
            self._acks.ack(delivery)
            if result is Result.HANDLED:
                self._handled += 1
        elif result is Result.INTERRUPTED:
            self.drain()  # First, or the message would come straight back.
            self._requeue([delivery])
        else:
            self._failures.settle(delivery, failure)

    @property
    def in_flight(self) -> int:
        """How many messages are with handlers, or wait for the confirm of their copies."""
        return self._runner.in_flight + self._failures.in_flight

    def begin(self, session: Session) -> None:
        """Subscribe, unless draining."""
        self._acks.begin(session)
        session.closes_abruptly = self._options["single_active_consumer"]  # See `drain`.
        if self._draining:
            session.ready = True
            return

        session.channel.add_on_cancel_callback(self._on_broker_cancel)
        session.channel.add_on_close_callback(self._on_channel_closed)
        if not self._is_inspected:
            self._is_inspected = True
            inspect_queue(session)

        if self._options["single_active_consumer"]:  # A new subscription would hand the queue over.
            self._subscription.start(session, self._options["prefetch"])
        else:
            self._prefetch.start(session)

    def tick(self) -> None:
        """Enforce timeouts, flush acks, and go on once everything is settled."""
        self._runner.tick()
        if self._runner.is_retiring:
            self.drain()
            self._requeue(self._runner.take_back())  # A stuck handler may strand others later.

        self._failures.tick()
        self._collect()
        self._acks.flush()

        self._note_activity()

        if self._draining:
            self._requeue(self.parking.release())

        if session := self._acks.session:
            self._make_room(session)
            self._continue(session)

    def drain(self) -> None:
        """Take no more messages, and give back those that no handler has started."""
        if self._draining:
            return
        self._draining = True

        waiting = self._take_back()

        # A cancel activates the next single consumer, which would overtake what is held here.
        session = self._acks.session
        if session and not self._options["single_active_consumer"]:
            self._subscription.cancel(session)
        self._requeue(waiting)

    def end(self) -> None:
        """Drop waiting messages: the broker redelivers them."""
        self._take_back()
        self._acks.end()
        self._failures.end()
        self._subscription.forget()
        self._timer_is_set = False

    def _claim(self, wanted: int) -> int:
        """Return how many of `wanted` more messages handlers may get."""
        running = self._runner.in_flight
        for split in self._splits.values():
            running += len(split.waiting)
        return self._quota.claim(self.queue, self._handled, running, wanted)

    @property
    def _is_settled(self) -> bool:
        """True if no message is on its way here, to a handler or back to the queue."""
        is_busy = self.in_flight or self._backlog or self._subscription.is_cancelling
        return not is_busy and self._acks.have_arrived

    def _continue(self, session: Session) -> None:
        """Finish a drain, run the next suspect, or let deliveries start again."""
        if self._draining:
            if self._is_settled:
                session.close()
            return

        if self._isolation.is_on and self._is_settled and (suspect := self._isolation.take()):
            self._run_alone(suspect)

        is_stopped = not (self._subscription.is_active or self._subscription.is_cancelling)
        if is_stopped and not self._isolation.is_on and self._prefetch.has_room:
            self._prefetch.start(session)

    def _postpone(self, delivery: Delivery, turn: Turn) -> None:
        """Make an early message wait again. A retry on a single-active queue keeps its place."""
        if self._options["single_active_consumer"] and turn.attempt > 1:
            self.parking.hold(delivery, turn)
        else:
            self.parking.park(delivery, turn)

    def _make_room(self, session: Session) -> None:
        """Subscribe again if stalled copies fill the prefetch: only consuming ends an alarm."""
        if self._options["single_active_consumer"] or not self._subscription.is_active:
            return

        is_starved = self._runner.has_room and not self._backlog
        if is_starved and self.parking.claim_room():
            self._subscription.start(session, self._subscription.prefetch)
        elif self.parking.held and not self._runner.in_flight:
            self._prefetch.adjust(session)  # A message that waits here may fill a prefetch of one.

    def _note_activity(self) -> None:
        """Keep MQ_IDLE_EXIT from ending the process. Time while disconnected doesn't count."""
        has_work = self.in_flight or self._backlog or self.parking.held
        is_idle = self._subscription.is_active and not has_work
        self._quota.note_activity(self._acks.answered_at if is_idle else monotonic())

    def _wake(self) -> None:
        """Schedule `_collect`. Runs in a handler's thread."""
        if session := self._acks.session:
            session.call_threadsafe(self._collect)

    def _collect(self) -> None:
        failed_batch = []
        for outcome in self._runner.collect():
            if outcome.failure and outcome.failure.is_shared and self._is_current(outcome):
                failed_batch.append(outcome)
                continue

            self.settle(outcome)
            if self._splits and self._is_current(outcome):
                self._continue_split(outcome)

        if failed_batch:
            self._split(failed_batch)

        self._dispatch()
        self._claim(0)
        if self._quota.is_used_up:
            self.drain()

        if self._acks.is_due or not self._runner.in_flight:
            self._acks.flush()

    def _is_current(self, outcome: Outcome) -> bool:
        """Return True if the message's channel is still open."""
        return outcome.delivery.session is self._acks.session

    def _split(self, batch: list[Outcome]) -> None:
        """Look for the bad messages of a failed batch, unless no handler may start any more."""
        policy = self._failures.policy(batch[0].handler)
        if not self._draining:
            self._advance(Split(batch, policy, self._options["single_active_consumer"]))
            return

        for outcome in batch:
            if outcome.result is not Result.TIMEOUT:
                self._requeue([outcome.delivery])
            elif is_final(outcome, policy):
                self._acks.reject(outcome.delivery, requeue=True)  # Counts, and so isolates it.
            else:
                self.settle(outcome)

    def _continue_split(self, outcome: Outcome) -> None:
        if split := self._splits.pop(outcome.delivery.tag, None):
            split.count(outcome.result)
            self._advance(split)

    def _advance(self, split: Split) -> None:
        for outcome in split.give_up():
            self.settle(outcome)

        if split.waiting:
            delivery = split.take()
            self._splits[delivery.tag] = split
            self._runner.submit([delivery])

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
        """Remove and return the messages that wait for a handler."""
        waiting = self._runner.take_back()
        for split in self._splits.values():
            waiting += [outcome.delivery for outcome in split.waiting]
        self._splits.clear()
        return [*waiting, *self._backlog.clear(), *self._isolation.clear()]

    def _requeue(self, deliveries: list[Delivery]) -> None:
        """Requeue messages. Without a cancel they would return here, so the close does it."""
        if not self._subscription.is_active:
            self._acks.requeue(deliveries)

    def _on_channel_closed(self, _channel: object, error: Exception) -> None:
        """Notice the consumer timeout of a replaced subscription, which the broker can't cancel."""
        if TIMED_OUT in str(error):
            self._take_back()
            self._failures.note_taken_back(self._runner.deliveries)

    def _on_broker_cancel(self, _frame: object) -> None:
        if session := self._acks.session:
            self._take_back()
            self._collect()
            self._acks.flush()
            self._failures.note_taken_back(self._runner.deliveries)
            session.close(ConnectionFailure("cancelled", CANCELLED))
