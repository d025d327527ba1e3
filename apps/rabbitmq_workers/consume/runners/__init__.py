"""Runners call handlers off the I/O thread: in threads, as asyncio tasks or in processes."""

from rabbitmq_workers.consume.runners.asyncio import AsyncRunner
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.consume.runners.processes import ProcessRunner
from rabbitmq_workers.consume.runners.threads import ThreadRunner
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.settings import ConsumerSettings


def create_runner(settings: ConsumerSettings, spec: ConsumerSpec, loop: EventLoop) -> Runner:
    """Return the runner for a resolved consumer. Raises ConfigError or LifespanError."""
    if spec.options["pool"] == "processes":
        return ProcessRunner(settings, spec, loop)
    if spec.is_async:
        return AsyncRunner(settings, spec, loop)
    return ThreadRunner(settings, spec, loop)
