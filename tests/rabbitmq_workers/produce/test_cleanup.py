"""A stopped source cleans up like any Python program, and a normal exit flushes open files."""

import signal
import sqlite3
import subprocess
import time
from contextlib import closing

import pytest

from rabbitmq_workers.runtime.shutdown import DUPLICATE_SIGNAL_SECONDS
from tests.support import program

pytestmark = pytest.mark.needs("broker")

EVERY_STEP = ["finally", "with", "atexit"]


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.setenv("TRIAL_FOLDER", str(tmp_path))
    return tmp_path


def saved(folder):
    with closing(sqlite3.connect(folder / "shop.db")) as database:
        return [step for (step,) in database.execute("select step from saved")]


def start_waiting(harness, source, **variables):
    producer = harness.start("produce", source=f"tidy:{source}", **variables)
    producer.wait_for("waiting")
    return producer


@pytest.mark.parametrize("source", ["sleeps", "awaits"])
def test_source_that_a_rollout_stops_cleans_up_on_the_main_thread(harness, folder, source):
    producer = start_waiting(harness, source, hint_kind="Deployment")

    assert producer.stop() == 0
    assert saved(folder) == EVERY_STEP
    assert harness.broker.depth(harness.queue) == 50


@pytest.mark.slow
@pytest.mark.parametrize(
    ("source", "own_loop"),
    [
        ("sleeps", ""),
        ("awaits", ""),
        ("awaits", "yes"),
        ("blocks_its_loop", ""),
        ("swallows_the_stop", ""),
        ("cleans_up_slowly", ""),
    ],
)
def test_stopped_run_cleans_up_but_is_not_complete(harness, folder, monkeypatch, source, own_loop):
    monkeypatch.setenv("TRIAL_OWN_LOOP", own_loop)
    producer = start_waiting(harness, source)

    assert producer.stop() == 4
    assert saved(folder) == EVERY_STEP
    assert producer.find("ended", source_ended=False)
    assert not producer.find("not JSON")


@pytest.mark.slow
@pytest.mark.parametrize("source", ["sleeps", "awaits"])
def test_source_whose_message_is_never_confirmed_cleans_up(harness, folder, source):
    harness.replace_queue(x_max_length=1, x_overflow="reject-publish")
    producer = harness.start("produce", source=f"tidy:{source}", shutdown_timeout=1)
    producer.wait_for("held")

    assert producer.stop() == 4
    assert saved(folder) == EVERY_STEP


@pytest.mark.slow
@pytest.mark.parametrize("source", ["fails_to_clean_up", "fails_to_clean_up_async"])
def test_cleanup_that_fails_is_reported(harness, source):
    producer = start_waiting(harness, source, hint_kind="Deployment")

    assert producer.stop() == 1
    assert "the disk is full" in producer.wait_for("source_failed")["detail"]


@pytest.mark.slow
def test_cleanup_that_hangs_ends_without_the_exit_handlers(harness, folder):
    producer = start_waiting(harness, "hangs_in_its_cleanup", shutdown_timeout=1)

    assert producer.stop() == 4
    assert producer.find("source_stuck")
    assert saved(folder) == ["finally", "with"]


@pytest.mark.slow
def test_second_signal_ends_a_cleanup_that_hangs(harness):
    producer = start_waiting(harness, "hangs_in_its_cleanup", shutdown_timeout=3600)
    producer.signal(signal.SIGTERM)
    producer.wait_for("cleaning")
    time.sleep(DUPLICATE_SIGNAL_SECONDS)

    assert producer.stop() == 4


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "pool"), [("produce", "threads"), ("run", "threads"), ("run", "processes")]
)
def test_file_that_a_module_opened_is_flushed_at_a_normal_exit(harness, folder, command, pool):
    variables = {"MQ_SOURCE": "tidy:writes", "MQ_RATE": 0}
    if command == "run":
        variables = {"MQ_HANDLER": "tidy:write", "MQ_COUNT": 50, "MQ_POOL": pool}
        harness.publish(*[b"row"] * 50)
    place = {"MQ_URL": harness.broker.url(), "MQ_QUEUE": harness.queue, "MQ_HEALTH_PORT": 0}

    # A fork from `program` would skip Python's own exit.
    environment = program.environment(**place, **variables)
    subprocess.run([program.WORKERS, command], env=environment, check=True, timeout=60)

    assert sum(file.read_text().count("\n") for file in folder.glob("*.txt")) == 50
