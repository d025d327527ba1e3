"""`workers produce` on a real broker."""

from __future__ import annotations

import json
import signal
import subprocess
from collections import Counter
from pathlib import Path
from typing import Any

import pytest
from pika import BasicProperties

from tests.rabbitmq_workers import program
from tests.rabbitmq_workers.conftest import WorkerHarness
from tests.rabbitmq_workers.worker_process import WORKERS

pytestmark = pytest.mark.needs("broker")

LINES = 3000


def bodies(harness: WorkerHarness) -> list[bytes]:
    return [body for _, body in harness.fetch(harness.queue)]


def is_marked(properties: BasicProperties) -> bool:
    return bool((properties.headers or {}).get("x-republished"))


def lines_file(folder: Path, count: int) -> Path:
    file = folder / "lines"
    file.write_text("".join(f"line {number}\n" for number in range(1, count + 1)))
    return file


def test_stdin_lines_are_published_without_waiting_for_eof(
    harness: WorkerHarness,
) -> None:
    variables = {"MQ_URL": harness.broker.url(), "MQ_QUEUE": harness.queue, "MQ_SOURCE": "lines:-"}
    environment = program.environment(**variables, MQ_RATE=0, MQ_HEALTH_PORT=0)
    given = "".join(f"{number}\n" for number in range(300)).encode()
    pipe = subprocess.PIPE
    with subprocess.Popen([WORKERS, "produce"], env=environment, stdin=pipe, stdout=pipe) as ours:
        assert ours.stdin
        ours.stdin.write(given)
        ours.stdin.flush()
        while harness.broker.depth(harness.queue) < 300:
            assert ours.poll() is None
        ours.terminate()
        assert ours.wait() == 0
    assert b"\n".join(bodies(harness)) == given.strip()


def test_source_can_set_message_id_headers_and_content_type(harness: WorkerHarness) -> None:
    assert harness.start("produce", source="sources:rich", audit=False).exit_code() == 0
    [(properties, body)] = harness.fetch(harness.queue)
    assert body == b"{}"
    assert properties.message_id == "order-1"
    assert properties.headers == {"x-shop": "north", "x-try": 2}
    assert properties.content_type == "application/json"
    assert properties.delivery_mode == 2
    assert properties.app_id == "workers"


def test_file_lines_arrive_in_order_and_whole_even_if_larger_than_a_frame(
    harness: WorkerHarness, tmp_path: Path
) -> None:
    file = tmp_path / "large"
    large = [bytes([letter]) * 400_000 for letter in b"abc"]
    file.write_bytes(b"\n".join([*large, b"", b"small"]))
    assert harness.start("produce", source=f"lines:{file}").exit_code() == 0
    assert bodies(harness) == [*large, b"", b"small"]


