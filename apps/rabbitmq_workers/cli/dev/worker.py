"""The process that `workers dev` restarts: it declares an app's queues, then runs the app."""

from __future__ import annotations

import json
import logging
import os
import signal
import sys
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from threading import Thread
from typing import Any

from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker
from pika.spec import NOT_FOUND

from rabbitmq_workers.amqp import failures
from rabbitmq_workers.amqp.link import Link, LinkError, open_link
from rabbitmq_workers.app import (
    BUILT_IN_EXCHANGES,
    App,
    Binding,
    ConsumerSpec,
    load_app,
    select_consumers,
    with_options,
)
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.destinations import undeclared
from rabbitmq_workers.cli.process import run_and_exit
from rabbitmq_workers.cli.run import serve
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import load_settings
from rabbitmq_workers.telemetry import logs

RETRIES = 3
RETRY_DELAY = 0.1
"""Seconds; the three retries wait 0.1, 0.2 and 0.3."""
DELIVERY_LIMIT = 25
"""The chart's, so that the queue also suits `workers run`."""
BROKER_VARIABLES = ("MQ_URL", "MQ_USERNAME", "MQ_PASSWORD", "MQ_SECRETS_DIR")
POLL_SECONDS = 0.5


def command(app: str, queues: Sequence[str], state: Path) -> list[str]:
    """Return the command line of this process. `state` is a folder that outlives reloads."""
    script = f"from {__name__} import main; main()"
    return [sys.executable, "-P", "-c", script, str(state), app, *queues]


def main() -> None:
    """Run what `command` describes."""
    state, app, *queues = sys.argv[1:]
    Thread(target=_exit_with_parent, args=[os.getppid()], daemon=True).start()
    run_and_exit(lambda: work(app, queues, Path(state)))


def work(name: str, queues: Sequence[str], state: Path) -> Exit:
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
            declare(link, app, state / "bindings.json")
    except LinkError as error:
        return terminal.fail(error.failure, str(error))
    except ChannelClosedByBroker as error:
        return terminal.fail(failures.classify(error))

    detail = (
        f"a failed message is retried up to {RETRIES} times within a second, unlike in production"
    )
    logs.event("declared", queues=", ".join(app.queues), detail=detail)
    return serve(settings, app, specs)


def declare(link: Link, app: App, record: Path) -> None:
    """Create the missing queues and exchanges, and make the bindings match the app.

    `record` lists the bindings of the previous version. No other binding is removed.
    """
    for queue in app.queues:
        _declare_queue(link, f"{queue}.dead", {"x-queue-type": "quorum", "x-delivery-limit": -1})
        _declare_queue(link, queue, _queue_arguments(queue))

    for exchange, kind in app.exchanges.items():
        if exchange not in BUILT_IN_EXCHANGES:
            link.call(Channel.exchange_declare, exchange, kind, durable=True)

    _update_bindings(link, app, record)


def _update_bindings(link: Link, app: App, record: Path) -> None:
    previous = set()
    if record.exists():
        previous = {Binding(*fields) for fields in json.loads(record.read_text())}

    for exchange, key, queue in previous - set(app.bindings):
        with suppress(ChannelClosedByBroker):  # Somebody has deleted one of its ends.
            link.call(Channel.queue_unbind, queue, exchange, key)

    draft = record.with_suffix(".part")
    draft.write_text(json.dumps(app.bindings))
    draft.replace(record)

    for exchange, key, queue in app.bindings:
        link.call(Channel.queue_bind, queue, exchange, key)


def _declare_queue(link: Link, name: str, arguments: dict[str, Any]) -> None:
    """Leave an existing queue as it is: its arguments can't change, and it may hold messages."""
    try:
        link.call(Channel.queue_declare, name, passive=True)
    except ChannelClosedByBroker as error:
        if error.reply_code != NOT_FOUND:
            raise
        link.call(Channel.queue_declare, name, durable=True, arguments=arguments)


def _queue_arguments(queue: str) -> dict[str, Any]:
    return {
        "x-queue-type": "quorum",
        "x-delivery-limit": DELIVERY_LIMIT,
        "x-dead-letter-exchange": "",
        "x-dead-letter-routing-key": f"{queue}.dead",
        "x-dead-letter-strategy": "at-least-once",
        "x-overflow": "reject-publish",
        "x-delayed-retry-type": "failed",
        "x-delayed-retry-min": round(RETRY_DELAY * 1000),
        "x-delayed-retry-max": round(RETRIES * RETRY_DELAY * 1000),
    }


def _with_quick_retries(spec: ConsumerSpec) -> ConsumerSpec:
    retries = spec.options.get("retries", RETRIES)
    return with_options(
        spec,
        retries=retries if 0 <= retries < RETRIES else RETRIES,
        backoff=RETRY_DELAY,
        dead_letter_exchange=None,
        dead_letter_routing_key=f"{spec.queue}.dead",
    )


def _exit_with_parent(parent: int) -> None:
    """Stop even if `workers dev` was killed."""
    while os.getppid() == parent:
        time.sleep(POLL_SECONDS)
    os.kill(os.getpid(), signal.SIGTERM)
