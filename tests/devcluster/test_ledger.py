"""The ledger counts exactly, whatever the order, overlaps and gaps in the logs."""

import json
from types import SimpleNamespace

import pytest

from devcluster.release.ledger import Ledger, Result, format_result
from devcluster.release.logs import Line


def line_of(entry: dict[str, object], *, whole: bool = True, early: bool = False) -> Line:
    return Line("pod/worker", json.dumps(entry), whole, early)


def books(*entries: dict[str, object], whole: bool = True) -> Result:
    """Record these audit lines in a ledger, and return its result."""
    ledger = Ledger()
    for entry in entries:
        ledger.record(line_of(entry, whole=whole))
    return ledger.settle(timeout_s=0)


def confirmed(through: int, instance: str = "5f0c") -> dict[str, object]:
    return {"event": "confirmed", "instance": instance, "through": through}


def handled(*ranges: tuple[int, int], event: str = "handled") -> dict[str, object]:
    return {"event": event, "ranges": {"5f0c": ranges}, "redelivered": 0}


def test_ledger_handles_unordered_overlapping_and_missing_ranges() -> None:
    lines = handled((7, 9), (1, 2)), confirmed(4), handled((2, 3), (2, 2)), confirmed(8)
    result = books(*lines)
    assert result == Result(8, 5, duplicates=2, unmarked_duplicates=2, lost_ranges=["5f0c-4 to -6"])
    assert result.lost == 3
    assert books(*reversed(lines)) == result


def test_duplicate_is_unmarked_only_if_two_of_its_deliveries_lack_the_mark() -> None:
    again = handled((1, 3)) | {"marked": {"5f0c": [(1, 1), (3, 3)]}}
    result = books(confirmed(3), handled((1, 2)), again)
    assert (result.duplicates, result.unmarked_duplicates) == (2, 1)


def test_running_counts_leave_out_messages_from_before_the_observation() -> None:
    ledger = Ledger()
    for entry in (confirmed(100), confirmed(110), handled((95, 104), (104, 104))):
        ledger.record(line_of(entry, whole=False))
    assert (ledger.confirmed(), ledger.handled()) == (10, 4)


def test_a_message_that_a_consumer_rejected_is_not_lost() -> None:
    rejected = handled((1, 2), event="dead_lettered")
    result = books(confirmed(4), rejected, handled((2, 3)))  # Message 2 was redriven.
    assert result == Result(4, handled=2, duplicates=0, dead_lettered=1, lost_ranges=["5f0c-4"])


@pytest.mark.parametrize(
    "line",
    [
        "Hello World 1!",
        '{"event": "started"}',
        '"event"',
        '["event"]',
        '{"event": ',
        # A handler's own log lines may look similar.
        '{"event": "handled", "order": 7}',
        '{"event": "confirmed", "by": "mail"}',
    ],
)
def test_non_audit_lines_are_ignored(line: str) -> None:
    ledger = Ledger()
    ledger.record(Line("pod/worker", line, whole=True))
    assert ledger.settle() == Result(0, 0, 0)


def test_messages_confirmed_before_observation_are_excluded() -> None:
    result = books(confirmed(1000), confirmed(1010), handled((990, 1009)), whole=False)
    assert result == Result(10, handled=9, duplicates=0, lost_ranges=["5f0c-1010"])


@pytest.mark.parametrize(
    ("result", "text"),
    [
        (Result(1234, 1234, 2), "1,234 confirmed, 1,234 handled, 2 duplicates, 0 lost"),
        (Result(9, 9, 0, cut=["c-0"]), "9 confirmed, 9 handled, 0 duplicates, 0 lost"),
        (Result(9, 7, 0, 2), "9 confirmed, 7 handled, 2 dead-lettered, 0 duplicates, 0 lost"),
        (
            Result(9, 8, 0, lost_ranges=["a-3"], cut=["c-0/consumer"]),
            "9 confirmed, 8 handled, 0 duplicates, 1 never handled:\n  a-3\n"
            "They may be in logs that ended early: c-0/consumer",
        ),
    ],
)
def test_format_result_has_counts_and_lost_ids(result: Result, text: str) -> None:
    assert format_result(result) == f"Messages: {text}"


def test_lost_message_list_is_truncated() -> None:
    result = Result(100, 50, 0, lost_ranges=[f"a-{odd}" for odd in range(1, 100, 2)])
    assert len(result.lost_lines()) == 11
    assert result.lost_lines()[-1] == "and 40 more ranges"


def test_ledger_skips_early_confirms_and_names_cut_consumer_logs() -> None:
    ledger = Ledger()
    for line in (
        line_of(confirmed(1), whole=False, early=True),
        line_of(handled((11, 12)), whole=False, early=True),
        line_of(confirmed(10), whole=False),
        line_of(confirmed(1010), whole=False),
        line_of(handled((13, 1009)), whole=False),
        Line("b/broker", "", whole=False, cut=True),
        Line("c/consumer", "", whole=False, cut=True),
    ):
        ledger.record(line)
    expected = Result(1000, 999, 0, lost_ranges=["5f0c-1010"], cut=["c/consumer"])
    assert ledger.settle(timeout_s=0) == expected


def test_settle_waits_while_a_slow_consumer_catches_up_and_ignores_later_confirms(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    ledger = Ledger()
    ledger.record(line_of(confirmed(6)))
    later = [handled((number, number)) for number in range(1, 6)] + [confirmed(9)] * 3
    polls: list[float] = []

    def sleep(seconds: float) -> None:
        ledger.record(line_of(later[len(polls)]))
        polls.append(seconds)

    clock = SimpleNamespace(sleep=sleep, monotonic=lambda: 40 * len(polls))
    monkeypatch.setattr("devcluster.release.ledger.time", clock)
    assert ledger.settle(timeout_s=60).lost_ranges == ["5f0c-6"]
