"""The `workers run` command."""

from __future__ import annotations

import argparse

from rabbitmq_workers import handlers
from rabbitmq_workers.app import App, ConsumerSpec, load_app, select_consumers
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.consume.service import Service
from rabbitmq_workers.errors import ConfigError, LifespanError
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import Settings, load_settings
from rabbitmq_workers.telemetry import logs


def run(arguments: argparse.Namespace) -> Exit:
    """Pass messages to an app's handlers, or to one function.

    A message is acknowledged when its handler returns, and retried if it raises. On SIGTERM it
    finishes the running handlers and requeues the other messages. Queues are never declared.

    Example: workers run shop:app
    """
    settings = load_settings(needs_queue=False)
    logs.set_up(settings.log_level, settings.log_format)

    variable = handlers.VARIABLE  # Errors name the variable that the handler came from.
    if arguments.app:
        variable = ""
        settings = settings.model_copy(update={"handler": arguments.app})

    queues = arguments.queues or _configured_queues(settings)
    app = load_app(variable, settings.handler, queues)
    return serve(settings, app, select_consumers(app, queues))


def serve(settings: Settings, app: App, specs: list[ConsumerSpec]) -> Exit:
    """Run these consumers of an app until they have ended. Raises ConfigError."""
    try:
        code = Service(settings, app, specs).run()
    except LifespanError as error:
        logs.lifespan_failed(error)
        return Exit.FAILED

    logs.event("ended", exit=code.name.lower())
    return code


def _configured_queues(settings: Settings) -> list[str]:
    # The chart sets MQ_QUEUES, and a user's Secret may name the same queue again.
    if settings.queue and settings.queues and list(settings.queues) != [settings.queue]:
        raise ConfigError(f"MQ_QUEUE={settings.queue}: MQ_QUEUES is set too; remove one of them")
    return [settings.queue] if settings.queue else list(settings.queues)


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `run`."""
    command.add_argument(
        "app", nargs="?", metavar="module:app", help="an App or a function; default: MQ_HANDLER"
    )
    command.add_argument(
        "queues",
        nargs="*",
        metavar="QUEUE",
        type=terminal.queue_name,
        help="the queues to consume; default: MQ_QUEUE or MQ_QUEUES, or else all of the app's",
    )
