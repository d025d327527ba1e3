"""Finds the dead-letter queues of a worker in its settings."""

from __future__ import annotations

from typing import NamedTuple

from rabbitmq_workers.cli.inspection import inspect_app
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.options import resolve
from rabbitmq_workers.settings import ConsumerSettings

SUFFIX = ".dead"


class DeadLetterQueues(NamedTuple):
    """The queues that hold a worker's dead letters."""

    names: list[str]
    problems: list[str]
    """A line for each queue whose dead letters can't be found."""


def find_dead_letter_queues(settings: ConsumerSettings) -> DeadLetterQueues:
    """Return them for the queues that `workers run` would consume. Raises ConfigError."""
    names, problems = [], []
    for queue in _consumed_queues(settings):
        own = resolve(settings.options, {}, settings.queues.get(queue, {}))
        exchange, key = own["dead_letter_exchange"], own["dead_letter_routing_key"]

        if exchange and exchange != f"{queue}{SUFFIX}":
            problems.append(
                f"{queue} dead-letters to the exchange {exchange}; name its queue, with --exact"
            )
        elif key and not exchange:
            names.append(key)
        elif queue.endswith(SUFFIX):
            names.append(queue)  # A dead-letter queue has none of its own.
        else:
            names.append(f"{queue}{SUFFIX}")

    return DeadLetterQueues(list(dict.fromkeys(names)), problems)


def _consumed_queues(settings: ConsumerSettings) -> list[str]:
    if settings.queues:
        return list(settings.queues)
    if settings.queue:
        return [settings.queue]
    if "handler" in settings.model_fields_set:
        return list(inspect_app(settings.handler).consumers)

    raise ConfigError("name a QUEUE, or set a worker's MQ_QUEUES, MQ_QUEUE or MQ_HANDLER")
