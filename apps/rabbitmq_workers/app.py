"""An app: the one description of a service's consumers and the queues that they use."""

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Literal, NamedTuple, Unpack, get_args

from rabbitmq_workers.amqp.encoding import check_text
from rabbitmq_workers.errors import BadMessageError, ConfigError
from rabbitmq_workers.handlers import local_handlers
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec, merge_consumers
from rabbitmq_workers.handlers.dispatch import Keys
from rabbitmq_workers.handlers.periodic import DEFAULT_TIME_ZONE, Schedule
from rabbitmq_workers.handlers.signatures import HandlerSpec, Lifespan, MessageContext
from rabbitmq_workers.options import ConsumerOptions, QueueOptions, parse_arguments
from rabbitmq_workers.payloads import payloads
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.tasks import TaskDecorator, TaskSpec, attach_sender

type ExchangeType = Literal["topic", "direct", "fanout"]
"""The types of exchange that an app can declare."""

DEAD_SUFFIX = ".dead"
"""The dead-letter queue and exchange of `orders` are both `orders.dead`."""
BUILT_IN_EXCHANGES: dict[str, ExchangeType] = {
    "amq.direct": "direct",
    "amq.fanout": "fanout",
    "amq.topic": "topic",
}


class Binding(NamedTuple):
    """Routes an exchange's messages to a queue."""

    exchange: str
    routing_key: str
    queue: str


class Periodic(NamedTuple):
    """A handler that runs on a schedule."""

    function: Callable[..., Any]
    queue: str
    schedule: Schedule


