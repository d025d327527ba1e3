"""The message proof counts exactly, whatever the order, overlaps and gaps in the logs."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace

import pytest

from devcluster.logs import Line
from message_proof import Ledger, Proof, Result, report, verdict


def books(*entries: dict[str, object], whole: bool = True) -> Result:
    """Count these audit lines."""
    ledger = Ledger()
    for entry in entries:
        ledger.read(json.dumps(entry), whole=whole)
    return ledger.result(ledger.through())


def confirmed(through: int, instance: str = "5f0c") -> dict[str, object]:
    return {"event": "confirmed", "instance": instance, "through": through}


def handled(*ranges: tuple[int, int], event: str = "handled") -> dict[str, object]:
    return {"event": event, "ranges": {"5f0c": ranges}, "redelivered": 0}


def test_ledger_handles_unordered_overlapping_and_missing_ranges() -> None:
    lines = handled((7, 9), (1, 2)), confirmed(4), handled((2, 3), (2, 2)), confirmed(8)
    result = books(*lines)
    assert result == Result(8, handled=5, duplicates=2, lost_runs=["5f0c-4 to -6"])
    assert (result.lost, result.proven) == (3, False)
    assert books(*reversed(lines)) == result


def test_a_message_that_a_consumer_rejected_is_not_lost() -> None:
    rejected = handled((1, 2), event="dead_lettered")
    result = books(confirmed(4), rejected, handled((2, 3)))  # 2 came back from the dead letters
    assert result == Result(4, handled=2, duplicates=0, dead_lettered=1, lost_runs=["5f0c-4"])


@pytest.mark.parametrize(
    "line",
    [
        *("Hello World 1!", '{"event": "started"}', '"event"', '["event"]', '{"event": '),
        # A handler's own log lines may look similar.
        *('{"event": "handled", "order": 7}', '{"event": "confirmed", "by": "mail"}'),
    ],
)
def test_non_audit_lines_are_ignored(line: str) -> None:
    ledger = Ledger()
    ledger.read(line, whole=True)
    assert ledger.result(ledger.through()) == Result(0, 0, 0, lost_runs=[])


def test_messages_confirmed_before_observation_are_excluded() -> None:
    result = books(confirmed(1000), confirmed(1010), handled((990, 1009)), whole=False)
    assert result == Result(10, handled=9, duplicates=0, lost_runs=["5f0c-1010"])


def test_ledger_excludes_late_confirms_and_counts_exited_producers() -> None:
    ledger = Ledger()
    for entry in (confirmed(5), confirmed(2, "gone"), handled((1, 5))):
        ledger.read(json.dumps(entry), whole=True)
    end = ledger.through()
    ledger.read(json.dumps(confirmed(9)), whole=True)
    assert ledger.confirmed() == 11
    assert ledger.result(end) == Result(7, 5, 0, lost_runs=["gone-1 to -2"])


@pytest.mark.parametrize(
    ("result", "proven", "said"),
    [
        (Result(0, 0, 0), False, "nothing proven: no message was confirmed while watching"),
        (Result(1234, 1234, 2), True, "proven: lost 0 of 1,234 confirmed messages"),
        (Result(9, 9, 0, cut=["c-0"]), True, "proven: lost 0 of 9 confirmed messages"),
        (
            Result(9, 7, 0, dead_lettered=2),
            True,
            "proven: lost 0 of 9 confirmed messages, but 2 were dead-lettered",
        ),
        (Result(9, 6, 0), False, "3 of 9 confirmed messages were never handled"),
        (
            Result(9, 6, 0, cut=["c-0/consumer", "c-1/consumer"]),
            False,
            "not proven: 3 of 9 confirmed messages may be in incomplete logs: "
            "c-0/consumer, c-1/consumer",
        ),
    ],
)
def test_verdict_summarizes_result(result: Result, proven: bool, said: str) -> None:
    assert (result.proven, verdict(result)) == (proven, said)


def test_lost_message_list_is_truncated() -> None:
    result = Result(100, 50, 0, lost_runs=[f"a-{odd}" for odd in range(1, 100, 2)])
    assert len(result.lost_lines()) == 21
    assert result.lost_lines()[-1] == "and 30 more runs"


def test_proof_reads_chartproof_logs_and_lists_lost_messages(tmp_path: Path) -> None:
    lines = [
        Line("p/producer", json.dumps(confirmed(1)), whole=False, early=True),
        Line("c/consumer", json.dumps(handled((11, 12))), whole=False, early=True),
        Line("p/producer", json.dumps(confirmed(10)), whole=False),
        Line("p/producer", json.dumps(confirmed(1010)), whole=False),
        Line("b/broker", "", whole=False, cut=True),
        Line("c/consumer", json.dumps(handled((13, 1009))), whole=False),
    ]
    text = "".join(json.dumps(vars(line)) + "\n" for line in lines)
    logs = tmp_path / "logs"
    logs.write_text(text[:-9])  # The last line is half written.
    proof = Proof(logs)
    assert proof.confirmed() == 1000
    logs.write_text(text)
    assert report(proof.settle(timeout_s=0)).splitlines() == [
        "confirmed by the producers  1,000",
        "handled by the consumers      999",
        "duplicates                      0",
        "lost                            1",
        "  lost: 5f0c-1010",
        "1 of 1,000 confirmed messages were never handled",
    ]


def test_the_proof_waits_as_long_as_a_slow_consumer_catches_up(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    entries = [confirmed(6), *(handled((number, number)) for number in range(1, 6))]
    lines = [json.dumps(vars(Line("pod", json.dumps(it), whole=True))) + "\n" for it in entries]
    logs, polls = tmp_path / "logs", list[float]()

    def sleep(seconds: float) -> None:
        polls.append(seconds)
        logs.write_text("".join(lines[: len(polls)]))

    clock = SimpleNamespace(sleep=sleep, monotonic=lambda: 40 * len(polls))
    monkeypatch.setattr("message_proof.time", clock)
    sleep(0)
    assert Proof(logs).settle(timeout_s=60).lost_runs == ["5f0c-6"]
