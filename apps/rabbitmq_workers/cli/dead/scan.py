"""Reads a queue's messages, and requeues in their order those that the caller doesn't remove."""

import logging
from collections import Counter
from collections.abc import Hashable, Iterator
from math import inf
from time import monotonic

from pika.channel import Channel

from rabbitmq_workers.amqp.background import BackgroundPublisher
from rabbitmq_workers.amqp.link import Link, Received
from rabbitmq_workers.amqp.properties import VerbatimProperties, copy_for_forwarding
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.amqp.session import LINGER
from rabbitmq_workers.consume.consumer import FREE_NACKS_SINCE
from rabbitmq_workers.headers import (
    COUNTS,
    DELIVERY_COUNT,
    ORIGINAL_USER_ID,
    REPUBLISHED,
    read_count,
)
from rabbitmq_workers.message import Outgoing
from rabbitmq_workers.telemetry import logs

BATCH = 32
"""The most messages in a batch. More would be faster, but large ones can follow small ones."""
BATCH_BYTES = 16 * 2**20
"""The bodies of one batch. A scan often runs in a consumer's pod, and shares its memory limit."""
FRAME_OVERHEAD = 20
"""Bytes of a content header frame beside its properties (AMQP 0-9-1, 4.2.3 and 4.2.6.1)."""
AT_RISK_DELIVERIES = 2
"""The delivery count from which a message is kept in memory, in case requeuing drops it.

Every rejected message has a count of 1, and keeping all of those would take too much memory.
"""
RETURN_TIMEOUT_SECONDS = 3.0
"""How long to wait for requeued messages to show in the queue's message count."""
POLL_SECONDS = 0.02
NACKS_AT_ONCE = 8
"""How many nacks to send before waiting for the queue to apply them.

With over 32 commands pending for a quorum queue, the broker sends the rest in any order.
"""
PROGRESS_SECONDS = 5.0


def fingerprint(received: Received) -> Hashable:
    """Return a key that identifies a message across passes."""
    properties = VerbatimProperties(received.properties.encoded)
    properties.drop_headers(*COUNTS)
    return hash((received.body, *properties.encode()))


