"""Delays messages until their next attempt: in a delay queue, or else in the worker."""

import logging
from collections import OrderedDict
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from time import monotonic, time
from typing import NamedTuple

from rabbitmq_workers import delays, headers
from rabbitmq_workers.amqp.confirm import Confirm
from rabbitmq_workers.amqp.encoding import FRAME_RESERVE
from rabbitmq_workers.amqp.properties import VerbatimProperties, copy_for_new_attempt
from rabbitmq_workers.amqp.publisher import Publication, Sender
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.consume.delivery import Delivery, count_failed_deliveries, identity
from rabbitmq_workers.consume.failures import expiry
from rabbitmq_workers.errors import BadMessageError
from rabbitmq_workers.message import LONGEST_SHORT_STRING, Message, Outgoing
from rabbitmq_workers.telemetry import logs

DEFAULT_EXCHANGE = ""
MAX_REMEMBERED = 10_000
"""How many attempts the worker remembers for failed messages that have no confirmed copy."""
MAX_EXPORTED = 100
"""How many remembered attempts survive a restart. They must fit into an environment variable."""
COPY_AGAIN_SECONDS = 30.0
"""How often to try again to move a message that waits in the worker to a delay queue."""
MAX_STALLED = 10_000
MAX_STALLED_BYTES = 32 * 1024 * 1024
"""Limits on the messages that a worker holds beyond its prefetch, because it can't copy them."""

SPARE_ROOM = FRAME_RESERVE - 128
"""The bytes of a frame's reserve that a dead letter may use. Only a retry gets an x-death."""
CONFIRM_WITHIN = 5.0
"""Seconds after which a copy counts as stalled."""

OnCopied = Callable[[Exception | None], None]
"""Called with None once a copy is confirmed, or else with the reason why it wasn't."""


class ScheduledAttempt(NamedTuple):
    """A message's next attempt: its number, counted from 1, and when it is due."""

    number: int
    due_at: float
    """Seconds since 1970; 0 for at once."""
    expires_at: float = 0.0
    """See `Delivery.expires_at`."""


FIRST_ATTEMPT = ScheduledAttempt(number=1, due_at=0.0)


class Waiting(NamedTuple):
    """A message that waits in the worker until it is due."""

    delivery: Delivery
    lacks_copy: bool
    """True if it waits here only because no delay queue took it."""


