"""When and where a lifespan runs, and what happens when it fails."""

import re
import signal

import pytest

from rabbitmq_workers.runtime.shutdown import Exit
from tests.rabbitmq_workers.consume.conftest import AppHarness, events
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

POOLS = pytest.mark.parametrize("pool", ["threads", "processes"])


def app(opening: str = "pass", closing: str = "pass", handling: str = "pass") -> str:
    """Return an app with a plain lifespan and these statements."""
    return f"""
    @contextmanager
    def lifespan():
        say("opening")
        {opening}
        say("opened", pid=os.getpid())
        yield
        {closing}
        say("closed")

    app = App(lifespan=lifespan)

    @app.consumer(FIRST)
    def handle(body: bytes) -> None:
        say("started", pid=os.getpid())
        {handling}
        say("finished")
    """


@POOLS
def test_lifespan_surrounds_handler_that_sees_the_shutdown(shop: AppHarness, pool: str) -> None:
    shop.first.publish(b"one")
    source = app(handling="while not rabbitmq_workers.is_shutting_down(): time.sleep(0.01)")
    worker = shop.run(source, pool=pool)
    started = worker.wait_for("started")
    assert worker.stop() == 0
    order = ["opened", "started", "finished", "closed", "ended"]
    assert events(worker, *order) == order
    assert worker.wait_for("opened")["pid"] == started["pid"]
    assert shop.first.broker.depth(shop.first.queue) == 0


@POOLS
def test_async_lifespan_shares_the_loop_of_all_async_handlers(shop: AppHarness, pool: str) -> None:
    source = """
        async def lifespan(app):
            global loop
            loop, task = asyncio.get_running_loop(), asyncio.current_task()
            yield
            say("closed", same_task=task is asyncio.current_task())

        app = App(lifespan=lifespan)

        @app.consumer(FIRST)
        @app.consumer(SECOND)
        async def handle(body: bytes) -> None:
            say("got", same_loop=loop is asyncio.get_running_loop())
    """
    shop.first.publish(b"one")
    shop.second.publish(b"two")
    worker = shop.run(source, count=2, pool=pool)
    assert worker.exit_code() == 0
    assert len(worker.find("got", same_loop=True)) == 2
    assert len(worker.find("closed", same_task=True)) == {"threads": 1, "processes": 2}[pool]


@POOLS
def test_lifespan_failing_to_open_logs_one_line_and_takes_no_message(
    shop: AppHarness, pool: str
) -> None:
    shop.first.publish(b"one")
    worker = shop.run(app(opening="raise OSError('no database')"), pool=pool)
    assert worker.exit_code() == Exit.FAILED
    [_opening, line] = worker.lines
    assert (
        line["detail"]
        == "The lifespan failed to start (shop.py:14). It raised OSError: no database"
    )
    assert shop.first.broker.depth(shop.first.queue) == 1


@POOLS
def test_lifespan_failing_to_close_exits_with_1_after_acks(shop: AppHarness, pool: str) -> None:
    shop.first.publish(b"one")
    worker = shop.run(app(closing="raise OSError('not flushed')"), pool=pool, count=1)
    assert worker.exit_code() == Exit.FAILED
    detail = worker.wait_for("lifespan_failed")["detail"]
    assert re.search("failed to stop .* OSError: not flushed", detail)
    assert shop.first.broker.depth(shop.first.queue) == 0


@POOLS
def test_lifespan_hanging_on_close_ends_at_shutdown_timeout(shop: AppHarness, pool: str) -> None:
    worker = shop.run(app(closing="time.sleep(600)"), pool=pool, shutdown_timeout=1)
    worker.wait_for("connected")
    assert worker.stop() == Exit.UNDRAINED
    assert "The lifespan didn't end" in worker.wait_for("undrained")["detail"]


def test_lifespan_hanging_before_its_yield_is_reported_as_never_started(shop: AppHarness) -> None:
    worker = shop.run(app(opening="time.sleep(600)"), shutdown_timeout=1)
    worker.wait_for("opening")
    assert worker.stop() == Exit.UNDRAINED
    assert "The lifespan never started" in worker.wait_for("undrained")["detail"]


@POOLS
def test_lifespan_closes_even_if_a_handler_hangs(shop: AppHarness, pool: str) -> None:
    shop.first.publish(b"one")
    worker = shop.run(app(handling="time.sleep(600)"), pool=pool, shutdown_timeout=2)
    worker.wait_for("started")
    assert worker.stop() == Exit.UNDRAINED
    assert events(worker, "finished", "closed") == ["closed"]


