"""A source's messages reach the I/O thread, and a slow source never holds it up."""

from __future__ import annotations

import logging
from collections import deque
from collections.abc import Iterable, Iterator
from threading import Event, Thread
from time import sleep

import pytest

from rabbitmq_workers import Publishing
from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.message import Outgoing
from rabbitmq_workers.produce.source import SourceReader
from tests.support.waiting import wait_until

TIMEOUT_SECONDS = 60.0


def made(given: object, number: int) -> Outgoing:
    return encode_message(given, f"a-{number}", sequence=number)


def reader(given: Iterable[object], ahead: int = 5, limit: int = 0, after: int = 0) -> SourceReader:
    return SourceReader(given, made, ahead, limit, after)


def take_all(source: SourceReader, at_once: int = 9) -> list[bytes]:
    """Take what comes until the end, as the I/O thread does."""
    taken: list[bytes] = []

    def take() -> bool:
        taken.extend(message.body for message in source.take(at_once))
        return source.is_exhausted

    wait_until(take, every_s=0.001)
    return taken


def counted(seen: list[int]) -> Iterator[str]:
    while True:
        seen.append(len(seen))
        yield str(seen[-1])


def test_sequence_numbers_continue_from_resume_position() -> None:
    source = reader(["a", "b"], after=5)
    wait_until(lambda: source.buffered == 2)
    assert [(each.sequence, each.id, each.body) for each in source.take(9)] == [
        (6, "a-6", b"a"),
        (7, "a-7", b"b"),
    ]
    assert source.taken == 7


def test_reader_resumed_at_limit_yields_nothing() -> None:
    source = reader(counted([]), limit=9, after=9)
    assert source.is_exhausted
    assert take_all(source) == []


def test_resumable_source_messages_do_not_count_as_buffered() -> None:
    source = SourceReader(["a"], made, ahead=5, has_position=True)
    wait_until(lambda: source.take(0) == [] and not source.is_exhausted)
    assert source.buffered == 0
    assert take_all(source) == [b"a"]


def test_reader_is_not_exhausted_until_the_last_message_of_its_limit_is_taken() -> None:
    is_watched = Event()
    was_exhausted = []

    class WatchedBuffer(deque[Outgoing]):
        def extend(self, messages: Iterable[Outgoing]) -> None:
            was_exhausted.append(source.is_exhausted)  # The I/O thread may look just now.
            super().extend(messages)

    def last() -> Iterator[str]:
        is_watched.wait(TIMEOUT_SECONDS)
        yield "last"

    source = reader(last(), limit=1)
    source._messages = WatchedBuffer()
    is_watched.set()

    assert take_all(source) == [b"last"]
    assert was_exhausted == [False]


def test_read_ahead_is_bounded() -> None:
    seen: list[int] = []
    source = reader(counted(seen))
    wait_until(lambda: source.buffered == 5)
    sleep(0.05)
    assert len(seen) == 5
    assert len(source.take(3)) == 3
    wait_until(lambda: source.buffered == 5)
    assert [each.body for each in source.take(9)] == [b"3", b"4", b"5", b"6", b"7"]
    source.close()


def test_reader_pauses_at_byte_limit_until_messages_are_confirmed() -> None:
    source = SourceReader(["a" * 6, "b" * 6, "c" * 6, "d"], made, ahead=5, max_bytes=10)
    wait_until(lambda: source.buffered == 2)
    taken = source.take(9)
    sleep(0.05)
    assert [each.body[:1] for each in taken] == [b"a", b"b"]
    assert source.buffered == 0
    source.release(6)
    wait_until(lambda: source.buffered == 1)
    source.release(6)
    assert take_all(source) == [b"c" * 6, b"d"]


def test_reader_stops_at_limit_and_closes_source() -> None:
    closed = Event()

    def source() -> Iterator[str]:
        try:
            yield from counted([])
        finally:
            closed.set()

    assert take_all(reader(source(), ahead=2, limit=3)) == [b"0", b"1", b"2"]
    assert closed.wait(TIMEOUT_SECONDS)


def noting(*lists: list[str], noted: list[int]) -> Iterator[list[str]]:
    for each in lists:
        yield each
        noted.append(len(each))


def test_source_resumes_only_after_whole_batch_is_confirmed() -> None:
    noted: list[int] = []
    source = reader(noting(["a", "b"], ["c"], noted=noted), ahead=1)
    wait_until(lambda: source.buffered == 2)
    source.take(1)
    source.confirm()
    source.take(1)
    sleep(0.05)
    assert noted == []
    source.confirm()
    wait_until(lambda: source.buffered == 1)
    assert noted == [2]
    source.take(1)
    source.confirm()
    wait_until(lambda: source.is_exhausted)
    assert noted == [2, 1]


def test_batch_truncated_by_limit_is_not_confirmed_to_source() -> None:
    noted: list[int] = []
    source = reader(noting(["a", "b"], noted=noted), limit=1)
    assert take_all(source) == [b"a"]
    source.confirm()
    source.close()
    assert noted == []


def test_listener_is_notified_when_empty_reader_gets_message() -> None:
    go, news = Event(), Event()

    def late() -> Iterator[str]:
        go.wait()
        yield "late"

    source = reader(late())
    source.set_callback(news.set)
    assert source.take(5) == []
    go.set()
    assert news.wait(TIMEOUT_SECONDS)
    assert take_all(source) == [b"late"]


