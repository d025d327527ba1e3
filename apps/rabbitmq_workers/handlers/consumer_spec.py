"""A queue's handlers, and how their options are resolved from decorators, settings and defaults."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from math import ceil

from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.handlers import signatures
from rabbitmq_workers.handlers.dispatch import HandlerTable
from rabbitmq_workers.handlers.signatures import HandlerSpec
from rabbitmq_workers.options import (
    ASYNC_CONCURRENCY,
    DEFAULT_CONSUMER_TIMEOUT,
    DEFAULT_TIMEOUT,
    SETTLE_SECONDS,
    QueueOptions,
    check_conflicts,
    default_batch,
    default_prefetch,
    resolve,
)
from rabbitmq_workers.settings import ConsumerSettings


@dataclass(frozen=True)
class ConsumerSpec:
    """One queue of an app, with its handlers and options."""

    queue: str
    dead_name: str
    """The name of its default dead-letter queue and exchange, such as `orders.dead`."""
    handlers: tuple[HandlerSpec, ...]
    options: QueueOptions = field(default_factory=QueueOptions)
    """The queue-wide options that the decorators set. After `resolve`, every option is present."""
    exchange_types: Mapping[str, str] = field(default_factory=dict)
    """A reference to the app's mapping, not a copy: an exchange may be declared after a handler."""

    @property
    def takes_batches(self) -> bool:
        """True if the handler takes batches. It is then the queue's only handler."""
        return self.handlers[0].signature.takes_batches

    @property
    def is_async(self) -> bool:
        """True if the handlers are async. `check_app` refuses a mix of async and plain ones."""
        return signatures.is_async(self.handlers[0].function)

    @property
    def longest_timeout(self) -> float | None:
        """The longest timeout in the handlers' options, or None. Call `resolve` first."""
        timeouts = [handler.options["timeout"] for handler in self.handlers]
        return max(filter(None, timeouts), default=None)

    @property
    def consumer_timeout(self) -> int | None:
        """The consumer timeout that the queue needs, in seconds. Call `resolve` first.

        None means that RabbitMQ's default is enough. The broker's clock starts at the delivery, so
        it includes the wait for a free slot.
        """
        if self.longest_timeout is None:
            return None

        batch = self.options["batch"]
        calls = ceil(self.options["prefetch"] / (self.options["concurrency"] * batch))
        if batch > 1:
            calls *= 1 + batch  # A batch that fails runs again, one message at a time.
        calls += 1  # A message that must run alone waits for all others.

        seconds = ceil(calls * self.longest_timeout) + SETTLE_SECONDS
        return seconds if seconds > DEFAULT_CONSUMER_TIMEOUT else None

    def dead_letter_route(self, routing_key: str) -> tuple[str, str]:
        """Return the exchange and the key for a message's dead letter. Call `resolve` first."""
        exchange = self.options["dead_letter_exchange"]
        default_key = routing_key if exchange else self.dead_name
        return exchange, self.options["dead_letter_routing_key"] or default_key

    def create_table(self) -> HandlerTable:
        """Return the table that picks a message's handler. Raises ConfigError if they conflict."""
        return HandlerTable(self.queue, self.handlers, self.exchange_types)

    def resolve(self, settings: ConsumerSettings | None = None) -> ConsumerSpec:
        """Return a copy with every option of the queue and of each handler filled in.

        Without settings, only the decorators and the defaults count. Raises ConfigError.
        """
        worker = settings.options if settings else {}
        entry = settings.queues.get(self.queue, {}) if settings else {}
        if "batch" in entry and not self.takes_batches:
            raise ConfigError(
                f"MQ_BATCH={entry['batch']} is set for the queue {self.queue!r}, but its handler"
                " takes one message at a time. Remove the queue's batch setting, or annotate the"
                " handler's first parameter as a list, such as list[dict]."
            )

        options = resolve(worker, self.options, entry)
        options.setdefault("concurrency", self._default_concurrency(options))

        resolved = []
        for handler in self.handlers:
            own = resolve(worker, handler.options, entry)
            own["single_active_consumer"] = options["single_active_consumer"]
            own["concurrency"] = options["concurrency"]
            if handler.is_periodic:
                own["timeout"] = own["timeout"] or DEFAULT_TIMEOUT
            resolved.append(handler.with_options(own))
        spec = replace(self, handlers=tuple(resolved))

        if not self.takes_batches:
            options["batch"] = 1  # MQ_BATCH applies only to queues with a batch handler.
        options.setdefault("batch", default_batch(options))
        options.setdefault("prefetch", default_prefetch(options, spec.longest_timeout))

        # A dead letter that went straight to its queue would miss the exchange's other queues.
        has_target = options["dead_letter_exchange"] or options["dead_letter_routing_key"]
        if self.dead_name in self.exchange_types and not has_target:
            options["dead_letter_exchange"] = self.dead_name
        is_off = options["hint_dead_letters"] == "off"
        options.setdefault("dead_letters", "off" if is_off else "worker")

        check_conflicts(self.queue, options)
        return replace(spec, options=options)

    def _default_concurrency(self, options: QueueOptions) -> int:
        if options["single_active_consumer"] or self.takes_batches:
            return 1
        if self.handlers[0].is_periodic:
            return len(self.handlers)  # One slot each, so that a long run can't delay the others.
        if self.is_async and options["pool"] == "threads":
            return ASYNC_CONCURRENCY
        return 1


def merge_consumers(earlier: ConsumerSpec, added: ConsumerSpec) -> ConsumerSpec:
    """Add a handler to a queue. Raises ConfigError if it contradicts the queue's options."""
    for name, option in added.options.items():
        if earlier.options.get(name, option) != option:
            raise ConfigError(
                f"The handler {added.handlers[0]} sets {name}={option!r}, but the queue"
                f" {added.queue!r} already has {name}={earlier.options.get(name)!r}. All handlers"
                " of a queue share this option. Set it on only one of them, or give this handler"
                " its own queue."
            )

    options = earlier.options | added.options
    return replace(earlier, handlers=earlier.handlers + added.handlers, options=options)