class App:
    """A set of handlers for one or more queues. Run it with `workers run module:app`.

    Args:
        lifespan: A function that opens what the handlers share, such as a database pool, yields
            once, and then cleans up. The worker starts it before the first message, and ends it
            after the last. It may be async, may take the app, and may return a context manager
            instead of yielding. If it fails, the worker exits with code 1.
        message_context: Like `lifespan`, but it wraps each call of a handler, for example in
            Flask's app context. It may take the `Message`, or a batch's list of them. If it fails,
            the message fails too. It can't suppress a handler's exception. For an example, see
            `MessageContext`.

    Handlers run in other threads or tasks than the lifespan. So share a pool with them, and not a
    context variable or a connection that belongs to one thread. An async lifespan runs on the event
    loop of the async handlers. With `pool="processes"`, each process runs its own lifespan.

    Don't use `message_context` for a transaction, because a rollback can't take back what the
    handler has mailed or published.

    Example:
        ```python
        from dataclasses import dataclass

        from rabbitmq_workers import App

        @dataclass
        class Order:
            id: int

        app = App()

        @app.consumer("orders")
        def book(order: Order) -> None:
            print(f"booked order {order.id}")
        ```
    """

    def __init__(
        self, *, lifespan: Lifespan | None = None, message_context: MessageContext | None = None
    ) -> None:
        self.lifespan = lifespan
        self.consumers: dict[str, ConsumerSpec] = {}
        """By queue, in the order of their definitions."""
        self.schedules: dict[str, Periodic] = {}
        """The periodic handlers by name. The name is also the type of their messages."""
        self._message_context = message_context
        self._queues: list[str] = []
        self._exchanges: dict[str, ExchangeType] = {}

    def task(
        self,
        queue: str = "",
        *,
        type: str | Sequence[str] = (),  # noqa: A002 (AMQP's word)
        message_context: MessageContext | None = None,
        **options: Unpack[ConsumerOptions],
    ) -> TaskDecorator:
        """Return a decorator that turns a function into a task, which runs in the background.

        Call the task's `send` method to have a worker run it. Calling the function itself still
        runs it at once. For batches, or for messages from other programs, use `consumer` instead.

        Each parameter needs a type annotation that pydantic can read from JSON, or a default that
        is a bool, a number or a str. If the first parameter is annotated `Message`, it gets the
        message. A message with an unknown argument is retried, because a newer worker may know the
        argument.

        Args:
            queue: The queue's name, which is required. Many tasks can share a queue.
            type: The type of the task's messages, which is the function's name by default. After a
                rename, list the new type and the old one. The task sends the first type, and
                accepts all of them.
            message_context: A context manager to use for this task instead of the app's.
            **options: Any of `HandlerOptions` and `ConsumerOptions`, such as `concurrency=8`.

        Raises:
            ConfigError: A parameter can't be sent in a message, or an option is invalid.

        Example:
            ```python
            from rabbitmq_workers import App

            app = App()

            @app.task("mail", timeout=30)
            def welcome(user: int, lang: str = "en") -> None:
                print(f"welcome, {user}")

            welcome.send(7)
            welcome.using(delay=60).send(8, lang="de")
            ```
        """
        if callable(queue) or not queue:  # Celery users may leave the queue out.
            raise ConfigError('@app.task needs the name of a queue, as in @app.task("mail").')
        if options.keys() & {"batch", "batch_wait"}:
            raise ConfigError(
                "A task gets one message at a time. Remove batch and batch_wait, or use"
                " @app.consumer for a handler that takes batches."
            )
        _check_queue(queue)

        own_options, queue_options = parse_arguments(options)
        context = self._message_context if message_context is None else message_context

        def register(function: Any) -> Any:
            types = _parse_types(type or loader.name(function))
            handler = TaskSpec(function, own_options, context, types)
            attach_sender(queue, handler)
            self._add_handler(queue, handler, queue_options)
            return function

        return register

    def consumer[Function: Callable[..., object]](
        self,
        queue: str,
        *,
        type: str | Sequence[str] = (),  # noqa: A002 (AMQP's word)
        exchange: str | None = None,
        routing_key: str | Sequence[str] = (),
        message_context: MessageContext | None = None,
        **options: Unpack[ConsumerOptions],
    ) -> Callable[[Function], Function]:
        """Return a decorator that registers a function as a handler of a queue.

        The annotation of the function's first parameter says how to read the message. A pydantic
        model, a dataclass, a union of those, or `dict` gets the body as validated JSON. You can
        also use `str`, `bytes` or `Message`. To get a batch of messages, use a list, such as
        `list[dict]`. An optional second parameter gets the `Message`, or a batch's list of them.

        A queue can have several handlers. The worker chooses one by the message's type, or else by
        the message's exchange and routing key.

        Args:
            queue: The queue's name.
            type: The message type that the handler takes, or a list of types. The default is the
                type of the handler's model or dataclass. `"*"` takes the messages that no other
                handler takes. If you set `type`, the function needs no parameter.
            exchange: An exchange to bind the queue to. It is a topic exchange, unless you call
                `declare_exchange`. With `"orders.dead"`, the queue gets a copy of each dead letter
                of the app's queue `orders`.
            routing_key: The binding's key, or a list of keys. By default, the queue gets all of the
                exchange's messages. On a direct exchange, the default is the queue's name.
            message_context: A context manager to use for this handler instead of the app's.
            **options: Any of `HandlerOptions` and `ConsumerOptions`, such as `concurrency=8`. An
                option that you leave out comes from its `MQ_` variable.

        Raises:
            ConfigError: An option is invalid, or contradicts another handler of the queue.

        Example:
            ```python
            from rabbitmq_workers import App

            app = App()

            @app.consumer("mails", exchange="shop", routing_key="order.*")
            async def send_receipt(order: dict) -> None:
                print(order["email"])
            ```
        """
        if callable(queue):
            raise ConfigError(
                '@app.consumer needs the name of a queue, as in @app.consumer("orders").'
            )
        _check_queue(queue)

        routing_keys = (routing_key,) if isinstance(routing_key, str) else tuple(routing_key)
        _check_binding(exchange, routing_keys)
        if exchange == queue + DEAD_SUFFIX:
            raise ConfigError(
                f"The queue {queue!r} can't be bound to {exchange!r}, because it would get its own"
                " dead letters, and a failed message would loop forever. Give this handler another"
                f" queue, such as {queue + '.failures'!r}."
            )

        own_options, queue_options = parse_arguments(options)
        context = self._message_context if message_context is None else message_context

        types = _parse_types(type)

        def register(function: Function) -> Function:
            handler = HandlerSpec(function, own_options, context, types, exchange, routing_keys)
            self._add_handler(queue, handler, queue_options)
            return function

        return register

    def periodic[Function: Callable[..., object]](
        self,
        schedule: str,
        *,
        queue: str,
        time_zone: str = DEFAULT_TIME_ZONE,
        name: str | None = None,
        message_context: MessageContext | None = None,
        **options: Unpack[ConsumerOptions],
    ) -> Callable[[Function], Function]:
        """Return a decorator that registers a function to run on a schedule.

        Each run starts as a message. In the chart, a CronJob that `workers values` generates
        publishes those messages. Without the chart, `workers schedule` publishes them. If a run is
        still waiting to start or to be retried when the next run is due, it is skipped.

        The function takes no arguments, or only the `Message`.

        Args:
            schedule: Five cron fields, such as `"0 3 * * *"`, or a macro such as `"@daily"`.
            queue: The queue for the runs. Only periodic handlers can share this queue.
            time_zone: The schedule's time zone, such as `"Europe/Berlin"`.
            name: The name of the handler's messages and CronJob. The default is the function's
                name.
            message_context: A context manager to use for this handler instead of the app's.
            **options: Any of `HandlerOptions` and `ConsumerOptions`, such as `timeout=600`.

        Raises:
            ConfigError: The schedule or an option is invalid, or the name is already taken.

        Example:
            ```python
            from rabbitmq_workers import App

            app = App()

            @app.periodic("0 3 * * *", queue="periodic", timeout=600)
            def send_digest() -> None:
                print("good morning")
            ```
        """
        parsed = Schedule.parse(schedule, time_zone)
        _check_queue(queue)

        own_options, queue_options = parse_arguments(options)
        context = self._message_context if message_context is None else message_context

        def register(function: Function) -> Function:
            own_name = loader.name(function) if name is None else name
            _check_periodic_name(own_name, self.schedules)

            types = _parse_types(own_name)
            handler = HandlerSpec(function, own_options, context, types, is_periodic=True)
            self._add_handler(queue, handler, queue_options)
            self.schedules[own_name] = Periodic(function, queue, parsed)
            return function

        return register

    def declare_queue(self, name: str) -> None:
        """Add a queue that the app publishes to, but has no handler for.

        This call doesn't contact the broker. It adds the queue to what `workers dev`, `workers
        values` and `workers definitions` create.

        Args:
            name: The queue's name.

        Raises:
            ConfigError: The name is empty, too long or reserved.
        """
        _check_queue(name)
        self._queues.append(name)

    def declare_exchange(self, name: str, type: ExchangeType = "topic") -> None:  # noqa: A002 (AMQP's word)
        """Add an exchange that the app publishes to, or set the type of one that a handler uses.

        Like `declare_queue`, this call doesn't contact the broker.

        Args:
            name: The exchange's name.
            type: `"topic"`, `"direct"` or `"fanout"`.

        Raises:
            ConfigError: The name or the type is invalid, or the exchange already has another type.
        """
        _check_binding(name, ())
        if type not in get_args(ExchangeType.__value__):
            raise ConfigError(
                f'The exchange {name!r} can\'t have the type {type!r}. Use "topic", "direct" or'
                ' "fanout".'
            )

        known = BUILT_IN_EXCHANGES.get(name) or self._exchanges.setdefault(name, type)
        if known != type:
            raise ConfigError(
                f"The exchange {name!r} already has the type {known!r}, so it can't have the type"
                f" {type!r}. Declare it as {known!r}, or choose another name."
            )
        self._exchanges[name] = type

    @property
    def message_context(self) -> MessageContext | None:
        """The handlers' default message context.

        Assigning it raises ConfigError, since the handlers that are already registered wouldn't see
        the change.
        """
        return self._message_context

    @message_context.setter
    def message_context(self, _context: MessageContext | None) -> None:
        raise ConfigError(
            "An app's message_context can't be changed later. Pass it when you create the app, as"
            " in App(message_context=...)."
        )

    @property
    def queues(self) -> list[str]:
        """The queues that it consumes, then those that it only publishes to."""
        return list(dict.fromkeys([*self.consumers, *self._queues]))

    @property
    def exchanges(self) -> dict[str, ExchangeType]:
        """The type of each exchange that it binds or publishes to."""
        bound = [binding.exchange for binding in self.bindings]
        return {name: self._exchanges.get(name, "topic") for name in [*bound, *self._exchanges]}

    @property
    def bindings(self) -> list[Binding]:
        """The bindings of its queues."""
        bindings = []
        for queue, spec in self.consumers.items():
            for handler in spec.handlers:
                if keys := Keys.from_handler(handler, queue, self._exchanges):
                    bindings += [Binding(keys.exchange, key, queue) for key in keys.patterns]
        return list(dict.fromkeys(bindings))

    def _add_handler(self, queue: str, handler: HandlerSpec, options: QueueOptions) -> None:
        if handler.exchange in BUILT_IN_EXCHANGES:
            self._exchanges[handler.exchange] = BUILT_IN_EXCHANGES[handler.exchange]
        elif handler.exchange and handler.exchange.endswith(DEAD_SUFFIX):
            self._exchanges.setdefault(handler.exchange, "fanout")

        spec = ConsumerSpec(queue, queue + DEAD_SUFFIX, (handler,), options, self._exchanges)
        if earlier := self.consumers.get(queue):
            spec = merge_consumers(earlier, spec)
        self.consumers[queue] = spec
        local_handlers.register(spec)


