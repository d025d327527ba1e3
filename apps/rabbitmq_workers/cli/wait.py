"""The `workers wait` command."""

import argparse

from rabbitmq_workers.amqp.session import Session, SessionListener
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.runtime.supervisor import ConnectionSupervisor
from rabbitmq_workers.settings import ProcessSettings, load_settings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import Metrics

TIMEOUT_SECONDS = 120.0
MAX_BACKOFF_SECONDS = 3.0
"""The longest wait between connection attempts. It is short, because a rollout is waiting."""


class Waiter(SessionListener):
    """A listener that is done as soon as a login works and the queue exists."""

    def __init__(self, queue: str) -> None:
        self.queue = queue
        self.found = False

    def begin(self, session: Session) -> None:
        """Finish: the login works and the queue exists."""
        self.found = True
        session.close()


def wait(_arguments: argparse.Namespace) -> Exit:
    """Wait until the broker accepts the credentials.

    Use this command in an init container, so that your program starts only when it can connect.
    If MQ_QUEUE is set, the command also waits until that queue exists. After two minutes, the
    command gives up and exits with 1.
    """
    connection, settings = load_settings(ProcessSettings)
    logs.set_up(settings.log_level, settings.log_format)
    backoff = min(connection.reconnect_wait, MAX_BACKOFF_SECONDS)
    connection = connection.model_copy(
        update={"reconnect_wait": backoff, "refusal_grace": TIMEOUT_SECONDS}
    )

    drain = Drain(settings.shutdown_timeout, after=TIMEOUT_SECONDS)
    drain.listen()
    waiter = Waiter(settings.queue or "")
    ConnectionSupervisor(connection, waiter, drain, Metrics()).run()

    if not waiter.found:
        detail = "The broker or the queue is not ready. The `disconnected` lines above say why."
        logs.event("gave_up", queue=waiter.queue, detail=detail)
        return Exit.FAILED
    logs.event("found", queue=waiter.queue)
    return Exit.DRAINED
