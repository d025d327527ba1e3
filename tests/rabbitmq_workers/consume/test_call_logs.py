"""What a worker logs about its handlers' calls: each success, and failures in proportion."""

import json
import logging
from typing import Any

import pytest
from pika import BasicProperties

from rabbitmq_workers import HandlerTimeout, Message, Reject, Retry
from rabbitmq_workers.consume import reports
from rabbitmq_workers.consume.reports import TRACEBACKS_PER_MINUTE, Reporter, TracebackLimit
from rabbitmq_workers.options import resolve
from rabbitmq_workers.settings import ConsumerSettings, DevSettings
from rabbitmq_workers.telemetry import logs
from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.rabbitmq_workers.fake_queue import consume

APP = """
app = App()

@app.consumer(FIRST)
{kind} book(orders: {annotation}) -> None:
    if "bad" in orders:
        raise ConnectionError("postgres://shop:" + "hunter" + "2@db")
"""
KINDS = [
    pytest.param("def", "str", {"concurrency": 4}, id="threads"),
    pytest.param("async def", "str", {}, id="async"),
    pytest.param("def", "list[str]", {"batch": 5}, id="batch"),
    pytest.param(
        "def", "str", {"pool": "processes", "concurrency": 3}, id="pool", marks=pytest.mark.slow
    ),
]
CAUSE = ("KeyError", "shop.py:3")


def reporter(settings: ConsumerSettings) -> Reporter:
    return Reporter(settings, "orders", resolve({}, {"retries": 2}, {}), "book")


def message(attempt: int) -> Message:
    attempted = Message(b"")
    attempted.attempt = attempt
    return attempted


@pytest.mark.needs("broker")
@pytest.mark.parametrize(("kind", "annotation", "variables"), KINDS)
def test_success_is_one_debug_line_with_its_handler_id_and_duration(
    shop: AppHarness, kind: str, annotation: str, variables: dict[str, Any]
) -> None:
    shop.first.publish(b"bad", properties=BasicProperties(message_id="bad"))
    shop.first.publish(b"good", properties=BasicProperties(message_id="good"))

    source = APP.format(kind=kind, annotation=annotation)
    worker = shop.run(source, log_level="debug", count=1, **variables)

    assert worker.exit_code() == 0
    [line] = worker.find("succeeded")
    assert (line["level"], line["handler"], line["id"]) == ("debug", "book", "good")
    assert line["seconds"] >= 0


def test_successful_batch_is_one_line_with_all_its_ids(caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.INFO)

    reporter(DevSettings()).report_success([Message(b"", id="a"), Message(b"", id="b")], 0.25)

    assert caplog.messages == [
        "succeeded  queue=orders  handler=book  ids=['a', 'b']  seconds=0.25"
    ]


@pytest.mark.needs("broker")
@pytest.mark.parametrize(("kind", "annotation", "variables"), KINDS)
def test_outage_logs_ten_tracebacks_and_each_dead_letter_has_its_own_without_the_password(
    shop: AppHarness, kind: str, annotation: str, variables: dict[str, Any]
) -> None:
    shop.first.publish(*[b"bad"] * 30)

    worker = shop.run(APP.format(kind=kind, annotation=annotation), retries=1, **variables)

    worker.until(lambda: len(worker.find("dead_lettered")) == 30, "all dead letters")
    levels = [line["level"] for line in worker.find("failed") if "traceback" in line]
    assert levels == ["error"] * TRACEBACKS_PER_MINUTE
    assert sum("traceback" in line for line in worker.find("batch_failed")) <= TRACEBACKS_PER_MINUTE
    assert len(worker.find("failed", attempt=2)) == 30
    assert "hunter2" not in json.dumps(worker.lines)

    letters = [properties.headers or {} for properties, _ in shop.first.fetch(shop.first.dead)]
    traces = [str(headers["x-exception-stacktrace"]) for headers in letters]
    assert sum("in book" in trace and "shop:***@db" in trace for trace in traces) == 30


