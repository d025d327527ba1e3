"""Logs how a handler's calls end.

An error is logged in the handler's own thread, task or process, so that Sentry gets its context.
"""

import logging
import re
from collections import deque
from contextlib import suppress
from pathlib import Path
from threading import Lock
from time import monotonic
from types import TracebackType
from typing import Any

from rabbitmq_workers.consume.delivery import Failure, Failures
from rabbitmq_workers.consume.failures.retries import RetryPolicy
from rabbitmq_workers.errors import HandlerTimeout, LifespanError, Reject, Retry, acts_as, ungroup
from rabbitmq_workers.handlers.dispatch import NO_HANDLER
from rabbitmq_workers.headers import EXPIRES_AT
from rabbitmq_workers.message import Message, Result
from rabbitmq_workers.options import QueueOptions
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import is_shutting_down
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry import logs

ERRORS = (Result.FAILED, Result.TIMEOUT)
MAX_CAUSES = 100
TRACEBACKS_PER_MINUTE = 10
REMINDER_SECONDS = 3600
"""How long after a cause's last error a retry is an error again. The default retries end sooner."""

Cause = tuple[str, str]
"""The type and location of an error."""


class TracebackLimit:
    """Decides which of one handler's failures are logged with a traceback. Thread-safe."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._errors: dict[Cause, deque[float]] = {}
        """When each cause was last logged as an error, and so reached Sentry."""
        self._warnings: dict[Cause, deque[float]] = {}
        """Counted separately, or the warnings of an outage would leave no room for its errors."""

    def allow(self, cause: Cause, attempt: int | None) -> bool:
        """Return True if a traceback may be logged now, and count it.

        A retry gets one only if its cause has had no error for REMINDER_SECONDS. `attempt` is None
        for a warning that precedes the errors, such as that of a whole batch.
        """
        logged_at = self._warnings if attempt is None else self._errors
        is_retry = attempt not in (None, 1)

        with self._lock:
            if cause not in logged_at and len(logged_at) >= MAX_CAUSES:
                logged_at.clear()

            now = monotonic()
            times = logged_at.setdefault(cause, deque(maxlen=TRACEBACKS_PER_MINUTE))
            if is_retry and times and now - times[-1] < REMINDER_SECONDS:
                return False
            if len(times) == TRACEBACKS_PER_MINUTE and now - times[0] < 60:
                return False

            times.append(now)
            return True


class Reporter:
    """Logs a line for each failed attempt and each successful call. None of its methods raises.

    A failure is an error with a traceback if `TracebackLimit` allows that, or else a warning.
    `Retry` and interruptions by a shutdown are logged as information.
    """

    def __init__(
        self,
        settings: ConsumerSettings,
        queue: str,
        options: QueueOptions,
        handler: str = NO_HANDLER,
        is_periodic: bool = False,
    ) -> None:
        self.allow_traceback = TracebackLimit().allow
        """A handler's process replaces this function, to share the limit of its worker."""
        self.is_muted = False
        """True once the worker has given up on its handlers and cancels them."""
        self.policy = RetryPolicy(options)
        self._handler = handler
        self._is_single_active = options["single_active_consumer"]
        self._origin = logs.handler_fields(queue, handler)
        self._package = re.split(r"[.:]", settings.handler)[0]
        self._is_dev = settings.is_dev

        self._success_level = logging.INFO if settings.is_dev or is_periodic else logging.DEBUG
        self.logs_success = self._success_level == logging.INFO or settings.log_level == "debug"
        """False if the log would drop the line of `report_success`, which then needs no call."""

    def report_success(self, messages: list[Message], seconds: float) -> None:
        """Log that a call has handled these messages."""
        if messages:
            fields = self._call_fields(messages)
            logs.event("succeeded", self._success_level, **fields, seconds=round(seconds, 4))

    def report(self, messages: list[Message], error: BaseException) -> Failures:
        """Log a call's exception, and return it as the failure of each of the call's messages."""
        failure = describe(error, self._package, self._backoff(messages))
        failure = failure._replace(handler=self._handler)
        if self._may_dead_letter(messages, failure):  # Later, the error's frames are cleared.
            failure = failure._replace(traceback=logs.format_traceback(error))

        if len(messages) > 1 and self._needs_split(messages, failure):
            self._log_batch(messages, failure)
            return dict.fromkeys(messages, failure._replace(is_shared=True))

        for message in messages:
            self._log(message, failure)
        return dict.fromkeys(messages, failure)

    def report_skipped(self, run: Message) -> Failures:
        """Log that a periodic run is skipped because the next one is due, and return its result."""
        detail = "This run is skipped, because the handler's next run is already due."
        fields = {**self._origin, **logs.message_fields(run), "attempt": run.attempt}
        logs.event("skipped", logging.WARNING, **fields, detail=detail)
        skipped = Failure(
            Result.SKIPPED, "Skipped", detail, location="", traceback="", handler=self._handler
        )
        return {run: skipped}

    def report_overdue(self, messages: list[Message], error: BaseException) -> None:
        """Warn that a call has outlasted its timeout. The error's traceback says where it is."""
        shown = error if self.allow_traceback(describe(error, self._package).cause, None) else None
        detail = f"{error} The handler was interrupted, but it is still running."
        logs.event("overdue", logging.WARNING, shown, **self._call_fields(messages), detail=detail)

    def _call_fields(self, messages: list[Message]) -> dict[str, Any]:
        fields = dict(self._origin)
        with suppress(Exception):  # The handler may have modified the messages.
            if len(messages) == 1:
                fields |= logs.message_fields(messages[0])
            else:
                fields["ids"] = [message.id for message in messages]
        return fields

    def _backoff(self, messages: list[Message]) -> float:
        with suppress(Exception):  # The handler may have modified the messages.
            return max(self.policy.delay(message.attempt) for message in messages)
        return 0.0

    def _may_dead_letter(self, messages: list[Message], failure: Failure) -> bool:
        with suppress(Exception):  # The handler may have modified the messages.
            if not any(map(self._may_be_last, messages)):
                return failure.result is Result.REJECTED
        return True

    def _may_be_last(self, message: Message) -> bool:
        may_expire = bool(message.properties.expiration) or EXPIRES_AT in message.headers
        return may_expire or self.policy.is_last(message.attempt)

    def _needs_split(self, batch: list[Message], failure: Failure) -> bool:
        """Return True if a failed batch must run again one message at a time.

        `Retry` applies to the whole batch, unless it would dead-letter one of the messages.
        """
        if failure.result is Result.RETRY:
            return any(self.policy.is_last(message.attempt) for message in batch)
        return failure.result is not Result.INTERRUPTED

    def _log_batch(self, batch: list[Message], failure: Failure) -> None:
        """Log a failed batch as a warning. The error is logged when a message fails alone.

        A batch that keeps its order is retried whole, so its own failure has to be the error.
        """
        if self.is_muted:
            return

        fields: dict[str, Any] = {**self._origin, "size": len(batch), "detail": failure.detail}
        is_error = self._is_single_active and failure.result in ERRORS
        if is_error and self.allow_traceback(failure.cause, batch[0].attempt):
            logs.event("batch_failed", logging.ERROR, failure.error, failure.traceback, **fields)
            return

        if self._is_dev and all(message.attempt != 1 for message in batch):
            logs.event("batch_failed", logging.DEBUG, **fields)
            return

        shown = failure.error if self.allow_traceback(failure.cause, None) else None
        logs.event("batch_failed", logging.WARNING, shown, failure.traceback, **fields)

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
        attempt = fields.get("attempt", 1)
        is_error = failure.result in ERRORS
        if is_error and self.allow_traceback(failure.cause, attempt):
            logs.event(name, logging.ERROR, failure.error, failure.traceback, **fields)
        elif self._is_dev and attempt != 1 and failure.result.failed:
            logs.event(name, logging.DEBUG, **fields)  # All the retries come within a second.
        else:
            logs.event(name, logging.WARNING if is_error else logging.INFO, **fields)

    def _describe_retry(self, message: Message, failure: Failure) -> str:
        if failure.result is Result.INTERRUPTED:
            return "by the next worker, without using up a retry"
        return self.policy.describe(message.attempt, failure.retry_after)


