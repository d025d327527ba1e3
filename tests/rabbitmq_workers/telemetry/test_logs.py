"""The log lines."""

import io
import json
import logging
import sys
from collections.abc import Iterator

import pytest

from rabbitmq_workers.telemetry import logs


@pytest.fixture(autouse=True)
def logging_as_before() -> Iterator[None]:
    root, pika = logging.getLogger(), logging.getLogger("pika")
    before = root.handlers[:], root.level, pika.level
    yield
    root.handlers[:], root.level, pika.level = before


def test_an_event_is_one_json_object(capsys: pytest.CaptureFixture[str]) -> None:
    logs.set_up("info", "json")
    logs.event("connected", queue="test", port=5672)
    line = json.loads(capsys.readouterr().out)
    assert line.pop("time").endswith("+00:00")
    assert line == {"level": "info", "event": "connected", "queue": "test", "port": 5672}


def test_json_log_keeps_traceback_on_one_line(capsys: pytest.CaptureFixture[str]) -> None:
    logs.set_up("info", "json")
    try:
        raise ValueError("no")
    except ValueError as error:
        logs.event("failed", logging.ERROR, error=error)
    [line] = capsys.readouterr().out.splitlines()
    assert json.loads(line)["traceback"].endswith("ValueError: no")


def test_human_format_logs_short_line(capsys: pytest.CaptureFixture[str]) -> None:
    logs.set_up("info", "human")
    logs.event("connected", queue="test")
    assert capsys.readouterr().out[8:] == " info    connected  queue=test\n"


def test_other_libraries_lines_name_their_logger(capsys: pytest.CaptureFixture[str]) -> None:
    logs.set_up("warning", "json")
    logging.getLogger("shop.orders").warning("stock %s", "low")
    line = json.loads(capsys.readouterr().out)
    assert (line["logger"], line["event"]) == ("shop.orders", "stock low")


def test_extra_fields_are_kept_and_cannot_replace_ours(capsys: pytest.CaptureFixture[str]) -> None:
    logs.set_up("info", "json")
    logging.getLogger("shop").info("paid", extra={"order": 4711, "level": "gold"})
    line = json.loads(capsys.readouterr().out)
    assert (line["order"], line["level"], line["extra_level"]) == (4711, "info", "gold")


def test_json_line_escapes_c1_controls(capsys: pytest.CaptureFixture[str]) -> None:
    logs.set_up("info", "json")
    logs.event("failed", id="\x9b2Jé")
    assert '"id": "\\u009b2Jé"' in capsys.readouterr().out


def test_event_is_written_once_by_a_users_console_handler(
    capsys: pytest.CaptureFixture[str],
) -> None:
    logs.set_up("info", "json")
    logging.root.handlers[:] = [logging.StreamHandler()]
    logs.event("failed", logging.ERROR, id="a\x1b")
    assert capsys.readouterr() == ("", "failed  id=a\\x1b\n")


def test_lines_below_the_level_are_left_out(capsys: pytest.CaptureFixture[str]) -> None:
    logs.set_up("warning", "json")
    logs.event("connected")
    assert capsys.readouterr().out == ""


def test_handler_print_output_is_flushed_immediately(monkeypatch: pytest.MonkeyPatch) -> None:
    written = io.BytesIO()
    monkeypatch.setattr(sys, "stdout", io.TextIOWrapper(written))
    logs.set_up("info", "json")
    print("booked 3")
    assert written.getvalue() == b"booked 3\n"