def test_a_source_slower_than_two_heartbeats_keeps_the_connection_and_is_closed(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    tidied = tmp_path / "tidied"
    monkeypatch.setenv("TRIAL_TIDIED", str(tidied))
    producer = harness.start("produce", source="sources:slow_and_tidy", heartbeat=1, count=2)
    assert producer.exit_code() == 0
    assert not producer.find("disconnected")
    assert bodies(harness) == [b"first", b"second"]
    assert tidied.exists()


def test_source_resumes_only_after_whole_batch_is_confirmed(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    noted = tmp_path / "noted"
    monkeypatch.setenv("TRIAL_NOTED", str(noted))
    harness.broker.delete(harness.queue)
    harness.broker.declare(harness.queue, x_max_length=250, x_overflow="reject-publish")
    producer = harness.start("produce", source="sources:outbox", shutdown_timeout=1)
    producer.wait_for("held", reason="the broker refuses messages")
    assert noted.read_text() == "200"
    assert producer.stop() == 4
    assert noted.read_text() == "200"


def test_source_sees_all_confirms_before_producer_exits(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    noted = tmp_path / "noted"
    monkeypatch.setenv("TRIAL_NOTED", str(noted))
    producer = harness.start("produce", source="sources:outbox")
    producer.until(noted.exists, "first list")
    assert producer.stop() == 0
    assert len(bodies(harness)) == int(noted.read_text())


@pytest.mark.parametrize(
    ("source", "given", "detail"),
    [
        ("breaks_after_two_hundred", 200, "ValueError: row 201 is spoilt"),
        ("breaks_later", 1, "ValueError: row 2 is spoilt"),  # when all of it is confirmed
    ],
)
def test_source_failure_exits_with_1_after_confirming_prior_messages(
    harness: WorkerHarness, source: str, given: int, detail: str
) -> None:
    producer = harness.start("produce", source=f"sources:{source}")
    assert producer.exit_code() == 1
    [line] = producer.find("source_failed")
    assert (line["level"], line["sequence"]) == ("error", given + 1)
    assert detail in line["detail"]
    assert len(producer.confirmed) == len(bodies(harness)) == given


def test_body_over_broker_limit_is_logged_with_sequence_number(
    harness: WorkerHarness,
) -> None:
    producer = harness.start("produce", source="sources:large", max_body=20_000_000)
    assert producer.exit_code() == 3
    [line] = producer.find("too_large")
    assert line["sequence"] == 2
    assert "17000000" in line["detail"]


def test_invalid_source_or_checkpoint_exits_with_2(harness: WorkerHarness, tmp_path: Path) -> None:
    mark = tmp_path / "mark"
    source = harness.start("produce", source="conter")
    no_position = harness.start("produce", source="sources:three", checkpoint_file=mark)
    (tmp_path / "spoilt").write_text("{")
    spoilt = harness.start("produce", checkpoint_file=tmp_path / "spoilt")
    assert [each.exit_code() for each in (source, no_position, spoilt)] == [2, 2, 2]
    assert source.lines[-1]["line"].endswith("did you mean counter?")
    assert "MQ_SOURCE=sources:three has no position to resume from" in no_position.lines[-1]["line"]
    assert spoilt.lines[-1]["line"].endswith("delete the file to start over")


@pytest.mark.slow
def test_killed_producer_resumes_from_last_confirmed_message(
    harness: WorkerHarness, tmp_path: Path
) -> None:
    source = f"lines:{lines_file(tmp_path, LINES)}"
    variables: dict[str, Any] = {
        "source": source,
        "checkpoint_file": tmp_path / "mark",
        "count": LINES,
    }
    for _ in range(3):
        producer = harness.start("produce", rate=400, **variables)
        producer.wait_for("confirmed")
        producer.signal(signal.SIGKILL)
        producer.exit_code()
    last = harness.start("produce", **variables)
    assert last.exit_code() == 0
    fetched = harness.fetch(harness.queue)
    mark = json.loads((tmp_path / "mark").read_text())
    # A killed run may have reserved numbers past the end, and its reservation is kept.
    assert mark["confirmed"] == LINES <= mark["reserved"]
    assert {(properties.message_id, body) for properties, body in fetched} == {
        (f"{mark['instance']}-{number}", f"line {number}".encode())
        for number in range(1, LINES + 1)
    }
    unmarked = Counter(
        properties.message_id for properties, _ in fetched if not is_marked(properties)
    )
    assert max(unmarked.values()) == 1
    assert LINES < len(fetched) < 2 * LINES, "no kill came in full flight"


def test_producer_resumes_after_clean_exit_without_republishing(
    harness: WorkerHarness, tmp_path: Path
) -> None:
    mark = tmp_path / "mark"
    for count in (70, 150):
        producer = harness.start("produce", checkpoint_file=mark, count=count)
        assert producer.exit_code() == 0
    fetched = harness.fetch(harness.queue)
    assert [body for _, body in fetched] == [f"Hello World {n}!".encode() for n in range(1, 151)]
    assert not [properties for properties, _ in fetched if is_marked(properties)]
    assert harness.start("produce", checkpoint_file=mark, count=150).exit_code() == 0
    assert bodies(harness) == []