class RetryScheduler:
    """Copies a message into a delay queue, and acknowledges the original after the confirm.

    The copy's headers hold the attempt's number and due time. The copy comes back at the tail of
    the queue, so it holds up no other message. With `is_single_active`, a retry waits in the worker
    instead, and so keeps its place.

    With `runs_may_overlap`, periodic runs also wait here for their handler. Such a run's copy
    carries its delivery count, or a run that crashes its worker could repeat forever.
    """

    def __init__(
        self, queue: str, acks: Acks, sender: Sender, is_single_active: bool, runs_may_overlap: bool
    ) -> None:
        self.keep_in_place: Callable[[Delivery, ScheduledAttempt], None] = partial(
            self._wait, may_copy=False
        )
        """How a retry waits if `is_single_active`. `OrderedBatchConsumer` replaces it."""
        self.keeps_routing_keys = False
        """True if no copy may replace a routing key, so such messages wait in the worker."""
        self.advice = ""
        """How the user gets delay queues, for the warning that they are missing."""
        self._runs_may_overlap = runs_may_overlap
        self._is_single_active = is_single_active
        self._queue = queue
        self._acks = acks
        self._sender = sender
        self.copies = Copies(sender, acks)
        """Retries, and the dead letters of `FailurePath`."""
        self._waiting: dict[int, Waiting] = {}
        """The messages that wait in the worker, by tag."""
        self._attempts: OrderedDict[str, ScheduledAttempt] = OrderedDict()
        self._holds_more = False
        self._has_warned = False

    @property
    def in_flight(self) -> int:
        """How many copies await their confirm, not counting stalled ones."""
        return len(self.copies.pending)

    @property
    def held(self) -> int:
        """How many messages wait in the worker, for their due time or for a stalled copy."""
        return len(self._waiting) + len(self.copies.stalled)

    @property
    def lacks_copies(self) -> bool:
        """True if a message waits in the worker because the broker hasn't accepted its copy."""
        return bool(self.copies.stalled) or any(each.lacks_copy for each in self._waiting.values())

    @property
    def is_full(self) -> bool:
        """True if the worker may hold no more messages beyond its prefetch."""
        held: list[Copy | Waiting] = [*self.copies.stalled.values(), *self._waiting.values()]
        size = sum(len(each.delivery.body) for each in held)
        return len(held) >= MAX_STALLED or size >= MAX_STALLED_BYTES

    def find_attempt(
        self, message: Message, count_earlier: Callable[[Message], int]
    ) -> ScheduledAttempt:
        """Return which attempt a delivery is, and when it is due.

        The broker's delivery count plays no part: restarts and lost connections raise it too.
        """
        if not (message.properties.headers or message.redelivered or message.properties.expiration):
            return FIRST_ATTEMPT

        retries = headers.read_count(message.headers, headers.RETRIES)
        number = max(retries, count_earlier(message)) + 1
        due_at = delays.read_due_time(message.headers)
        attempt = ScheduledAttempt(number, due_at, expiry.find(message, self._queue))
        if message.redelivered and self._attempts:
            return max(attempt, self._attempts.get(identity(message), attempt))
        return attempt

    def export_attempts(self) -> dict[str, tuple[int, float, float]]:
        """Return the newest remembered attempts, so that they survive a restart."""
        return dict(list(self._attempts.items())[-MAX_EXPORTED:])

    def import_attempts(self, attempts: Mapping[str, tuple[int, float, float]]) -> None:
        """Restore the attempts that `export_attempts` returned before a restart."""
        for key, attempt in attempts.items():
            self._attempts[key] = ScheduledAttempt(*attempt)

    def retry(self, delivery: Delivery, attempt: ScheduledAttempt) -> None:
        """Make a failed message wait for its next attempt."""
        self._remember(delivery, attempt)
        self.postpone(delivery, attempt)

    def postpone(self, delivery: Delivery, attempt: ScheduledAttempt) -> None:
        """Make a message wait until its attempt is due.

        With `is_single_active`, it waits in the worker only if this worker scheduled the attempt.
        Any publisher can set the due-time header, and must not be able to block the queue with it.
        """
        if (
            self._is_single_active
            and self._attempts.get(identity(delivery.as_received())) == attempt
        ):
            self.keep_in_place(delivery, attempt)
        elif self._must_keep_key(delivery):
            self._holds_more = True
            self._wait(delivery, attempt, may_copy=False)
        else:
            self._copy_to_delay_queue(delivery, attempt)

    def send_to_tail(self, delivery: Delivery) -> None:
        """Move an unfinished message to the tail of the queue, by publishing a copy.

        This uses up no retry, and doesn't raise the broker's delivery count.
        """
        if self._must_keep_key(delivery):
            self._acks.requeue([delivery])
            return

        def on_copied(error: Exception | None) -> None:
            if error is None:
                self._acks.ack(delivery)
            else:
                self._acks.requeue([delivery])

        copy = copy_for_attempt(delivery, ScheduledAttempt(delivery.attempt, 0.0), self._queue)
        copy.set_header(headers.REPUBLISHED, True)
        self.copies.publish(delivery, copy, (DEFAULT_EXCHANGE, self._queue), on_copied)

    def find_stalled(self) -> bool:
        """Return True if more copies have stalled. Sending them again could duplicate them."""
        was_stalled = bool(self.copies.stalled)
        if not self.copies.find_stalled():
            return False

        self._holds_more = True
        if not was_stalled:
            detail = (
                "Failed and delayed messages wait in this worker until the broker confirms their"
                f" copies. {self._sender.stall_reason}"
            )
            logs.event("delays_stalled", logging.WARNING, queue=self._queue, detail=detail)
        return True

    def needs_resubscribe(self) -> bool:
        """Return True if more messages have got stuck here since the last call, up to the limits.

        Waiting messages and the originals of stalled copies use up the prefetch, so the consumer
        needs a new subscription to get more messages.
        """
        if not self._holds_more or self.is_full:
            return False

        self._holds_more = False
        return self.held > 0

    def release(self) -> list[Delivery]:
        """Remove and return the messages that wait in the worker."""
        stalled = [copy.delivery for copy in self.copies.cancel(self.copies.stalled)]
        waiting = [each.delivery for each in self._waiting.values()]
        self._waiting.clear()
        return waiting + stalled

    def end(self) -> None:
        """Forget the unsettled messages, which the broker redelivers. Remember their attempts."""
        self.copies.end()
        self._waiting.clear()

    def _must_keep_key(self, delivery: Delivery) -> bool:
        return self.keeps_routing_keys and delivery.method.routing_key != self._queue

    def _copy_to_delay_queue(
        self, delivery: Delivery, attempt: ScheduledAttempt, has_waited: bool = False
    ) -> None:
        """Publish a copy to the delay queue that fits, or to the queue itself if it is due."""
        hop = delays.next_hop(self._queue, attempt.due_at - time())

        copy = copy_for_attempt(delivery, attempt, self._queue)
        if hop.expiration:
            copy.set_expiration(hop.expiration)

        is_waiting_run = self._runs_may_overlap and attempt.number == delivery.attempt
        if is_waiting_run and (count := count_failed_deliveries(delivery.message)):
            copy.set_header(headers.CARRIED_DELIVERY_COUNT, count)

        then = partial(self._on_copied, delivery, attempt, has_waited)
        self.copies.publish(delivery, copy, (DEFAULT_EXCHANGE, hop.queue), then)

    def _on_copied(
        self,
        delivery: Delivery,
        attempt: ScheduledAttempt,
        has_waited: bool,
        error: Exception | None,
    ) -> None:
        if error is None:
            self._attempts.pop(identity(delivery.as_received()), None)
            self._acks.ack(delivery)
            return

        if not self._has_warned:
            self._has_warned = True
            detail = (
                "Failed messages wait in this worker, where they may hold up other messages."
                f" {error} The worker needs delay queues, and write permission on amq.default."
                f" {self.advice}"
            )
            logs.event("no_delay_queues", logging.WARNING, queue=self._queue, detail=detail)

        if not has_waited:
            self._holds_more = True
        self._wait(delivery, attempt, may_copy=True)

    def _wait(self, delivery: Delivery, attempt: ScheduledAttempt, may_copy: bool) -> None:
        """Hold a message in the worker, and requeue it once it is due.

        With `may_copy`, periodically try to move it to a delay queue instead.
        """
        seconds = attempt.due_at - time()
        if seconds <= 0:
            self._acks.requeue([delivery])
            return

        def on_timer() -> None:
            if self._waiting.pop(delivery.tag, None) is None:
                return

            # Before RabbitMQ 4.3, each requeue counts as a failed delivery. So copy a periodic run
            # even when it is due, which sends it to the tail. Don't copy other messages, because a
            # full queue may drop its oldest message to make room.
            if may_copy and (self._runs_may_overlap or time() < attempt.due_at):
                self._copy_to_delay_queue(delivery, attempt, has_waited=True)
            else:
                self._wait(delivery, attempt, may_copy)

        self._waiting[delivery.tag] = Waiting(delivery, lacks_copy=may_copy)
        self._acks.last_session.call_later(min(seconds, COPY_AGAIN_SECONDS), on_timer)

    def _remember(self, delivery: Delivery, attempt: ScheduledAttempt) -> None:
        key = identity(delivery.as_received())
        self._attempts[key] = attempt
        self._attempts.move_to_end(key)
        if len(self._attempts) > MAX_REMEMBERED:
            self._attempts.popitem(last=False)


