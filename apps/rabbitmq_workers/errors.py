"""The exceptions that users raise or catch.

WorkersError
    ConfigError
    LifespanError
    BadMessageError
    PublishError
        UnroutableError
        RefusedError
        UnconfirmedError
    Reject                  raised by handlers
    Retry                   raised by handlers
    InvalidPayloadError
        UnknownTypeError
        MalformedPayloadError (also a Reject)
HandlerTimeout              raised in handlers, so `except Exception` must not catch it
"""

from __future__ import annotations

from collections.abc import Sequence

from rabbitmq_workers.delays import Duration, seconds_left
from rabbitmq_workers.message import Publishing


class WorkersError(Exception):
    """The base class of this package's exceptions."""


class ConfigError(WorkersError):
    """The settings are invalid. The message has one line per error."""


class LifespanError(WorkersError):
    """An app's lifespan raised an exception. `__cause__` has the original."""


class BadMessageError(WorkersError, ValueError):
    """A message is invalid, so it can't be published or read."""


class PublishError(WorkersError):
    """A message was not confirmed."""

    unconfirmed: Sequence[Publishing] = ()
    """The messages without a confirm, in order and with their ids. Some may have arrived."""


class UnroutableError(PublishError):
    """The message was not routed to any queue."""


class RefusedError(PublishError):
    """The broker refused the login, the exchange or the message."""


class UnconfirmedError(PublishError, TimeoutError):
    """The confirm timed out. The message may have arrived: publish it again with the same id."""


class Reject(WorkersError):  # noqa: N818 (an instruction, not an error)
    """Raise this in a handler to dead-letter a message without retries.

    Example:
        ```python
        from rabbitmq_workers import Reject

        def book(order: dict) -> None:
            if order["amount"] <= 0:
                raise Reject("the amount must be positive")
        ```
    """


class Retry(WorkersError):  # noqa: N818 (an instruction, not an error)
    """Raise this in a handler to run it again later, without an error in the log.

    `after` is seconds or a timedelta, and replaces the backoff for this retry. It uses up one of
    the handler's `retries`, like any failure.

    Example:
        ```python
        from rabbitmq_workers import Retry

        def send(mail: dict) -> None:
            if mail["status"] == 429:
                raise Retry("the mail server is busy", after=120)
        ```
    """

    def __init__(
        self, reason: str = "The handler asked for a retry.", *, after: Duration | None = None
    ) -> None:
        if not isinstance(reason, str):
            raise TypeError(
                f"The first argument of Retry is a reason, but it got {reason!r}. To set the delay,"
                f" write Retry(after={reason!r})."
            )
        super().__init__(reason)

        try:
            self.after = None if after is None else seconds_left(after)
            """Seconds to wait before the retry, or None to use the handler's `backoff`."""
        except ValueError as error:
            raise ValueError(f"Retry(after={after!r}) is invalid. {error}") from None


class InvalidPayloadError(WorkersError):
    """A body doesn't fit the handler's annotation. The error names the invalid fields.

    It is retried like any failure, since a rollout or rollback may bring a handler that accepts it.
    """


class UnknownTypeError(InvalidPayloadError):
    """The message's type and routing key select no handler, or no member of its union."""


class MalformedPayloadError(InvalidPayloadError, Reject):
    """A body is not JSON, or not UTF-8. No retry could help, so it is dead-lettered at once."""


class HandlerTimeout(BaseException):
    """Raised in a handler that exceeds its timeout. `except Exception` doesn't catch it.

    A handler that is blocked in C code, such as `time.sleep`, gets it when that call returns.
    """
