"""Releases that really run as processes: messages flow, failures heal, and nothing is left."""

import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path

import httpx
import pika
import pytest
import yaml

from chartproof import Chart
from chartproof.chart.options import RenderOptions
from chartproof.chart.render import render
from chartproof.errors import ChartproofError, InputError
from devcluster import CHART, DEFAULT_NAMESPACE
from devcluster.cache import cache_dir
from devcluster.ledger import auditing
from devcluster.processes.engine import ProcessesEngine
from devcluster.processes.ports import administrator_login
from devcluster.progress import Progress
from devcluster.status import following
from tests.support.inline import write_chart
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")
REPOSITORY = Path(__file__).parents[2]
eventually = partial(wait_until, within_s=180, every_s=0.2)
# Must be unique on this machine, because the test kills processes by this name.
RELEASE = f"test-{os.getpid()}"
FULL_NAME = f"{RELEASE}-rabbitmq-workers"
FAILING = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  template:
    spec:
      containers:
        - name: till
          image: workers
          command: [sh, -c, "echo no change left; exit 3"]
          readinessProbe: {httpGet: {port: 80}}
"""


@pytest.fixture
def engine(monkeypatch: pytest.MonkeyPatch) -> Iterator[ProcessesEngine]:
    """Give an engine of the test's own; whatever it started is gone afterwards."""
    monkeypatch.setenv("DEVCLUSTER_NAME", RELEASE)
    engine = ProcessesEngine()
    yield engine
    engine.stop()


def as_nobody(*words: str) -> str:
    """Run devcluster as an unprivileged user, and return its output."""
    user = ["unshare", "--user", "--map-user=65534", "--map-group=65534"]
    command = [*user, sys.executable, "-m", "devcluster", *words]
    done = subprocess.run(command, cwd=REPOSITORY, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def processes_of(pod: str) -> list[int]:
    """Return the ids of all processes whose environment names the pod."""
    found = []
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if f"HOSTNAME={FULL_NAME}-{pod}\0".encode() in (folder / "environ").read_bytes():
                found.append(int(folder.name))
    return found


@pytest.mark.slow
def test_unprivileged_release_survives_failures_and_down_leaves_nothing(
    engine: ProcessesEngine,
) -> None:
    # The only consumer has a custom name.
    workers = ("producer.rate=200", "consumer.enabled=false", "workers.more.role=consumer")
    sets = [word for each in workers for word in ("--set", each)]
    output = as_nobody("up", "--engine", "processes", "--release", RELEASE, *sets)
    assert ", 0 lost" in output
    assert "It runs as processes, without Kubernetes" in output
    assert_broker_is_published(output)
    with subprocess.Popen(
        [sys.executable, "-m", "devcluster", "logs", "more", "--release", RELEASE],
        stdout=subprocess.PIPE,
    ) as logs:
        assert logs.stdout
        assert any(b"Hello World" in line for line in logs.stdout)
        logs.terminate()
    assert {status.component for status in engine.statuses()} == {
        "broker",
        "reconciler",
        "producer",
        "more",
    }

    with auditing(engine) as ledger:
        killed = {f"{FULL_NAME}-more-0", f"{FULL_NAME}-broker-0"}
        for process in [*processes_of("more-0"), *processes_of("broker-0")]:
            with suppress(ProcessLookupError):  # it ended with the first of its container
                os.kill(process, signal.SIGKILL)
        eventually(lambda: restarted(engine) == killed)
        eventually(lambda: all(status.ready for status in engine.statuses()))
        before = ledger.confirmed()
        eventually(lambda: ledger.confirmed() > before + 100)
        result = ledger.settle()
    assert result.lost == 0, result.lost_lines()
    assert restarted(engine) == killed
    assert_broker_is_published(output)

    assert (cache_dir() / "processes" / RELEASE).stat().st_mode & 0o777 == 0o700
    with pytest.raises(InputError, match="no component mroe; choose from broker, more,"):
        following("mroe", None, "processes", DEFAULT_NAMESPACE, RELEASE)
    again = RenderOptions(RELEASE, DEFAULT_NAMESPACE, objects=engine.secrets())
    assert (
        administrator_login(render(Chart.load(CHART), {}, again)) == engine.login_file.read_text()
    )
    as_nobody("down", "--release", "another")
    assert engine.running()
    as_nobody("down", "--engine", "processes", "--release", RELEASE)
    assert not processes_of("broker-0")
    assert (engine.running(), engine.statuses(), engine.logs("broker")) == (False, [], [])


def assert_broker_is_published(output: str) -> None:
    """Log in over AMQP and HTTP, with only what `up` printed."""
    (file,) = re.findall(r"^  cat (.*)$", output, re.MULTILINE)
    login = yaml.load(Path(file).read_text(), yaml.BaseLoader)  # noqa: S506 - builds only strings
    (page,) = re.findall(r"^Management page: (.*)$", output, re.MULTILINE)
    answer = httpx.get(f"{page}/api/whoami", auth=(login["user"], login["password"]))
    assert answer.json()["name"] == "admin"
    (amqp,) = re.findall(r"^AMQP: amqp://(.*)$", output, re.MULTILINE)
    url = f"amqp://{login['user']}:{login['password']}@{amqp}"
    with pika.BlockingConnection(pika.URLParameters(url)) as connection:
        connection.channel().queue_declare("test", passive=True)


def restarted(engine: ProcessesEngine) -> set[str]:
    """Return the pods that were started again."""
    return {status.name for status in engine.statuses() if status.restarts}


def test_a_container_that_keeps_failing_is_reported_with_its_last_lines(
    engine: ProcessesEngine, progress: Progress, tmp_path: Path
) -> None:
    chart = write_chart(tmp_path, {"templates/all.yaml": FAILING})
    with pytest.raises(ChartproofError) as caught:
        engine.run(render(chart), progress)
    output = str(caught.value).splitlines()
    assert output[0].startswith("shop-0: till ")
    assert output[-1] == "  shop-0.till: no change left"