def copy_for_attempt(
    delivery: Delivery, attempt: ScheduledAttempt, queue: str
) -> VerbatimProperties:
    """Return the properties of a copy that says which attempt it is, and when it is due."""
    copy = copy_for_new_attempt(delivery.method, delivery.properties)
    copy.drop_headers(headers.DUE_AT)
    if attempt.due_at:
        copy.set_header(headers.DUE_AT, delays.encode_due_time(attempt.due_at))
    if delivery.expires_at:
        copy.set_header(headers.EXPIRES_AT, expiry.encode(queue, delivery.expires_at))
    if attempt.number > 1:
        copy.set_header(headers.RETRIES, attempt.number - 1)
        copy.set_header(headers.REPUBLISHED, True)
    return copy


class Copy(NamedTuple):
    """A copy that waits for its confirm."""

    delivery: Delivery
    deadline: float
    then: OnCopied
    reject: Callable[[Exception], None] | None
    """For a dead letter: leaves the message to the broker instead."""


class Copies:
    """Publishes copies of deliveries, and tracks their confirms. Use it only on the I/O thread."""

    def __init__(self, sender: Sender, acks: Acks) -> None:
        self.pending: dict[Confirm, Copy] = {}
        self.stalled: dict[Confirm, Copy] = {}
        """Copies whose confirm is late, or blocked by an alarm. They may still be confirmed."""
        self._sender = sender
        self._acks = acks

    def publish(
        self,
        delivery: Delivery,
        copy: VerbatimProperties,
        route: tuple[str, str],
        then: OnCopied,
        reject: Callable[[Exception], None] | None = None,
    ) -> None:
        """Publish a delivery's body with these properties, as mandatory."""
        exchange, key = route
        session = self._acks.last_session
        if room_in_frame(session.frame_max, copy) < (-SPARE_ROOM if reject else 0):
            then(BadMessageError("The message's headers are too large to be copied."))
            return
        if len(key.encode()) > LONGEST_SHORT_STRING:
            then(BadMessageError(f"The name {key!r} is too long for a queue."))
            return

        publication = Publication(Outgoing(delivery.body, copy), key, exchange)
        self._sender.send([publication])

        confirm = publication.confirm
        self.pending[confirm] = Copy(delivery, monotonic() + CONFIRM_WITHIN, then, reject)

        answered = partial(self._on_answered, confirm)
        confirm.when_answered(partial(session.call_threadsafe, answered))

    def find_stalled(self) -> bool:
        """Move late and blocked copies to `stalled`. Returns True if there were any."""
        now = monotonic()
        late = [
            confirm
            for confirm, copy in self.pending.items()
            if self._sender.blocked or now >= copy.deadline
        ]
        for confirm in late:
            self.stalled[confirm] = self.pending.pop(confirm)
        return bool(late)

    def cancel(self, stalled: Iterable[Confirm]) -> list[Copy]:
        """Stop waiting for stalled copies, and return them. They may arrive all the same."""
        cancelled = [confirm for confirm in stalled if confirm.cancel()]
        return [self.stalled.pop(confirm) for confirm in cancelled]

    def end(self) -> None:
        """Cancel everything: the broker redelivers the originals."""
        for confirm in (*self.pending, *self.stalled):
            confirm.cancel()
        self.pending.clear()
        self.stalled.clear()

    def _on_answered(self, confirm: Confirm) -> None:
        copy = self.pending.pop(confirm, None) or self.stalled.pop(confirm, None)
        if copy is None:
            return

        copy.then(confirm.error)
        self._acks.flush()


def room_in_frame(frame_max: int, copy: VerbatimProperties) -> int:
    """Return how many more bytes of headers fit into the frame."""
    return frame_max - FRAME_RESERVE - copy.size
