"""Handlers that don't end at their timeout, on a real broker."""

from typing import Any

import pytest
from pika import BasicProperties

from tests.rabbitmq_workers.consume.conftest import AppHarness, events
from tests.support.worker_process import WorkerProcess

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

HUNG = BasicProperties(message_id="hung")
PRELUDE = """
    import atexit, pathlib
    from rabbitmq_workers.consume.runners import base

    base.STUCK_SECONDS = 3

    def wait_for_file(name):
        while not pathlib.Path(__file__).with_name(name).exists():
            time.sleep(0.02)

    def call_dependency():
        time.sleep(600)

    say("loaded", pid=os.getpid())
    atexit.register(say, "flushed")
    app = App()
"""
THREAD = """
    @app.consumer(FIRST, timeout=0.5, retries=0)
    def handle(body: str) -> None:
        if body == "hang":
            call_dependency()
        say("good")
"""
BATCH = """
    @app.consumer(FIRST, timeout=0.5, retries=0, batch=1)
    def handle(bodies: list[str]) -> None:
        if "hang" in bodies:
            call_dependency()
        say("good")
"""
# "hang" blocks the event loop after a good message has started, which then exceeds its timeout.
BLOCKED_LOOP = """
    async def block():
        await asyncio.sleep(0.1)
        call_dependency()

    @app.consumer(FIRST, timeout=0.5, retries=0)
    async def handle(body: str) -> None:
        if body == "hang":
            await asyncio.create_task(block())
        await asyncio.sleep(0.2)
        say("good")
"""
IGNORED_CANCELLATION = """
    async def call_dependency():
        while True:
            try:
                await asyncio.sleep(600)
            except asyncio.CancelledError:
                pass

    @app.consumer(FIRST, timeout=0.5, retries=0, concurrency=1)
    async def handle(body: str) -> None:
        if body == "hang":
            await call_dependency()
        say("good")
"""


def wait_for_starts(worker: WorkerProcess, count: int) -> None:
    worker.until(lambda: len(worker.find("listening")) >= count, f"start {count}", 60)


@pytest.mark.parametrize(
    "handler",
    [THREAD, BATCH, BLOCKED_LOOP, IGNORED_CANCELLATION],
    ids=["thread", "batch", "blocked loop", "ignored cancellation"],
)
def test_stuck_handler_fails_only_its_message_and_worker_restarts_in_place(
    shop: AppHarness, handler: str
) -> None:
    shop.first.publish(b"hang", properties=HUNG)
    shop.first.publish(b"good")
    worker = shop.run(PRELUDE + handler)
    wait_for_starts(worker, 2)
    worker.wait_for("good")

    order = ["loaded", "overdue", "restarting", "timeout", "flushed", "loaded", "good"]
    assert events(worker, *order) == order
    for name in ("overdue", "timeout"):
        [line] = worker.find(name, id="hung")
        assert "in call_dependency" in line["traceback"]
    assert 'pool="processes"' in worker.wait_for("restarting")["detail"]
    assert len({line["pid"] for line in worker.find("loaded")}) == 1

    assert worker.metric("consumed_total", result="timeout") == 1
    assert worker.metric("restarts_total") == 1
    assert worker.stop() == 0
    assert not worker.find("undrained")
    assert [body for _, body in shop.first.fetch(shop.first.dead)] == [b"hang"]


def test_handler_that_blocks_the_loop_past_anothers_timeout_is_logged_once(
    shop: AppHarness,
) -> None:
    source = """
    is_waiting = asyncio.Event()

    @app.consumer(FIRST, timeout=0.5, retries=0)
    async def wait(body: str) -> None:
        is_waiting.set()
        await asyncio.sleep(600)

    @app.consumer(SECOND)
    async def block(body: str) -> None:
        say("began")
        await is_waiting.wait()
        wait_for_file("finish")
        time.sleep(0.5)
    """
    shop.second.publish(b"block")
    worker = shop.run(PRELUDE + source)
    worker.wait_for("began")
    shop.first.publish(b"wait")

    worker.wait_for("loop_blocked")
    (shop.folder / "finish").touch()
    worker.wait_for("timeout")

    [line] = worker.find("loop_blocked", handler="block")
    assert "in wait_for_file" in line["traceback"]


def test_thread_that_returns_seconds_late_only_fails_its_message(shop: AppHarness) -> None:
    source = """
    import socket

    app = App()

    @app.consumer(FIRST, timeout=0.5, retries=0, concurrency=1)
    def handle(body: str) -> None:
        if body == "late":
            client, server = socket.socketpair()
            client.settimeout(5.5)
            client.recv(1)
        say("good")
    """
    shop.first.publish(b"late", b"good")
    worker = shop.run(source)
    worker.wait_for("good")

    assert events(worker, "overdue", "restarting", "timeout") == ["overdue", "timeout"]