def test_hanging_async_handler_is_cancelled_before_the_lifespan_closes(shop: AppHarness) -> None:
    source = """
        async def lifespan():
            yield
            say("closed")

        app = App(lifespan=lifespan)

        @app.consumer(FIRST)
        async def handle(body: bytes) -> None:
            try:
                say("started")
                await asyncio.sleep(600)
            finally:
                await asyncio.sleep(0.01)
                say("released")
    """
    shop.first.publish(b"one")
    worker = shop.run(source, shutdown_timeout=2)
    worker.wait_for("started")
    assert worker.stop() == Exit.UNDRAINED
    assert events(worker, "released", "closed", "failed") == ["released", "closed"]


def test_signal_during_start_closes_the_lifespan_without_consuming(shop: AppHarness) -> None:
    shop.first.publish(b"one")
    worker = shop.run(
        app(opening="while not rabbitmq_workers.is_shutting_down(): time.sleep(0.01)")
    )
    worker.wait_for("opening")
    worker.signal(signal.SIGINT)
    assert worker.exit_code() == 0
    assert events(worker, "opened", "started", "closed") == ["opened", "closed"]


@POOLS
def test_crashed_task_group_stops_the_worker(shop: AppHarness, pool: str) -> None:
    source = """
        async def refresh():
            await crash.wait()
            await asyncio.sleep(0.05)
            raise OSError("token expired")

        async def lifespan():
            global crash
            crash = asyncio.Event()
            async with asyncio.TaskGroup() as group:
                group.create_task(refresh())
                yield

        app = App(lifespan=lifespan)

        @app.consumer(FIRST)
        async def handle(body: bytes) -> None:
            crash.set()
    """
    shop.first.publish(b"one")
    worker = shop.run(source, pool=pool)
    assert worker.exit_code() == Exit.FAILED
    detail = worker.wait_for("lifespan_failed")["detail"]
    assert re.match("The lifespan failed to keep running.* OSError: token expired", detail)


def test_replacement_of_a_crashed_process_opens_its_own_lifespan(shop: AppHarness) -> None:
    shop.first.publish(b"crash", b"good")
    source = app(handling="body == b'crash' and os._exit(9)")
    worker = shop.run(source, pool="processes", retries=0, count=1)
    assert worker.exit_code() == 0
    assert events(worker, "opened", "finished", "closed") == [
        "opened",
        "opened",
        "finished",
        "closed",
    ]


def test_replacement_that_cannot_open_its_lifespan_stops_the_worker(shop: AppHarness) -> None:
    marker = str(shop.folder / "down")
    shop.first.publish(b"crash")
    source = app(
        opening=f"assert not os.path.exists({marker!r}), 'postgresql://shop:s3cret@db'",
        handling=f"open({marker!r}, 'w').close(); os._exit(9)",
    )
    worker = shop.run(source, pool="processes")
    assert worker.exit_code() == Exit.FAILED
    assert "postgresql://shop:***@db" in worker.find("failed")[1]["detail"]


def with_start_limit(seconds: float, source: str) -> str:
    """Return an app whose worker allows a new process at least `seconds` to start."""
    return f"""
    from rabbitmq_workers.consume.runners import processes
    processes.START_SECONDS = {seconds}
    {source}"""


def test_replacement_whose_lifespan_hangs_stops_the_worker_and_loses_no_message(
    shop: AppHarness,
) -> None:
    marker = str(shop.folder / "down")
    shop.first.publish(b"crash", b"second", b"third", b"fourth")
    source = app(
        opening=f"os.path.exists({marker!r}) and time.sleep(600)",
        handling=f"open({marker!r}, 'w').close(); os._exit(9)",
    )

    worker = shop.run(with_start_limit(0.1, source), pool="processes")

    assert worker.exit_code() == Exit.FAILED
    _crash, hang = worker.find("failed")
    assert "didn't start within" in hang["detail"]
    assert not worker.find("undrained")
    wait_until(lambda: shop.first.broker.depth(shop.first.queue) == 4)


def test_replacement_whose_lifespan_hangs_exits_with_1_even_beside_an_unfinished_job(
    shop: AppHarness,
) -> None:
    marker = str(shop.folder / "down")
    shop.first.publish(b"long", b"crash")
    source = app(
        opening=f"os.path.exists({marker!r}) and time.sleep(600)",
        handling=f"body == b'long' and time.sleep(600); open({marker!r}, 'w').close(); os._exit(9)",
    )

    worker = shop.run(
        with_start_limit(0.1, source), pool="processes", concurrency=2, shutdown_timeout=1
    )

    assert worker.exit_code() == Exit.FAILED
    assert worker.find("undrained", in_flight=1)


def test_replacement_may_start_as_slowly_as_the_first_process(shop: AppHarness) -> None:
    shop.first.publish(b"one", b"two")
    source = with_start_limit(0.1, app(opening="time.sleep(2)"))

    worker = shop.run(source, pool="processes", max_messages_per_process=1, count=2)

    assert worker.exit_code() == 0
    assert events(worker, "opened", "finished", "failed") == ["opened", "finished"] * 2
