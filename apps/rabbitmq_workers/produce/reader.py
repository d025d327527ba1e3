"""Reads a source, and resumes it only when the broker has confirmed what it yielded."""

import itertools
import logging
import secrets
from collections.abc import AsyncGenerator, Callable
from contextlib import closing
from math import inf
from threading import Lock
from time import monotonic, sleep
from typing import Any

from rabbitmq_workers.amqp.encoding import BodyTypeError, Draft, finish_message
from rabbitmq_workers.amqp.publisher import Sender
from rabbitmq_workers.amqp.session import TICK
from rabbitmq_workers.errors import BadMessageError, UnconfirmedError
from rabbitmq_workers.headers import AUDIT_ID
from rabbitmq_workers.message import Body, Outgoing
from rabbitmq_workers.produce.async_source import Publish, run_async_source
from rabbitmq_workers.produce.rate import RateLimiter
from rabbitmq_workers.produce.source import CheckedSource
from rabbitmq_workers.publishing import Publisher, Route
from rabbitmq_workers.runtime.shutdown import Drain
from rabbitmq_workers.settings import ProducerSettings
from rabbitmq_workers.telemetry import audit, logs
from rabbitmq_workers.telemetry.metrics import Status


class SourceReader:
    """Publishes a source at MQ_RATE. The source continues once what it yielded is confirmed."""

    def __init__(
        self,
        source: CheckedSource,
        settings: ProducerSettings,
        sender: Sender,
        drain: Drain,
        status: Status,
    ) -> None:
        self.limiter = RateLimiter(settings.rate, monotonic())
        self.has_source_ended = False
        """True if the source has returned, and no shutdown can have made it return."""
        self.has_unsent = False
        self.is_closing = False
        """True once the source was stopped at a yield, so that only its cleanup is left."""
        self.list_confirmed_at = -inf
        """When the source last continued after a list that had messages."""
        self._source = source
        self._settings = settings
        self._drain = drain
        self._status = status
        self._publisher = NumberingPublisher(settings, sender)

        self._lock = Lock()
        """Keeps a message from being taken just after a shutdown has found nothing in flight."""
        self._taken = 0
        self._confirmed = 0
        self._audited = 0
        self._has_returned = False

    @property
    def in_flight(self) -> int:
        """How many messages have left the source and are not confirmed."""
        with self._lock:
            return 0 if self._has_returned else self._taken - self._confirmed

    @property
    def is_done(self) -> bool:
        """True if it will publish nothing more."""
        return self._has_returned or not (self._wanted or self.in_flight)

    @property
    def has_reached_count(self) -> bool:
        """True once MQ_COUNT messages are confirmed."""
        return self._confirmed >= (self._settings.count or inf)

    @property
    def sequence(self) -> int:
        """The number of the next message, counted from 1."""
        return self._publisher.number

    def run(
        self, run_async: Callable[[AsyncGenerator[Body], Publish], bool] = run_async_source
    ) -> None:
        """Publish until the source ends, MQ_COUNT is reached, or a shutdown begins.

        `run_async` provides the event loop of an async source.
        Raises BadMessageError, or whatever the source raises.
        """
        try:
            items = self._source()
            if isinstance(items, AsyncGenerator):
                has_ended = run_async(items, self._take)
            else:
                with closing(items):
                    has_ended = all(self._take(item) for item in items)
            self.has_source_ended = has_ended and not self._drain.requested
        finally:
            self._has_returned = True

    def audit(self) -> None:
        """With MQ_AUDIT, log the sequence number up to which all messages are confirmed."""
        if self._settings.audit and self._confirmed > self._audited:
            self._audited = self._confirmed
            audit.write("confirmed", instance=self._publisher.instance, through=self._audited)

    @property
    def _wanted(self) -> float:
        """How many more messages to take from the source."""
        if self._drain.requested:
            return 0
        return (self._settings.count or inf) - self._taken

    def _take(self, item: Body) -> bool:
        self.is_closing = not self._publish_item(item)
        return not self.is_closing

    def _publish_item(self, item: Body) -> bool:
        """Publish what the source has yielded. Returns True if the source should resume."""
        messages: list[Any] = item if isinstance(item, list) else [item]
        with self._lock:
            wanted = self._wanted
            taken = messages[: int(min(wanted, len(messages)))]
            self._taken += len(taken)
        if not wanted:
            return False

        try:
            self._publish(taken)
        except BodyTypeError as error:
            raise _explain_body_type(error.kind) from None

        if unsent := self.in_flight:
            # Don't resume the source, or an outbox would mark these messages as sent.
            detail = "These messages were not sent, because the producer stopped in an outage."
            logs.event("unsent", logging.WARNING, count=unsent, detail=detail)
            self.has_unsent = True
            return False

        # Resume the source after a fully published list, even the last one, so that an outbox
        # can mark those rows as sent.
        is_whole_list = isinstance(item, list) and len(taken) == len(item)
        if is_whole_list and taken:
            self.list_confirmed_at = monotonic()
        return is_whole_list or bool(self._wanted)

    def _publish(self, messages: list[Body]) -> None:
        """Publish messages and wait for their confirms. Give up in a shutdown without a broker."""
        start = 0
        while start < len(messages):
            count = self._wait_until_due(len(messages) - start)
            if not count:
                return
            self.limiter.spend(count, monotonic())

            due = messages[start : start + count]
            try:
                self._publisher.publish_many(due, self._settings.queue, timeout=None)
            except UnconfirmedError:  # The producer has given up.
                return
            self._confirmed += count
            start += count

    def _wait_until_due(self, most: int) -> int:
        """Wait for a connection and for MQ_RATE, and return how many messages to publish now.

        A shutdown doesn't wait: it publishes all the messages, or none if there is no connection.
        """
        while not self._drain.requested:
            now = monotonic()
            if not self._status.connected:
                sleep(TICK)
            elif due := self.limiter.due(now):
                return int(min(due, most))
            else:
                sleep(min(self.limiter.wait(now), TICK))
        return most if self._status.connected else 0


