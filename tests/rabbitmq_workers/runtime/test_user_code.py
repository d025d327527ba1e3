"""A worker keeps working when user code changes logging, forks or starts threads."""

import json
import logging
import logging.config
import os
import random
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from opentelemetry.trace import NoOpTracer

from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.settings import load_connection, reload_secrets
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.tracing import trace_publish
from tests.support.harness import WorkerHarness
from tests.support.processes import is_running


def run(script: str, **environment: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-c", script],
        env={**os.environ, **environment},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


@pytest.fixture
def _log() -> Iterator[None]:
    root = logging.getLogger()
    before, factory = (root.handlers[:], root.level), logging.getLogRecordFactory()
    yield
    logging.setLogRecordFactory(factory)
    root.handlers[:], root.level = before
    logging.disable(logging.NOTSET)
    for name in list(root.manager.loggerDict):  # dictConfig() disables them all.
        logging.getLogger(name).disabled = False


@pytest.mark.usefixtures("_log")
def test_user_logging_config_cannot_silence_or_duplicate_worker_logs(
    capsys: pytest.CaptureFixture[str],
) -> None:
    logs.set_up("info", "json")
    logging.config.dictConfig({"version": 1})
    logging.basicConfig(level="INFO", stream=sys.stdout)
    logging.disable(logging.CRITICAL)
    logging.setLogRecordFactory(lambda *_: 1 / 0)
    logs.event("failed", id="a-1")
    [line] = capsys.readouterr().out.splitlines()
    assert json.loads(line)["id"] == "a-1"


@pytest.mark.usefixtures("_log")
def test_human_log_format_escapes_control_characters(
    capsys: pytest.CaptureFixture[str],
) -> None:
    logs.set_up("info", "human")
    forged = "a\n12:00:00 info    drained\x1b[2J"
    try:
        raise ValueError(forged)
    except ValueError as error:
        logs.event("failed", error=error, id=forged)
    first, *trace = capsys.readouterr().out.splitlines()
    assert first.endswith(r"id=a\n12:00:00 info    drained\x1b[2J")
    assert all(line.startswith("  ") for line in trace)
    assert "\x1b" not in "".join(trace)


FORKS = """
import os, time
from prometheus_client import CollectorRegistry
from rabbitmq_workers.runtime import health
from rabbitmq_workers.runtime.shutdown import Drain
from rabbitmq_workers.telemetry.metrics import ProcessStatus, Status

port = health.serve(0, ProcessStatus({"": Status()}), CollectorRegistry()).port
Drain(1).listen()
child = os.fork()
if child == 0:
    os.close(1), os.close(2)
    time.sleep(60)
print(port, child, flush=True)
os.kill(os.getpid(), 9)
"""


def test_forked_child_has_default_signals_and_no_health_socket() -> None:
    port, child = map(int, run(FORKS).stdout.split())
    try:
        with closing(socket.socket()) as client:
            assert client.connect_ex(("127.0.0.1", port)) != 0
    finally:
        os.kill(child, signal.SIGTERM)
    for _ in range(200):
        if not is_running(child):
            return
        threading.Event().wait(0.05)
    os.kill(child, signal.SIGKILL)
    pytest.fail("SIGTERM did not end it")


def test_thread_started_on_import_does_not_block_error_exit(tmp_path: Path) -> None:
    thread = "import threading, time; threading.Thread(target=time.sleep, args=(3600,)).start()"
    (tmp_path / "busy.py").write_text(thread)
    begin = "import sys, _workers_launcher; sys.argv[1:] = ['definitions', 'busy:handle']"
    done = run(f"{begin}; _workers_launcher.main()", PYTHONPATH=str(tmp_path))
    assert done.stderr.startswith("Can't load busy:handle. The module 'busy' (")
    assert "has no 'handle'" in done.stderr
    assert done.returncode == 2


def test_commands_import_without_fcntl_as_on_windows() -> None:
    done = run("import sys; sys.modules['fcntl'] = None; import rabbitmq_workers.cli.main")
    assert done.returncode == 0, done.stderr


def test_chdir_and_random_seed_do_not_affect_paths_or_trace_ids(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "MQ_URL").write_text("amqp://u:p@host")
    settings = load_connection(environ={"MQ_SECRETS_DIR": "."})
    monkeypatch.chdir("/")
    assert reload_secrets(settings).secrets_dir == tmp_path

    # An SDK, which other tests set up, would choose the ids itself.
    monkeypatch.setattr("rabbitmq_workers.telemetry.tracing._tracer", NoOpTracer())
    traces = set()
    for _ in range(2):
        random.seed(1)
        sent = trace_publish(encode_message("", "a-1"), "", "orders")
        traces.add((sent.properties.headers or {})["traceparent"])
    assert len(traces) == 2


def test_monkey_patched_threading_raises_config_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("_thread.start_new_thread", lambda *_: None)
    with pytest.raises(ConfigError, match=r"replaces Python's threads.*gevent"):
        loader.find("MQ_HANDLER", "json:loads")


@pytest.mark.needs("broker")
def test_a_handler_may_fork_and_use_a_pool_of_processes(harness: WorkerHarness) -> None:
    produced = harness.produce(5)
    consumer = harness.start("run", handler="trial:fork", count=5)
    assert consumer.exit_code() == 0
    assert consumer.handled == dict.fromkeys(produced, 1)
    assert [line["on_sigterm"] for line in consumer.find("pooled")] == [repr(signal.SIG_DFL)] * 5


@pytest.mark.needs("broker")
def test_thread_left_by_handler_does_not_block_worker_exit(
    harness: WorkerHarness,
) -> None:
    harness.produce(1)
    consumer = harness.start("run", handler="trial:leave_a_thread", count=1)
    assert consumer.exit_code() == 0
    assert consumer.wait_for("left_running")["threads"] == ["MainThread", "forever"]


@pytest.mark.needs("broker")
def test_handler_holding_gil_is_logged_as_stalled(harness: WorkerHarness) -> None:
    harness.produce(1)
    consumer = harness.start("run", handler="trial:hold_up_all", heartbeat=1)
    assert "MQ_POOL=processes" in consumer.wait_for("stalled")["detail"]
