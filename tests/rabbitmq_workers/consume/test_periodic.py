"""A periodic handler runs for each message that isn't stale, with the usual retries."""

import time
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from rabbitmq_workers import Publisher, Publishing
from rabbitmq_workers.handlers.periodic import create_run
from tests.rabbitmq_workers.consume.conftest import AppHarness, events
from tests.support import program

APP = """
app = App()

@app.periodic("@yearly", queue=FIRST)
def digest(message: Message) -> None:
    say("ran", id=message.id, timestamp=message.properties.timestamp, repeated=message.repeated)
"""
MINUTES_PER_DAY = 24 * 60


def tick(shop: AppHarness, job: str, schedule: str) -> None:
    words = ("tick", f"--job={job}", f"--schedule={schedule}", "--", shop.first.queue, "digest")
    done = program.run(*words, MQ_URL=shop.first.broker.url())
    assert done.returncode == 0, done.stderr


def publish(shop: AppHarness, *messages: Publishing) -> None:
    with Publisher(shop.first.broker.url()) as publisher:
        publisher.publish_many(messages, shop.first.queue)


def stale_after(seconds: float, name: str = "digest") -> Publishing:
    now = datetime.now(UTC)
    return create_run(name, name, now - timedelta(days=1), now + timedelta(seconds=seconds))


@pytest.mark.needs("broker")
def test_only_the_latest_of_three_waiting_runs_starts(shop: AppHarness) -> None:
    now = datetime.now(UTC)
    minute = int(now.timestamp()) // 60
    jobs = [f"digest-{minute - days * MINUTES_PER_DAY}" for days in (2, 1, 0)]
    for job in jobs:
        tick(shop, job, f"{now.minute} {now.hour} * * *")

    worker = shop.run(APP, pool="processes", count=1)

    assert worker.exit_code() == 0
    [ran] = worker.find("ran")
    assert (ran["id"], ran["timestamp"]) == (jobs[2], minute * 60)
    assert ran["repeated"], "Kubernetes may run a Job twice"
    assert [line["id"] for line in worker.find("skipped", handler="digest")] == jobs[:2]
    assert (shop.first.broker.depth(shop.first.queue), shop.first.dead_letters) == (0, 0)


@pytest.mark.needs("broker")
def test_job_created_by_hand_runs_whatever_the_schedule(shop: AppHarness) -> None:
    tick(shop, "by-hand", "0 0 29 2 *")

    shop.run(APP).wait_for("ran", id="by-hand")


@pytest.mark.needs("broker")
def test_run_that_turns_stale_behind_a_long_job_is_skipped_and_counted(shop: AppHarness) -> None:
    source = f"""{APP}
@app.periodic("@yearly", queue=FIRST, concurrency=1)
def long(message: Message) -> None:
    time.sleep(max(0, message.headers["x-stale-at"] / 1000 + 0.1 - time.time()))
    say("waited")
"""
    worker = shop.run(source)
    worker.wait_for("connected")

    publish(shop, stale_after(4, "long"), stale_after(4))

    worker.until(lambda: worker.find("skipped"), "a skip")
    assert events(worker, "waited", "ran", "skipped") == ["waited", "skipped"]
    worker.until(lambda: worker.metric("consumed_total", result="skipped") == 1, "its count")


@pytest.mark.needs("broker")
def test_failing_run_is_retried_and_dead_lettered_and_its_late_redrive_runs(
    shop: AppHarness,
) -> None:
    source = """
    app = App()

    @app.periodic("@daily", queue=FIRST, retries=1)
    def digest() -> None:
        raise ValueError("no mail server")
    """
    broken = shop.run(source)
    broken.wait_for("connected")
    message = stale_after(3)
    publish(shop, message)
    assert broken.wait_for("dead_lettered")["attempts"] == 2
    assert broken.stop() == 0

    assert message.headers
    time.sleep(max(0, message.headers["x-stale-at"] / 1000 - time.time()))
    program.run("dead", "redrive", shop.first.queue, MQ_URL=shop.first.broker.url())
    shop.run(APP).wait_for("ran")


@pytest.mark.needs("broker")
def test_hung_run_without_a_timeout_is_interrupted_so_that_the_next_one_runs(
    shop: AppHarness,
) -> None:
    source = """
    import rabbitmq_workers.handlers.consumer_spec
    rabbitmq_workers.handlers.consumer_spec.DEFAULT_TIMEOUT = 0.5
    app = App()

    @app.periodic("@daily", queue=FIRST, retries=0)
    def digest(message: Message) -> None:
        while message.id == "monday":
            time.sleep(0.01)
        say("ran")
    """
    publish(shop, *(create_run("digest", day, datetime.now(UTC)) for day in ("monday", "tuesday")))

    worker = shop.run(source)

    worker.wait_for("timeout", id="monday")
    worker.wait_for("ran")


@pytest.mark.parametrize(
    ("source", "error"),
    [
        (
            '@app.periodic("0 3 * * 7", queue="a")\ndef digest(): ...',
            "'0 3 * * 7' is invalid. The day of the week can't be '7'. Use numbers from 0 to 6",
        ),
        (
            '@app.periodic("@daily", queue="a", time_zone="Berlin")\ndef digest(): ...',
            "'Berlin' is unknown. Use a name such as Europe/Berlin",
        ),
        (
            '@app.periodic("@daily", queue="a")\ndef digest(day: str): ...',
            "takes (day), but a scheduled run has no arguments",
        ),
        (
            '@app.periodic("@daily", queue="a")\n@app.periodic("@hourly", queue="b")\ndef a(): ...',
            "Pass another name to @app.periodic",
        ),
        ('app.periodic("@daily", queue="a")(lambda: None)', "can't be named '<lambda>'"),
        ('@app.periodic("@daily", queue="a")\ndef other(): ...', "'digest'. Choose from other"),
        ('@app.task("a")\ndef digest(): ...', "To run a task, call its send()"),
    ],
    ids=["schedule", "time zone", "parameter", "same name", "no name", "unknown name", "task"],
)
def test_mistake_fails_in_one_line_before_anything_is_published(
    tmp_path: Path, source: str, error: str
) -> None:
    (tmp_path / "shop.py").write_text(f"from rabbitmq_workers import App\napp = App()\n{source}")

    done = program.run("trigger", "shop:app", "digest", PYTHONPATH=tmp_path)

    [line] = done.stderr.splitlines()
    assert done.returncode == 2
    assert error in line
