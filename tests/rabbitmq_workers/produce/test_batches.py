"""A batch finishes, or says that it didn't: the exit code and the log of `workers produce`."""

import signal
import socket
from pathlib import Path

import pytest

from tests.support import program
from tests.support.harness import WorkerHarness

pytestmark = pytest.mark.needs("broker")


@pytest.fixture
def noted(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The file in which an outbox writes how many messages it has marked as sent."""
    monkeypatch.setenv("TRIAL_NOTED", str(tmp_path / "noted"))
    return tmp_path / "noted"


def test_finished_batch_logs_its_rate_first_and_its_total_last(harness: WorkerHarness) -> None:
    producer = harness.start("produce", source="sources:three", rate=50)

    assert producer.exit_code() == 0
    [started] = producer.find("started", source="sources:three", queue=harness.queue, rate=50)
    assert "MQ_RATE=0" in started["detail"]
    last = producer.lines[-1]
    assert producer.find("ended", exit="drained", confirmed=3, source_ended=True) == [last]
    assert last["seconds"] >= 0


@pytest.mark.parametrize(
    ("source", "number", "count"),
    [
        ("numbers", signal.SIGTERM, 0),
        ("numbers", signal.SIGINT, 0),
        ("numbers", signal.SIGTERM, 10**9),
        ("until_shutdown", signal.SIGTERM, 0),
        ("polls", signal.SIGTERM, 0),
    ],
)
def test_batch_stopped_before_its_end_exits_with_4_and_says_so(
    harness: WorkerHarness, source: str, number: int, count: int
) -> None:
    producer = harness.start("produce", source=f"sources:{source}", count=count)
    producer.wait_for("confirmed")

    producer.signal(number)

    assert producer.exit_code() == 4
    [warning] = producer.find("unfinished", level="warning")
    assert warning["detail"].startswith("The producer was stopped before")
    confirmed = harness.broker.depth(harness.queue)
    assert producer.find("ended", exit="undrained", confirmed=confirmed, source_ended=False)


def test_source_that_ends_in_the_moment_of_a_signal_exits_with_4(harness: WorkerHarness) -> None:
    producer = harness.start("produce", source="sources:ends_at_a_signal")

    assert producer.exit_code() == 4
    assert producer.find("ended", source_ended=False)


def test_function_that_returns_its_messages_is_stopped_like_a_generator(
    harness: WorkerHarness,
) -> None:
    producer = harness.start("produce", source="sources:returns_slowly")
    producer.until(lambda: harness.broker.depth(harness.queue), "its start")

    assert producer.stop() == 4


@pytest.mark.parametrize(
    ("source", "code", "text"), [("no_database", 1, "raise OSError"), ("text", 2, "returned str")]
)
def test_function_that_fails_before_its_first_message_exits_even_without_a_broker(
    harness: WorkerHarness, source: str, code: int, text: str
) -> None:
    producer = harness.start("produce", source=f"sources:{source}", url="amqp://u:p@127.0.0.1:1")

    assert producer.exit_code() == code
    assert text in str(producer.lines)


def test_generator_that_returns_its_last_messages_fails(harness: WorkerHarness) -> None:
    producer = harness.start("produce", source="sources:returns_the_rest")

    assert producer.exit_code() == 2
    assert "returned list, which was not published" in str(producer.lines)
    assert harness.broker.depth(harness.queue) == 2


def test_summary_that_a_generator_returns_is_logged_and_not_published(harness):
    producer = harness.start("produce", source="sources:returns_a_summary")

    assert producer.exit_code() == 0
    [line] = producer.find("source_returned", level="info")
    assert "not published: {'rows': 1, " in line["detail"]
    assert "s3cret" not in line["detail"]
    assert harness.broker.depth(harness.queue) == 1


def test_function_that_publishes_by_itself_succeeds_only_if_it_ends(
    harness: WorkerHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("TRIAL_MESSAGES", "2")
    whole = harness.start("produce", source="sources:publishes_by_itself")
    assert whole.exit_code() == 0
    assert whole.find("ended", confirmed=2, source_ended=True)

    monkeypatch.setenv("TRIAL_MESSAGES", "100000")
    stopped = harness.start("produce", source="sources:publishes_by_itself")
    stopped.until(lambda: stopped.metric("confirmed_total"), "a confirm")
    assert stopped.stop() == 4


def test_slow_code_after_the_last_list_finishes_at_the_count(
    harness: WorkerHarness, noted: Path
) -> None:
    producer = harness.start("produce", 1.5, source="sources:slow_outbox", count=100)

    assert producer.exit_code() == 0
    assert noted.read_text() == "100"
    assert harness.broker.depth(harness.queue) == 100


def test_slow_code_after_the_last_list_finishes_in_a_rollout(
    harness: WorkerHarness, noted: Path
) -> None:
    producer = harness.start("produce", 3, source="sources:slow_outbox", hint_kind="Deployment")
    producer.wait_for("confirmed")

    assert producer.stop() == 0
    assert int(noted.read_text()) == harness.broker.depth(harness.queue)


def test_code_that_outlasts_the_shutdown_timeout_at_the_count_exits_with_4(
    harness: WorkerHarness, noted: Path
) -> None:
    variables = {"source": "sources:slow_outbox", "count": 100, "shutdown_timeout": 1}
    producer = harness.start("produce", 3600, **variables)

    assert producer.exit_code() == 4
    assert "yield []" in producer.wait_for("source_cut_off")["detail"]
    assert not noted.exists()


def test_code_that_outlasts_the_shutdown_timeout_in_a_rollout_gets_a_warning(
    harness: WorkerHarness,
) -> None:
    variables = {"source": "sources:slow_outbox", "hint_kind": "Deployment", "shutdown_timeout": 3}
    producer = harness.start("produce", 3600, rate=0.001, **variables)
    producer.wait_for("confirmed")

    assert producer.stop() == 0
    assert producer.find("source_cut_off", level="warning")


def test_source_that_ends_in_a_deployment_keeps_its_process_ready_and_warns(
    harness: WorkerHarness,
) -> None:
    producer = harness.start("produce", source="sources:three", hint_kind="Deployment")

    assert "kind: CronJob" in producer.wait_for("source_ended", level="warning")["detail"]
    assert producer.ask("/livez") == producer.ask("/readyz") == (200, "ok\n")
    assert producer.metric("source_ended") == producer.metric("ready") == 1
    assert producer.stop() == 0
    assert harness.broker.depth(harness.queue) == 3


def test_running_source_in_a_deployment_ends_cleanly_without_a_warning(
    harness: WorkerHarness,
) -> None:
    producer = harness.start("produce", source="sources:until_shutdown", hint_kind="Deployment")
    producer.wait_for("confirmed")

    assert producer.metric("source_ended") == 0
    assert producer.stop() == 0
    assert not [line for line in producer.lines if line.get("level") == "warning"]


@pytest.mark.parametrize("count", [2, 3, 4])
def test_count_ends_the_process_even_in_a_deployment(harness: WorkerHarness, count: int) -> None:
    producer = harness.start("produce", source="sources:three", count=count, hint_kind="Deployment")

    assert producer.exit_code() == 0
    assert harness.broker.depth(harness.queue) == min(count, 3)


def test_source_that_raises_is_logged_with_its_traceback(harness: WorkerHarness) -> None:
    producer = harness.start("produce", source="sources:breaks_after_two_hundred")

    assert producer.exit_code() == 1
    assert (
        'raise ValueError("row 201 is spoilt")' in producer.wait_for("source_failed")["traceback"]
    )
    assert producer.find("ended", exit="failed", confirmed=200, source_ended=False)


def test_row_that_is_yielded_as_a_list_fails_with_the_way_to_publish_it(
    harness: WorkerHarness,
) -> None:
    producer = harness.start("produce", source="sources:yields_a_row")

    assert producer.exit_code() == 1
    failure = producer.wait_for("source_failed")
    assert "A yielded list is a batch" in failure["detail"]
    assert "yield Publishing(row)" in failure["detail"]
    assert "traceback" not in failure


@pytest.mark.slow
def test_progress_is_logged_for_a_batch_but_not_in_a_deployment(harness: WorkerHarness) -> None:
    deployment = harness.start("produce", rate=20, hint_kind="Deployment")
    deployment.wait_for("confirmed")
    batch = harness.start("produce", rate=20)

    assert batch.wait_for("progress")["confirmed"] > 0
    assert not deployment.find("progress")


def test_arguments_run_a_batch_beside_the_producer_of_a_pod(harness: WorkerHarness) -> None:
    with socket.create_server(("", 0)) as taken:
        result = program.run(
            *("produce", "sources:three", harness.queue),
            MQ_URL=harness.broker.url(),
            MQ_RATE=0,
            MQ_SOURCE="sources:numbers",
            MQ_QUEUE="other",
            MQ_CH="other",
            MQ_HINT_KIND="Deployment",
            MQ_HEALTH_PORT=taken.getsockname()[1],
        )

    assert result.returncode == 0, result.stderr
    assert harness.broker.depth(harness.queue) == 3


def test_error_of_a_source_on_the_command_line_names_no_variable() -> None:
    result = program.run("produce", "sources:thre", "orders", MQ_URL="amqp://u:p@127.0.0.1:1")

    assert result.returncode == 2
    assert result.stderr.startswith("Can't load sources:thre. The module 'sources'")
