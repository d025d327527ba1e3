"""Tries a handler or a source without a broker, and prints what happens."""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from typing import Any

from rabbitmq_workers.app import (
    App,
    ConsumerSpec,
    FunctionApp,
    with_options,
)
from rabbitmq_workers.errors import LifespanError
from rabbitmq_workers.message import Message
from rabbitmq_workers.produce.source import LoadedSource
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.contexts import ManagerFactory
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.testing import MemoryBroker, MessageResult, SourceFailedError, produce
from rabbitmq_workers.testing.callers import Caller, Returned

SHOWN_BYTES = 40


class TrialCaller(Caller):
    """Lends no thread, so that it can abandon a stuck handler."""

    def pass_on(self, error: BaseException) -> None:
        """Let it fail the message: it can only be the handler's own."""


class TrialBroker(MemoryBroker):
    """Accepts any route, since other services' queues are unknown."""

    def __init__(self, app: App, timeout: float) -> None:
        super().__init__(app, timeout=timeout)
        self._capture.topology = None

    def _wait_for(self, work: Callable[[Caller], Returned]) -> Returned:
        return work(TrialCaller(self._loop))


def hide_retries() -> None:
    """Keep the log from saying that the retries ran out: only a trial has none."""

    def hide(record: logging.LogRecord) -> bool:
        if record.name != logs.NAME:
            return True

        getattr(record, "fields", {}).pop("retry", None)
        return getattr(record, "event", None) != "dead_lettered"

    for handler in logging.getLogger().handlers:
        handler.addFilter(hide)


def try_consumer(app: App, spec: ConsumerSpec, messages: Sequence[Message], seconds: float) -> bool:
    """Run a handler once per message, with a timeout. Returns True if all are acknowledged."""
    trial_app = _create_trial_app(app, spec, len(messages), seconds)
    try:
        with TrialBroker(trial_app, timeout=2 * seconds + 1) as broker:
            results = broker.deliver(spec.queue, messages).results
    except TimeoutError:
        print(f"it is still running after {2 * seconds:g} s, and cannot be interrupted")
        return False
    except LifespanError as error:
        print(logs.printable(str(error)))
        return False

    for number, result in enumerate(results, 1):
        size = len(result.message.body)
        print(logs.printable(f"message {number}  {size} bytes  {_describe_result(result)}"))

    for message in broker.published():
        target = " on ".join(filter(None, [message.routing_key, message.exchange]))
        print(logs.printable(f"would publish to {target}  {_describe_message(message)}"))

    return all(result.acked for result in results)


def try_source(origin: LoadedSource, count: int, seconds: float) -> bool:
    """Print up to `count` messages of a source, with a timeout. Returns False if it fails."""
    items = origin.open(1)
    failure = None
    try:
        produced = produce(lambda: _through_first_list(items), count=count, timeout=seconds)
    except SourceFailedError as error:
        produced = error.produced
        failure = str(error)

    for number, message in enumerate(produced.confirmed, 1):
        print(f"message {number}  {_describe_message(message)}")

    if failure:
        print(failure)
        return False

    taken = len(produced.confirmed)
    if taken < count:
        print(f"it ended after {taken} message{'' if taken == 1 else 's'}")
    return True


def _create_trial_app(app: App, spec: ConsumerSpec, count: int, seconds: float) -> App:
    """Return an app with this one consumer, which tries each of `count` messages once."""
    options = {"retries": 0, "handler_timeout": seconds, "prefetch": count, "concurrency": 1}
    if spec.takes_batches:
        options["batch"] = count

    trial_app = FunctionApp({})
    trial_app.consumers[spec.queue] = with_options(
        ConsumerSpec(spec.queue, spec.handlers), **options
    )
    if app.lifespan is not None:
        trial_app.lifespan = partial(ManagerFactory(app.lifespan), app)
    return trial_app


def _through_first_list(items: Iterable[object]) -> Iterator[Any]:
    """Stop after the first list: resuming the source would signal a confirm."""
    for item in items:
        if isinstance(item, list):
            yield from item
            return
        yield item


def _describe_result(result: MessageResult) -> str:
    [(_, outcome, error)] = result.attempts
    if result.acked:
        text = "ack"
    elif outcome.failed:
        text = "retry"
    else:
        text = "dead letter"

    if error:
        text += f": {type(error).__name__}: {error}{loader.raised_at(error)}"
    return text


def _describe_message(message: Message) -> str:
    parts = [f"{len(message.body)} bytes", f"{message.content_type}"]
    if message.headers:
        parts.append(f"headers {dict(message.headers)}")

    preview = repr(message.body[:SHOWN_BYTES].decode(errors="replace"))
    if len(message.body) > SHOWN_BYTES:
        preview += "..."
    return "  ".join([*parts, preview])
