"""The result of calling a handler."""

from __future__ import annotations

import logging
from collections.abc import Callable, Mapping
from contextlib import suppress
from enum import Enum
from typing import Any, NamedTuple

from workers import logs
from workers.amqp.session import Session
from workers.consume.deadline import HandlerTimeout
from workers.dedup import Dedup
from workers.message import Message, PartialBatchFailure, Reject


class Result(Enum):
    """How a handler ended; the value is the metric's label."""

    HANDLED = "handled"
    FAILED = "failed"
    REJECTED = "rejected"
    TIMEOUT = "timeout"
    """It exceeded its timeout, which counts as a failure."""
    DUPLICATE = "duplicate"
    """The deduplication store has seen it, so the handler was skipped."""

    @property
    def failed(self) -> bool:
        """True if the message should be retried."""
        return self in (Result.FAILED, Result.TIMEOUT)


class Delivery(NamedTuple):
    """A message with its delivery tag, which is valid only in that session."""

    session: Session
    tag: int
    message: Message


class Outcome(NamedTuple):
    """A delivery and its result."""

    delivery: Delivery
    result: Result
    seconds: float = 0.0
    """The handler's duration, divided by the batch size."""
    error: BaseException | None = None


class HandlerError(Exception):
    """An error in a handler's process."""


def judge(
    handler: Callable[[Any], object], given: Message | list[Message], dedup: Dedup | None
) -> list[tuple[Result, BaseException | None]]:
    """Handle a message or a batch, skipping duplicates. Returns each result; never raises."""
    messages = given if isinstance(given, list) else [given]
    known: set[Message] = set()
    try:
        if dedup:
            known = {each for each in messages if _is_known(each, dedup)}
        fresh = [each for each in messages if each not in known]
        errors = failures(handler, fresh if messages is given else given) if fresh else {}
        for each in fresh:
            if dedup and each.id and each not in errors:
                dedup.add(each.id)
    except BaseException as error:  # Even sys.exit() in the store must not end this thread.
        errors = dict.fromkeys(messages, error)
    return [
        (_classify(errors[each], each), errors[each])
        if each in errors
        else (Result.DUPLICATE if each in known else Result.HANDLED, None)
        for each in messages
    ]


def failures(
    handler: Callable[[Any], object], given: Message | list[Message]
) -> Mapping[Message, BaseException]:
    """Call a handler and return its errors by message. Never raises."""
    messages = list(given) if isinstance(given, list) else [given]  # Handlers may mutate it.
    try:
        handler(given)
    except PartialBatchFailure as some:
        if not isinstance(given, list):
            return {given: some}
        if some.errors.keys() <= set(messages):
            return {message: _raised(each) for message, each in some.errors.items()}
        unknown = ValueError("PartialBatchFailure names messages that are not in the batch")
        return dict.fromkeys(messages, unknown)
    except BaseException as error:  # sys.exit() too
        return dict.fromkeys(messages, error)
    return {}


def _raised(given: object) -> BaseException:
    """Coerce an exception class or any other value to an exception."""
    if isinstance(given, type) and issubclass(given, BaseException):
        given = given()
    return given if isinstance(given, BaseException) else ValueError(given)


def _is_known(message: Message, dedup: Dedup) -> bool:
    """Return True for a redelivered or republished message that the store has seen."""
    return bool(message.id and message.repeated and dedup.seen(message.id))


def _classify(error: BaseException, message: Message) -> Result:
    """Log and classify a handler's error. Never raises."""
    fields: dict[str, Any] = {}
    with suppress(BaseException):  # The handler may have modified the message.
        fields = logs.about(message)
    text = logs.text(error)
    match error:
        case Reject():
            logs.event("rejected", logging.WARNING, **fields, reason=text)
            return Result.REJECTED
        case HandlerTimeout():
            logs.event("timeout", logging.ERROR, error=error, **fields, detail=text)
            return Result.TIMEOUT
    detail = text if isinstance(error, HandlerError) else f"{type(error).__name__}: {text}"
    logs.event("failed", logging.ERROR, error=error, **fields, detail=detail)
    return Result.FAILED