def test_stuck_thread_beside_a_long_job_does_not_pause_a_queue_with_free_slots(
    shop: AppHarness,
) -> None:
    source = """
    import socket

    @app.consumer(FIRST, type="call", timeout=0.5, retries=0, concurrency=8)
    def call(message: Message) -> None:
        client, server = socket.socketpair()
        client.settimeout(4.5)
        client.recv(1)

    @app.consumer(FIRST, type="job")
    def job(message: Message) -> None:
        if message.body == b"long":
            wait_for_file("finish")
        say("good")
    """
    shop.first.publish(b"long", properties=BasicProperties(type="job"))
    shop.first.publish(b"late", properties=BasicProperties(type="call"))
    worker = shop.run(PRELUDE + source)
    worker.wait_for("timeout")
    assert not worker.find("restarting")

    shop.first.publish(b"short", properties=BasicProperties(type="job"))
    worker.wait_for("good")
    assert len(worker.find("timeout")) == 1


@pytest.mark.parametrize(
    ("hung", "setup", "variables"),
    [(2, "", {}), (1, "", {"prefetch": 1}), (1, "    base.MAX_OVERDUE_SECONDS = 4", {})],
    ids=["in every slot", "in every slot that the prefetch fills", "in one slot for long"],
)
def test_worker_with_two_slots_restarts_for_stuck_threads(
    shop: AppHarness, hung: int, setup: str, variables: dict[str, Any]
) -> None:
    shop.first.publish(*[b"hang"] * hung)
    worker = shop.run(PRELUDE + THREAD + setup, concurrency=2, **variables)
    wait_for_starts(worker, 2)

    assert shop.first.dead_letters == hung


def test_restart_waits_for_long_job_and_stays_live_while_app_loads(shop: AppHarness) -> None:
    source = """
    @app.consumer(SECOND)
    def export(body: str) -> None:
        say("export began")
        wait_for_file("finish")
        say("export ended", is_shutting_down=rabbitmq_workers.is_shutting_down())

    if pathlib.Path(__file__).with_name("finish").exists():
        say("loading")
        wait_for_file("load")
    """
    shop.second.publish(b"long")
    shop.first.publish(b"hang")
    worker = shop.run(PRELUDE + THREAD + source, shutdown_timeout=1)
    worker.wait_for("restart_postponed", queue=shop.second.queue)
    worker.until(lambda: shop.first.dead_letters, "the dead letter")
    assert worker.ask("/livez") == (200, "ok\n")

    (shop.folder / "finish").touch()
    worker.wait_for("loading")
    assert worker.ask("/livez") == (200, "ok\n")
    assert worker.ask("/readyz") == (503, "restarting\n")

    (shop.folder / "load").touch()
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "readiness")
    assert worker.stop() == 0
    assert len(worker.find("export began")) == 1
    assert worker.find("export ended", is_shutting_down=False)


def test_attempts_of_message_that_waits_in_the_worker_survive_restarts(shop: AppHarness) -> None:
    shop.first.publish(b"hang", b"good")
    source = PRELUDE + THREAD.replace("retries=0", "retries=1, single_active_consumer=True")
    worker = shop.run(source)
    worker.until(lambda: worker.find("good") or len(worker.find("timeout")) > 2, "the end")

    assert [line["attempt"] for line in worker.find("timeout")] == [1, 2]
    assert shop.first.dead_letters == 1


def test_sigterm_while_handler_is_overdue_fails_its_message_and_exits(shop: AppHarness) -> None:
    shop.first.publish(b"hang", b"good")
    worker = shop.run(PRELUDE + THREAD)
    worker.wait_for("overdue")

    assert worker.stop() == 0
    assert events(worker, "loaded", "restarting", "timeout") == ["loaded", "timeout"]
    assert (shop.first.broker.depth(shop.first.queue), shop.first.dead_letters) == (1, 1)


def test_sigterm_does_not_wait_for_a_stuck_thread_beside_free_slots(shop: AppHarness) -> None:
    shop.first.publish(b"hang")
    worker = shop.run(PRELUDE + THREAD, concurrency=2)
    worker.wait_for("overdue")

    assert worker.stop() == 0
    assert shop.first.dead_letters == 1


def test_sigterm_just_before_restart_exits_instead(shop: AppHarness) -> None:
    source = """
    atexit.register(lambda: (os.kill(os.getpid(), 15), time.sleep(0.1)))
    """
    shop.first.publish(b"hang")
    worker = shop.run(PRELUDE + THREAD + source)

    assert worker.exit_code() == 0
    assert events(worker, "loaded", "restarting") == ["loaded", "restarting"]


def test_hung_process_is_killed_and_its_stack_is_logged(shop: AppHarness) -> None:
    shop.first.publish(b"hang", b"good")
    worker = shop.run(PRELUDE + THREAD, pool="processes")
    worker.wait_for("good")

    assert "in call_dependency" in worker.wait_for("timeout")["traceback"]
    assert not worker.find("restarting")