class Scan:
    """One pass over the messages that a queue holds now. Its methods raise like Link's."""

    def __init__(self, link: Link, publisher: BackgroundPublisher, queue: str) -> None:
        self.queue = queue
        self.link = link
        self._publisher = publisher

        counts = link.call(Channel.queue_declare, queue, passive=True)
        self.total: int = counts.message_count
        self.other_readers: int = counts.consumer_count
        """The number of other consumers. The messages that they hold are missing from `total`.

        A quorum queue counts every client that holds a message. A classic queue counts only
        subscribers, so a scan stays subscribed for other scans to notice it.
        """
        self.wanted: float = inf
        """How many more messages the caller needs. At 0, `batches` stops as soon as it can."""
        self.seen = 0
        self.unread = 0
        """Messages of `total` that `batches` asked for and didn't get."""
        self.not_returned = 0
        """Messages that were given back but are not in the queue."""
        self.largest_properties = link.session.frame_max - FRAME_OVERHEAD

        self._held: list[list[int]] = []
        """The delivery tags to give back, by batch."""
        self._at_risk: dict[int, Received] = {}
        """Messages that a delivery limit may drop when they are given back, by tag."""
        self._has_free_nacks = link.session.version >= FREE_NACKS_SINCE
        """False if giving a message back is itself a failed delivery, so that each is at risk."""
        self._largest_body = 1
        self._logged_at = monotonic()

    def batches(self) -> Iterator[list[Received]]:
        """Yield the messages in order, then give them back. Call `remove` between batches."""
        while self.seen < self.total:
            size = min(self._batch_size(), self.total - self.seen)
            if self.wanted and not any(self._held):
                size = int(min(size, self.wanted))

            batch = [self._track(received) for received in self._receive(size)]
            if not batch:
                self.unread = self.total - self.seen
                break
            yield batch

            if not self.wanted and self._can_stop_after(batch[-1]):
                break
        self._give_back()

    def remove(self, received: Received) -> None:
        """Delete a message of the current batch from the queue."""
        tag = received.method.delivery_tag
        self.link.unsubscribe()
        self.link.channel().basic_ack(tag)
        self._held[-1].remove(tag)
        self._at_risk.pop(tag, None)

    def publish(self, publications: list[Publication]) -> list[BaseException | None]:
        """Publish, and return each error, or None for a confirm."""
        self._publisher.send(publications)
        confirms = [publication.confirm for publication in publications]
        for confirm in confirms:
            confirm.when_answered(self._wake_link)
        self.link.wait(lambda: all(confirm.is_done for confirm in confirms), self.link.timeout)

        timeout = TimeoutError(f"No confirm arrived. {self._publisher.stall_reason}")
        return [timeout if confirm.cancel() else confirm.error for confirm in confirms]

    def _wake_link(self) -> None:
        """Make `link.wait` check its condition. Confirms arrive on the publisher's thread."""
        self.link.session.call_threadsafe(lambda: None)

    def _batch_size(self) -> int:
        """Return how many messages to ask for, judging by the largest so far.

        RabbitMQ can't limit a prefetch by bytes, so batches start at one message, and then double.
        """
        return max(1, min(BATCH, self.seen, BATCH_BYTES // self._largest_body))

    def _can_stop_after(self, last: Received) -> bool:
        """Return True if requeuing the held messages now would keep the queue's order.

        A quorum queue delivers requeued messages first, in the order in which they were requeued.
        So the scan must read past all that an earlier pass requeued. It has done so once a message
        arrives that isn't marked as redelivered.
        """
        return not any(self._held) or not last.method.redelivered

    def _read(self, count: int) -> Iterator[Received]:
        """Yield up to `count` messages, of which the caller removes none."""
        while count:
            yield from self._receive(min(self._batch_size(), count))
            if not self._held[-1]:
                return
            count -= len(self._held[-1])

    def _receive(self, count: int) -> Iterator[Received]:
        """Yield one batch as it arrives."""
        self._held.append([])
        for received in self.link.receive(self.queue, count):
            self._held[-1].append(received.method.delivery_tag)
            yield received

    def _track(self, received: Received) -> Received:
        """Count a message, and keep it if a delivery limit may drop it."""
        self.seen += 1
        self._largest_body = max(self._largest_body, len(received.body))
        failures = read_count(received.properties.headers or {}, DELIVERY_COUNT)
        if failures >= AT_RISK_DELIVERIES or not self._has_free_nacks:
            self._at_risk[received.method.delivery_tag] = received

        if monotonic() >= self._logged_at + PROGRESS_SECONDS:
            self._logged_at = monotonic()
            logs.event("progress", read=self.seen, total=self.total)
        return received

    def _give_back(self) -> None:
        """Requeue the messages that were read and not removed, and restore any that get dropped."""
        if not self.seen:
            return

        at_risk = list(self._at_risk.values())
        missing = self._nack_all()
        if at_risk and self._has_free_nacks:
            # New arrivals can hide a loss from the count, so read the queue again. Not before 4.3,
            # where each read counts as a failed delivery and could drop more messages.
            at_risk = self._find_dropped(at_risk)
            missing = max(missing, len(at_risk))
        if missing > 0:
            self._restore(at_risk, missing)

    def _nack_all(self) -> int:
        """Requeue the held messages, and return how many are missing from the queue afterwards."""
        ready = self._count_ready()
        expected = ready + sum(map(len, self._held))

        # Nack batch by batch: a single nack for all of them would lose their order.
        for number, tags in enumerate(filter(None, self._held), start=1):
            # Unsubscribe last, so that other scans can see this one until it ends.
            if tags is self._held[-1]:
                self.link.unsubscribe()
            self.link.channel().basic_nack(tags[-1], multiple=True, requeue=True)
            ready += len(tags)
            if number % NACKS_AT_ONCE == 0:
                ready = self._wait_for_ready(ready)

        self.link.sleep(LINGER)
        return expected - self._wait_for_ready(expected)

    def _count_ready(self) -> int:
        """Return how many messages the queue could deliver now."""
        return int(self.link.call(Channel.queue_declare, self.queue, passive=True).message_count)

    def _wait_for_ready(self, expected: int) -> int:
        """Wait a while for the queue to count this many messages, and return its count."""
        deadline = monotonic() + RETURN_TIMEOUT_SECONDS
        ready = self._count_ready()
        while ready < expected and monotonic() < deadline:
            self.link.sleep(POLL_SECONDS)
            ready = self._count_ready()
        return ready

    def _find_dropped(self, at_risk: list[Received]) -> list[Received]:
        """Read the queue again, and return the messages of `at_risk` that are no longer in it."""
        self._held = []
        present = Counter(map(fingerprint, self._read(self._count_ready())))
        self._nack_all()

        dropped = []
        for received in at_risk:
            key = fingerprint(received)
            if present[key]:
                present[key] -= 1
            else:
                dropped.append(received)
        return dropped

    def _restore(self, dropped: list[Received], missing: int) -> None:
        """Republish the messages that the delivery limit dropped when they were requeued."""
        copies = []
        for _, properties, body in dropped:
            copy = copy_for_forwarding(properties.encoded)
            copy.move_to_header(copy.FLAG_USER_ID, ORIGINAL_USER_ID)
            copy.add_header(REPUBLISHED, True)
            copies.append(Publication(Outgoing(body, copy), self.queue))

        restored = self.publish(copies).count(None) if copies else 0
        self.not_returned = max(0, missing - restored)
        detail = (
            "Another reader took these dead letters, or the queue's delivery limit dropped them."
            " Give the dead-letter queue the delivery limit -1, or no limit on RabbitMQ 3."
        )
        logs.event("not_returned", logging.WARNING, count=missing, restored=restored, detail=detail)
