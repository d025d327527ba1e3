"""W3C Trace Context (https://www.w3.org/TR/trace-context/) in message headers and log lines."""

from __future__ import annotations

from collections.abc import Mapping
from secrets import token_hex
from typing import Any, NamedTuple

from opentelemetry.context import Context
from opentelemetry.trace import TraceFlags, get_current_span
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator


class TraceContext(NamedTuple):
    """A message's place in a trace.

    Example:
        ```python
        from rabbitmq_workers import Message, publish

        def forward(message: Message) -> None:
            headers = message.trace.headers if message.trace else None
            publish(message, "archive", headers=headers)
        ```
    """

    trace_id: str
    """32 lowercase hex digits."""
    span_id: str
    """16 lowercase hex digits: the parent span, such as the publish."""
    flags: int = TraceFlags.SAMPLED
    state: str = ""
    """The `tracestate` header."""

    @classmethod
    def new(cls) -> TraceContext:
        """Start a trace."""
        return cls(token_hex(16), token_hex(8))

    @classmethod
    def from_headers(cls, headers: Mapping[str, Any] | None) -> TraceContext | None:
        """Read it from headers. Returns None if they have no valid context."""
        return current_trace(
            TraceContextTextMapPropagator().extract(text_headers(headers), Context())
        )

    @property
    def headers(self) -> dict[str, str]:
        """The headers that propagate it, for example in an HTTP request."""
        headers = {"traceparent": f"00-{self.trace_id}-{self.span_id}-{self.flags:02x}"}
        if self.state:
            headers["tracestate"] = self.state
        return headers

    @property
    def fields(self) -> dict[str, str]:
        """Its fields in a log line."""
        return {"trace_id": self.trace_id, "span_id": self.span_id}


def current_trace(context: Context | None = None) -> TraceContext | None:
    """Return the trace of an OpenTelemetry context, by default the current one."""
    span = get_current_span(context).get_span_context()
    if not span.is_valid:
        return None

    state = span.trace_state.to_header()
    return TraceContext(f"{span.trace_id:032x}", f"{span.span_id:016x}", span.trace_flags, state)


def text_headers(headers: Mapping[str, Any] | None) -> dict[str, str]:
    """Return the text headers: propagators fail on other types."""
    return {name: text for name, text in (headers or {}).items() if isinstance(text, str)}
