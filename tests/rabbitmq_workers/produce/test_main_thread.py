"""A source runs on the thread that imported it, and still can't hide or hold up a shutdown."""

import signal

import pytest

pytestmark = pytest.mark.needs("broker")


def bodies(harness):
    return [body for _, body in harness.fetch(harness.queue)]


@pytest.mark.parametrize("source", ["rows", "async_rows"])
def test_source_keeps_what_its_module_set_up_in_its_one_import(
    harness, tmp_path, monkeypatch, source
):
    monkeypatch.setenv("TRIAL_NOTED", str(tmp_path / "noted"))
    producer = harness.start("produce", source=f"prepared:{source}")

    assert producer.exit_code() == 0, producer.lines
    assert bodies(harness) == [b"2.67", b"shop", b"row", b"alarm"]
    assert (tmp_path / "noted").read_text() == "imported\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("source", "number"),
    [
        ("sleeps", signal.SIGTERM),
        ("reads_a_socket", signal.SIGINT),
        ("runs_c_code", signal.SIGTERM),
        ("runs_c_code_after_a_loop", signal.SIGTERM),
        ("awaits", signal.SIGINT),
        ("ends_in_its_handler", signal.SIGTERM),
        ("ends_in_its_handler", signal.SIGINT),
        ("ends_in_its_loops_handler", signal.SIGTERM),
    ],
)
def test_source_that_blocks_or_handles_signals_is_stopped_with_4(harness, source, number):
    producer = harness.start("produce", source=f"stubborn:{source}")
    producer.until(lambda: producer.find("waiting") or producer.ended, "its wait")
    assert not producer.ended, producer.lines
    assert producer.ask("/livez") == producer.ask("/readyz") == (200, "ok\n")

    producer.signal(number)

    assert producer.exit_code() == 4
    assert producer.find("ended", exit="undrained", confirmed=1, source_ended=False)
    is_stuck = source.startswith("runs_c_code")
    assert bool(producer.find("source_stuck")) == is_stuck
    assert bool(producer.find("atexit")) != is_stuck


@pytest.mark.slow
@pytest.mark.parametrize("source", ["in_c", "with_the_gil", "with_a_driver"])
def test_one_signal_lets_c_code_record_the_last_list(harness, source):
    producer = harness.start("produce", source=f"stubborn:records_{source}", hint_kind="Deployment")
    producer.wait_for("waiting")

    assert producer.stop() == 0


@pytest.mark.slow
def test_second_signal_ends_a_producer_whose_source_runs_c_code(harness):
    variables = {"hint_kind": "Deployment", "shutdown_timeout": 3600}
    producer = harness.start("produce", source="stubborn:records_in_c_forever", **variables)
    producer.wait_for("waiting")
    producer.signal(signal.SIGTERM)
    producer.wait_for("waiting_for_source")

    assert producer.stop() == 4


def test_signal_to_a_child_of_the_source_ends_only_that_child(harness):
    producer = harness.start("produce", source="stubborn:terminates_its_children")

    assert producer.exit_code() == 0, producer.lines
    assert bodies(harness) == [b"-15", b"7"]
