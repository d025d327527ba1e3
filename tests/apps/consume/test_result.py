"""What the way in which a handler ends means for its messages."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from workers import Dedup, Message, PartialBatchFailure, Reject
from workers.consume.result import Result, judge
from workers.dedup import Recent

HANDLED, FAILED, REJECTED, DUPLICATE = (
    Result.HANDLED,
    Result.FAILED,
    Result.REJECTED,
    Result.DUPLICATE,
)


def results(
    handler: Callable[[Any], object], given: Message | list[Message], dedup: Dedup | None = None
) -> list[Result]:
    return [result for result, _ in judge(handler, given, dedup)]


def raising(error: BaseException) -> Callable[[object], None]:
    def handler(_messages: object) -> None:
        raise error

    return handler


def nothing(_given: object) -> None:
    """Handle at once."""


@pytest.mark.parametrize(
    ("error", "result"),
    [
        (Reject("no"), REJECTED),
        (ValueError("bad"), FAILED),
        (SystemExit(1), FAILED),
        (KeyboardInterrupt(), FAILED),
        (PartialBatchFailure({}), FAILED),
    ],
)
def test_an_exception_decides(error: BaseException, result: Result) -> None:
    assert judge(raising(error), Message(b""), None) == [(result, error)]


def test_a_return_handles_whatever_it_returns() -> None:
    assert results(lambda _message: False, Message(b"")) == [HANDLED]


class UnspeakableError(Exception):
    """An exception that cannot be shown."""

    def __str__(self) -> str:
        """Raise what no `except Exception` catches."""
        raise SystemExit("no text")

    __repr__ = __str__


def spoil(message: Message) -> None:
    """Fail, and leave nothing of the message to tell of."""
    message.properties = None  # type: ignore[assignment]
    raise ValueError("spoilt")


@pytest.mark.parametrize("handler", [raising(UnspeakableError()), spoil])
def test_an_error_that_cannot_be_told_is_a_failure_as_any_other(
    handler: Callable[[object], None],
) -> None:
    assert results(handler, Message(b"")) == [FAILED]
    assert results(handler, [Message(b"")]) == [FAILED]


BATCH = [Message(b"%d" % n, f"a-{n}") for n in range(4)]


def test_a_batch_is_handled_as_a_whole() -> None:
    assert results(nothing, BATCH) == [HANDLED] * 4


@pytest.mark.parametrize("end", [None, ValueError("all")])
def test_a_handler_may_change_the_list_that_it_gets(end: Exception | None) -> None:
    def handler(messages: list[Message]) -> None:
        messages.clear()
        if end:
            raise end

    assert results(handler, BATCH) == [FAILED if end else HANDLED] * 4


@pytest.mark.parametrize(
    ("error", "result"), [(ValueError("all"), FAILED), (Reject("all"), REJECTED)]
)
def test_an_exception_is_for_the_whole_batch(error: Exception, result: Result) -> None:
    assert results(raising(error), BATCH) == [result] * 4


def test_some_may_fail_and_some_be_refused() -> None:
    errors = {BATCH[1]: ValueError("bad"), BATCH[3]: Reject("no")}
    assert results(raising(PartialBatchFailure(errors)), BATCH) == [
        HANDLED,
        FAILED,
        HANDLED,
        REJECTED,
    ]


def test_what_a_handler_gives_as_an_error_may_be_a_class_or_a_text() -> None:
    errors: Any = {BATCH[1]: "bad", BATCH[2]: Reject, BATCH[3]: None}
    assert results(raising(PartialBatchFailure(errors)), BATCH) == [
        HANDLED,
        FAILED,
        REJECTED,
        FAILED,
    ]


def test_a_batch_that_blames_a_message_it_was_not_given_fails_as_a_whole() -> None:
    stranger = PartialBatchFailure({Message(b"1", "a-1"): ValueError("bad")})
    assert results(raising(stranger), BATCH) == [FAILED] * 4


def test_messages_that_look_alike_are_told_apart() -> None:
    twins = [Message(b"same", "a"), Message(b"same", "a")]
    assert results(raising(PartialBatchFailure({twins[1]: ValueError()})), twins) == [
        HANDLED,
        FAILED,
    ]


def sent(id_: str | None, again: bool = False) -> Message:
    return Message(b"", id_, redelivered=again)


def test_what_was_handled_is_known_when_it_comes_again() -> None:
    dedup = Recent()
    assert results(nothing, sent("a"), dedup) == [HANDLED]
    assert results(nothing, sent("a", again=True), dedup) == [DUPLICATE]
    republished = Message(b"", "a", headers={"x-republished": True})
    assert results(nothing, republished, dedup) == [DUPLICATE]


def test_what_failed_is_given_to_the_handler_again() -> None:
    dedup = Recent()
    assert results(raising(ValueError()), sent("a"), dedup) == [FAILED]
    assert results(nothing, sent("a", again=True), dedup) == [HANDLED]


def test_a_first_sight_is_never_asked_about() -> None:
    dedup = Recent()
    dedup.add("a")
    assert results(nothing, sent("a"), dedup) == [HANDLED]


def test_a_message_without_an_id_is_always_handled() -> None:
    dedup = Recent()
    assert results(nothing, sent(None, again=True), dedup) == [HANDLED]
    assert results(nothing, sent(None, again=True), dedup) == [HANDLED]


class Broken(Recent):
    """A store that cannot be reached, which may even end the program."""

    def __init__(self, error: BaseException) -> None:
        super().__init__()
        self._error = error

    def seen(self, _message_id: str) -> bool:
        """Raise."""
        raise self._error


@pytest.mark.parametrize("error", [ConnectionError("no store"), SystemExit(1)])
def test_a_store_that_fails_fails_the_message_and_not_the_thread(error: BaseException) -> None:
    assert results(nothing, sent("a", again=True), Broken(error)) == [FAILED]
    assert results(nothing, [sent("a"), sent("b", again=True)], Broken(error)) == [FAILED, FAILED]


def test_a_batch_is_given_without_what_is_known() -> None:
    given: list[list[Message]] = []
    dedup = Recent()
    first, again, other = sent("a"), sent("a", again=True), sent("b")
    assert results(given.append, [first], dedup) == [HANDLED]
    assert results(given.append, [again, other], dedup) == [DUPLICATE, HANDLED]
    assert results(given.append, [again], dedup) == [DUPLICATE]
    assert given == [[first], [other]]