def describe(error: BaseException, package: str = "", backoff: float = 0.0) -> Failure:
    """Turn an exception into text without secrets, and remove our frames from its traceback.

    The traceback is not formatted, because that is slow and most failures don't need it.
    `package` is the app's top-level package, which may be installed among the libraries.
    `backoff` is the retry delay of an exception that asks for none.
    """
    result = _result(error)
    # A group's own text gives no reason, so its first Reject or Retry speaks for it.
    shown = ungroup(error)[0] if result in (Result.REJECTED, Result.RETRY) else error

    location = ""
    with suppress(BaseException):  # An exception's attributes can raise anything.
        frames = error.__traceback__
        while frames is not None and frames.tb_frame.f_code.co_filename.startswith(
            loader.INTERNAL_PATHS
        ):
            frames = frames.tb_next
        error.with_traceback(frames)
        location = _location(shown.__traceback__ or frames, package)

    text = logs.error_text(shown)
    after = _requested_delay(error, backoff)
    return Failure(result, _type_name(type(shown)), text, location, "", error, after)


def _result(error: BaseException) -> Result:
    if acts_as(error, Reject):
        return Result.REJECTED
    if isinstance(error, HandlerTimeout):
        return Result.TIMEOUT
    if acts_as(error, Retry):
        return Result.RETRY
    # A LifespanError is the cause of a shutdown, not its effect, so it counts as a failure.
    if is_shutting_down() and not isinstance(error, LifespanError):
        return Result.INTERRUPTED
    return Result.FAILED


def _requested_delay(error: BaseException, backoff: float) -> float | None:
    """Return a Retry's `after`, or the longest delay that the members of a group would get."""
    delays = [
        getattr(member, "after", None) if isinstance(member, Retry) else None
        for member in ungroup(error)
    ]
    if all(delay is None for delay in delays):
        return None
    return max(backoff if delay is None else delay for delay in delays)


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
