"""W3C trace context: reading it, handing it on, and naming it in log lines."""

import logging
from typing import Any

import pytest

from rabbitmq_workers import Message
from rabbitmq_workers.amqp.encoding import encode_message as made
from rabbitmq_workers.message import Outgoing, Publishing
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.tracing import Spans, trace_publish
from tests.rabbitmq_workers.fake_queue import consume
from tests.support.harness import WorkerHarness

TRACE_ID, SPAN_ID = "0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"
PARENT = f"00-{TRACE_ID}-{SPAN_ID}-01"


def logged_trace(headers: Any) -> tuple[str, str] | None:
    """Return the trace id and the span id in the log lines of a message with these headers."""
    fields = logs.message_fields(Message(b"", headers=headers))
    return (fields["trace_id"], fields["span_id"]) if "trace_id" in fields else None


@pytest.mark.parametrize(
    "parent",
    [
        f"00-{TRACE_ID}-{SPAN_ID}-01",
        f"00-{TRACE_ID}-{SPAN_ID}-ff",
        f"01-{TRACE_ID}-{SPAN_ID}-01",
        f"cc-{TRACE_ID}-{SPAN_ID}-01-what-the-future-will-be-like",
    ],
)
def test_valid_traceparent_is_parsed(parent: str) -> None:
    assert logged_trace({"traceparent": parent}) == (TRACE_ID, SPAN_ID)


@pytest.mark.parametrize(
    "parent",
    [
        None,
        7,
        b"bytes",
        "",
        TRACE_ID,
        f"ff-{TRACE_ID}-{SPAN_ID}-01",
        f"00-{'0' * 32}-{SPAN_ID}-01",
        f"00-{TRACE_ID}-{'0' * 16}-01",
        f"00-{TRACE_ID.upper()}-{SPAN_ID}-01",
        f"00-{TRACE_ID}-{SPAN_ID}-01-more",
        f"00-{TRACE_ID}-{SPAN_ID}-01-",
        f"cc-{TRACE_ID}-{SPAN_ID}-01.what",
        f"00-{TRACE_ID}-{SPAN_ID}",
    ],
)
def test_invalid_traceparent_is_ignored(parent: object) -> None:
    assert logged_trace({"traceparent": parent}) is None


def outgoing(**headers: Any) -> Outgoing:
    return made(Publishing(b"body", headers=headers), "a-1")


def test_publish_with_invalid_traceparent_starts_trace_keeps_headers() -> None:
    sent = trace_publish(outgoing(kind="x", traceparent="broken"), "", "orders")
    assert sent.properties.headers is not None
    assert sent.properties.headers["kind"] == "x"
    assert logged_trace(sent.properties.headers)


@pytest.mark.parametrize(
    ("form", "shown"), [("json", f'"trace_id": "{TRACE_ID}"'), ("human", f"trace_id={TRACE_ID}")]
)
def test_log_lines_within_trace_include_trace_id(form: str, shown: str) -> None:
    formatter = logs.JsonFormatter() if form == "json" else logs.HumanFormatter()
    record = logging.LogRecord("user", logging.INFO, "", 0, "hello", None, None)
    lines: list[str] = []
    with Spans("orders").processing(Message(b"", headers={"traceparent": PARENT})):
        lines.append(formatter.format(record))
    assert shown in lines[0]
    assert "trace_id" not in formatter.format(record)


def test_failure_log_includes_trace_id_with_tracing_disabled(
    caplog: pytest.LogCaptureFixture,
) -> None:
    def fails(_message: Message) -> None:
        raise ValueError("bad")

    consume(fails, [Message(b"", "a-1", headers={"traceparent": PARENT})], retries=0)
    [fields] = [
        vars(record)["fields"] for record in caplog.records if vars(record).get("event") == "failed"
    ]
    assert (fields["id"], fields["trace_id"]) == ("a-1", TRACE_ID)


@pytest.mark.needs("broker")
@pytest.mark.parametrize("asked", [False, True])
def test_trace_setting_propagates_trace_from_producer_to_handler(
    harness: WorkerHarness, asked: bool
) -> None:
    assert harness.start("produce", count=3, trace=asked).exit_code() == 0
    sent = [properties.headers or {} for properties, _ in harness.fetch(harness.queue)]
    assert len({*map(logged_trace, sent)} - {None}) == (3 if asked else 0)
    assert harness.start("produce", source="sources:in_a_trace", trace=asked).exit_code() == 0
    consumer = harness.start("run", handler="trial:tell_its_trace", count=1, trace=asked)
    assert consumer.exit_code() == 0
    assert consumer.wait_for("traced")["of_message"] == TRACE_ID
    assert consumer.wait_for("plain").get("trace_id") == (TRACE_ID if asked else None)


def test_reply_address_and_correlation_id_are_text() -> None:
    message = Message(b"")
    message.properties.reply_to, message.properties.correlation_id = "replies", b"7"
    assert (message.reply_to, message.correlation_id) == ("replies", "7")
