"""The process that `workers dev` restarts: it declares an app's queues, then runs the app."""

from __future__ import annotations

import logging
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
from rabbitmq_workers.app import (
    ConsumerSpec,
    load_app,
    select_consumers,
    with_options,
)
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.definitions import app_definitions
from rabbitmq_workers.cli.destinations import undeclared
from rabbitmq_workers.cli.dev.management import Management, ManagementError, management_client
from rabbitmq_workers.cli.dev.topology import declare
from rabbitmq_workers.cli.process import run_and_exit
from rabbitmq_workers.cli.run import serve
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import Settings, load_settings
from rabbitmq_workers.telemetry import logs

RETRIES = 3
RETRY_DELAY = 0.1
"""Seconds before each retry."""
MANAGEMENT_ADVICE = "check --management, and that the user has the policymaker tag"
BROKER_VARIABLES = ("MQ_URL", "MQ_USERNAME", "MQ_PASSWORD", "MQ_SECRETS_DIR")
POLL_SECONDS = 0.5


def command(app: str, queues: Sequence[str], state: Path, management: str) -> list[str]:
    """Return the command line of this process.

    `state` is a folder that outlives reloads. `management` is the API's URL, or empty if unknown.
    """
    script = f"from {__name__} import main; main()"
    return [sys.executable, "-P", "-c", script, str(state), management, app, *queues]


def main() -> None:
    """Run what `command` describes."""
    state, management, app, *queues = sys.argv[1:]
    Thread(target=_exit_with_parent, args=[os.getppid()], daemon=True).start()
    run_and_exit(lambda: work(app, queues, Path(state), management))


def work(name: str, queues: Sequence[str], state: Path, management: str) -> Exit:
    """Declare what an app needs, and run it with quick retries. Raises ConfigError."""
    settings = load_settings(needs_queue=False).model_copy(update={"handler": name, "queues": {}})
    logs.set_up(settings.log_level, settings.log_format)

    broker = {variable: os.environ.get(variable, "") for variable in BROKER_VARIABLES}
    default_queues = [settings.queue] if settings.queue else []
    app = load_app("", name, queues or default_queues)
    os.environ.update(broker)  # The app's .env file must not lead `publish` to another broker.

    specs = [_with_quick_retries(spec) for spec in select_consumers(app, queues)]
    for warning in undeclared(app):
        logs.event("undeclared", logging.WARNING, detail=warning)

    try:
        with open_link(settings) as link:
            definitions = app_definitions(app, settings.broker.vhost, link.session.version)
            declare(link, _find_api(settings, link.host, management), definitions, state)
    except ManagementError as error:
        detail = f"cannot set the queues' policies: {error}; {MANAGEMENT_ADVICE}"
        return terminal.fail(failures.ConnectionFailure("management", detail))
    except LinkError as error:
        return terminal.fail(error.failure, str(error))
    except ChannelClosedByBroker as error:
        return terminal.fail(failures.classify(error))

    detail = (
        f"a failed message is retried up to {RETRIES} times within a second, unlike in production"
    )
    logs.event("declared", queues=", ".join(app.queues), detail=detail)
    for periodic in app.schedules:
        detail = f"it has no schedule here; run it with `workers trigger {name} {periodic}`"
        logs.event("periodic", handler=periodic, detail=detail)
    return serve(settings, app, specs)


def _find_api(settings: Settings, host: Host, url: str) -> Management | None:
    # Beside a broker on an unusual port, the API's usual port may be another broker's.
    if url or host.port in PORTS.values():
        return management_client(settings, host, url)
    return None


def _with_quick_retries(spec: ConsumerSpec) -> ConsumerSpec:
    handlers = []
    for handler in spec.handlers:
        retries = handler.options.get("retries", RETRIES)
        options = {**handler.options, "retries": retries if 0 <= retries < RETRIES else RETRIES}
        handlers.append(replace(handler, options=options))

    return with_options(
        replace(spec, handlers=tuple(handlers), options={**spec.options, "retries": RETRIES}),
        backoff=RETRY_DELAY,
        dead_letter_exchange=None,
        dead_letter_routing_key=None,
    )


def _exit_with_parent(parent: int) -> None:
    """Stop even if `workers dev` was killed."""
    while os.getppid() == parent:
        time.sleep(POLL_SECONDS)
    os.kill(os.getpid(), signal.SIGTERM)
