"""Runs a source in a test, with the reader of the real producer."""

from collections.abc import Callable, Iterable
from math import inf
from threading import Timer

from rabbitmq_workers.amqp.publisher import Sender
from rabbitmq_workers.consume.runners.timeouts import Deadline
from rabbitmq_workers.errors import HandlerTimeout
from rabbitmq_workers.produce.reader import SourceReader
from rabbitmq_workers.produce.source import open_source
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import Drain
from rabbitmq_workers.settings import ProducerSettings
from rabbitmq_workers.telemetry.metrics import Status

Source = Callable[[], Iterable[object]]


def run_source(source: Source, queue: str, count: int, sender: Sender, timeout: float) -> None:
    """Publish a source in this thread. Raises TimeoutError if it still runs after `timeout`."""
    name = loader.name(source)
    settings = ProducerSettings(queue=queue, count=count, rate=0)
    status = Status()
    status.connected = True
    reader = SourceReader(open_source(source, name), settings, sender, Drain(0), status)

    deadline = Deadline()
    timer = Timer(timeout, deadline.enforce, [inf])

    def run(reader: SourceReader) -> None:
        timer.start()
        reader.run()

    try:
        deadline.limit(run, timeout)(reader)
    except HandlerTimeout as interrupt:
        raise TimeoutError(
            f"The source {name!r} didn't end within {timeout:g} s. If the source is endless, pass"
            " count to produce(), and make the source yield [] while it waits. Otherwise, pass a"
            " higher timeout to MemoryBroker."
        ).with_traceback(interrupt.__traceback__) from None
    finally:
        timer.cancel()
