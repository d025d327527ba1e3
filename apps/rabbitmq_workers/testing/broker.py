"""Runs an app, or plain functions, on in-memory queues."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from contextlib import ExitStack, suppress
from typing import Any, Self, TypeVar, Unpack, overload

from rabbitmq_workers import delays, payloads
from rabbitmq_workers.app import App, Binding, FunctionApp, check_app
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.consume.runners.lifespan import RunningLifespan
from rabbitmq_workers.dedup import Dedup, split_by_queue
from rabbitmq_workers.errors import ConfigError, LifespanError, UnroutableError
from rabbitmq_workers.message import Body, Message, Payload, Properties
from rabbitmq_workers.publishing import Publisher
from rabbitmq_workers.testing.capture import Capture
from rabbitmq_workers.testing.history import Consumed, MessageResult
from rabbitmq_workers.testing.quorum_queue import MemoryConsumer, as_message

Model = TypeVar("Model")

MAX_ROUNDS = 1000
"""How often messages may cause further messages before that counts as a cycle."""


class MemoryBroker:
    """Takes the place of RabbitMQ within a `with` block, and runs an app's handlers.

    The block opens and closes the app's lifespan. Whatever any thread of this process publishes in
    it is captured, and routed to the app's queues. Handlers run when you call a method, until all
    queues are empty. Nothing waits: retries and delayed messages follow the others at once. Every
    handler runs in this process.

    The MQ_ variables are ignored.

    Args:
        app: An App, or plain functions by queue, such as `{"orders": handle}`. Without it the
            broker only captures, for example in the tests of a web app.
        dedup: A deduplication store, as MQ_DEDUP would create it.
        timeout: Seconds without progress after which a method raises TimeoutError.

    Raises:
        ConfigError: A handler is invalid.
        LifespanError: The lifespan failed.

    Example:
        ```python
        from rabbitmq_workers import publish
        from rabbitmq_workers.testing import MemoryBroker

        def book(order: dict) -> None:
            publish({"order": order["id"]}, "receipts")

        with MemoryBroker({"orders": book}) as broker:
            assert broker.deliver("orders", [{"id": 1}]).acked
            assert broker.published("receipts", dict) == [{"order": 1}]
        ```
    """

    def __init__(
        self,
        app: App | Mapping[str, Callable[..., object]] | None = None,
        *,
        dedup: Dedup | None = None,
        timeout: float = 30.0,
    ) -> None:
        self._app = _as_app(app)
        self._stores = split_by_queue(dedup, self._app, list(self._app.consumers))
        self._timeout = timeout

        self._capture = Capture()
        self._routed = 0
        """How many of the captured messages have been put into queues."""
        self._delayed: list[Message] = []
        self._consumers: dict[str, MemoryConsumer] = {}
        self._results: dict[str, list[MessageResult]] = {queue: [] for queue in self._app.consumers}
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
                consumer = self._capture.run(MemoryConsumer, spec, self._stores.get(queue), loop)
                stack.callback(consumer.close)
                self._consumers[queue] = consumer

            self._stack = stack.pop_all()
        return self

    def __exit__(self, kind: object, *_error: object) -> None:
        with self._require_running():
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
        self._require_running()
        if not self._consumed_queues(exchange, routing_key):
            route = f"exchange {exchange!r} and key" if exchange else "the queue"
            known = ", ".join(self._app.consumers) or "nothing"
            raise UnroutableError(
                f"no consumer for {route} {routing_key!r}; the app consumes {known}"
            )

        Publisher().publish(body, routing_key, exchange, **properties)
        self.join()

    def deliver(
        self, queue: str, messages: Iterable[Body], *, lose_connection_after: int | None = None
    ) -> Consumed:
        """Put messages into one queue together, as for a batch, then `join`. Returns their history.

        Payloads get the ids `test-1`, `test-2` and so on. A Message arrives as it is, for example
        as redelivered. `lose_connection_after` drops the connection once, after that many handler
        results and before their acks, so these messages arrive again.

        Raises KeyError like `consumed`.
        """
        self.consumed(queue)  # Checks the name, and lets earlier messages go first.

        numbered = [as_message(body, number) for number, body in enumerate(messages, 1)]
        results = self._consume(queue, numbered, lose_connection_after)
        self.join()
        return Consumed(tuple(results))

    def join(self) -> None:
        """Run handlers until every message is acknowledged or dead-lettered."""
        self._require_running()
        for _ in range(MAX_ROUNDS):
            waiting = self._route()
            if not waiting:
                return
            for queue, messages in waiting.items():
                self._consume(queue, messages)
        raise TimeoutError(f"handlers still publish to each other after {MAX_ROUNDS} rounds")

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
            message
            for message in self._capture.messages
            if routing_key in (None, message.routing_key) and exchange in (None, message.exchange)
        ]
        decode = payloads.create_decoder(model)
        if decode is None:
            return messages
        return [decode(message) for message in messages]

    def consumed(self, queue: str) -> Consumed:
        """Return what became of a queue's messages. Raises KeyError for an unknown queue."""
        if queue not in self._results:
            raise KeyError(
                f"no consumer for {queue!r}; the app consumes {', '.join(self._results)}"
            )
        if self._stack:
            self.join()
        return Consumed(tuple(self._results[queue]))

    def _require_running(self) -> ExitStack:
        if self._stack is None:
            raise RuntimeError(
                "the broker is not running; use it as `with MemoryBroker(app) as b:`"
            )
        return self._stack

    def _consume(
        self, queue: str, messages: Iterable[Message], lose_after: int | None = None
    ) -> list[MessageResult]:
        self._require_running()
        consumer = self._consumers[queue]
        results = self._capture.run(consumer.consume, messages, lose_after, self._timeout)
        self._results[queue] += results
        return results

    def _route(self) -> dict[str, list[Message]]:
        """Return the new messages of each queue. Delayed ones follow when no other is left."""
        published = self._capture.messages[self._routed :]
        self._routed += len(published)
        self._delayed += [message for message in published if message.due_at]

        waiting = self._by_queue(message for message in published if not message.due_at)
        if not waiting:
            self._delayed.sort(key=lambda message: delays.read_due_time(message.headers))
            waiting = self._by_queue(self._delayed)
            self._delayed = []
        return waiting

    def _by_queue(self, messages: Iterable[Message]) -> dict[str, list[Message]]:
        waiting: dict[str, list[Message]] = {}
        for message in messages:
            for queue in self._consumed_queues(message.exchange, message.routing_key):
                waiting.setdefault(queue, []).append(message)
        return waiting

    def _consumed_queues(self, exchange: str, routing_key: str) -> list[str]:
        if not exchange:
            return [routing_key] if routing_key in self._app.consumers else []

        bindings = [binding for binding in self._app.bindings if binding.exchange == exchange]
        matching = [binding.queue for binding in bindings if self._matches(binding, routing_key)]
        return list(dict.fromkeys(matching))

    def _matches(self, binding: Binding, routing_key: str) -> bool:
        match self._app.exchanges[binding.exchange]:
            case "fanout":
                return True
            case "direct":
                return binding.routing_key == routing_key
            case "topic":
                return topic_matches(binding.routing_key, routing_key)


def _as_app(app: App | Mapping[str, Callable[..., object]] | None) -> App:
    """Return an app whose handlers are valid. Raises ConfigError."""
    if app is None:
        return App()

    if isinstance(app, App):
        check_app(app)
        return app

    if not (isinstance(app, Mapping) and app and all(map(callable, app.values()))):
        raise ConfigError(
            f'MemoryBroker got {app!r}; expected an App, or functions by queue: {{"orders": book}}'
        )
    functions = FunctionApp(app)
    check_app(functions, name="MemoryBroker")
    return functions


def topic_matches(pattern: str, routing_key: str) -> bool:
    """Match as a topic exchange does: `*` stands for one word, and `#` for any number."""
    # With a dot before every word, `#` can also match none.
    wildcards = {"*": r"\.[^.]*", "#": r"(\.[^.]*)*"}
    expression = "".join(wildcards.get(word) or re.escape(f".{word}") for word in _words(pattern))
    dotted_key = "".join(f".{word}" for word in _words(routing_key))
    return re.fullmatch(expression, dotted_key) is not None


def _words(key: str) -> list[str]:
    return key.split(".") if key else []