def _check_periodic_name(name: object, taken: Mapping[str, Periodic]) -> None:
    """Raise ConfigError unless the name is valid and unique as part of a CronJob's name."""
    if not (isinstance(name, str) and re.fullmatch(r"[-_]*[A-Za-z0-9][-\w]*", name, re.ASCII)):
        raise ConfigError(
            f"A periodic handler can't be named {name!r}. Give it a name of ASCII letters, digits,"
            ' _ and -, as in @app.periodic(..., name="send_digest").'
        )

    def simplify(text: str) -> str:
        return text.lower().replace("_", "-").strip("-")

    for other, periodic in taken.items():
        if simplify(other) == simplify(name):
            raise ConfigError(
                f"The name of the periodic handler {name!r} is already taken by"
                f" {other!r}{loader.defined_at(periodic.function)}. Pass another name to"
                " @app.periodic with name=."
            )


def _parse_types(given: str | Sequence[str]) -> tuple[str, ...]:
    names: Sequence[Any] = given if isinstance(given, list | tuple) else [given]
    for name in names:
        payloads.check_type(name)
    return tuple(dict.fromkeys(names))


def _check_queue(name: str) -> None:
    _check_text("queue name", name)
    if name.startswith("amq."):
        raise ConfigError(
            f"A queue can't be named {name!r}, because RabbitMQ reserves names that begin with"
            " 'amq.'. Choose another name."
        )


def _check_binding(exchange: str | None, routing_keys: Sequence[str]) -> None:
    if exchange is None:
        if routing_keys:
            raise ConfigError(
                "The handler has a routing_key but no exchange. Add exchange= with the name of the"
                " exchange to bind the queue to, or remove routing_key."
            )
        return

    _check_text("exchange name", exchange)
    if exchange.startswith("amq.") and exchange not in BUILT_IN_EXCHANGES:
        known = ", ".join(BUILT_IN_EXCHANGES)
        raise ConfigError(
            f"An exchange can't be named {exchange!r}, because RabbitMQ reserves names that begin"
            f" with 'amq.'. Choose another name, or use one of {known}."
        )

    for key in routing_keys:
        _check_text("routing key", key, least=0)


def _check_text(what: str, text: object, least: int = 1) -> None:
    try:
        check_text(what, text, least)
    except BadMessageError as error:
        raise ConfigError(str(error)) from None
