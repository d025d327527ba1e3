"""The `workers run` command."""

import argparse
import logging
from typing import Any

from rabbitmq_workers.app import App
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.consume.process import ConsumerProcess
from rabbitmq_workers.errors import ConfigError, LifespanError
from rabbitmq_workers.handlers import signatures
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.loading.app_loading import load_app, select_consumers
from rabbitmq_workers.options import QueueOptions
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import (
    ConnectionSettings,
    ConsumerSettings,
    as_text,
    load_settings,
    variable,
)
from rabbitmq_workers.telemetry import logs


def run(arguments: argparse.Namespace) -> Exit:
    """Run an app's handlers, as in production.

    Example: workers run shop:app

    A message is acknowledged when its handler returns, and retried if the handler raises an
    exception. On SIGTERM, the worker finishes the running handlers and requeues the other messages.

    The queues must already exist. The chart and `workers dev` create them for you. For any other
    broker, see `workers definitions`.
    """
    connection, settings = load_settings(ConsumerSettings)
    logs.set_up(settings.log_level, settings.log_format)

    origin = signatures.VARIABLE  # Errors name the variable that the handler came from.
    if arguments.app:
        origin = ""
        settings = settings.model_copy(update={"handler": arguments.app})

    queues = arguments.queues or _configured_queues(settings)
    app = load_app(origin, settings.handler, queues)
    specs = resolve_consumers(settings, select_consumers(app, queues))
    _mention_schedules(settings.handler, app, specs)
    return serve(connection, settings, app, specs)


def serve(
    connection: ConnectionSettings, settings: ConsumerSettings, app: App, specs: list[ConsumerSpec]
) -> Exit:
    """Run these resolved consumers of an app until they have ended. Raises ConfigError."""
    try:
        code = ConsumerProcess(connection, settings, app, specs).run()
    except LifespanError as error:
        logs.lifespan_failed(error)
        return Exit.FAILED

    logs.event("ended", exit=code.name.lower())
    return code


def resolve_consumers(settings: ConsumerSettings, specs: list[ConsumerSpec]) -> list[ConsumerSpec]:
    """Fill in the consumers' options, and log those that have no effect. Raises ConfigError."""
    if "batch" in settings.options and not any(spec.takes_batches for spec in specs):
        raise ConfigError(
            f"MQ_BATCH={settings.options['batch']} is set, but {settings.handler} takes one message"
            " at a time. Unset MQ_BATCH, or annotate the handler's first parameter as a list, such"
            " as list[dict]."
        )

    for spec in specs:
        _log_overridden(settings, spec.options, queue=spec.queue)
        for handler in spec.handlers:
            fields = logs.handler_fields(spec.queue, handler.name)
            _log_overridden(settings, handler.options, **fields)

    resolved = [spec.resolve(settings) for spec in specs]
    for spec in resolved:
        if spec.options["max_messages_per_process"] and spec.options["pool"] != "processes":
            detail = (
                'max_messages_per_process has no effect without pool="processes". Set that pool,'
                " or remove the option."
            )
            logs.event("setting_unused", logging.WARNING, queue=spec.queue, detail=detail)
    return resolved


def _log_overridden(settings: ConsumerSettings, decorator: QueueOptions, **fields: Any) -> None:
    entry = settings.queues.get(fields["queue"], {})
    for name, option in decorator.items():
        worker_wide = settings.options.get(name, option)
        if worker_wide != option and name not in entry:
            unused = f"{variable(name)}={as_text(worker_wide)}"
            detail = f"{unused} doesn't apply, because the decorator sets {as_text(option)}."
            logs.event("setting_overridden", **fields, detail=detail)


def _mention_schedules(name: str, app: App, specs: list[ConsumerSpec]) -> None:
    """Say who starts periodic runs. A worker can't see whether anything does."""
    queues = {spec.queue for spec in specs}
    if any(periodic.queue in queues for periodic in app.schedules.values()):
        detail = (
            "A worker doesn't start periodic runs. In the chart, CronJobs start them. Without the"
            f" chart, also run exactly one `workers schedule {name}`."
        )
        logs.event("periodic", detail=detail)


def _configured_queues(settings: ConsumerSettings) -> list[str]:
    # The chart sets MQ_QUEUES, and a user's Secret may name the same queue again.
    if settings.queue and settings.queues and list(settings.queues) != [settings.queue]:
        raise ConfigError(
            f"MQ_QUEUE={settings.queue} and MQ_QUEUES name different queues. Unset MQ_QUEUE, and"
            " list every queue in MQ_QUEUES."
        )
    return [settings.queue] if settings.queue else list(settings.queues)


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `run`."""
    command.add_argument(
        "app",
        nargs="?",
        metavar="module:app",
        help="the App or handler function, such as shop:app (default: MQ_HANDLER)",
    )
    terminal.add_queue(
        command,
        "queues",
        "the queues to consume (default: MQ_QUEUE, MQ_QUEUES or all of the app's queues)",
        nargs="*",
    )
