"""OpenTelemetry spans for MQ_TRACE. Without an SDK they only propagate the context.

Conventions: https://opentelemetry.io/docs/specs/semconv/messaging/rabbitmq/.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from secrets import token_hex
from typing import Any

from opentelemetry.context import Context, attach, detach, get_current
from opentelemetry.propagators.textmap import TextMapPropagator
from opentelemetry.trace import (
    Link,
    Span,
    SpanKind,
    StatusCode,
    get_current_span,
    get_tracer,
    set_span_in_context,
)

from rabbitmq_workers.message import Message, Outgoing, text_headers
from rabbitmq_workers.telemetry import logs

PUBLISH = {"messaging.operation.name": "publish", "messaging.operation.type": "send"}
PROCESS = {"messaging.operation.name": "process", "messaging.operation.type": "process"}


_tracer = get_tracer("rabbitmq_workers")


def trace_publish(message: Outgoing, exchange: str, routing_key: str) -> Outgoing:
    """Record a publish, and add its context to the message.

    It continues the trace in the message's headers, or else the caller's, or starts one.
    """
    parent = _extract_context(message, get_current())
    attributes = PUBLISH | _destination(exchange, routing_key) | _message_attributes(message)
    name = f"publish {attributes['messaging.destination.name']}"
    span = _tracer.start_span(name, parent, SpanKind.PRODUCER, attributes)
    span.end()

    # Fall back to a new, sampled trace. The propagator overwrites it if there is an SDK or parent.
    headers = {"traceparent": f"00-{token_hex(16)}-{token_hex(8)}-01"}
    _propagator().inject(headers, set_span_in_context(span, parent))
    return message.with_headers(headers)


class Spans:
    """Creates a span for each call of a queue's handlers."""

    def __init__(self, queue: str) -> None:
        self._queue = queue
        _propagator()  # A wrong OTEL_PROPAGATORS must stop the worker, not fail its messages.

    @contextmanager
    def processing(self, given: Message | list[Message]) -> Iterator[None]:
        """Record a handler's call. A batch starts its own trace, linked to each message's."""
        parent = _extract_context(given, Context()) if isinstance(given, Message) else Context()
        span = self._start_process_span(given, parent)
        token = attach(set_span_in_context(span, parent))  # The handler also sees the baggage.
        try:
            yield
        except BaseException as error:
            _record_error(span, error)
            raise
        finally:
            detach(token)
            span.end()

    def _start_process_span(self, given: Message | list[Message], parent: Context) -> Span:
        first = given[0] if isinstance(given, list) else given
        attributes = PROCESS | _destination(first.exchange, first.routing_key, self._queue)
        name = f"process {attributes['messaging.destination.name']}"

        if isinstance(given, Message):
            attributes |= _message_attributes(given)
            return _tracer.start_span(name, parent, SpanKind.CONSUMER, attributes)

        attributes["messaging.batch.message_count"] = len(given)
        links = []
        for message in given:
            origin = get_current_span(_extract_context(message, Context())).get_span_context()
            if origin.is_valid:
                links.append(Link(origin))
        return _tracer.start_span(name, parent, SpanKind.CONSUMER, attributes, links)


def _propagator() -> TextMapPropagator:
    # The import loads OTEL_PROPAGATORS, which must not break a program that doesn't trace.
    from opentelemetry.propagate import get_global_textmap

    return get_global_textmap()


def _extract_context(message: Message | Outgoing, default: Context) -> Context:
    return _propagator().extract(text_headers(message.properties.headers), default)


def _destination(exchange: str, routing_key: str, queue: str = "") -> dict[str, Any]:
    parts = dict.fromkeys(filter(None, (exchange, routing_key, queue)))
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
    """Like `Span.record_exception`, which would keep megabytes of text, and any secret in it."""
    if not span.is_recording():
        return

    name = f"{type(error).__module__}.{type(error).__qualname__}".removeprefix("builtins.")
    text = logs.error_text(error)
    span.set_attribute("error.type", name)
    span.set_status(StatusCode.ERROR, text)

    details = {"type": name, "message": text, "stacktrace": logs.format_traceback(error)}
    span.add_event("exception", {f"exception.{key}": value for key, value in details.items()})
