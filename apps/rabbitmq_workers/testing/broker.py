"""Runs an app, or plain functions, on in-memory queues."""

import asyncio
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from contextvars import copy_context
from datetime import timedelta
from functools import partial
from threading import Lock
from typing import Any, Self, Unpack, overload

from rabbitmq_workers.app import App
from rabbitmq_workers.capture import Capture, Routed, as_message
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.consume.runners.lifespan import RunningLifespan
from rabbitmq_workers.delays import Duration, seconds_left, to_seconds
from rabbitmq_workers.errors import ConfigError, LifespanError, Retry, acts_as
from rabbitmq_workers.handlers.periodic import create_manual_run
from rabbitmq_workers.loading.app_loading import check_app, wrap_functions
from rabbitmq_workers.loading.lazy_imports import import_own_modules
from rabbitmq_workers.message import Body, Message, Payload, Properties, Publishing
from rabbitmq_workers.payloads import payloads
from rabbitmq_workers.publishing import Publisher, check_destination
from rabbitmq_workers.testing.caller import (
    HANDLER_ERRORS,
    BorrowedLoop,
    Caller,
    find_django_bridge,
    find_running_loop,
    is_in_handler,
)
from rabbitmq_workers.testing.consumer import Consumed, MemoryConsumer, MessageResult
from rabbitmq_workers.testing.producer import Source, run_source
from rabbitmq_workers.testing.topology import OtherQueues, Topology

Work = Callable[[Caller], None]

MAX_ROUNDS = 1000
"""How many rounds of handlers publishing to each other count as an endless cycle."""
POLL_SECONDS = 0.005
NEEDS_ASYNC = (
    "In async code, use `async with MemoryBroker(app) as broker:` on the same event loop. Await the"
    " methods that end in _async, such as join_async(), before you look at the results."
)


