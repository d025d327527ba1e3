"""The `workers trigger` command."""

from __future__ import annotations

import argparse
import os

from rabbitmq_workers.app import App
from rabbitmq_workers.cli.inspection import inspect_app
from rabbitmq_workers.cli.publish import publish_one
from rabbitmq_workers.periodic import create_manual_tick
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import Exit

TIMEOUT_SECONDS = 5.0


def trigger(arguments: argparse.Namespace) -> Exit:
    """Run a periodic handler now.

    It imports the app to find the handler's queue, and publishes a message, which a worker handles.
    Without MQ_URL, it uses the broker that `workers dev` starts.

    Example: workers trigger shop:app send_digest
    """
    app = _import_app(arguments.app)

    periodic = app.schedules.get(arguments.name)
    if periodic is None:
        known = ", ".join(app.schedules) or "a function with @app.periodic"
        reason = f"it has no periodic handler {arguments.name!r}; expected {known}"
        raise loader.config_error("", arguments.app, reason)

    message = create_manual_tick(arguments.name)
    return publish_one(message, periodic.queue, timeout=TIMEOUT_SECONDS)


def _import_app(name: str) -> App:
    """The app's .env file must not lead the message to another broker than `workers dev` uses."""
    environment = dict(os.environ)
    app = inspect_app(name)
    os.environ.clear()
    os.environ.update(environment)
    return app


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `trigger`."""
    command.add_argument("app", metavar="module:app", help="the App")
    command.add_argument("name", metavar="NAME", help="the handler's name")