def test_removed_listener_is_not_notified() -> None:
    go, heard = Event(), []

    def late() -> Iterator[str]:
        go.wait()
        yield "late"

    source = reader(late())
    source.set_callback(lambda: heard.append("news"))
    source.set_callback(None)
    go.set()
    wait_until(lambda: source.buffered)
    assert heard == []


def test_stop_keeps_buffered_messages_and_reads_no_more() -> None:
    seen: list[int] = []
    source = reader(counted(seen), ahead=3)
    wait_until(lambda: source.buffered == 3)
    source.stop()
    assert not source.is_exhausted
    assert take_all(source) == [b"0", b"1", b"2"]
    source.close()
    assert len(seen) == 3


def test_batch_read_during_stop_is_still_delivered() -> None:
    begun, go = Event(), Event()

    def make(given: object, number: int) -> Outgoing:
        begun.set()
        go.wait()
        return made(given, number)

    source = SourceReader([["a", "b"], ["c"]], make, ahead=5)
    assert begun.wait(TIMEOUT_SECONDS)
    stop = Thread(target=source.stop)
    stop.start()
    stop.join(0.05)
    assert not source.is_exhausted
    go.set()
    stop.join()
    assert take_all(source) == [b"a", b"b"]
    source.close()


@pytest.mark.parametrize(
    ("takes_s", "allowed_s"), [(0.02, TIMEOUT_SECONDS), (TIMEOUT_SECONDS, 0.02)]
)
def test_close_waits_for_source_only_until_timeout(
    takes_s: float, allowed_s: float, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("rabbitmq_workers.produce.source.CLOSE_WITHIN", allowed_s)
    released, finished = Event(), Event()

    def source() -> Iterator[str]:
        released.wait(takes_s)
        finished.set()
        yield "late"

    reader(source()).close()
    assert finished.is_set() == (takes_s < allowed_s)
    released.set()


def test_every_message_of_a_fast_source_comes_once_and_in_order() -> None:
    given = [b"%d" % number for number in range(5_000)]
    assert take_all(reader(given, ahead=50), at_once=30) == given


def failure(source: SourceReader, caplog: pytest.LogCaptureFixture) -> str:
    """Return what is told of the second message."""
    [fields] = [
        vars(each)["fields"]
        for each in caplog.records
        if vars(each).get("event") == "source_failed"
    ]
    assert fields["sequence"] == 2
    assert source.failure == f"message 2: {fields['detail']}"
    return str(fields["detail"])


def fails_after(*given: object, error: BaseException) -> Iterator[object]:
    yield from given
    raise error


@pytest.mark.parametrize("error", [ValueError("bad row"), SystemExit("bad row")])
def test_source_exception_ends_reader_after_buffered_messages(
    error: BaseException, caplog: pytest.LogCaptureFixture
) -> None:
    source = reader(fails_after("a", error=error))
    wait_until(lambda: source.failure)
    assert not source.is_exhausted
    assert take_all(source) == [b"a"]
    expected = f"the source raised {type(error).__name__}: bad row ("
    assert failure(source, caplog).startswith(expected)


@pytest.mark.parametrize("in_a_list", [False, True])
@pytest.mark.parametrize(
    ("given", "detail"),
    [
        (3, "int is not a message; expected a pydantic model"),
        (None, "NoneType is not a message; expected a pydantic model"),
        (Publishing(3), "int is not a message; expected a pydantic model"),  # type: ignore[arg-type]
        (
            "\ud800",
            "the body is not valid text: 'utf-8' codec can't encode character '\\ud800' in ",
        ),
        (Publishing("", ""), "the id takes 0 bytes; expected 1 to 255: ''"),
        (Publishing("", "\u00e9" * 128), "the id takes 256 bytes; expected 1 to 255: '\u00e9"),
        (Publishing("", 7), "the id is of type int; expected str"),  # type: ignore[arg-type]
        (Publishing("", content_type=""), "the content_type takes 0 bytes; expected 1 to 255"),
        (Publishing("", headers=[1]), "the headers are of type list; expected a dict"),  # type: ignore[arg-type]
        (Publishing("", headers={1: 2}), "the header 1 is not a str"),  # type: ignore[dict-item]
        (Publishing("", headers={"n" * 256: 2}), "the header name takes 256 bytes"),
        (Publishing("", headers={"n": {1}}), "AMQP can't encode a header of type set: {1}"),
        (Publishing("", headers={"n": 1 << 70}), "the headers cannot be encoded: "),
        (Publishing("", headers={"n": "x" * 140_000}), "the headers take 140"),
    ],
)
def test_invalid_message_ends_reader_and_logs_sequence_number(
    given: object, detail: str, in_a_list: bool, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.ERROR)
    messages = [b"a", given, b"c"]
    source = reader([messages] if in_a_list else messages)
    assert take_all(source) == [b"a"]
    assert failure(source, caplog).startswith(detail)


def test_bytearray_and_memoryview_are_accepted_as_body() -> None:
    assert take_all(reader([bytearray(b"a"), memoryview(b"b")])) == [b"a", b"b"]
