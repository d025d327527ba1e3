"""Secrets in the text of exceptions."""

import logging

import pytest

from rabbitmq_workers import Message
from rabbitmq_workers.consume.reports import Reporter, describe
from rabbitmq_workers.options import resolve
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.masking import mask_secrets
from tests.rabbitmq_workers.fake_queue import consume

SECRET = "hunter2"
MASKED = {
    "https://ann:pw@host/?api_key=k&page=2": "https://ann:***@host/?api_key=***&page=2",
    "redis://:pw@cache:6379/0 is down": "redis://:***@cache:6379/0 is down",
    "postgresql://ann@corp:p@ss/w#rd@db/shop": "postgresql://ann@corp:***@db/shop",
    "amqp://a:one@x,amqp://b:two@y": "amqp://a:***@x,amqp://b:***@y",
    "https://t0ken@host/repo@main": "https://***@host/repo@main",
    "url: /maps?key=k&sig=s (Caused by": "url: /maps?key=***&sig=*** (Caused by",
    "'/a?X-Amz-Signature=s&access_token=t'": "'/a?X-Amz-Signature=***&access_token=***'",
    "host=db password='p \\' w' user=ann": "host=db password=*** user=ann",
    "Server=db;Pwd={p;w};AccountKey=k==;Port=1": "Server=db;Pwd=***;AccountKey=***;Port=1",
    '{"client_secret": "s", "id": 1}': '{"client_secret": ***, "id": 1}',
    "{'Authorization': b'Basic YTpi'}": "{'Authorization': ***}",
    "[('Authorization', 'Basic YTpi')]": "[('Authorization', ***)]",
    "SECRET_KEY = 'k' # old": "SECRET_KEY = *** # old",
    "DB_PASSWORD: pw\nDB_USER: ann": "DB_PASSWORD: ***\nDB_USER: ann",
    "Authorization: Basic YTpi\nHost: a": "Authorization: ***\nHost: a",
    "bad header b'Bearer 0123456789abcdef'": "bad header b'Bearer ***'",
    "['dump', '--password', 'p w', 'shop']": "['dump', '--password', ***, 'shop']",
    "Command 'up --api-key k shop' failed": "Command 'up --api-key *** shop' failed",
}
HARMLESS = [
    "login --password-stdin ann",
    "http://host:8080/users/ann@example.com",
    "http://[::1]:80/users/ann@example.com",
    "https://host/find?mail=ann@example.com&at=12:30",
    "InvalidToken: the signature has expired",
    "KeyError: 'password'",
    "max_tokens=5, key=price, token==other",
    "a bearer token is missing",
]


@pytest.mark.parametrize(("text", "masked"), MASKED.items())
def test_secret_is_masked_and_masking_again_changes_nothing(text: str, masked: str) -> None:
    assert mask_secrets(text) == masked
    assert mask_secrets(masked) == masked


@pytest.mark.parametrize("text", HARMLESS)
def test_text_without_secrets_is_unchanged(text: str) -> None:
    assert mask_secrets(text) == text


@pytest.mark.timeout(30)  # A quadratic pattern would take minutes.
@pytest.mark.parametrize("piece", ["://", "://a:", "a:@", "://[", "token='\\", "pwd={", 'token": '])
def test_hostile_text_does_not_stall_masking(piece: str) -> None:
    text = f"x://{piece * 50_000}\ntoken={SECRET}"
    assert mask_secrets(text, len(text)).endswith("token=***")
    assert "token=***" in mask_secrets(text, len(text) - 1)


