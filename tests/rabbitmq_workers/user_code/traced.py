"""A source and a handler in a module that sets up OpenTelemetry to print its spans."""

import logging
import sys
from collections.abc import Iterator

from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor

from rabbitmq_workers import Message, Publishing

TRACE = "0af7651916cd43dd8448eb211c80319c"

provider = TracerProvider()
provider.add_span_processor(
    SimpleSpanProcessor(
        ConsoleSpanExporter(sys.stdout, formatter=lambda span: span.to_json(None) + "\n")
    )
)
trace.set_tracer_provider(provider)


def orders() -> Iterator[str | Publishing]:
    """Yield a message without a trace context, then one that continues a trace."""
    yield "new"
    yield Publishing("old", headers={"traceparent": f"00-{TRACE}-b7ad6b7169203331-01"})


def handle(message: Message) -> None:
    """Log a line, in a span of its own."""
    with trace.get_tracer("user").start_as_current_span("own work"):
        logging.getLogger("user").warning("handling", extra={"fields": {"body": str(message.body)}})
