"""What `workers dump` and `workers load` share: finding the queue, and how they fail."""

from __future__ import annotations

import logging
from collections.abc import Callable

from pika import spec
from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker

from rabbitmq_workers.amqp.link import Link, LinkError
from rabbitmq_workers.cli.terminal import hide_login
from rabbitmq_workers.errors import ConfigError, WorkersError
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.telemetry import logs


class BackupError(WorkersError):
    """The command can't go on. The message says why, and what to do."""


def find_queue(link: Link, queue: str) -> spec.Queue.DeclareOk:
    """Return a queue's counts of messages and consumers. Raises ConfigError if it is missing."""
    try:
        counts: spec.Queue.DeclareOk = link.call(Channel.queue_declare, queue, passive=True)
    except ChannelClosedByBroker as error:
        if error.reply_code != spec.NOT_FOUND:
            raise
        raise ConfigError(
            f"{link.session.broker} has no queue {hide_login(queue)!r}; expected an existing queue."
            " Check the name and the virtual host, or create the queue"
        ) from None
    return counts


def run_logging_failure(run: Callable[[], None]) -> Exit:
    """Run a command, log why it failed, and return its exit code. Raises ConfigError."""
    try:
        run()
    except BackupError as error:
        detail = str(error)
    except LinkError as error:
        detail = f"{error}. Check the broker, MQ_URL and the login"
    except ChannelClosedByBroker as error:
        detail = f"the broker refused: {error.reply_text}. {_advice(error)}"
    else:
        return Exit.DRAINED

    logs.event("failed", logging.ERROR, detail=detail)
    return Exit.FAILED


def _advice(error: ChannelClosedByBroker) -> str:
    if "user_id property" in error.reply_text:
        return "Give the user the impersonator tag, or leave out --keep-user-id"
    if error.reply_code == spec.ACCESS_REFUSED:
        return "Check the user's permissions"
    return "Check the queue and the broker's limits"
