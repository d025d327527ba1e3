"""Runs a source in a test, with the reader of the real producer."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from rabbitmq_workers.amqp.publisher import Sender
from rabbitmq_workers.produce.reader import SourceReader
from rabbitmq_workers.produce.source import open_source
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import Drain
from rabbitmq_workers.settings import ProducerSettings
from rabbitmq_workers.telemetry.metrics import Status

Source = Callable[[], Iterable[object]]


def run_source(source: Source, queue: str, count: int, sender: Sender, timeout: float) -> None:
    """Publish a source in this thread. Raises TimeoutError if it still yields after `timeout`."""
    name = loader.name(source)
    settings = ProducerSettings(queue=queue, count=count, rate=0)
    status = Status()
    status.connected = True

    deadline = Drain(0, after=timeout)
    reader = SourceReader(open_source(source, name), settings, sender, deadline, status)
    reader.run()

    if not (reader.has_source_ended or reader.has_reached_count):
        raise TimeoutError(
            f"The source {name!r} didn't end within {timeout:g} s. If the source is endless, pass"
            " count to produce(). Otherwise, pass a higher timeout to MemoryBroker."
        )