def _explain_body_type(kind: str) -> BadMessageError:
    """Replace the advice of `publish` to send a list, which means something else in a source."""
    return BadMessageError(
        f"A message's body can't be of type {kind}. Publish a pydantic model, a dataclass, a dict,"
        " str or bytes. A yielded list is a batch, in which each item is a message. To publish a"
        " list as one message, yield Publishing(row)."
    )


class NumberingPublisher(Publisher):
    """Publishes on the producer's connection, with ids that an audit can count: INSTANCE-NUMBER."""

    def __init__(self, settings: ProducerSettings, sender: Sender) -> None:
        super().__init__()
        self.instance = secrets.token_hex(6)
        self.number = 1
        """The sequence number of the next message to check."""
        self._audit_numbers = itertools.count(1)
        self._step = settings.max_unconfirmed
        self._max_body = settings.max_body
        self._audits = settings.audit
        self._producer = sender

    @property
    def _sender(self) -> Sender:
        return self._producer

    def _draft(self, body: Body, route: Route) -> Draft:
        draft = super()._draft(body, route)
        if len(draft.body) > self._max_body:
            raise BadMessageError(
                f"The body has {len(draft.body)} bytes, but MQ_MAX_BODY allows {self._max_body}."
                " Store large data elsewhere, and send its id in the message."
            )

        self.number += 1
        return draft

    def _finish_message(self, draft: Draft, app_id: str) -> Outgoing:
        audit_id = f"{self.instance}-{next(self._audit_numbers)}"
        outgoing = finish_message(draft, audit_id, app_id)
        if self._audits and outgoing.id != audit_id:
            return outgoing.with_headers({AUDIT_ID: audit_id})
        return outgoing
