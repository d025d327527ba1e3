"""From messages to results: choose the handler, decode, enter the context, call, and report."""

import sys
from collections.abc import Callable
from contextlib import (
    AbstractAsyncContextManager,
    AbstractContextManager,
    AsyncExitStack,
    nullcontext,
)
from typing import Any, NamedTuple

from rabbitmq_workers.consume.delivery import Failures
from rabbitmq_workers.consume.failures import expiry
from rabbitmq_workers.consume.failures.retries import RetryPolicy
from rabbitmq_workers.consume.reports import Reporter
from rabbitmq_workers.consume.runners.event_loop import EventLoop, finish, finish_in_time
from rabbitmq_workers.consume.runners.timeouts import current_watch
from rabbitmq_workers.errors import Reject, acts_as
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.handlers.dispatch import NO_HANDLER, Handler
from rabbitmq_workers.handlers.periodic import is_stale
from rabbitmq_workers.handlers.signatures import ManagerFactory, is_async
from rabbitmq_workers.message import Message
from rabbitmq_workers.options import DEFAULT_TIMEOUT, is_strictly_ordered
from rabbitmq_workers.runtime.shutdown import exit_if_forked
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry import logs, sentry
from rabbitmq_workers.telemetry.tracing import Spans

NO_OP = nullcontext()


class Route(NamedTuple):
    """The handler of a job. Even a batch has just one: a batch handler can't share its queue."""

    invocation: Invocation
    messages: list[Message]
    """The messages that the handler takes; may be empty."""
    refused: Failures
    """The failures of the messages that no handler takes."""


class Dispatcher:
    """The invocations of a queue's handlers, each with its own retries and timeout."""

    def __init__(self, settings: ConsumerSettings, spec: ConsumerSpec, loop: EventLoop) -> None:
        self._table = spec.create_table()
        self._is_strictly_ordered = is_strictly_ordered(spec.options)
        self.invocations = {
            handler.name: Invocation(settings, spec.queue, handler, loop)
            for handler in self._table.handlers
        }
        """By the handler's name."""

        # Messages without a handler use the queue's retries, not any handler's: their handler may
        # arrive with the next rollout.
        self._unclaimed = Reporter(settings, spec.queue, spec.options)
        own = {name: invocation.reporter for name, invocation in self.invocations.items()}
        self.reporters = {NO_HANDLER: self._unclaimed, **own}
        self._first = self.invocations[self._table.handlers[0].name]

    def policy(self, handler: str) -> RetryPolicy:
        """Return the retry policy of the handler with this name."""
        return self.reporters[handler].policy

    def route(self, messages: list[Message]) -> Route:
        """Choose the handler, and fail the messages that have none."""
        invocation = self._first
        taken: list[Message] = []
        refused: Failures = {}

        for message in messages:
            if handler := self._table.find(message):
                invocation = self.invocations[handler.name]
                taken.append(message)
            elif self._is_strictly_ordered and len(messages) > 1:
                return Route(invocation, [], _run_each_alone(self._unclaimed, messages))
            else:
                refused |= self._unclaimed.report([message], self._table.explain(message))
        return Route(invocation, taken, refused)

    def find_name(self, message: Message) -> str:
        """Return the name of a message's handler, or NO_HANDLER."""
        handler = self._table.find(message)
        return handler.name if handler else NO_HANDLER

    def mute(self) -> None:
        """Log no more failures: the worker has given up on its handlers, and cancels them."""
        for reporter in self.reporters.values():
            reporter.is_muted = True


class Call(NamedTuple):
    """The messages whose bodies were decoded for the handler, and their payloads."""

    messages: list[Message]
    payloads: list[Any]


