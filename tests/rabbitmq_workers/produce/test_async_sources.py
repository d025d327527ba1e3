"""An async generator is a source, with the rules of a regular one."""

import pytest

pytestmark = pytest.mark.needs("broker")


@pytest.fixture
def noted(tmp_path, monkeypatch):
    monkeypatch.setenv("TRIAL_NOTED", str(tmp_path / "noted"))
    return tmp_path / "noted"


@pytest.mark.parametrize(("count", "marked"), [(199, "100 closed"), (200, "200 closed")])
def test_source_continues_after_its_last_whole_list_and_is_closed(harness, noted, count, marked):
    producer = harness.start("produce", source="async_sources:outbox", count=count)

    assert producer.exit_code() == 0, producer.lines
    assert harness.broker.depth(harness.queue) == count
    assert noted.read_text() == marked


def test_closing_a_source_inside_an_anyio_task_group_is_no_failure(harness):
    producer = harness.start("produce", source="async_sources:in_anyio_group", count=2)

    assert producer.exit_code() == 0, producer.lines


def test_stopped_source_records_all_that_it_has_published(harness, noted):
    producer = harness.start("produce", source="async_sources:outbox")
    producer.until(lambda: noted.exists() or producer.ended, "first list")

    assert producer.stop() == 4
    assert noted.read_text() == f"{harness.broker.depth(harness.queue)} closed"


def test_loop_runs_while_the_source_waits_for_a_confirm(harness, noted):
    harness.replace_queue(x_max_length=1, x_overflow="reject-publish")
    harness.publish(b"in the way")
    producer = harness.start("produce", source="async_sources:keeps_alive")
    producer.until(lambda: producer.find("held") or producer.ended, "a refusal")

    pings = len(producer.find("ping"))
    producer.until(lambda: len(producer.find("ping")) > pings + 2 or producer.ended, "pings")
    assert not noted.exists()

    harness.fetch(harness.queue)
    assert producer.exit_code() == 0, producer.lines
    assert noted.exists()


def test_timeout_around_a_yield_reaches_the_source_only_after_the_confirm(harness):
    producer = harness.start("produce", source="async_sources:times_out", rate=10)

    assert producer.exit_code() == 0, producer.lines
    assert [body for _, body in harness.fetch(harness.queue)] == [b"one", b"two", b"late"]


@pytest.mark.parametrize(
    ("source", "text"),
    [("breaks", "row 2 is spoilt"), ("loses_a_task", "no database"), ("yields_a_number", "int")],
)
def test_failure_exits_with_1_after_the_earlier_messages(harness, source, text):
    producer = harness.start("produce", source=f"async_sources:{source}")

    assert producer.exit_code() == 1
    assert text in str(producer.find("source_failed"))
    assert harness.broker.depth(harness.queue) == 1
