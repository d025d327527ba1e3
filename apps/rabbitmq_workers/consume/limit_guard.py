"""Keeps a queue without a dead-letter route from dropping messages at its delivery limit."""

import logging
from collections.abc import Callable
from functools import partial
from time import monotonic

from pika import BasicProperties

from rabbitmq_workers import delays, headers
from rabbitmq_workers.amqp.confirm import Confirm
from rabbitmq_workers.amqp.properties import VerbatimProperties
from rabbitmq_workers.amqp.publisher import Publication, Sender
from rabbitmq_workers.amqp.session import TICK
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.consume.delivery import Delivery
from rabbitmq_workers.consume.inspection import Inspection
from rabbitmq_workers.consume.retry_scheduler import (
    DEFAULT_EXCHANGE,
    Copies,
    ScheduledAttempt,
    copy_for_attempt,
)
from rabbitmq_workers.message import Outgoing
from rabbitmq_workers.telemetry import logs

RISKY_COUNT = 2
"""The failed deliveries from which a message that can't be copied pauses the worker.

One is too few: a broker that runs out of memory restarts, and only consumers can end its alarm.
"""
PAUSED = (
    "The worker takes no messages until the broker accepts publishing again. Some messages have"
    " been redelivered repeatedly, and the broker could drop them at the queue's delivery limit."
    " End the broker's memory or disk alarm."
)


class LimitGuard:
    """Renews each message whose delivery has failed: a copy replaces it, at the queue's tail.

    The broker's count of the copy is 0, so this works for any limit, even a policy's, which a
    worker can't see. A header carries the count instead. An alarm allows no copy, so the worker
    then pauses before the count gets high. An ordered queue allows none either.
    """

    def __init__(
        self, queue: str, inspection: Inspection, acks: Acks, copies: Copies, sender: Sender
    ) -> None:
        self.is_renewing = False
        """True while no handler may start: a crash would count against the originals again."""
        self.on_renewed: Callable[[Delivery], None] = lambda _delivery: None
        self._queue = queue
        self._inspection = inspection
        self._acks = acks
        self._copies = copies
        self._sender = sender

        self._counts: dict[int, int] = {}
        """The broker's count of each redelivered message that isn't renewed, by tag."""
        self._renewing: dict[int, Callable[[], None]] = {}
        """What to do with each message if its copy stalls, by tag."""
        self._renewed_at = 0.0
        self._probe: Confirm | None = None
        self._has_reported = False

    @property
    def is_paused(self) -> bool:
        """True if the worker may not subscribe."""
        return self._probe is not None and not self._probe.is_done

    @property
    def holds_risky_message(self) -> bool:
        """True if a message with a high count waits in the worker for a stalled copy."""
        stalled = self._copies.stalled.values() if self._counts else ()
        return any(self._is_risky(copy.delivery.tag) for copy in stalled)

    def begin(self) -> None:
        """Before a new session, pause if the loss of the last one has made a count high."""
        if any(self._is_risky(tag, more_failures=1) for tag in self._acks.open_tags):
            self.pause()
        self._counts.clear()
        self._renewing.clear()

    def pause(self) -> None:
        """Pause until the broker confirms a message to no queue. Only a publisher sees an alarm."""
        if not self.is_paused:
            probe = Publication(Outgoing(b"probe", BasicProperties()), "", mandatory=False)
            self._probe, self._has_reported = probe.confirm, False
            self._sender.send([probe])

    def renew(
        self, delivery: Delivery, attempt: ScheduledAttempt, otherwise: Callable[[], None]
    ) -> None:
        """Renew a redelivered message, or call `otherwise` if that isn't needed or possible."""
        received = delivery.message.headers
        count = headers.read_count(received, headers.DELIVERY_COUNT)
        if count and self._inspection.may_drop:
            self._counts[delivery.tag] = count

        renew_from = self._inspection.renew_from
        if self._counts.get(delivery.tag, 0) < renew_from or self._inspection.is_strictly_ordered:
            otherwise()
            return

        # Don't add `count`, which in a dead letter includes that of its first queue.
        carried = headers.read_count(received, headers.CARRIED_DELIVERY_COUNT) + renew_from
        copy = copy_for_attempt(delivery, attempt, self._queue)
        copy.set_header(headers.CARRIED_DELIVERY_COUNT, carried)
        copy.restore_headers(delivery.properties, *headers.DEATHS)

        self.is_renewing = True
        self._renewing[delivery.tag] = otherwise
        then = partial(self._on_sent_to_tail, delivery, copy, otherwise)
        self._copies.publish(delivery, copy, (DEFAULT_EXCHANGE, self._queue), then)

    def tick(self) -> None:
        """Let the messages whose copies have stalled go on as they are, unless that is risky."""
        if self.is_paused and self._sender.blocked and not self._has_reported:
            self._has_reported = True
            logs.event("paused", logging.ERROR, queue=self._queue, detail=PAUSED)

        if not self.is_renewing:
            return

        for confirm, copy in list(self._copies.stalled.items()):
            tag = copy.delivery.tag
            otherwise = self._renewing.pop(tag, None)
            if otherwise and not self._is_risky(tag) and self._copies.cancel([confirm]):
                otherwise()

        # Give the acks time to leave, or a crash would duplicate the renewed messages.
        self.is_renewing = bool(self._renewing) or monotonic() < self._renewed_at + TICK

    def _is_risky(self, tag: int, more_failures: int = 0) -> bool:
        count = self._counts.get(tag, 0) + more_failures
        return count >= min(self._inspection.delivery_limit or RISKY_COUNT, RISKY_COUNT)

    def _on_sent_to_tail(
        self,
        delivery: Delivery,
        copy: VerbatimProperties,
        otherwise: Callable[[], None],
        error: Exception | None,
    ) -> None:
        then = partial(self._on_copied, delivery, otherwise)
        if error is None:
            then(None)
            return

        # A full queue refuses the copy. A delay queue holds it until there is room.
        copy.drop_headers(headers.DEATH)  # The broker would drop a message that seems to loop.
        delay_queue = delays.delay_queue_name(self._queue, delays.SHORTEST)
        self._copies.publish(delivery, copy, (DEFAULT_EXCHANGE, delay_queue), then)

    def _on_copied(
        self, delivery: Delivery, otherwise: Callable[[], None], error: Exception | None
    ) -> None:
        self._renewing.pop(delivery.tag, None)
        if error:
            otherwise()
            return

        del self._counts[delivery.tag]
        self._renewed_at = monotonic()
        self.on_renewed(delivery)
        self._acks.ack(delivery)
        logs.event("renewed", queue=self._queue, **logs.message_fields(delivery.message))
