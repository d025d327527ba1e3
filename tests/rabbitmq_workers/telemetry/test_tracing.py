"""Spans of OpenTelemetry for publishes and for calls of handlers."""

import asyncio
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from opentelemetry import baggage, trace
from opentelemetry.sdk.trace import ReadableSpan, TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from opentelemetry.semconv._incubating.attributes import messaging_attributes
from opentelemetry.semconv.attributes import error_attributes
from opentelemetry.trace import SpanContext, SpanKind, StatusCode
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

from rabbitmq_workers import Message, Publisher, Reject, publish
from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.message import Body, Outgoing, Publishing
from rabbitmq_workers.telemetry.tracing import Spans, trace_publish
from rabbitmq_workers.testing import MemoryBroker
from tests.support.harness import WorkerHarness
from tests.support.worker_process import WorkerProcess

TRACE_ID, SPAN_ID = "0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"
GIVEN = {"traceparent": f"00-{TRACE_ID}-{SPAN_ID}-01", "tracestate": "a=b"}
KNOWN = {
    name
    for module in (messaging_attributes, error_attributes)
    for name in vars(module).values()
    if isinstance(name, str)
}


@pytest.fixture(scope="session")
def recorded() -> InMemorySpanExporter:
    """Set up the SDK once per process, since OpenTelemetry ignores a second provider."""
    exporter = InMemorySpanExporter()
    provider = TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    trace.set_tracer_provider(provider)
    return exporter


@pytest.fixture
def spans(recorded: InMemorySpanExporter) -> Iterator[Spans]:
    recorded.clear()
    yield Spans("orders")
    names = {name for span in recorded.get_finished_spans() for name in span.attributes or {}}
    assert names <= KNOWN


def delivered(headers: dict[str, Any] | None = None, id_: str | None = "a-1") -> Message:
    message = Message(b"body", id_, headers=headers)
    message.routing_key = "orders"
    return message


def outgoing(body: Body) -> Outgoing:
    return trace_publish(encode_message(body, "a-1"), "", "orders")


def traced(spans: Spans, handler: Callable[[Any], object]) -> Callable[[Any], None]:
    def call(given: Any) -> None:
        with spans.processing(given):
            handler(given)

    return call


def only(recorded: InMemorySpanExporter) -> ReadableSpan:
    [span] = recorded.get_finished_spans()
    return span


def current_trace() -> SpanContext:
    return trace.get_current_span().get_span_context()


def sent_trace(headers: Any) -> SpanContext:
    context = TraceContextTextMapPropagator().extract(headers or {})
    return trace.get_current_span(context).get_span_context()


def ids(context: SpanContext | None) -> tuple[str, str]:
    assert context
    return f"{context.trace_id:032x}", f"{context.span_id:016x}"


@pytest.mark.usefixtures("spans")
def test_publish_creates_span_and_injects_trace_headers(recorded: InMemorySpanExporter) -> None:
    sent = outgoing(Publishing("body", headers={"kind": "x"}))
    span = only(recorded)
    assert ids(sent_trace(sent.properties.headers)) == ids(span.context)
    assert sent.properties.headers is not None
    assert sent.properties.headers["kind"] == "x"
    assert (span.name, span.kind, span.parent) == ("publish orders", SpanKind.PRODUCER, None)
    assert dict(span.attributes or {}) == {
        "messaging.system": "rabbitmq",
        "messaging.operation.name": "publish",
        "messaging.operation.type": "send",
        "messaging.destination.name": "orders",
        "messaging.rabbitmq.destination.routing_key": "orders",
        "messaging.message.id": "a-1",
        "messaging.message.body.size": 4,
    }


@pytest.mark.usefixtures("spans")
def test_publish_span_continues_trace_from_source(recorded: InMemorySpanExporter) -> None:
    sent = outgoing(Publishing("body", headers={**GIVEN, "n": 1}))
    span = only(recorded)
    assert span.parent is not None
    assert f"{span.parent.span_id:016x}" == SPAN_ID
    context = sent_trace(sent.properties.headers)
    assert ids(context) == (TRACE_ID, ids(span.context)[1])
    assert context.trace_state.to_header() == "a=b"


