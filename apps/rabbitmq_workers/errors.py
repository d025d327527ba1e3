"""The exceptions that you can raise or catch. Import them from `rabbitmq_workers`.

```text
WorkersError
    ConfigError
    LifespanError
    BadMessageError
    PublishError
        UnroutableError
        RefusedError
        UnconfirmedError
    Reject                  you raise it in a handler
    Retry                   you raise it in a handler
    InvalidPayloadError
        UnknownTypeError
        MalformedPayloadError (also a Reject)
HandlerTimeout              not an Exception, so handlers don't swallow it
```
"""

from collections.abc import Sequence

from rabbitmq_workers.delays import Duration, seconds_left
from rabbitmq_workers.message import Publishing


class WorkersError(Exception):
    """The base class of this package's exceptions."""


class ConfigError(WorkersError):
    """A setting, an option or a handler is invalid. The error has one line for each problem."""


class LifespanError(WorkersError):
    """An app's lifespan raised an exception. `__cause__` has the original."""


class BadMessageError(WorkersError, ValueError):
    """A message is invalid, so it can't be published or read."""


class PublishError(WorkersError):
    """The broker didn't confirm a message. The subclasses say why."""

    unconfirmed: Sequence[Publishing] = ()
    """The messages that weren't confirmed, in order and with their ids. Some may have arrived. To
    send them again, pass them to `publish_many`."""


class UnroutableError(PublishError):
    """The message reached no queue, for example because the queue's name is misspelled."""


class RefusedError(PublishError):
    """The broker refused the credentials, the exchange or the message."""


class UnconfirmedError(PublishError, TimeoutError):
    """The broker didn't confirm the message in time, but the message may have arrived.

    Publish it again with the same id, so that a handler can recognize the duplicate.
    """


class Reject(WorkersError):  # noqa: N818 (an instruction, not an error)
    """Raise this in a handler to make the message a dead letter at once, without retries.

    Example:
        ```python
        from rabbitmq_workers import Reject

        def book(order: dict) -> None:
            if order["amount"] <= 0:
                raise Reject("the amount must be positive")
        ```
    """


class Retry(WorkersError):  # noqa: N818 (an instruction, not an error)
    """Raise this in a handler to retry the message later, without an error in the log.

    It uses up one of the handler's `retries`, like any other failure.

    Args:
        reason: Why the message must wait. The worker logs it.
        after: The delay before this retry, in seconds or as a timedelta. By default, the handler's
            `backoff` applies.

    Raises:
        TypeError: `reason` is not a str.
        ValueError: `after` is not a valid delay.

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
    """A message's body doesn't match the handler's annotation. The error names the invalid fields.

    The message is retried, because a rollout or a rollback may bring a handler that accepts it.
    """


class UnknownTypeError(InvalidPayloadError):
    """The message's type and routing key match no handler, or no class in the handler's union."""


class MalformedPayloadError(InvalidPayloadError, Reject):
    """A body is not JSON, or not UTF-8. No retry could help, so it is dead-lettered at once."""


class HandlerTimeout(BaseException):
    """The worker raises this inside a handler that runs longer than its `timeout`.

    `except Exception` doesn't catch it. A handler that is blocked in C code, such as `time.sleep`,
    gets the exception only when that call returns.
    """


def ungroup(error: BaseException) -> list[BaseException]:
    """Return the exceptions in a group and in its nested groups, or else the exception itself."""
    members, waiting = [], [error]
    while waiting:
        member = waiting.pop()
        if isinstance(member, BaseExceptionGroup):
            waiting += reversed(member.exceptions)
        else:
            members.append(member)
    return members


def acts_as(error: BaseException, kind: type[Reject | Retry]) -> bool:
    """Return True for an exception of this kind, and for a group that holds no other kind."""
    return all(isinstance(member, kind) for member in ungroup(error))
