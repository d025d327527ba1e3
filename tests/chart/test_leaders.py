"""Queues are led by all brokers alike, on three real ones."""

from __future__ import annotations

import io
import os
from collections.abc import Callable, Iterator

import pytest
from rich.console import Console

from chartproof import Chart, Release, RenderOptions
from chartproof import render as render_chart
from devcluster.processes.engine import ProcessesEngine
from devcluster.progress import Progress
from tests.admin.pod import described
from tests.support.waiting import wait_until

Render = Callable[..., Release]

WITHIN_S = 180
COUNT_LEADERS = """
import collections, http.client, json, ssl, time
while True:
    api = http.client.HTTPSConnection("mq-broker", 15671, context=ssl._create_unverified_context())
    api.request("GET", "/api/queues", headers={"Authorization": "Basic YWRtaW46cHc="})  # admin:pw
    queues = [queue for queue in json.load(api.getresponse()) if queue["type"] == "quorum"]
    print(sorted(collections.Counter(queue["leader"] for queue in queues).values()), flush=True)
    time.sleep(2)
"""


@pytest.mark.parametrize("is_on", [True, False])
def test_spread_leaders_on_or_off_is_passed_to_the_reconciler(render: Render, is_on: bool) -> None:
    assert described(render({"broker": {"spreadLeaders": is_on}}))["spread_leaders"] is is_on


@pytest.fixture
def engine(monkeypatch: pytest.MonkeyPatch) -> Iterator[ProcessesEngine]:
    """Give an engine of the test's own; whatever it started is gone afterwards."""
    monkeypatch.setenv("DEVCLUSTER_NAME", f"leaders-{os.getpid()}")
    engine = ProcessesEngine()
    yield engine
    engine.stop()


def last_line(engine: ProcessesEngine, container: str) -> str:
    """Return the last line in the log of one of the producer's containers."""
    (log,) = (each for each in engine.logs("producer") if each.name.endswith(f".{container}.log"))
    return log.read_text().strip().rpartition("\n")[2]


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_three_brokers_on_ipv6_alone_lead_as_many_queues_each_and_copy_streams_over_tls(
    engine: ProcessesEngine, chart: Chart, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("DEVCLUSTER_POD_NETWORK", "fd00:244::/112")
    sidecar = {"name": "leaders", "image": "python", "command": ["python3", "-c", COUNT_LEADERS]}
    values = {
        "audit": True,
        "fullnameOverride": "mq",
        "workerDefaults": {"image": {"pullPolicy": "Never"}},  # as `make up` sets it
        "broker": {"replicas": 3, "tls": {"enabled": True}, "auth": {"password": "pw"}},
        "producer": {"queue": "stream", "extraContainers": [sidecar]},
        "consumer": {"enabled": False},
        # Nine quorum queues: four, their dead-letter queues, and that of `helm test`.
        "queues": {"stream": {"type": "stream"}, **{name: {} for name in "abcd"}},
    }
    release = render_chart(chart, values, RenderOptions(f"leaders-{os.getpid()}", "market"))
    engine.run(release, Progress(Console(file=io.StringIO())))
    # A message in a stream is confirmed once most brokers have it.
    wait_until(lambda: "confirmed" in last_line(engine, "producer"), WITHIN_S, every_s=0.5)
    wait_until(lambda: last_line(engine, "leaders") == "[3, 3, 3]", WITHIN_S, every_s=0.5)
    assert "error: " not in engine.logs("reconciler")[0].read_text().rpartition("matches")[2]
