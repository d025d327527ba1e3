"""The options of queues and handlers.

Each is defined once, here. `batch_wait` in a decorator is MQ_BATCH_WAIT as a variable, and
`batchWaitSeconds` in the chart. Its docstring is its text in `workers run --help`.
"""

import difflib
import os
from collections.abc import Mapping, Sequence
from functools import cache
from typing import Annotated, Any, Literal, TypedDict, cast

from pydantic import BeforeValidator, ConfigDict, Field, TypeAdapter, ValidationError, with_config
from pydantic_core import ErrorDetails

from rabbitmq_workers.delays import Duration, to_seconds
from rabbitmq_workers.errors import ConfigError

BATCH = 50
ASYNC_CONCURRENCY = 100
MESSAGES_PER_SLOT = 4
BATCHES_PER_SLOT = 2
LARGEST_PREFETCH = 65535
"""AMQP 0-9-1 has 16 bits for it."""
DEFAULT_CONSUMER_TIMEOUT = 1800
"""Seconds after which RabbitMQ takes an unacknowledged message back."""
SETTLE_SECONDS = 300
"""The part of the consumer timeout reserved for stopping an overdue handler and retrying it."""
DEFAULT_TIMEOUT = DEFAULT_CONSUMER_TIMEOUT - SETTLE_SECONDS
"""Seconds for a handler that sets no timeout: one hung call must not block all later ones.

The runners apply it. As the option's default, it would lower every queue's default prefetch to 1.
"""


def parse_backoff(given: object) -> tuple[float, ...]:
    """Return the seconds of one delay, a list of them, or text like 5,5,60. Raises ValueError."""
    if isinstance(given, str):
        try:
            given = [float(part) for part in given.split(",")]
        except ValueError:
            raise ValueError(
                "Give the delays in seconds, with commas between them, such as 5,5,60."
            ) from None

    delays = given if isinstance(given, list | tuple) else [given]
    if not delays:
        raise ValueError("Give at least one delay.")
    return tuple(map(to_seconds, delays))


Seconds = Annotated[float, Field(gt=0, allow_inf_nan=False)]
Backoff = Annotated[Duration | Sequence[Duration], BeforeValidator(parse_backoff)]


@with_config(ConfigDict(use_attribute_docstrings=True))
class HandlerOptions(TypedDict, total=False):
    """The options that each handler of a queue can set for itself. Times are in seconds."""

    timeout: Annotated[Seconds | None, Field(default=None)]
    """Seconds after which a call is interrupted, and its message fails. Default: 1500, which is
    25 minutes."""

    retries: Annotated[int, Field(default=10, ge=-1)]
    """How many times to retry a failed message before it becomes a dead letter. -1 means no
    limit."""

    backoff: Annotated[Backoff, Field(default=(5, 5, 60, 60, 60, 600))]
    """Seconds to wait before each retry. The last delay also applies to all later retries."""


class ConsumerOptions(HandlerOptions, total=False):
    """The options that all handlers of a queue share. Set them on any one of the handlers.

    A decorator takes these options and those of `HandlerOptions`. Times are in seconds.
    """

    concurrency: Annotated[int, Field(ge=1, le=10_000)]
    """How many calls run at once for a queue. Default: 1 for regular handlers, 100 for async
    handlers, or one for each periodic handler."""

    prefetch: Annotated[int, Field(ge=1, le=LARGEST_PREFETCH)]
    """How many unacknowledged messages the worker holds for a queue. Default: 4 x concurrency, or
    2 x concurrency x batch for batches. With a single active consumer, it is concurrency x batch.
    Setting a timeout of over 5 minutes lowers the default."""

    batch: Annotated[int, Field(ge=1)]
    """The most messages in one batch, for a handler that takes a list. Default: 50, or half of the
    prefetch if that is less."""

    batch_wait: Annotated[Seconds, Field(default=0.1)]
    """Seconds to wait for a batch to fill."""

    pool: Annotated[Literal["threads", "processes"], Field(default="threads")]
    """Where handlers run: threads or processes. Use processes for CPU-bound work."""

    max_messages_per_process: Annotated[int, Field(default=0, ge=0)]
    """Replace each process of the pool after this many messages, to free leaked memory. 0 means
    never."""

    single_active_consumer: Annotated[bool, Field(default=False)]
    """If true, handle one message or batch at a time and in order, across all pods. MQ_CONCURRENCY
    and MQ_PREFETCH are then ignored, and the queue's own prefetch can't exceed concurrency x batch.
    If you raise the queue's own concurrency, messages may be handled out of order."""


class QueueOptions(ConsumerOptions, total=False):
    """All options of a queue. Those added here can be set by variables, but not by a decorator."""

    dead_letter_exchange: Annotated[str, Field(default="", max_length=255)]
    """The exchange that gets dead letters. Default: none, so they go to the queue QUEUE.dead."""

    dead_letter_routing_key: Annotated[str, Field(default="", max_length=255)]
    """The routing key of dead letters. Without an exchange, this is the queue that gets them."""

    dead_letters: Literal["worker", "broker", "off"]
    """Who moves dead letters. By default (worker), the worker publishes them, and refuses to start
    if they have nowhere to go. With broker, it rejects them, for a queue that gets its dead-letter
    exchange from a policy. With off, it drops a message whose dead letter it can't publish."""

    hint_dead_letters: Annotated[str, Field(default="")]
    """What the chart has asked the broker for: policy if the queue dead-letters, or else off. It is
    provided if the reconciler adds only the queues for failed messages."""

    inspect_queue: Annotated[bool, Field(default=True)]
    """If true, read the queue's arguments on each connection, and make sure that failed messages
    have somewhere to go. The broker logs this check as errors, so the chart turns the check off for
    the queues that it manages."""


