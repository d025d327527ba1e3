"""`workers schedule` on a real broker, with a clock that only the test moves."""

import os
from contextlib import closing
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from rabbitmq_workers.runtime.shutdown import Exit
from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.support.fault_proxy import FaultProxy
from tests.support.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

APP = """
from datetime import UTC, datetime
from pathlib import Path
from rabbitmq_workers.cli import periodic

clock = Path(__file__).with_name("clock")
periodic._now = lambda: datetime.fromtimestamp(clock.stat().st_mtime, UTC)
periodic.RESEND_SECONDS = 0.2
app = App()

@app.periodic("0 3 * * *", queue=FIRST, time_zone="Europe/Berlin")
def digest() -> None: ...

@app.periodic("0 2 * * *", queue=SECOND)
def clean() -> None: ...
"""
FIRST_RUN = datetime(2025, 1, 6, 2, tzinfo=UTC)
"""When both handlers are due: it is 3 o'clock in Berlin."""


def timestamp(day: float) -> int:
    return int((FIRST_RUN + timedelta(days=day)).timestamp())


def run_id(day: int, name: str = "digest") -> str:
    return f"{name}-{timestamp(day) // 60}"


def set_clock(shop: AppHarness, day: float) -> None:
    os.utime(shop.folder / "clock", (0, timestamp(day)))


def start(shop: AppHarness, **variables: Any) -> WorkerProcess:
    """Start a scheduler half a day before the first run, and wait until it is ready."""
    (shop.folder / "clock").touch()
    set_clock(shop, day=-0.5)

    scheduler = shop.run(APP, command="schedule", **variables)
    scheduler.until(lambda: scheduler.ask("/readyz")[0] == 200, "readiness")
    return scheduler


def published_ids(shop: AppHarness) -> list[str | None]:
    return [properties.message_id for properties, _ in shop.first.fetch(shop.first.queue)]


def test_each_run_is_published_once_in_its_time_zone(shop: AppHarness) -> None:
    scheduler = start(shop)

    for day in (0, 1):
        set_clock(shop, day)
        scheduler.wait_for("published", id=run_id(day))
        scheduler.wait_for("published", id=run_id(day, "clean"))

    assert scheduler.stop() == Exit.DRAINED
    assert published_ids(shop) == [run_id(0), run_id(1)]
    [(first, _), _] = shop.second.fetch(shop.second.queue)
    assert (first.type, first.timestamp) == ("clean", timestamp(0))
    assert (first.headers or {})["x-stale-at"] == timestamp(1) * 1000


def test_only_the_latest_run_is_published_after_the_broker_was_away(shop: AppHarness) -> None:
    with closing(FaultProxy(shop.first.broker.amqp_port)) as proxy:
        scheduler = start(shop, url=proxy.url)
        proxy.down()
        scheduler.wait_for("disconnected")

        for day in (1, 2, 5):
            set_clock(shop, day)
            scheduler.wait_for("skipped", id=run_id(day - 1))
        assert (scheduler.ask("/livez")[0], scheduler.ask("/readyz")[0]) == (200, 503)

        proxy.up()
        scheduler.wait_for("published", id=run_id(5))

    assert published_ids(shop) == [run_id(5)]


def test_run_waits_for_its_missing_queue_arrives_once_and_holds_up_no_other(
    shop: AppHarness,
) -> None:
    shop.first.broker.delete(shop.first.queue)
    scheduler = start(shop)

    set_clock(shop, day=0)
    assert "doesn't exist" in scheduler.wait_for("held", id=run_id(0))["detail"]
    scheduler.wait_for("published", id=run_id(0, "clean"))

    shop.first.declare()
    scheduler.wait_for("published", id=run_id(0))

    # The next run shows that the scheduler has had the chance to repeat the refused run.
    set_clock(shop, day=1)
    scheduler.wait_for("published", id=run_id(1))
    assert published_ids(shop) == [run_id(0), run_id(1)]


def test_app_without_a_schedule_is_refused(shop: AppHarness) -> None:
    source = "app = App()\n@app.task(FIRST)\ndef book() -> None: ..."

    scheduler = shop.run(source, command="schedule")

    assert scheduler.exit_code() == Exit.MISCONFIGURED
    assert "has no periodic handlers. Add one with @app.periodic" in scheduler.lines[-1]["line"]


def test_worker_with_a_periodic_handler_names_the_command_that_starts_it(shop: AppHarness) -> None:
    assert "`workers schedule shop:app`" in shop.run(APP).wait_for("periodic")["detail"]
