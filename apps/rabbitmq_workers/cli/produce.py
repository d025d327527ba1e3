"""The `workers produce` command."""

from __future__ import annotations

import argparse

from rabbitmq_workers.produce.producer import create_producer
from rabbitmq_workers.runtime import health
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.runtime.worker import Worker
from rabbitmq_workers.settings import (
    ProducerSettings,
    load_settings,
)
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import ProcessMetrics, ProducerMetrics


def produce(_arguments: argparse.Namespace) -> Exit:
    """Publish messages from MQ_SOURCE until stopped.

    It also stops once MQ_COUNT are confirmed. A message that the broker refuses, or that a lost
    connection leaves unconfirmed, is published again with the same id. On SIGTERM it stops reading
    the source and waits for confirms.
    """
    connection, settings = load_settings(ProducerSettings)
    logs.set_up(settings.log_level, settings.log_format)

    metrics = ProducerMetrics()
    with create_producer(settings, metrics) as producer:
        process = ProcessMetrics({settings.queue: metrics})
        health.serve(
            settings.health_port, process.status, process.registry, host=settings.health_host
        )
        drain = Drain(settings.shutdown_timeout)
        drain.listen()

        producer.confirm_timeout = connection.confirm_timeout
        code = Worker(connection, producer, drain, metrics, connection.refusal_grace).run()
        if code is Exit.DRAINED and producer.failure:
            code = Exit.FAILED

        logs.event("ended", exit=code.name.lower())
        return code
