"""`workers check` tells without a broker whether user code is usable."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from rabbitmq_workers.cli.check.command import guess_kind
from tests.rabbitmq_workers import program
from tests.rabbitmq_workers.places import with_source_line


class Checked:
    """What the command printed and how it ended."""

    def __init__(self, *arguments: str) -> None:
        done = program.run("check", *arguments)
        self.code = done.returncode
        self.lines = with_source_line(done.stdout).splitlines()
        self.errors = with_source_line(done.stderr)


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        (
            "trial:nothing",
            "MQ_HANDLER=trial:nothing is a handler: each call gets one message"
            " (trial.py: def nothing(_message: Message) -> None:)",
        ),
        (
            "trial:add_up",
            "MQ_HANDLER=trial:add_up is a batch handler: each call gets up to MQ_BATCH messages"
            " (trial.py: def add_up(messages: list[Message]) -> None:)",
        ),
        (
            "sources:three",
            "MQ_SOURCE=sources:three is a source that cannot resume"
            " (sources.py: def three() -> Iterator[str | bytes | Publishing]:)",
        ),
        (
            "sources:numbers",
            "MQ_SOURCE=sources:numbers is a resumable source"
            " (sources.py: def numbers(start: int) -> Iterator[str]:)",
        ),
        ("counter", "MQ_SOURCE=counter is a resumable source"),
        (
            "rabbitmq_workers.dedup:Recent",
            "MQ_DEDUP=rabbitmq_workers.dedup:Recent is a deduplication store",
        ),
    ],
)
def test_check_prints_kind_and_variable_of_target(name: str, expected: str) -> None:
    checked = Checked(name)
    [line] = checked.lines
    assert line.startswith(expected)
    assert (checked.code, checked.errors) == (0, "")


@pytest.mark.parametrize(
    ("arguments", "error"),
    [
        (["trial:nothin"], "trial:nothin: module 'trial' has no 'nothin'; did you mean 'nothing'?"),
        (["trial:generated"], "MQ_HANDLER=trial:generated: it is a generator, so its body would"),
        (["sources:later"], "MQ_SOURCE=sources:later: it is asynchronous; expected a plain"),
        (["trial:Forgetful"], "MQ_DEDUP=trial:Forgetful: Forgetful.add() is missing; expected"),
        (["conter", "--as", "source"], "conter: expected module:function"),
        (
            ["sources:three", "--as", "handler"],
            "MQ_HANDLER=sources:three: it is a generator, so its body would never run",
        ),
        (
            ["sources:three", "--body", "x"],
            "--body and --message are for a handler; sources:three is a source; expected --count",
        ),
        (
            ["trial:nothing", "--count", "3"],
            "--count is for a source; trial:nothing is a handler; expected --body or --message",
        ),
        (
            ["trial:nothing", "--body", "x", "--header", "kind"],
            "--header kind: expected NAME=VALUE",
        ),
        (
            ["lines:/no/such"],
            "MQ_SOURCE=lines:/no/such: No such file or directory; expected counter",
        ),
    ],
)
def test_unusable_target_exits_with_2_and_prints_reason(arguments: list[str], error: str) -> None:
    checked = Checked(*arguments)
    assert checked.errors.startswith(error)
    assert "Traceback" not in checked.errors
    assert (checked.code, checked.lines) == (2, [])


@pytest.mark.parametrize(
    "arguments",
    [
        ["sources:three", "--count", "0"],
        ["trial:nothing", "--timeout", "soon"],
        ["trial:nothing", "--message", "/no/such"],
    ],
)
def test_invalid_argument_exits_with_2(arguments: list[str]) -> None:
    checked = Checked(*arguments)
    assert checked.code == 2
    assert f"argument {arguments[1]}: {arguments[2]}" in checked.errors


def test_successful_handler_is_reported_as_ack(tmp_path: Path) -> None:
    (tmp_path / "order").write_bytes(b"x" * 1000)
    checked = Checked("trial:fail_on_poison", "--body", "1!", "--message", f"{tmp_path}/order")
    assert checked.lines[1:] == ["message 1  2 bytes  ack", "message 2  1000 bytes  ack"]
    assert checked.code == 0


@pytest.mark.parametrize(
    ("handler", "end"),
    [
        (
            "fail_on_poison",
            "retry: ValueError: cannot digest a 3"
            ' (trial.py: raise ValueError("cannot digest a 3"))',
        ),
        ("reject_poison", 'dead letter: Reject: no threes (trial.py: raise Reject("no threes"))'),
    ],
)
def test_handler_exception_is_reported_with_source_line(handler: str, end: str) -> None:
    checked = Checked(f"trial:{handler}", "--body", "3!")
    assert checked.lines[1:] == [f"message 1  2 bytes  {end}"]
    assert checked.code == 1


def test_log_of_a_failure_does_not_claim_that_its_retries_ran_out() -> None:
    checked = Checked("json:loads", "--body", "1")

    assert "retry: TypeError" in checked.lines[-1]
    assert "Traceback" in checked.errors
    assert "none left" not in checked.errors
    assert "dead_lettered" not in checked.errors


def test_batch_handler_result_is_reported_per_message() -> None:
    bodies = [word for body in ("1!", "3!", "7!", "9!") for word in ("--body", body)]
    checked = Checked("trial:fail_poison_of_many", *bodies)
    assert [line.split("  ", 2)[2] for line in checked.lines[1:]] == [
        "ack",
        "dead letter: Reject: no threes (trial.py: raise PartialBatchFailure(errors))",
        "retry: ValueError: cannot digest a 7 (trial.py: raise PartialBatchFailure(errors))",
        "ack",
    ]


def test_a_handler_that_runs_too_long_is_interrupted() -> None:
    checked = Checked("trial:wait_for_long", "--body", "3!", "--timeout", "0.3")
    [line] = checked.lines[1:]
    late = "message 1  2 bytes  retry: HandlerTimeout: the handler ran longer than 0.3 s"
    assert line.startswith(f"{late} (trial.py: ")
    assert checked.code == 1


def test_uninterruptible_handler_is_reported_and_abandoned() -> None:
    checked = Checked("trial:stuck_in_c", "--body", "3!", "--timeout", "0.3")
    assert checked.lines[1:] == ["it is still running after 0.6 s, and cannot be interrupted"]
    assert checked.code == 1


def test_options_set_message_id_headers_and_redelivered_flag() -> None:
    options = ["--id", "a-7", "--header", "kind=x=y", "--header", "n=1", "--redelivered"]
    checked = Checked("trial:tell", "--body", "hello", *options)
    assert checked.lines[1] == "a-7 {'kind': 'x=y', 'n': '1'} True"


def test_a_source_shows_its_first_messages() -> None:
    checked = Checked("sources:rich", "--count", "3")
    assert checked.lines[1:] == [
        "message 1  2 bytes  application/json  headers {'x-shop': 'north', 'x-try': 2}  '{}'",
        "it ended after 1 message",
    ]
    assert checked.code == 0


def test_source_is_read_only_up_to_count() -> None:
    assert len(Checked("sources:numbers", "--count", "7").lines) == 1 + 7
    # It is not asked for another list, which would tell it of confirms.
    assert Checked("sources:outbox", "--count", "101").lines[-1] == "it ended after 100 messages"


def test_long_body_is_truncated_in_output(tmp_path: Path) -> None:
    (tmp_path / "lines").write_text("x" * 100 + "\n")
    checked = Checked(f"lines:{tmp_path}/lines", "--count", "1")
    assert checked.lines[1] == f"message 1  100 bytes  text/plain  '{'x' * 40}'..."


@pytest.mark.parametrize(
    ("name", "shown", "error"),
    [
        ("sources:gives_a_number", 2, "message 3: int is not a message; expected a pydantic model"),
        ("sources:breaks_later", 1, "message 2: the source raised ValueError: row 2 is spoilt ("),
        ("sources:slow_and_tidy", 1, "message 2: the source timed out after 1.5 s"),
        ("sources:large", 1, "message 2: the body has 17000000 bytes; expected at most 16777216"),
    ],
)
def test_source_failure_is_reported_with_message_number(name: str, shown: int, error: str) -> None:
    checked = Checked(name, "--count", "5", "--timeout", "1.5")
    assert [line.split("  ")[0] for line in checked.lines[1:-1]] == [
        f"message {number}" for number in range(1, shown + 1)
    ]
    assert checked.lines[-1].startswith(error)
    assert checked.code == 1


class Store:
    """A store."""

    def seen(self, _message_id: str) -> bool:
        return False


def makes_a_store() -> Store:
    return Store()


def takes_whatever(*messages):  # type: ignore[no-untyped-def]
    return messages


def counts(n: int):  # type: ignore[no-untyped-def]
    yield n


def collects() -> set[str]:
    return set()


def answers(event) -> str:  # type: ignore[no-untyped-def]
    return str(event)


def yields_for(message):  # type: ignore[no-untyped-def]
    yield message


def reads_a_table(table: str = "orders") -> Iterator[str]:
    yield table


def does_nothing() -> None:
    """Take nothing and give nothing."""


KINDS: list[tuple[object, str]] = [
    (makes_a_store, "dedup"),
    (Store, "dedup"),
    (takes_whatever, "handler"),
    (print, "handler"),
    (max, "handler"),
    (counts, "source"),
    (collects, "source"),
    (reads_a_table, "source"),
    (answers, "handler"),
    (yields_for, "handler"),
    (does_nothing, "handler"),
]


@pytest.mark.parametrize(("target", "kind"), KINDS)
def test_target_kind_is_inferred_from_its_definition(target: object, kind: str) -> None:
    assert guess_kind(target) == kind  # type: ignore[arg-type]


def test_type_selects_the_only_queue_that_takes_it() -> None:
    checked = Checked("two_queues:app", "--type", "export", "--body", "{}")
    assert checked.code == 0, checked.errors
    assert "exported" in checked.lines


@pytest.mark.parametrize("kind", [[], ["--type", "unknown"], ["--type", "ping"]])
def test_message_that_selects_no_single_queue_is_refused_with_the_queues(kind: list[str]) -> None:
    checked = Checked("two_queues:app", *kind, "--body", "{}")
    assert checked.code == 2
    assert "add --queue with one of mails, exports" in checked.errors