@pytest.mark.needs("broker")
@pytest.mark.usefixtures("spans")
@pytest.mark.parametrize("switch", ["true", "1", "false", ""])
def test_publish_inside_a_span_continues_its_trace_if_tracing_is_on(
    harness: WorkerHarness, monkeypatch: pytest.MonkeyPatch, switch: str
) -> None:
    monkeypatch.setenv("MQ_TRACE", switch)
    with (
        Publisher(harness.broker.url()) as publisher,
        trace.get_tracer("shop").start_as_current_span("request") as request,
    ):
        publisher.publish("plain", harness.queue)
        publisher.publish_many(["many"], harness.queue)
        asyncio.run(publisher.publish_async("async", harness.queue))

    sent = [sent_trace(it.headers) for it, _ in harness.fetch(harness.queue)]
    expected = (
        request.get_span_context().trace_id if switch in ("true", "1") else trace.INVALID_TRACE_ID
    )
    assert [context.trace_id for context in sent] == [expected] * 3


def test_publish_in_a_handler_is_a_child_of_its_span(
    spans: Spans, recorded: InMemorySpanExporter, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MQ_TRACE", "true")
    with MemoryBroker(), spans.processing(delivered(GIVEN)):
        publish("event", "paid", "shop")
        publish("reminder", "mails", delay=60)

    event, reminder, handling = recorded.get_finished_spans()
    assert (event.name, reminder.name) == ("publish shop:paid", "publish mails")
    assert event.parent == reminder.parent == handling.get_span_context()


def test_handler_span_is_child_of_message_trace(
    spans: Spans, recorded: InMemorySpanExporter
) -> None:
    inside: list[SpanContext] = []
    traced(spans, lambda _message: inside.append(current_trace()))(delivered(GIVEN))
    span = only(recorded)
    assert span.parent is not None
    assert f"{span.parent.span_id:016x}" == SPAN_ID
    assert (span.name, span.kind) == ("process orders", SpanKind.CONSUMER)
    assert inside == [span.get_span_context()]
    assert span.status.status_code is StatusCode.UNSET
    assert dict(span.attributes or {})["messaging.operation.type"] == "process"


def test_untraced_message_starts_new_trace_after_traced_message(
    spans: Spans, recorded: InMemorySpanExporter
) -> None:
    handler = traced(spans, lambda _message: None)
    handler(delivered(GIVEN))
    handler(delivered(None, id_=None))
    first, second = recorded.get_finished_spans()
    assert second.parent is None
    assert ids(second.context)[0] != ids(first.context)[0]
    assert "messaging.message.id" not in (second.attributes or {})


def test_a_batch_is_a_span_with_a_link_to_each_message(
    spans: Spans, recorded: InMemorySpanExporter
) -> None:
    traced(spans, lambda _batch: None)([delivered(GIVEN), delivered(), delivered(GIVEN)])
    span = only(recorded)
    assert span.parent is None
    assert [f"{link.context.span_id:016x}" for link in span.links] == [SPAN_ID, SPAN_ID]
    assert (span.attributes or {})["messaging.batch.message_count"] == 3


@pytest.mark.parametrize(
    ("error", "kind"),
    [
        (ValueError("bad"), "ValueError"),
        (Reject("no"), "rabbitmq_workers.errors.Reject"),
        (SystemExit(1), "SystemExit"),
    ],
)
def test_a_handler_that_raises_fails_its_span(
    spans: Spans, recorded: InMemorySpanExporter, error: BaseException, kind: str
) -> None:
    def handler(_message: object) -> None:
        raise error

    with pytest.raises(type(error)):
        traced(spans, handler)(delivered())
    span = only(recorded)
    assert span.status.status_code is StatusCode.ERROR
    assert (span.attributes or {})["error.type"] == kind
    assert len(span.events) == 1
    assert not current_trace().is_valid


def test_an_exchange_is_part_of_the_destination(
    spans: Spans, recorded: InMemorySpanExporter
) -> None:
    message = delivered()
    message.exchange, message.routing_key = "shop", "new"
    traced(spans, lambda _message: None)(message)
    assert only(recorded).name == "process shop:new:orders"


def test_trace_context_propagates_without_sdk(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    silent = trace.NoOpTracerProvider()
    monkeypatch.setattr("rabbitmq_workers.telemetry.tracing._tracer", silent.get_tracer("silent"))
    spans = Spans("orders")
    new = [sent_trace(outgoing("").properties.headers) for _ in range(2)]
    assert all(each.is_valid and each.trace_flags.sampled for each in new)
    assert new[0].trace_id != new[1].trace_id

    kept = sent_trace(outgoing(Publishing("", headers=GIVEN)).properties.headers)
    assert ids(kept)[0] == TRACE_ID

    seen: list[SpanContext] = []
    traced(spans, lambda _message: seen.append(current_trace()))(delivered(GIVEN))
    traced(spans, lambda _message: seen.append(current_trace()))(delivered())
    assert seen == [sent_trace(GIVEN), trace.INVALID_SPAN_CONTEXT]


def of_kind(running: WorkerProcess, kind: str) -> list[dict[str, Any]]:
    return [line for line in running.lines if line.get("kind") == f"SpanKind.{kind}"]


@pytest.mark.needs("broker")
@pytest.mark.parametrize("pool", ["threads", "processes"])
def test_trace_links_producer_consumer_and_handler_spans(harness: WorkerHarness, pool: str) -> None:
    producer = harness.start("produce", source="traced:orders", trace=True)
    assert producer.exit_code() == 0
    consumer = harness.start(
        "run", handler="traced:handle", count=2, trace=True, pool=pool, concurrency=1
    )
    assert consumer.exit_code() == 0
    published, processed = of_kind(producer, "PRODUCER"), of_kind(consumer, "CONSUMER")
    own = [line for line in consumer.lines if line.get("name") == "own work"]
    assert len(published) == len(processed) == len(own) == 2
    for sent, handled, inner in zip(published, processed, own, strict=True):
        assert handled["parent_id"] == sent["context"]["span_id"]
        assert inner["parent_id"] == handled["context"]["span_id"]
        assert inner["context"]["trace_id"] == sent["context"]["trace_id"]
    assert published[1]["context"]["trace_id"] == f"0x{TRACE_ID}"
    assert [line["trace_id"] for line in consumer.find("handling")] == [
        each["context"]["trace_id"].removeprefix("0x") for each in processed
    ]


def test_span_has_only_the_start_of_a_long_error_and_no_secret(
    spans: Spans, recorded: InMemorySpanExporter
) -> None:
    error = ValueError("password=hunter2 " + "x" * 100_000)
    with pytest.raises(ValueError, match="password"), spans.processing(Message(b"")):
        raise error

    [span] = recorded.get_finished_spans()
    exported = span.to_json()
    assert exported.count("password=***") == 3  # the status, the message and the traceback
    assert len(exported) < 10_000


def test_baggage_reaches_the_handler_and_what_it_publishes(spans: Spans) -> None:
    with spans.processing(delivered(GIVEN | {"baggage": "request=7"})):
        assert baggage.get_all() == {"request": "7"}
        assert (outgoing("next").properties.headers or {})["baggage"] == "request=7"


def test_baggage_of_a_failed_message_does_not_reach_the_next_message(spans: Spans) -> None:
    with pytest.raises(Reject), spans.processing(delivered({"baggage": "request=7"})):
        raise Reject("no")

    assert baggage.get_all() == {}
    with spans.processing(delivered()):
        assert baggage.get_all() == {}