class MemoryBroker:
    """Takes the place of RabbitMQ inside a `with` block, and runs an app's handlers.

    The block starts and ends the app's lifespan. It captures and routes whatever any thread of your
    process publishes. A message for an unknown queue, exchange or routing key fails as it would on
    a real broker. The `MQ_` variables are ignored.

    The handlers run when you call one of the broker's methods, and when the block ends. They run
    one at a time, until all queues are empty. Regular functions run in your thread, so they share
    your database transaction. Retries run at once, but a message with a `delay` waits until you
    call `advance`.

    If a handler raises an exception, the broker raises it in your test, even if a retry then
    succeeds. `Reject` doesn't count as an error, and `Retry` counts only in the last attempt.

    In async code, use `async with` and the methods that end in `_async`. Async handlers and an
    async lifespan then run on your event loop, and regular functions run in a thread.

    Args:
        app: An `App`, or a handler for each queue, such as `{"orders": book}`. Without an app, the
            broker only captures messages. If you pass no `queues` either, it accepts every queue
            and exchange.
        queues: The queues of other services, such as `["receipts"]`. To bind them, give their
            routing keys for each exchange, as in `{"audit": {"shop": ["order.*"]}}`.
        eager: If True, the handlers run before `publish`, `send` or their async forms return, as
            with Celery's `task_always_eager`. Errors are raised when the block ends.
        raise_errors: If False, the handlers' errors are only recorded in `consumed`. Use this to
            test retries.
        timeout: How many seconds a handler may run before the test fails with TimeoutError. If the
            handler blocks your thread in C code, the error comes when that code returns.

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
        eager: bool = False,
        raise_errors: bool = True,
        timeout: float = 30.0,
    ) -> None:
        self._app = _as_app(app)
        self._has_async_handlers = any(spec.is_async for spec in self._app.consumers.values())
        self._raise_errors = raise_errors
        self._timeout = timeout

        knows_queues = bool(self._app.queues or queues)
        self._topology = Topology(self._app, queues)
        self._capture = Capture(self._topology.route if knows_queues else None)
        if eager:
            self._capture.after_send = self._after_send
            self._capture.after_send_async = self._after_send_async
        self._eager_errors: list[BaseException] = []

        self._consumers: dict[str, MemoryConsumer] = {}
        self._results: dict[str, list[MessageResult]] = {queue: [] for queue in self._app.consumers}

        self._now = timedelta()
        """How far the test has advanced the time."""
        self._delayed: dict[timedelta, list[tuple[str, MessageResult]]] = {}
        """The messages that wait, with their queues, by due time."""

        self._loop = EventLoop()
        self._context = copy_context()
        """Handlers get the context variables from the start of the `with` block."""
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
        # The thread can't be cancelled, so wait for it and undo `_open`.
        except asyncio.CancelledError:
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
        """Publish a message like `rabbitmq_workers.publish`, and then run the handlers.

        Args:
            body: The message's body.
            routing_key: The queue's name, or the routing key if you pass an exchange.
            exchange: The exchange to publish to. By default, the message goes straight to a queue.
            **properties: Any fields of `Publishing`, such as `type` or `delay`.

        Raises:
            PublishError: The message reached no queue, or a real broker would refuse it.
        """
        self._require_running()
        Publisher().publish(body, routing_key, exchange, **properties)
        self.join()

    async def publish_async(
        self, body: Payload, routing_key: str, exchange: str = "", **properties: Unpack[Properties]
    ) -> None:
        """Like `publish`, for use inside `async with`.

        Example:
            ```python
            import asyncio

            from rabbitmq_workers.testing import MemoryBroker

            async def test_order_is_published() -> None:
                async with MemoryBroker(queues=["orders"]) as broker:
                    await broker.publish_async({"id": 1}, "orders")
                assert broker.published("orders", dict) == [{"id": 1}]

            asyncio.run(test_order_is_published())
            ```
        """
        self._require_running()
        await Publisher().publish_async(body, routing_key, exchange, **properties)
        await self.join_async()

    def deliver(self, queue: str, messages: Iterable[Body]) -> Consumed:
        """Put several messages into a queue at once, as a batch needs, and run the handlers.

        Args:
            queue: A queue that the app has a handler for.
            messages: The bodies, which get the ids `test-1`, `test-2` and so on. A `Message`
                arrives as it is, so you can test a redelivered message, for example.

        Returns:
            What became of these messages.

        Raises:
            KeyError: The app has no handler for the queue.

        Example:
            ```python
            from rabbitmq_workers.testing import MemoryBroker

            def book(order: dict) -> None:
                print(order["id"])

            with MemoryBroker({"orders": book}, raise_errors=False) as broker:
                consumed = broker.deliver("orders", [{"id": 1}, {}])

            assert [message.id for message in consumed.dead] == ["test-2"]
            ```
        """
        histories: list[MessageResult] = []
        self._run(partial(self._deliver, queue, list(messages), histories))
        return Consumed(tuple(histories))

    async def deliver_async(self, queue: str, messages: Iterable[Body]) -> Consumed:
        """Like `deliver`, for use inside `async with`."""
        histories: list[MessageResult] = []
        await self._run_async(partial(self._deliver, queue, list(messages), histories))
        return Consumed(tuple(histories))

    def produce(self, source: Source, queue: str, *, count: int = 0) -> None:
        """Publish what a source yields, like the command `workers produce`, and run the handlers.

        There is no rate limit. If the source raises an exception, so does this method.

        Args:
            source: The generator function, which may be async.
            queue: The queue to publish to.
            count: Stop after this many messages, like `MQ_COUNT`. An endless source needs this.

        Raises:
            ConfigError: The function is not a valid source.
            BadMessageError: The source yielded something that can't be published.
            PublishError: The queue doesn't exist.
            TimeoutError: The source still runs after the broker's `timeout`.

        Example:
            ```python
            from collections.abc import Iterator

            from rabbitmq_workers.testing import MemoryBroker

            def rows() -> Iterator[dict]:
                yield {"id": 1}

            with MemoryBroker(queues=["orders"]) as broker:
                broker.produce(rows, "orders")
                assert broker.published("orders", dict) == [{"id": 1}]
            ```
        """
        self._require_running()
        self._run_source(source, queue, count)
        self.join()

    async def produce_async(self, source: Source, queue: str, *, count: int = 0) -> None:
        """Like `produce`, for use inside `async with`."""
        self._require_running()
        await self._create_caller().run_async(partial(self._run_source, source, queue, count))
        await self.join_async()

    def advance(self, time: Duration) -> None:
        """Move the broker's clock forward, and handle the delayed messages that become due.

        Args:
            time: How far to move the clock, in seconds or as a timedelta. `datetime.now()` is not
                affected.

        Raises:
            ValueError: The time is negative, or is not a duration.

        Example:
            ```python
            from rabbitmq_workers.testing import MemoryBroker

            def remind(text: str) -> None:
                print(text)

            with MemoryBroker({"reminders": remind}) as broker:
                broker.publish("pay", "reminders", delay=600)
                assert not broker.consumed("reminders").acked

                broker.advance(600)
                assert broker.consumed("reminders").acked
            ```
        """
        self._run(partial(self._advance, time))

    async def advance_async(self, time: Duration) -> None:
        """Like `advance`, for use inside `async with`."""
        await self._run_async(partial(self._advance, time))

    def trigger(self, name: str) -> MessageResult:
        """Run a periodic handler once, like the command `workers trigger`.

        Args:
            name: The periodic handler's name.

        Returns:
            What became of the run.

        Raises:
            KeyError: The app has no periodic handler of this name.

        Example:
            ```python
            from rabbitmq_workers import App
            from rabbitmq_workers.testing import MemoryBroker

            app = App()

            @app.periodic("@daily", queue="periodic")
            def send_digest() -> None:
                print("good morning")

            with MemoryBroker(app) as broker:
                assert broker.trigger("send_digest").acked
            ```
        """
        return self.deliver(*self._create_run(name)).results[0]

    async def trigger_async(self, name: str) -> MessageResult:
        """Like `trigger`, for use inside `async with`."""
        consumed = await self.deliver_async(*self._create_run(name))
        return consumed.results[0]

    def join(self) -> None:
        """Run the handlers until every message that is due is handled or has become a dead letter.

        Call this after your own code has published, if you want to check the effects before the
        `with` block ends.
        """
        self._require_running()
        if self._has_work:
            self._run(self._join)

    async def join_async(self) -> None:
        """Like `join`, for use inside `async with`."""
        self._require_running()
        if self._has_work:
            await self._run_async(self._join)

    @overload
    def published(
        self, routing_key: str | None = None, *, exchange: str | None = None
    ) -> list[Message]: ...

    @overload
    def published[Model](
        self, routing_key: str | None, model: type[Model], *, exchange: str | None = None
    ) -> list[Model]: ...

    def published(
        self, routing_key: str | None = None, model: Any = Message, *, exchange: str | None = None
    ) -> list[Any]:
        """Run the handlers, and return what has been published so far.

        Args:
            routing_key: Return only the messages with this routing key or queue's name.
            model: An annotation, such as `dict` or your dataclass, to read the bodies with. With a
                model or a dataclass, messages of other types are left out.
            exchange: Return only the messages that were published to this exchange.

        Returns:
            The messages in order, or their decoded bodies if you pass a `model`.

        Raises:
            InvalidPayloadError: A body doesn't match the `model`.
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
            synonyms = payloads.find_synonyms(model).values()
            messages = [
                each
                for each in messages
                if not each.type
                or each.type in types
                or any(synonym.matches(each) for synonym in synonyms)
            ]
        return [decode(message) for message in messages]

    def consumed(self, queue: str) -> Consumed:
        """Run the handlers, and return what became of a queue's messages so far.

        Args:
            queue: A queue that the app has a handler for.

        Raises:
            KeyError: The app has no handler for the queue.
        """
        self._require_consumer(queue)
        if self._stack:
            self.join()
        return Consumed(tuple(self._results[queue]))

    def _open(self, loop: EventLoop) -> None:
        if self._stack:
            raise RuntimeError(
                "This MemoryBroker is already running. Use it in only one `with` block at a time."
            )

        self._loop = loop
        self._context = self._capture.create_context()
        for queue, spec in self._app.consumers.items():
            self._consumers[queue] = MemoryConsumer(spec, loop)

        with ExitStack() as stack:
            stack.enter_context(self._capture)
            stack.callback(loop.close)

            lifespan = self._context.run(RunningLifespan, self._app, loop)
            if not lifespan.wait_until_started(self._timeout):
                with suppress(TimeoutError):
                    lifespan.stop(0)  # If it opens later, it then closes at once.
                raise LifespanError(
                    f"The lifespan didn't start within {self._timeout:g} s. If it needs longer,"
                    " pass a higher timeout to MemoryBroker."
                )
            stack.callback(lifespan.stop, self._timeout)

            self._stack = stack.pop_all()

    def _close(self) -> None:
        with self._require_running():
            self._stack = None

            # Raise even if the `with` block has failed: the handler's error may be why an assertion
            # failed.
            errors, self._eager_errors = self._eager_errors, []
            if errors:
                raise errors[0]

    def _require_running(self) -> ExitStack:
        if self._stack is None:
            raise RuntimeError(
                "This MemoryBroker is not running. Use it inside `with MemoryBroker(app) as"
                " broker:`."
            )
        return self._stack

    def _require_consumer(self, queue: str) -> None:
        if queue not in self._results:
            known = ", ".join(self._results) or "none"
            raise KeyError(
                f"The app has no handler for the queue {queue!r}. Its queues are: {known}."
            )

    def _create_run(self, name: str) -> tuple[str, list[Body]]:
        """Return a periodic handler's queue, and its message."""
        if name not in self._app.schedules:
            known = ", ".join(self._app.schedules) or "none"
            raise KeyError(
                f"The app has no periodic handler {name!r}. Its periodic handlers are: {known}."
            )

        run = create_manual_run(name)
        return self._app.schedules[name].queue, [run]

    @property
    def _has_work(self) -> bool:
        """True if handlers are running or messages are waiting.

        Always False inside a handler, which would otherwise wait for itself.
        """
        if is_in_handler.get():
            return False
        if self._busy.locked():
            return True

        return any(routed.queue in self._consumers for routed in self._capture.routed.copy())

    @property
    def _can_join(self) -> bool:
        """True if messages wait, the lifespan has started, and no handler runs."""
        return self._stack is not None and not self._busy.locked() and self._has_work

    def _after_send(self) -> None:
        """Run the handlers of new messages now, unless that could hang."""
        if not find_running_loop():
            self._join_eagerly()
            return

        # A plain `send` in async code blocks its event loop. Async handlers may need that loop, and
        # Django needs it to reach the thread of the test's transaction.
        shares_loop = isinstance(self._loop, BorrowedLoop) or self._loop.is_current
        needs_loop = (self._has_async_handlers and shares_loop) or find_django_bridge(self._loop)
        if self._can_join and not needs_loop:
            with ThreadPoolExecutor(1) as pool:
                pool.submit(copy_context().run, asyncio.run, self._after_send_async()).result()

    async def _after_send_async(self) -> None:
        """Like `_after_send`, but wait for its turn if another request's handlers are running."""
        # An async test that calls a blocking test client can't run async handlers meanwhile.
        is_test_blocked = isinstance(self._loop, BorrowedLoop) and not self._loop.is_current
        if is_in_handler.get() or (self._has_async_handlers and is_test_blocked):
            return

        # Poll, because a thread that waits for the lock may be the one that a handler needs.
        for _ in range(int(self._timeout / POLL_SECONDS)):
            if self._can_join:
                await self._create_caller().run_async(self._join_eagerly)
            if not (self._stack and self._has_work):
                return
            await asyncio.sleep(POLL_SECONDS)

    def _join_eagerly(self) -> None:
        while self._can_join:
            try:
                self.join()
            except HANDLER_ERRORS as error:  # The publisher may be a view that swallows exceptions.
                self._eager_errors.append(error)
                return

    def _run(self, work: Work) -> None:
        """Do the work, running handlers in this thread."""
        self._require_running()
        if find_running_loop():
            raise RuntimeError(NEEDS_ASYNC)

        with self._create_caller() as caller:
            caller.run(partial(self._run_exclusively, work, caller), self._has_async_handlers)

    async def _run_async(self, work: Work) -> None:
        """Do the work, running async handlers on this event loop."""
        self._require_running()
        if not (isinstance(self._loop, BorrowedLoop) and self._loop.is_current):
            raise RuntimeError(NEEDS_ASYNC)

        with self._create_caller() as caller:
            async with self._loop.lock:
                await caller.run_async(partial(self._run_exclusively, work, caller))

    def _create_caller(self) -> Caller:
        if is_in_handler.get():
            raise RuntimeError(
                "A handler can't call MemoryBroker's methods, because they wait for the handlers."
                " In a handler, call rabbitmq_workers.publish() instead."
            )
        return Caller(self._loop, self._context, self._timeout, raise_errors=self._raise_errors)

    def _run_exclusively(self, work: Work, caller: Caller) -> None:
        with self._busy:
            try:
                work(caller)
            # Drop the waiting messages, so that the final `join` doesn't raise the same error
            # again.
            except BaseException:
                self._capture.routed.clear()
                for consumer in self._consumers.values():
                    consumer.ready.clear()
                raise

    def _run_source(self, source: Source, queue: str, count: int) -> None:
        run_source(
            source, queue, count, sender=self._capture, loop=self._loop, timeout=self._timeout
        )

    def _deliver(
        self, queue: str, bodies: list[Body], histories: list[MessageResult], caller: Caller
    ) -> None:
        self._require_consumer(queue)
        for body in bodies:
            check_destination(body, queue)
        self._join(caller)  # Earlier messages go first.

        for number, body in enumerate(bodies, 1):
            delay = body.delay if isinstance(body, Publishing) else None
            histories.append(self._accept(queue, as_message(body, number), delay))
        self._join(caller)

    def _advance(self, time: Duration, caller: Caller) -> None:
        end = self._now + timedelta(seconds=to_seconds(time))
        self._join(caller)

        while self._delayed and min(self._delayed) <= end:
            self._now = min(self._delayed)
            for queue, history in self._delayed.pop(self._now):
                self._enqueue(queue, history)
            self._join(caller)
        self._now = end

    def _join(self, caller: Caller) -> None:
        """Consume from each queue in turn until all are empty."""
        rounds = 0
        self._accept_published()
        while any(consumer.ready for consumer in self._consumers.values()):
            for queue, consumer in self._consumers.items():
                for history in consumer.consume(caller):
                    self._dead_letter(queue, history, caller)

            if self._accept_published():
                rounds += 1
            if rounds > MAX_ROUNDS:
                raise TimeoutError(
                    f"The handlers still publish to each other after {MAX_ROUNDS} rounds. Check"
                    " them for an endless cycle."
                )

    def _accept_published(self) -> bool:
        """Take the new messages of the app's queues. Returns True if there were any."""
        has_any = False
        while self._capture.routed:
            routed = self._capture.routed.popleft()
            if routed.queue in self._consumers:
                self._accept(*routed)
                has_any = True
        return has_any

    def _accept(self, queue: str, message: Message, delay: Duration | None) -> MessageResult:
        history = MessageResult(message)
        due_at = self._now + timedelta(seconds=seconds_left(delay or 0))
        if due_at > self._now:
            self._delayed.setdefault(due_at, []).append((queue, history))
        else:
            self._enqueue(queue, history)
        return history

    def _enqueue(self, queue: str, history: MessageResult) -> None:
        self._results[queue].append(history)
        self._consumers[queue].add(history)

    def _dead_letter(self, queue: str, history: MessageResult, caller: Caller) -> None:
        if letter := history.dead:
            for target in self._topology.find_queues(letter.exchange, letter.routing_key):
                self._capture.routed.append(Routed(target, letter))

        error = history.attempts[-1].error
        if error and acts_as(error, Retry):
            caller.raise_later(error, f"This used up the retries of a message in {queue!r}.")


def _as_app(app: App | Mapping[str, Callable[..., object]] | None) -> App:
    """Return an app whose handlers are valid. Raises ConfigError."""
    if app is None:
        return App()

    if isinstance(app, App):
        import_own_modules(app)
    elif isinstance(app, Mapping) and app and all(map(callable, app.values())):
        app = wrap_functions(app)
    else:
        raise ConfigError(
            f"MemoryBroker can't run {app!r}. Pass an App, or a handler for each queue, as in"
            f' MemoryBroker({{"orders": book}}).'
        )
    check_app(app)
    return app