class Invocation:
    """Calls one handler: decodes its messages, enters its context, and reports its failures."""

    def __init__(
        self, settings: ConsumerSettings, queue: str, handler: Handler, loop: EventLoop
    ) -> None:
        spec = handler.spec
        self.name = handler.name
        self.timeout = spec.options["timeout"] or DEFAULT_TIMEOUT
        self._queue = queue
        self._handler = spec.function
        self._signature = spec.signature
        self._is_async = is_async(spec.function)
        self._is_periodic = spec.is_periodic
        self._is_strictly_ordered = is_strictly_ordered(spec.options)
        self._context = None if spec.context is None else ManagerFactory(spec.context)
        self._loop = loop
        self._spans = Spans(queue) if settings.trace else None
        self.reporter = Reporter(settings, queue, spec.options, handler.name, spec.is_periodic)

    def run(self, invoke: Callable[[Call], object], messages: list[Message]) -> Failures:
        """Handle messages with `invoke`, and block until its result is awaited. Never raises."""
        with self._scope(messages):
            call, failures = self._decode(messages)
            if not call.messages:
                return failures

            try:
                # The span encloses the timeout, so that a timeout can't interrupt the span's end.
                with self._span(call):
                    self._loop.wait_for(invoke(call))
            except BaseException as error:  # sys.exit() too
                failures |= self.reporter.report(call.messages, error)
            return failures

    async def run_async(self, messages: list[Message]) -> Failures:
        """Like `run`, on the event loop."""
        with self._scope(messages):
            call, failures = self._decode(messages)
            if not call.messages:
                return failures

            try:
                with self._span(call):
                    try:
                        await finish_in_time(self.invoke(call))
                    finally:
                        exit_if_forked()
            except BaseException as error:  # SystemExit would stop the loop.
                failures |= self.reporter.report(call.messages, error)
            return failures

    def invoke(self, call: Call) -> object:
        """Call the handler in its message context. Returns what is left to await."""
        current_watch.get().start()

        # In a batch of several, no attempt is the last: if it fails, each message runs alone.
        if len(call.messages) == 1:
            [message] = call.messages
            message.is_last_attempt = self.reporter.policy.is_last(message.attempt)

        if self._context is None:
            return self._call_handler(call)

        manager = self._context(self._one_or_all(call.messages))
        if self._is_async:
            return self._call_in_context_async(manager, call)
        if not isinstance(manager, AbstractContextManager):
            raise TypeError(
                "The message context is async, but the handler is a regular function. Make the"
                " handler async, or pass it a regular message_context of its own."
            )
        return self._call_in_context(manager, call)

    def _scope(self, messages: list[Message]) -> AbstractContextManager[object]:
        """Set a call's log fields, and return the Sentry scope in which to report its errors.

        Each call runs in its own copy of the context, so no context variable needs a reset.
        """
        if len(messages) == 1:
            logs.call_fields.set({"queue": self._queue, "id": messages[0].id})
        else:
            logs.call_fields.set({"queue": self._queue})

        return sentry.own_scope() if "sentry_sdk" in sys.modules else NO_OP

    def _decode(self, messages: list[Message]) -> tuple[Call, Failures]:
        """Decode the bodies. An invalid body fails only its own message, not the whole batch."""
        # Check this just before the call, since the message may have waited in this worker.
        if self._is_periodic and is_stale(messages[0]):
            return Call([], []), self.reporter.report_skipped(messages[0])

        failures: Failures = {}
        for message in messages:
            if message.properties.headers and expiry.has_passed(message, self._queue):
                failures |= self.reporter.report([message], expiry.Expired(expiry.HAS_EXPIRED))
        valid = [each for each in messages if each not in failures] if failures else messages

        decode = self._signature.decode
        if decode is None:
            return Call(valid, valid), failures

        call = Call([], [])
        for message in valid:
            try:
                call.payloads.append(decode(message))
            except BaseException as error:  # A validator may raise anything.
                if self._is_strictly_ordered and len(messages) > 1 and not acts_as(error, Reject):
                    return Call([], []), _run_each_alone(self.reporter, messages)
                failures |= self.reporter.report([message], error)
            else:
                call.messages.append(message)
        return call, failures

    def _one_or_all(self, items: list[Any]) -> Any:
        """Return the single item, or for a batch handler a copy of the list."""
        return list(items) if self._signature.takes_batches else items[0]

    def _call_handler(self, call: Call) -> object:
        payload = self._one_or_all(call.payloads)
        try:
            if self._signature.takes_arguments:
                leading = call.messages if self._signature.takes_message else []
                return self._handler(*leading, **payload)
            if self._signature.takes_message:
                return self._handler(payload, self._one_or_all(call.messages))
            if self._signature.takes_nothing:
                return self._handler()
            return self._handler(payload)
        finally:
            exit_if_forked()

    def _span(self, call: Call) -> AbstractContextManager[object]:
        if self._spans is None:
            return NO_OP
        return self._spans.processing(self._one_or_all(call.messages))

    def _call_in_context(self, manager: AbstractContextManager[object], call: Call) -> object:
        guard = _ErrorGuard()
        with manager, guard:
            self._loop.wait_for(self._call_handler(call))
        guard.raise_error()
        return None

    async def _call_in_context_async(self, manager: Any, call: Call) -> None:
        guard = _ErrorGuard()
        async with AsyncExitStack() as stack:
            if isinstance(manager, AbstractAsyncContextManager):
                await stack.enter_async_context(manager)
            else:
                stack.enter_context(manager)
            with guard:
                await finish(self._call_handler(call))
        guard.raise_error()


class _ErrorGuard:
    """Remembers a handler's exception, to raise it again if the message context suppresses it.

    Otherwise the failed message would be acknowledged, and lost.
    """

    def __init__(self) -> None:
        self._error: BaseException | None = None

    def __enter__(self) -> None:
        pass

    def __exit__(self, _kind: object, error: BaseException | None, _trace: object) -> None:
        self._error = error

    def raise_error(self) -> None:
        """Raise the handler's exception, if there was one."""
        if self._error is not None:
            raise self._error


def _run_each_alone(reporter: Reporter, batch: list[Message]) -> Failures:
    """Keep an ordered batch from overtaking one of its messages that the handler can't take.

    The messages of a rejected batch run alone, in order, and at no cost to their retries.
    """
    reason = "The handler can't take a message of this batch, so each message runs alone."
    return reporter.report(batch, Reject(reason))
