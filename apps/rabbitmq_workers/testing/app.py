"""Runs a whole app on in-memory queues."""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import ExitStack, suppress
from typing import Any, Self, TypeVar, Unpack, overload

from rabbitmq_workers import payloads
from rabbitmq_workers.app import App, Binding, check_app, with_options
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.consume.runners.lifespan import RunningLifespan
from rabbitmq_workers.errors import LifespanError, UnroutableError
from rabbitmq_workers.message import Body, Message, Payload, Properties
from rabbitmq_workers.publishing import Publisher
from rabbitmq_workers.testing.capture import Capture
from rabbitmq_workers.testing.consume import (
    RETRIES,
    Consumed,
    MemoryConsumer,
    MessageResult,
    as_message,
)

Model = TypeVar("Model")

MOST_ROUNDS = 1000
"""How often messages may cause further messages before that counts as a cycle."""


class MemoryBroker:
    """Takes the place of RabbitMQ within a `with` block, and runs an app's handlers.

    The block opens and closes the app's lifespan. Whatever any thread of this process publishes in
    it is captured, and routed to the app's queues. Handlers run when you call a method, until all
    queues are empty. Retries follow at once, and every handler runs in this process.

    Without an app it only captures, for example in the tests of a web app. The MQ_ variables are
    ignored. Raises ConfigError or LifespanError, and TimeoutError after `timeout` seconds without
    progress.
    """

    def __init__(self, app: App | None = None, *, timeout: float = 30.0) -> None:
        if app is not None:
            check_app(app)
        self._app = app or App()
        self._timeout = timeout
        self._capture = Capture()
        self._routed = 0
        """How many of the captured messages have been put into queues."""
        self._consumers: dict[str, MemoryConsumer] = {}
        self._results: dict[str, list[MessageResult]] = {it: [] for it in self._app.consumers}
        self._stack: ExitStack | None = None

    def __enter__(self) -> Self:
        with ExitStack() as stack:
            stack.enter_context(self._capture)
            loop = EventLoop()
            stack.callback(loop.close)
            lifespan = self._capture.run(RunningLifespan, self._app, loop)
            if not lifespan.wait_until_started(self._timeout):
                with suppress(TimeoutError):
                    lifespan.stop(0)  # It closes as soon as it opens.
                raise LifespanError(f"the lifespan did not start in {self._timeout:g} s")
            stack.callback(lifespan.stop, self._timeout)
            for queue, spec in self._app.consumers.items():
                own = with_options(spec, retries=spec.options.get("retries", RETRIES))
                consumer = self._capture.run(MemoryConsumer, own, None, loop)
                stack.callback(consumer.close)
                self._consumers[queue] = consumer
            self._stack = stack.pop_all()
        return self

    def __exit__(self, kind: object, *_error: object) -> None:
        with self._open_stack():
            try:
                if kind is None:
                    self.join()
            finally:
                self._stack = None

    def publish(
        self, body: Payload, routing_key: str, exchange: str = "", **properties: Unpack[Properties]
    ) -> None:
        """Publish like `rabbitmq_workers.publish`, then `join`.

        Raises UnroutableError if the message reaches none of the app's consumers.
        """
        self._open_stack()
        if not self._consumed_queues(exchange, routing_key):
            route = f"exchange {exchange!r} and key" if exchange else "the queue"
            known = ", ".join(self._app.consumers) or "nothing"
            raise UnroutableError(
                f"no consumer for {route} {routing_key!r}; the app consumes {known}"
            )
        Publisher().publish(body, routing_key, exchange, **properties)
        self.join()

    def deliver(self, queue: str, messages: Iterable[Body]) -> Consumed:
        """Put messages into one queue together, as for a batch, then `join`. Returns their history.

        A Message arrives as it is, for example as redelivered. Raises KeyError like `consumed`.
        """
        self.consumed(queue)
        given = [as_message(each, number) for number, each in enumerate(messages, 1)]
        results = self._consume(queue, given)
        self.join()
        return Consumed(tuple(results))

    def join(self) -> None:
        """Run handlers until every message is acknowledged or dead-lettered."""
        self._open_stack()
        for _ in range(MOST_ROUNDS):
            waiting = self._route()
            if not waiting:
                return
            for queue, messages in waiting.items():
                self._consume(queue, messages)
        raise TimeoutError(f"handlers still publish to each other after {MOST_ROUNDS} rounds")

    @overload
    def published(
        self, routing_key: str | None = None, *, exchange: str | None = None
    ) -> list[Message]: ...

    @overload
    def published(
        self, routing_key: str | None, model: type[Model], *, exchange: str | None = None
    ) -> list[Model]: ...

    def published(
        self, routing_key: str | None = None, model: Any = Message, *, exchange: str | None = None
    ) -> list[Any]:
        """Return what was published with this key and to this exchange; None matches all.

        With a `model`, return the payloads, as a handler with that annotation would get them.
        Raises InvalidPayloadError if one doesn't fit.
        """
        if self._stack:
            self.join()
        messages = [
            each
            for each in self._capture.messages
            if routing_key in (None, each.routing_key) and exchange in (None, each.exchange)
        ]
        decode = payloads.create_decoder(model)
        return messages if decode is None else list(map(decode, messages))

    def consumed(self, queue: str) -> Consumed:
        """Return what became of a queue's messages. Raises KeyError for an unknown queue."""
        if queue not in self._results:
            raise KeyError(
                f"no consumer for {queue!r}; the app consumes {', '.join(self._results)}"
            )
        if self._stack:
            self.join()
        return Consumed(tuple(self._results[queue]))

    def _open_stack(self) -> ExitStack:
        if self._stack is None:
            raise RuntimeError(
                "the broker is not running; use it as `with MemoryBroker(app) as b:`"
            )
        return self._stack

    def _consume(self, queue: str, messages: Iterable[Message]) -> list[MessageResult]:
        self._open_stack()
        results = self._capture.run(self._consumers[queue].consume, messages, None, self._timeout)
        self._results[queue] += results
        return results

    def _route(self) -> dict[str, list[Message]]:
        """Return the new messages of each queue."""
        waiting: dict[str, list[Message]] = {}
        for message in self._capture.messages[self._routed :]:
            self._routed += 1
            for queue in self._consumed_queues(message.exchange, message.routing_key):
                waiting.setdefault(queue, []).append(message)
        return waiting

    def _consumed_queues(self, exchange: str, routing_key: str) -> list[str]:
        if not exchange:
            return [routing_key] if routing_key in self._app.consumers else []
        bindings = [each for each in self._app.bindings if each.exchange == exchange]
        matching = [each.queue for each in bindings if self._matches(each, routing_key)]
        return list(dict.fromkeys(matching))

    def _matches(self, binding: Binding, routing_key: str) -> bool:
        match self._app.exchanges[binding.exchange]:
            case "fanout":
                return True
            case "direct":
                return binding.routing_key == routing_key
            case "topic":
                return topic_matches(binding.routing_key, routing_key)


def topic_matches(pattern: str, routing_key: str) -> bool:
    """Match as a topic exchange does: `*` stands for one word, and `#` for any number."""
    wildcards = {"*": r"\.[^.]*", "#": r"(\.[^.]*)*"}
    expression = "".join(wildcards.get(it) or re.escape(f".{it}") for it in _words(pattern))
    return re.fullmatch(expression, "".join(f".{it}" for it in _words(routing_key))) is not None


def _words(key: str) -> list[str]:
    return key.split(".") if key else []
