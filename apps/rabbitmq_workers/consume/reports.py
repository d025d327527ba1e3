"""Logs a handler's errors in its own thread, task or process, so that Sentry gets their context."""

from __future__ import annotations

import logging
import re
from contextlib import suppress
from pathlib import Path
from types import TracebackType
from typing import Any

from rabbitmq_workers.consume.delivery import Failure, Failures
from rabbitmq_workers.consume.retries import RetryPolicy
from rabbitmq_workers.dispatch import NO_HANDLER
from rabbitmq_workers.errors import HandlerTimeout, LifespanError, Reject, Retry
from rabbitmq_workers.message import Message, Result
from rabbitmq_workers.options import HandlerOptions
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import is_shutting_down
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry import logs

MAX_CAUSES = 100


class Reporter:
    """Logs a line per failed attempt. None of its methods raises.

    A message's first failure is logged as an error with a traceback. Later failures are warnings
    without one, unless their cause is new to this worker. `Retry` and interruptions by a shutdown
    are logged as information.
    """

    def __init__(
        self,
        settings: ConsumerSettings,
        queue: str,
        options: HandlerOptions,
        handler: str = NO_HANDLER,
    ) -> None:
        self.causes: set[tuple[str, str]] = set()
        """The type and location of each error that was logged with its traceback."""
        self.is_muted = False
        """True once the worker has given up on its handlers and cancels them."""
        self.policy = RetryPolicy(options)
        self._handler = handler
        self._origin = logs.handler_fields(queue, handler)
        self._package = re.split(r"[.:]", settings.handler)[0]

    def report(self, messages: list[Message], error: BaseException) -> Failures:
        """Log a call's exception, and return it as the failure of each of the call's messages."""
        failure = describe(error, self._package)._replace(handler=self._handler)
        if len(messages) > 1 and self._needs_split(messages, failure):
            self._log_batch(len(messages), failure)
            return dict.fromkeys(messages, failure._replace(is_shared=True))

        for message in messages:
            self._log(message, failure)
        return dict.fromkeys(messages, failure)

    def report_skipped(self, run: Message) -> Failures:
        """Log that a periodic run is skipped because the next one is due, and return its result."""
        detail = "the next run is due"
        fields = {**self._origin, **logs.message_fields(run), "attempt": run.attempt}
        logs.event("skipped", logging.WARNING, **fields, detail=detail)
        skipped = Failure(
            Result.SKIPPED, "Skipped", detail, location="", traceback="", handler=self._handler
        )
        return {run: skipped}

    def remember(self, failure: Failure) -> None:
        """Note that a cause has been logged with its traceback."""
        if len(self.causes) >= MAX_CAUSES:
            self.causes = set()
        self.causes.add((failure.type, failure.location))

    def _needs_split(self, batch: list[Message], failure: Failure) -> bool:
        """Return True if a failed batch must run again one message at a time.

        `Retry` applies to the whole batch, unless it would dead-letter one of the messages.
        """
        if failure.result is Result.RETRY:
            return any(self.policy.is_last(message.attempt) for message in batch)
        return failure.result is not Result.INTERRUPTED

    def _log_batch(self, size: int, failure: Failure) -> None:
        """Log a failed batch as a warning. The error is logged when a message fails alone."""
        if not self.is_muted:
            fields: dict[str, Any] = {**self._origin, "size": size, "detail": failure.detail}
            logs.event("batch_failed", logging.WARNING, failure.error, failure.traceback, **fields)

    def _log(self, message: Message, failure: Failure) -> None:
        if self.is_muted:
            return
        if failure.result is Result.REJECTED:
            return  # It is logged when it is dead-lettered.

        fields = dict(self._origin)
        with suppress(BaseException):  # The handler may have modified the message.
            fields |= logs.message_fields(message)
            fields |= {"attempt": message.attempt, "retry": self._describe_retry(message, failure)}
        fields["detail"] = failure.detail

        name = failure.result.value
        if failure.result in (Result.RETRY, Result.INTERRUPTED):
            logs.event(name, **fields)
            return

        is_new = fields.get("attempt") == 1 or (failure.type, failure.location) not in self.causes
        if not is_new:
            logs.event(name, logging.WARNING, **fields)
            return

        self.remember(failure)
        logs.event(name, logging.ERROR, failure.error, failure.traceback, **fields)

    def _describe_retry(self, message: Message, failure: Failure) -> str:
        if failure.result is Result.INTERRUPTED:
            return "by the next worker; a shutdown costs no attempt"
        return self.policy.describe(message.attempt, failure.retry_after)


def describe(error: BaseException, package: str = "") -> Failure:
    """Turn an exception into text without secrets, and remove our frames from its traceback.

    `package` is the app's top-level package, which may be installed among the libraries.
    """
    location = ""
    with suppress(BaseException):  # An exception's attributes can raise anything.
        frames = error.__traceback__
        while frames is not None and frames.tb_frame.f_code.co_filename.startswith(
            loader.INTERNAL_PATHS
        ):
            frames = frames.tb_next
        error.with_traceback(frames)
        location = _location(frames, package)

    text = logs.error_text(error)
    trace = logs.format_traceback(error)
    after = _requested_delay(error)
    return Failure(_result(error), _type_name(type(error)), text, location, trace, error, after)


def _result(error: BaseException) -> Result:
    if isinstance(error, Reject):
        return Result.REJECTED
    if isinstance(error, HandlerTimeout):
        return Result.TIMEOUT
    if isinstance(error, Retry):
        return Result.RETRY
    # A LifespanError is the cause of a shutdown, not its effect, so it counts as a failure.
    if is_shutting_down() and not isinstance(error, LifespanError):
        return Result.INTERRUPTED
    return Result.FAILED


def _requested_delay(error: BaseException) -> float | None:
    """Return the longest `after` of any Retry, also inside the group that a TaskGroup raises."""
    if isinstance(error, BaseExceptionGroup):
        delays = [_requested_delay(member) for member in error.exceptions]
        return max((delay for delay in delays if delay is not None), default=None)
    return getattr(error, "after", None) if isinstance(error, Retry) else None


def _type_name(kind: type) -> str:
    is_ours = str(kind.__module__).partition(".")[0] in ("builtins", "rabbitmq_workers")
    return kind.__name__ if is_ours else f"{kind.__module__}.{kind.__name__}"


def _location(trace: TracebackType | None, package: str) -> str:
    """Return the traceback's innermost `file:line` in the application, or else in a library."""
    place = loader.find_application_line(trace, package)
    if place is None:
        return ""

    file, line = place
    return f"{Path(file).name}:{line}"