def test_cause_gets_tracebacks_again_after_a_minute_and_silences_no_other_cause(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    limit = TracebackLimit()

    def allowed_at(seconds: float, cause: reports.Cause = CAUSE) -> int:
        monkeypatch.setattr(reports, "monotonic", lambda: seconds)
        return sum(limit.allow(cause, attempt=1) for _ in range(25))

    assert [allowed_at(0), allowed_at(59), allowed_at(60)] == [10, 0, 10]
    assert allowed_at(60, ("KeyError", "shop.py:4")) == 10


def test_retry_with_a_new_cause_is_an_error_even_after_its_batch_had_the_traceback() -> None:
    limit = TracebackLimit()
    assert [limit.allow(CAUSE, attempt) for attempt in (None, 2, 3)] == [True, True, False]


def test_traceback_is_formatted_only_for_a_dead_letter_once_the_log_has_enough(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    orders = reporter(ConsumerSettings())
    for _ in range(TRACEBACKS_PER_MINUTE):
        orders.report([message(1)], KeyError())
    formatted: list[BaseException] = []
    monkeypatch.setattr(logs, "format_traceback", formatted.append)

    last, rejected = KeyError(), Reject("no")
    for attempt, error in [
        (1, KeyError()),
        (2, KeyError()),
        (1, Retry()),
        (3, last),
        (1, rejected),
    ]:
        orders.report([message(attempt)], error)

    assert formatted == [last, rejected]


@pytest.mark.parametrize(
    ("settings", "size", "error", "levels"),
    [
        (ConsumerSettings(), 1, KeyError(), ["ERROR", "WARNING"]),
        (DevSettings(), 1, KeyError(), ["ERROR", "DEBUG"]),
        (ConsumerSettings(), 1, Retry(), ["INFO", "INFO"]),
        (DevSettings(), 1, Retry(), ["INFO", "DEBUG"]),
        (ConsumerSettings(), 2, KeyError(), ["WARNING", "WARNING"]),
        (DevSettings(), 2, KeyError(), ["WARNING", "DEBUG"]),
    ],
)
def test_repeated_failure_is_a_debug_line_only_under_dev(
    caplog: pytest.LogCaptureFixture,
    settings: ConsumerSettings,
    size: int,
    error: Exception,
    levels: list[str],
) -> None:
    caplog.set_level(logging.DEBUG)
    orders = reporter(settings)

    for attempt in (1, 2):
        orders.report([message(attempt) for _ in range(size)], error)

    assert [record.levelname for record in caplog.records] == levels


def test_calls_that_hang_in_one_place_log_ten_tracebacks(caplog: pytest.LogCaptureFixture) -> None:
    orders = reporter(ConsumerSettings())

    for _ in range(12):
        orders.report_overdue([message(1)], TimeoutError())

    assert [bool(record.exc_info) for record in caplog.records] == [True] * 10 + [False] * 2


def test_timeouts_are_errors_even_after_overdue_warnings_have_had_ten_tracebacks(
    caplog: pytest.LogCaptureFixture,
) -> None:
    orders = reporter(ConsumerSettings())
    for _ in range(16):
        orders.report_overdue([message(1)], HandlerTimeout())
    caplog.clear()

    for _ in range(16):
        orders.report([message(1)], HandlerTimeout())

    assert [record.levelname for record in caplog.records] == ["ERROR"] * 10 + ["WARNING"] * 6


def test_message_that_is_retried_without_end_is_an_error_once_an_hour(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    limit = TracebackLimit()

    def is_error_at(minute: int) -> bool:
        monkeypatch.setattr(reports, "monotonic", lambda: minute * 60)
        return limit.allow(CAUSE, attempt=minute + 1)

    assert list(filter(is_error_at, range(150))) == [0, 60, 120]


def test_batch_that_is_retried_whole_to_keep_its_order_is_an_error(
    caplog: pytest.LogCaptureFixture,
) -> None:
    def store(clicks: list[Message]) -> None:
        if clicks[0].attempt < 3:
            raise ConnectionError

    consume(store, ["a", "b"], batch=2, single_active_consumer=True)

    failures = [record for record in caplog.records if "ConnectionError" in record.getMessage()]
    assert [record.levelname for record in failures] == ["ERROR", "WARNING"]
