"""The scripted handlers, in a module that starts Sentry and resets logging."""

import logging.config

import sentry_sdk
from scripted import handle, handle_async  # noqa: F401

from rabbitmq_workers.telemetry import logs


def note(event, _hint):
    """Print an event instead of sending it."""
    [error] = event["exception"]["values"]
    functions = [frame["function"] for frame in error["stacktrace"]["frames"]]
    logs.audit("sentry", type=error["type"], functions=functions)


sentry_sdk.init(
    "http://key@127.0.0.1:1/1",
    before_send=note,
    auto_enabling_integrations=False,
    send_client_reports=False,
)
logging.config.dictConfig({"version": 1})
