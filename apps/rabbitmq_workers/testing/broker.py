"""Runs an app, or plain functions, on in-memory queues."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable, Mapping
from contextlib import ExitStack, suppress
from contextvars import ContextVar, copy_context
from datetime import UTC, datetime
from functools import partial
from threading import Lock
from typing import Any, Self, TypeVar, Unpack, overload
from uuid import uuid4

from rabbitmq_workers import delays, payloads
from rabbitmq_workers.app import App, FunctionApp, check_app
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.consume.runners.lifespan import RunningLifespan
from rabbitmq_workers.errors import ConfigError, LifespanError
from rabbitmq_workers.message import Body, Message, Payload, Properties
from rabbitmq_workers.publishing import Publisher
from rabbitmq_workers.testing.callers import (
    BorrowedLoop,
    Caller,
    LoopCaller,
    Returned,
    ThreadCaller,
    find_django_bridge,
    find_running_loop,
)
from rabbitmq_workers.testing.capture import Capture
from rabbitmq_workers.testing.history import Consumed, MessageResult
from rabbitmq_workers.testing.quorum_queue import MemoryConsumer, as_message
from rabbitmq_workers.testing.topology import OtherQueues, Topology
from rabbitmq_workers.ticks import create_tick

Model = TypeVar("Model")

MAX_ROUNDS = 1000
"""How often messages may cause further messages before that counts as a cycle."""
NEEDS_ASYNC = (
    "in async code, use `async with MemoryBroker(app) as broker:` on the same event loop, and await"
    " its methods that end in _async, such as join_async(), before you look at the results"
)

is_in_handler = ContextVar("is_in_handler", default=False)


class MemoryBroker:
    """Takes the place of RabbitMQ within a `with` block, and runs an app's handlers.

    The block opens and closes the app's lifespan. Whatever any thread of this process publishes in
    it is captured and routed. A message for an unknown queue, exchange or key fails as on a broker.

    Handlers run when you call a method, until all queues are empty. Nothing waits: retries and
    delayed messages follow the others at once. Plain handlers run in your thread, one at a time,
    so they share your database transaction.

    In async code, use `async with` and the methods that end in `_async`. Async handlers and an
    async lifespan then run on your event loop, and plain handlers in a thread.

    The MQ_ variables are ignored.

    Args:
        app: An App, or plain functions by queue, such as `{"orders": handle}`. Without it the
            broker only captures, and without `queues` too it accepts any route.
        queues: Other services' queues: `["receipts"]`, or with their routing keys by exchange,
            `{"audit": {"shop": ["order.*"]}}`.
        timeout: Seconds without progress after which a method raises TimeoutError. A handler that
            blocks your thread in C code has to return first.

    Raises:
        ConfigError: A handler is invalid.
        LifespanError: The lifespan failed.

    Example:
        ```python
        from rabbitmq_workers import publish
        from rabbitmq_workers.testing import MemoryBroker

        def book(order: dict) -> None:
            publish({"order": order["id"]}, "receipts")

        with MemoryBroker({"orders": book}, queues=["receipts"]) as broker:
            assert broker.deliver("orders", [{"id": 1}]).acked
            assert broker.published("receipts", dict) == [{"order": 1}]
        ```
    """

    def __init__(
        self,
        app: App | Mapping[str, Callable[..., object]] | None = None,
        *,
        queues: OtherQueues = (),
        timeout: float = 30.0,
    ) -> None:
        self._app = _as_app(app)
        self._timeout = timeout

        knows_queues = bool(self._app.queues or queues)
        self._capture = Capture(Topology(self._app, queues) if knows_queues else None)
        self._delayed: list[tuple[str, Message]] = []
        self._consumers: dict[str, MemoryConsumer] = {}
        self._results: dict[str, list[MessageResult]] = {queue: [] for queue in self._app.consumers}

        self._loop = EventLoop()
        self._context = copy_context()
        """Handlers see the context variables of the block's start, not those of a publisher."""
        self._stack: ExitStack | None = None
        self._busy = Lock()
        """Held while handlers run. Calls from several threads or tasks take turns."""

    def __enter__(self) -> Self:
        if self._app.consumers and find_running_loop():
            raise RuntimeError(NEEDS_ASYNC)

        self._open(EventLoop())
        return self

    def __exit__(self, kind: object, *_error: object) -> None:
        try:
            if kind is None:
                self.join()
        finally:
            self._close()

    async def __aenter__(self) -> Self:
        opening = asyncio.ensure_future(asyncio.to_thread(self._open, BorrowedLoop()))
        try:
            await asyncio.shield(opening)
        except asyncio.CancelledError:  # The thread goes on, and would capture forever.
            with suppress(LifespanError):
                await opening
                await asyncio.to_thread(self._close)
            raise
        return self

    async def __aexit__(self, kind: object, *_error: object) -> None:
        try:
            if kind is None:
                await self.join_async()
        finally:
            await asyncio.to_thread(self._close)

    def publish(
        self, body: Payload, routing_key: str, exchange: str = "", **properties: Unpack[Properties]
    ) -> None:
        """Publish and raise like `rabbitmq_workers.publish`, then `join`."""
        self._require_running()
        Publisher().publish(body, routing_key, exchange, **properties)
        self.join()

    async def publish_async(
        self, body: Payload, routing_key: str, exchange: str = "", **properties: Unpack[Properties]
    ) -> None:
        """Like `publish`, within `async with`."""
        self._require_running()
        await Publisher().publish_async(body, routing_key, exchange, **properties)
        await self.join_async()

    def deliver(
        self, queue: str, messages: Iterable[Body], *, lose_connection_after: int | None = None
    ) -> Consumed:
        """Put messages into one queue together, as for a batch, then `join`. Returns their history.

        Payloads get the ids `test-1`, `test-2` and so on. A Message arrives as it is, for example
        as redelivered. `lose_connection_after` drops the connection once, after that many handler
        results and before their acks, so these messages arrive again.

        Raises KeyError like `consumed`.
        """
        return self._run(partial(self._deliver, queue, list(messages), lose_connection_after))

    async def deliver_async(
        self, queue: str, messages: Iterable[Body], *, lose_connection_after: int | None = None
    ) -> Consumed:
        """Like `deliver`, within `async with`."""
        work = partial(self._deliver, queue, list(messages), lose_connection_after)
        return await self._run_async(work)

    def trigger(self, name: str) -> MessageResult:
        """Run a periodic handler once, like `workers trigger`, then `join`. Returns its history.

        Raises KeyError for an unknown name.
        """
        return self.deliver(*self._create_run(name)).results[0]

    async def trigger_async(self, name: str) -> MessageResult:
        """Like `trigger`, within `async with`."""
        consumed = await self.deliver_async(*self._create_run(name))
        return consumed.results[0]

    def join(self) -> None:
        """Run handlers until every message is acknowledged or dead-lettered."""
        self._require_running()
        if self._has_work:
            self._run(self._join)

    async def join_async(self) -> None:
        """Like `join`, within `async with`."""
        self._require_running()
        if self._has_work:
            await self._run_async(self._join)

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
        A class leaves out messages of other types. Raises InvalidPayloadError if one doesn't fit.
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

        if types := payloads.find_types(model):
            messages = [each for each in messages if not each.type or each.type in types]
        return [decode(message) for message in messages]

    def consumed(self, queue: str) -> Consumed:
        """Return what became of a queue's messages. Raises KeyError for an unknown queue."""
        self._require_consumer(queue)
        if self._stack:
            self.join()
        return Consumed(tuple(self._results[queue]))

    def _open(self, loop: EventLoop) -> None:
        if self._stack:
            raise RuntimeError("the broker is already running")

        self._loop = loop
        self._context = self._capture.run(copy_context)
        for queue, spec in self._app.consumers.items():
            self._consumers[queue] = MemoryConsumer(spec)

        with ExitStack() as stack:
            stack.enter_context(self._capture)
            stack.callback(loop.close)

            lifespan = self._capture.run(RunningLifespan, self._app, loop)
            if not lifespan.wait_until_started(self._timeout):
                with suppress(TimeoutError):
                    lifespan.stop(0)  # It closes as soon as it opens.
                raise LifespanError(f"the lifespan did not start in {self._timeout:g} s")
            stack.callback(lifespan.stop, self._timeout)

            self._stack = stack.pop_all()

    def _close(self) -> None:
        with self._require_running():
            self._stack = None

    def _require_running(self) -> ExitStack:
        if self._stack is None:
            raise RuntimeError(
                "the broker is not running; use it as `with MemoryBroker(app) as b:`"
            )
        return self._stack

    def _require_consumer(self, queue: str) -> None:
        if queue not in self._results:
            raise KeyError(
                f"no consumer for {queue!r}; the app consumes {', '.join(self._results)}"
            )

    def _create_run(self, name: str) -> tuple[str, list[Body]]:
        """Return a periodic handler's queue, and its message."""
        if name not in self._app.schedules:
            known = ", ".join(self._app.schedules) or "none"
            raise KeyError(f"no periodic handler {name!r}; the app has {known}")

        tick = create_tick(name, f"{name}-{uuid4().hex}", datetime.now(UTC))
        return self._app.schedules[name].queue, [tick]

    @property
    def _has_work(self) -> bool:
        """True if there is something to wait for. A handler can't wait for itself."""
        if is_in_handler.get():
            return False
        if self._busy.locked():
            return True

        waiting = [*self._capture.routed.copy(), *self._delayed]
        return any(queue in self._consumers for queue, _ in waiting)

    def _run(self, work: Callable[[Caller], Returned]) -> Returned:
        """Lend this thread to the handlers until the work is done."""
        self._require_running()
        if find_running_loop():
            raise RuntimeError(NEEDS_ASYNC)

        return self._context.copy().run(self._wait_for, partial(self._take_turn, work))

    def _wait_for(self, work: Callable[[Caller], Returned]) -> Returned:
        async def on_new_loop() -> Returned:
            return await LoopCaller(BorrowedLoop()).wait_for_async(work)

        # As for an async view in Django's test client: only this brings queries to this thread.
        # But if a lifespan has a loop already, its handlers must use that one.
        bridge = find_django_bridge()
        has_async = any(spec.is_async for spec in self._app.consumers.values())
        if bridge and has_async and not self._loop.has_started:
            return bridge.async_to_sync(on_new_loop)()  # type: ignore[no-any-return]

        return ThreadCaller(self._loop).wait_for(work)

    async def _run_async(self, work: Callable[[Caller], Returned]) -> Returned:
        """Lend this event loop to the handlers until the work is done."""
        self._require_running()
        if not (isinstance(self._loop, BorrowedLoop) and self._loop.is_current):
            raise RuntimeError(NEEDS_ASYNC)

        waiting = LoopCaller(self._loop).wait_for_async(partial(self._take_turn, work))
        return await asyncio.create_task(waiting, context=self._context.copy())

    def _take_turn(self, work: Callable[[Caller], Returned], caller: Caller) -> Returned:
        is_in_handler.set(True)
        with self._busy:
            return work(caller)

    def _deliver(
        self, queue: str, bodies: list[Body], lose_after: int | None, caller: Caller
    ) -> Consumed:
        self._require_consumer(queue)
        self._join(caller)  # Earlier messages go first.

        messages = [as_message(body, number) for number, body in enumerate(bodies, 1)]
        results = self._consume(queue, messages, caller, lose_after)
        self._join(caller)
        return Consumed(tuple(results))

    def _join(self, caller: Caller) -> None:
        for _ in range(MAX_ROUNDS):
            waiting = self._take_waiting()
            if not waiting:
                return
            for queue, messages in waiting.items():
                self._consume(queue, messages, caller)
        raise TimeoutError(f"handlers still publish to each other after {MAX_ROUNDS} rounds")

    def _consume(
        self, queue: str, messages: list[Message], caller: Caller, lose_after: int | None = None
    ) -> list[MessageResult]:
        results = self._consumers[queue].consume(messages, caller, lose_after, self._timeout)
        self._results[queue] += results

        dead_letters = [result.dead for result in results if result.dead]
        self._capture.routed.extend((f"{queue}.dead", letter) for letter in dead_letters)
        return results

    def _take_waiting(self) -> dict[str, list[Message]]:
        """Remove and return each consumer's new messages, or else the delayed ones."""
        waiting: dict[str, list[Message]] = {}
        while self._capture.routed:
            queue, message = self._capture.routed.popleft()
            if queue not in self._consumers:
                continue

            if message.due_at:
                self._delayed.append((queue, message))
            else:
                waiting.setdefault(queue, []).append(message)

        if waiting:
            return waiting

        self._delayed.sort(key=lambda entry: delays.read_due_time(entry[1].headers))
        for queue, message in self._delayed:
            waiting.setdefault(queue, []).append(message)
        self._delayed = []
        return waiting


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
