"""OpenTelemetry spans for MQ_TRACE. Without an SDK they only propagate the context.

Conventions: https://opentelemetry.io/docs/specs/semconv/messaging/rabbitmq/.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from opentelemetry.context import Context
from opentelemetry.trace import (
    Link,
    Span,
    SpanKind,
    StatusCode,
    get_current_span,
    get_tracer,
    set_span_in_context,
    use_span,
)

from rabbitmq_workers.errors import PartialBatchFailure
from rabbitmq_workers.message import Message, Outgoing, TraceContext, text_headers
from rabbitmq_workers.telemetry import logs

PUBLISH = {"messaging.operation.name": "publish", "messaging.operation.type": "send"}
PROCESS = {"messaging.operation.name": "process", "messaging.operation.type": "process"}


class Spans:
    """Creates a span for each publish and each handler call."""

    def __init__(self, queue: str) -> None:
        # The import loads OTEL_PROPAGATORS, which must not break a worker that doesn't trace.
        from opentelemetry.propagate import get_global_textmap

        self._propagator = get_global_textmap()
        self._queue = queue
        self._tracer = get_tracer("rabbitmq_workers")

    def outgoing(self, message: Outgoing) -> Outgoing:
        """Record a publish in the source's trace, and add its context to the message."""
        parent = self._extract_context(message)
        attributes = PUBLISH | self._destination("", self._queue) | _message_attributes(message)
        name = f"publish {self._queue}"
        span = self._tracer.start_span(name, parent, SpanKind.PRODUCER, attributes)
        span.end()

        headers = TraceContext.new().headers  # Stays if there is no SDK and no parent.
        self._propagator.inject(headers, set_span_in_context(span, parent))
        return message.with_headers(headers)

    @contextmanager
    def processing(self, given: Message | list[Message]) -> Iterator[None]:
        """Record a handler's call. A batch starts its own trace, linked to each message's."""
        span = self._start_process_span(given)
        with use_span(span, True, record_exception=False, set_status_on_exception=False):
            try:
                yield
            except BaseException as error:
                _record_error(span, error)
                raise

    def _start_process_span(self, given: Message | list[Message]) -> Span:
        first = given[0] if isinstance(given, list) else given
        attributes: dict[str, Any] = PROCESS | self._destination(first.exchange, first.routing_key)
        name = f"process {attributes['messaging.destination.name']}"

        if isinstance(given, Message):
            attributes |= _message_attributes(given)
            parent = self._extract_context(given)
            return self._tracer.start_span(name, parent, SpanKind.CONSUMER, attributes)

        attributes["messaging.batch.message_count"] = len(given)
        links = []
        for message in given:
            origin = get_current_span(self._extract_context(message)).get_span_context()
            if origin.is_valid:
                links.append(Link(origin))
        return self._tracer.start_span(name, Context(), SpanKind.CONSUMER, attributes, links)

    def _extract_context(self, message: Message | Outgoing) -> Context:
        return self._propagator.extract(text_headers(message.properties.headers), Context())

    def _destination(self, exchange: str, routing_key: str) -> dict[str, Any]:
        parts = dict.fromkeys(filter(None, (exchange, routing_key, self._queue)))
        return {
            "messaging.system": "rabbitmq",
            "messaging.destination.name": ":".join(parts),
            "messaging.rabbitmq.destination.routing_key": routing_key,
        }


def _message_attributes(message: Message | Outgoing) -> dict[str, Any]:
    attributes: dict[str, Any] = {"messaging.message.body.size": len(message.body)}
    if message.id:
        attributes["messaging.message.id"] = message.id
    return attributes


def _record_error(span: Span, error: BaseException) -> None:
    name = f"{type(error).__module__}.{type(error).__qualname__}"
    span.set_attribute("error.type", name.removeprefix("builtins."))
    if not isinstance(error, PartialBatchFailure):
        span.record_exception(error)
    span.set_status(StatusCode.ERROR, logs.error_text(error))