@pytest.mark.parametrize(
    "text",
    [
        "https://ann:ZZZ@host",
        "https://ann:Z@Z/Z@host",
        "https://ZZZ@host",
        "amqp://a:ZZ@x,amqp://b:ZZ@y",
        "password='Z \\' Z' user=ann",
        "PWD={Z;Z};",
        '{"secret": "Z Z"}',
        "Cookie: Z; Z",
        "/?code=ZZ&jwt=ZZ&credential=ZZ",
        f"Bearer {'Z' * 20}",
    ],
)
def test_no_part_of_a_secret_shows_wherever_the_text_is_cut(text: str) -> None:
    for length in range(len(text) + 1):
        assert "Z" not in mask_secrets(text, length)

    lines = f"{text}\n{text}\n{text} {text}\n{text}"
    for length in range(len(lines) + 1):
        assert "Z" not in mask_secrets(lines, length)


@pytest.mark.parametrize("ending", ["", "\n"])
def test_long_error_keeps_its_first_and_last_lines_in_the_log_and_the_dead_letter(
    ending: str, caplog: pytest.LogCaptureFixture
) -> None:
    lines = ["ffmpeg failed", *["frame skipped"] * 500, f"no access to ftp://ann:{SECRET}@host"]

    def convert(_body: str) -> None:
        raise RuntimeError("\n".join(lines) + ending)

    [history] = consume(convert, ["x"], retries=0).results

    assert history.dead is not None
    letter = history.dead.headers
    for text in (letter["x-exception-message"], letter["x-exception-stacktrace"], caplog.text):
        assert "ffmpeg failed\n" in text
        assert "characters)\nframe skipped\n" in text
        assert "\nno access to ftp://ann:***@host" in text


@pytest.mark.parametrize("place", ["message", "cause", "member", "note"])
def test_error_of_5_mb_gives_a_short_line_and_a_dead_letter_with_frames(
    place: str, caplog: pytest.LogCaptureFixture
) -> None:
    text = "this row has no price\n" * 240_000

    def import_rows(_body: str) -> None:
        error = ValueError(text if place != "note" else "")
        if place == "cause":
            raise KeyError from error
        if place == "member":
            raise ExceptionGroup("rows", [error])
        if place == "note":
            error.add_note(text)
        raise error

    [history] = consume(import_rows, ["x"], retries=0).results

    assert history.dead is not None
    assert "in import_rows" in history.dead.headers["x-exception-stacktrace"]
    assert max(len(logs.JsonFormatter().format(record)) for record in caplog.records) < 8000


def error_with_secrets() -> Exception:
    error = ExceptionGroup(f"https://ann:{SECRET}@host", [OSError(f"/?token={SECRET}")])
    error.__cause__ = ValueError(f"password={SECRET}")
    error.add_note(f"api_key={SECRET}")
    return error


def test_failure_masks_its_message_causes_members_and_notes() -> None:
    reporter = Reporter(ConsumerSettings(), "orders", resolve({}, {"retries": 0}, {}))
    [failure] = reporter.report([Message(b"")], error_with_secrets()).values()
    assert failure.message.startswith("https://ann:***@host")
    assert failure.traceback.count("***") == 4
    assert SECRET not in failure.traceback


def test_login_is_masked_where_a_long_message_is_cut_off() -> None:
    start = f"https://ann:{SECRET}".rjust(logs.MAX_MESSAGE_LENGTH)
    assert SECRET not in describe(ValueError(f"{start}@host")).message


@pytest.mark.parametrize(
    "formatter", [logs.JsonFormatter(), logs.HumanFormatter(), logging.Formatter()]
)
def test_event_has_no_secret_in_any_format(
    formatter: logging.Formatter, caplog: pytest.LogCaptureFixture
) -> None:
    error = error_with_secrets()
    logs.event("failed", logging.ERROR, error=error, detail=str(error))
    line = formatter.format(caplog.records[0])
    assert (SECRET in line, line.count("***")) == (False, 5)


def test_exception_that_a_handler_logs_is_masked(caplog: pytest.LogCaptureFixture) -> None:
    error = error_with_secrets()
    logging.getLogger("shop").error("no payment: %s", error, exc_info=error)
    line = logs.JsonFormatter().format(caplog.records[0])
    assert (SECRET in line, line.count("***")) == (False, 5)
