"""The `workers produce` command."""

from __future__ import annotations

import argparse

from rabbitmq_workers.produce.process import run_producer
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import ProducerSettings, load_settings
from rabbitmq_workers.telemetry import logs


def produce(_arguments: argparse.Namespace) -> Exit:
    """Publish the messages that a generator yields.

    Example: MQ_QUEUE=orders MQ_SOURCE=shop:new_orders workers produce

    The producer runs until the generator ends, or until MQ_COUNT messages are confirmed. On
    SIGTERM, the producer stops reading the generator and waits for the broker's confirms.

    If the broker refuses a message, or the connection is lost before the confirm, the producer
    publishes the message again with the same id.
    """
    connection, settings = load_settings(ProducerSettings)
    logs.set_up(settings.log_level, settings.log_format)
    return run_producer(connection, settings)
