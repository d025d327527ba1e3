"""A producer process: a thread that reads the source, and the connection that publishes."""

from __future__ import annotations

from threading import Thread

from rabbitmq_workers.produce.producer import Producer
from rabbitmq_workers.runtime import health
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.runtime.supervisor import ConnectionSupervisor
from rabbitmq_workers.settings import ConnectionSettings, ProducerSettings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import (
    ProcessMetrics,
    ProducerMetrics,
)

CLOSE_WITHIN = 1.0
"""Seconds to wait for a source to close."""


def run_producer(connection: ConnectionSettings, settings: ProducerSettings) -> Exit:
    """Publish the source, and return the exit code. Raises ConfigError."""
    metrics = ProducerMetrics()
    drain = Drain(settings.shutdown_timeout)
    producer = Producer(settings, connection.confirm_timeout, drain, metrics)

    process = ProcessMetrics({settings.queue: metrics})
    health.serve(settings.health_port, process.status, process.registry, host=settings.health_host)
    drain.listen()

    # A daemon, so that a source that blocks can't hold up the exit.
    thread = Thread(target=producer.reader.run, name="source", daemon=True)
    thread.start()
    code = ConnectionSupervisor(connection, producer, drain, metrics).run()
    drain.request()
    thread.join(CLOSE_WITHIN)
    producer.reader.audit()

    if code is Exit.DRAINED and producer.reader.has_failed:
        code = Exit.FAILED
    elif code is Exit.DRAINED and producer.reader.has_unsent:
        code = Exit.UNDRAINED
    logs.event("ended", exit=code.name.lower())
    return code