def parse_options(given: Mapping[str, Any], strict: bool = False) -> QueueOptions:
    """Convert known options, and add no defaults. Raises pydantic's ValidationError."""
    parsed = _adapter().validate_python(given, strict=strict)
    return cast(QueueOptions, {name: parsed[name] for name in given})


def parse_arguments(arguments: Mapping[str, Any]) -> tuple[QueueOptions, QueueOptions]:
    """Return a decorator's options for its handler, and for its queue. Raises ConfigError."""
    known = ConsumerOptions.__annotations__
    if unknown := sorted(arguments.keys() - known.keys()):
        raise ConfigError(f"There is no option {unknown[0]!r}. {suggest(unknown[0], [*known])}")

    given = {name: value for name, value in arguments.items() if value is not None}
    try:
        options = parse_options(given, strict=True)
    except ValidationError as error:
        problems = [
            f"The option {details['loc'][0]}={details['input']!r} is invalid. {explain(details)}"
            for details in error.errors()
        ]
        raise ConfigError(" ".join(problems)) from None

    own = {name: value for name, value in options.items() if name in HandlerOptions.__annotations__}
    shared = {name: value for name, value in options.items() if name not in own}
    return cast(QueueOptions, own), cast(QueueOptions, shared)


def resolve(worker: QueueOptions, decorator: QueueOptions, entry: QueueOptions) -> QueueOptions:
    """Merge options. The more specific one wins.

    From weakest to strongest: the built-in default, the worker-wide variable, the decorator, and
    the queue's entry in MQ_QUEUES.
    """
    general: QueueOptions = _adapter().validate_python(worker)
    specific = decorator | entry

    if (general | specific)["single_active_consumer"]:
        # Ignore the worker-wide concurrency and prefetch, which would break this queue's order.
        general.pop("concurrency", None)
        general.pop("prefetch", None)
    return general | specific


def check_conflicts(queue: str, options: QueueOptions) -> None:
    """Raise ConfigError if a queue's complete options can't work together."""
    batch, prefetch = options["batch"], options["prefetch"]
    if batch > prefetch:
        raise ConfigError(
            f"The queue {queue!r} has batch={batch}, but a batch can never fill with"
            f" prefetch={prefetch}. Lower batch to {prefetch}, or raise prefetch to {batch}."
        )

    if options["single_active_consumer"] and prefetch > batch * options["concurrency"]:
        raise ConfigError(
            f"The queue {queue!r} has a single active consumer to keep its messages in order, but"
            f" with prefetch={prefetch}, later messages would overtake a message that fails. Remove"
            " prefetch from the handler's decorator, and from the queue in your chart's values."
        )

    if options["pool"] == "processes" and not hasattr(os, "fork"):
        raise ConfigError(
            f'The queue {queue!r} has pool="processes", which Windows doesn\'t support. Use'
            ' pool="threads" instead.'
        )

    if options["dead_letter_routing_key"] == queue and not options["dead_letter_exchange"]:
        raise ConfigError(
            f"MQ_DEAD_LETTER_ROUTING_KEY={queue} would send dead letters back to the queue that"
            f" they failed in. Remove the setting, so that they go to {queue}.dead."
        )


def is_strictly_ordered(options: QueueOptions) -> bool:
    """Return True if no message of the queue may overtake another."""
    return options["single_active_consumer"] and options["concurrency"] == 1


def default_batch(options: QueueOptions) -> int:
    """Return a batch size that lets the next batch arrive while one runs."""
    prefetch = options.get("prefetch", LARGEST_PREFETCH)
    return max(1, min(BATCH, prefetch // BATCHES_PER_SLOT))


def default_prefetch(options: QueueOptions, longest_timeout: float | None) -> int:
    """Return a prefetch that keeps the slots busy, within RabbitMQ's default consumer timeout."""
    calls = BATCHES_PER_SLOT if options["batch"] > 1 else MESSAGES_PER_SLOT
    if options["single_active_consumer"]:
        calls = 1  # A prefetched message would overtake one that fails.
    elif longest_timeout:
        in_time = int((DEFAULT_CONSUMER_TIMEOUT - SETTLE_SECONDS) / longest_timeout)
        calls = min(calls, max(1, in_time - 1))

    return min(calls * options["concurrency"] * options["batch"], LARGEST_PREFETCH)


def explain(details: ErrorDetails) -> str:
    """Return a sentence that says what one of pydantic's errors expects."""
    if details["type"] == "value_error":  # Our own validators write full sentences.
        return details["msg"].removeprefix("Value error, ")
    expected = details["msg"].partition(", unable to ")[0]  # The rest only repeats it.
    return expected.replace("Input should", "It should") + "."


def suggest(name: str, known: Sequence[str]) -> str:
    """Return a sentence for an unknown name: the closest known name, or else all of them."""
    nearest = difflib.get_close_matches(name, known, n=1)
    return f"Did you mean {nearest[0]}?" if nearest else f"Choose from {', '.join(known)}."


@cache
def _adapter() -> TypeAdapter[Any]:
    return TypeAdapter(QueueOptions)
