"""The process that `workers dev` restarts: it declares an app's queues, then runs the app."""

import os
import signal
import sys
import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from threading import Thread

from pika.exceptions import ChannelClosedByBroker

from rabbitmq_workers.address import PORTS, Host
from rabbitmq_workers.amqp import failures
from rabbitmq_workers.amqp.link import LinkError, open_link
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.dev.topology import API_PORTS, Management, ManagementError, declare
from rabbitmq_workers.cli.process import run_and_exit
from rabbitmq_workers.cli.run import resolve_consumers, serve
from rabbitmq_workers.consume.definitions import app_definitions
from rabbitmq_workers.consume.failures.retries import UNLIMITED
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.loading.app_loading import load_app, select_consumers
from rabbitmq_workers.options import QueueOptions
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import ConnectionSettings, DevSettings, load_settings
from rabbitmq_workers.telemetry import logs

RETRY_DELAY = 0.1
"""Seconds before each retry."""
UNLIMITED_RETRY_DELAY = 5
"""Seconds before each retry if retries are unlimited. A shorter wait would flood the terminal."""
BROKER_VARIABLES = ("MQ_URL", "MQ_USERNAME", "MQ_PASSWORD", "MQ_SECRETS_DIR")
POLL_SECONDS = 0.5


def command(app: str, queues: Sequence[str], state: Path, management: str) -> list[str]:
    """Return the command line of this process.

    `state` is a folder that outlives reloads. `management` is the API's URL, or empty if unknown.
    """
    script = f"from {__name__} import main; main()"
    return [sys.executable, "-P", "-c", script, str(state), management, app, *queues]


def main() -> None:
    """Run the worker with the arguments that `command` put on the command line."""
    state, management, app, *queues = sys.argv[1:]
    Thread(target=_exit_with_parent, args=[os.getppid()], daemon=True).start()
    run_and_exit(lambda: work(app, queues, Path(state), management))


def work(name: str, queues: Sequence[str], state: Path, management: str) -> Exit:
    """Declare what an app needs, and run it with quick retries. Raises ConfigError."""
    connection, settings = load_settings(DevSettings)
    # Only the app's own topology is declared here, so a configured target may not exist.
    options = settings.options | {"dead_letter_exchange": "", "dead_letter_routing_key": ""}
    settings = settings.model_copy(update={"handler": name, "queues": {}, "options": options})
    logs.set_up(settings.log_level, settings.log_format)

    broker = {variable: os.environ.get(variable, "") for variable in BROKER_VARIABLES}
    default_queues = [settings.queue] if settings.queue else []
    app = load_app("", name, queues or default_queues)
    os.environ.update(broker)  # The app's .env file must not lead `publish` to another broker.

    resolved = resolve_consumers(settings, select_consumers(app, queues))
    specs = [_with_quick_retries(spec) for spec in resolved]

    try:
        with open_link(connection) as link:
            definitions = app_definitions(app, connection.broker.vhost, link.session.version)
            declare(link, _find_api(connection, link.host, management), definitions, state)
    except ManagementError as error:
        detail = f"The queues' policies could not be set. {error}"
        return terminal.fail(failures.ConnectionFailure("management", detail))
    except LinkError as error:
        return terminal.fail(error.failure)
    except ChannelClosedByBroker as error:
        return terminal.fail(failures.classify(error))

    detail = f"Retries wait only {RETRY_DELAY} s here, unlike in production."
    logs.event("declared", queues=", ".join(app.queues), detail=detail)
    for periodic in app.schedules:
        detail = f"Schedules are off here. To start a run, use `workers trigger {name} {periodic}`."
        logs.event("periodic", handler=periodic, detail=detail)
    return serve(connection, settings, app, specs)


def _find_api(settings: ConnectionSettings, host: Host, url: str) -> Management | None:
    # Guess the API's port only if the broker uses a default port. Otherwise the guess may reach
    # another broker.
    if not url and host.port in PORTS.values():
        scheme = "https" if settings.broker.tls else "http"
        url = f"{scheme}://{Host(host.name, API_PORTS[scheme])}"
    return Management(url, settings) if url else None


def _with_quick_retries(spec: ConsumerSpec) -> ConsumerSpec:
    handlers = [replace(each, options=_for_development(each.options)) for each in spec.handlers]
    return replace(spec, handlers=tuple(handlers), options=_for_development(spec.options))


def _for_development(options: QueueOptions) -> QueueOptions:
    has_no_limit = options["retries"] == UNLIMITED
    return options | {"backoff": UNLIMITED_RETRY_DELAY if has_no_limit else RETRY_DELAY}


def _exit_with_parent(parent: int) -> None:
    """Stop this worker once `workers dev` is gone, even if that was killed."""
    while os.getppid() == parent:
        time.sleep(POLL_SECONDS)
    os.kill(os.getpid(), signal.SIGTERM)
