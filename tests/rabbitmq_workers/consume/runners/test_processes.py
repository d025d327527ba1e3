"""The child process that runs a handler, tested without a broker or a supervising service."""

import socket
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from rabbitmq_workers.consume.runners.processes import ProcessCrashError
from tests.rabbitmq_workers.consume.runners.child_process import child_process
from tests.support.waiting import wait_until

APP = """\
import asyncio
import rabbitmq_workers

async def refresh():
    await crash.wait()
    raise OSError("token expired")

async def lifespan():
    global crash
    crash = asyncio.Event()
    async with asyncio.TaskGroup() as group:
        group.create_task(refresh())
        yield

app = rabbitmq_workers.App(lifespan=lifespan)

@app.consumer("orders")
async def handle(body: bytes) -> None:
    if body == b"crash":
        crash.set()
        await asyncio.sleep(600)
"""


async def handle(_body: bytes) -> None:
    """Stand in for the handler in the parent process. Only the child runs the real one."""


def test_crashed_lifespan_is_remembered_after_its_process_is_replaced(tmp_path: Path) -> None:
    with child_process(tmp_path, APP, handle) as (process, call):
        assert not process.has_lost_lifespan
        with pytest.raises(ProcessCrashError, match="exit code 70"):
            call(b"crash")
        assert call(b"good") == {}
        assert process.has_lost_lifespan


CRAWLER = """\
import os, signal, time
from pathlib import Path
import rabbitmq_workers

app = rabbitmq_workers.App()

@app.consumer("orders")
def handle(body: bytes) -> None:
    signals = []
    signal.signal(signal.SIGTERM, lambda number, _: signals.append(number))
    Path(os.fsdecode(body)).touch()
    while not (signals or rabbitmq_workers.is_shutting_down()):
        time.sleep(0.01)
    assert not signals, "a library would have cut its work short"
"""


def test_shutdown_reaches_a_handler_without_a_signal_that_a_library_could_catch(
    tmp_path: Path,
) -> None:
    started = tmp_path / "started"
    with ThreadPoolExecutor(1) as pool, child_process(tmp_path, CRAWLER, handle) as (process, call):
        failures = pool.submit(call, bytes(started))
        wait_until(started.exists)
        process.announce_shutdown()
        assert failures.result(60) == {}


FLUSHING = """\
import _imp, atexit, sys, time
from pathlib import Path
import rabbitmq_workers

class SlowDisk:
    def find_spec(self, *_):
        time.sleep(1)

# Takes the import lock when it is collected, like the remains of a failed import.
class Garbage:
    def __init__(self):
        self.cycle = self

    def __del__(self):
        _imp.acquire_lock()
        _imp.release_lock()

@atexit.register
def flush():
    Garbage()
    Path(__file__).with_name("exiting").touch()
    time.sleep(0.2)

app = rabbitmq_workers.App()

@app.consumer("orders")
def handle(body: bytes) -> None:
    sys.meta_path.insert(0, SlowDisk())
"""


def test_process_disconnected_and_scraped_during_an_exit_handler_does_not_hang(
    tmp_path: Path,
) -> None:
    """Python's exit waits forever for the import lock, if it has frozen a thread that holds it."""
    with child_process(tmp_path, FLUSHING, handle) as (process, call):
        assert call(b"good") == {}

        process._socket.shutdown(socket.SHUT_WR)  # Only the main thread notices this.
        wait_until((tmp_path / "exiting").exists)
        process.disconnect()
        process.inspector.collect()

        assert process.wait(20) is not None
