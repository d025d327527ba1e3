"""`chartproof up` on a machine without Docker, in a cluster of one node that these tests break.

Those that are not slow are all that `make test` asks of a real Kubernetes.
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml
from kr8s.objects import ConfigMap

from devcluster.helm import Target
from devcluster.images import build_image, image_values
from devcluster.node.cluster import NodeCluster
from devcluster.node.layout import ClusterLayout
from devcluster.node.machine import init_pid
from devcluster.progress import Progress
from devcluster.watch import Watch
from tests.cluster.conftest import CLUSTER_NAME, REPOSITORY, named, traces
from tests.cluster.releases import helm, kill, loses_nothing
from tests.support.inline import write_chart
from tests.support.make import make
from tests.support.tools import HELM4
from tests.support.words import Words

pytestmark = pytest.mark.needs("cluster")

APPS = REPOSITORY / "apps"
GENTLE = ("--set", "producer.rate=5")
Done = subprocess.CompletedProcess[str]


def chartproof(*words: str | Path) -> Done:
    """Run chartproof as a user does."""
    program = Path(sys.executable).with_name("chartproof")
    return subprocess.run(
        [program, *words], cwd=REPOSITORY, capture_output=True, text=True, check=False
    )


def output(done: Done) -> str:
    """Return what a command printed that has to end well."""
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def layout() -> Iterator[ClusterLayout]:
    """Name a cluster of its own; `make down` leaves nothing of it."""
    with named(f"{CLUSTER_NAME}-up") as layout:
        output(make("down"))  # what a run left that was killed
        try:
            yield layout
        finally:
            output(make("down"))
        assert traces(layout.name) == []


@pytest.fixture(scope="module")
def brought(layout: ClusterLayout) -> str:
    """Bring the chart up on one embedded node, and return what was said."""
    said = output(chartproof("up", "chart", "--engine", "node", *GENTLE))
    assert f"export KUBECONFIG={layout.kubeconfig}\n" in said
    return said


@pytest.fixture
def demo(layout: ClusterLayout, brought: str) -> Target:
    """Give the release that came up."""
    assert brought
    return Target(NodeCluster(layout), "rabbitmq-workers", "demo")


def test_up_ends_in_messages_flowing_and_none_lost(brought: str) -> None:
    confirmed = re.search(r"^confirmed by the producers +([\d,]+)$", brought, re.MULTILINE)
    assert confirmed, brought
    assert int(confirmed[1].replace(",", "")) > 0
    assert f"proven: lost 0 of {confirmed[1]} confirmed messages" in brought


def test_status_shows_every_pod_ready(demo: Target) -> None:
    status = output(chartproof("status"))
    for member in Watch(demo).statuses():
        assert member.ready
        assert member.name in status


def test_a_consumer_and_a_broker_that_are_killed_lose_no_message(
    demo: Target,
) -> None:
    with loses_nothing(demo):
        for component in ("consumer", "broker"):
            kill(Watch(demo), component)


def test_make_up_upgrades_what_is_there(demo: Target) -> None:
    again = output(make("up"))
    for stage in ("upgrade the release", "run the chart's tests", "proven: lost 0 of"):
        assert stage in again
    assert rates(demo) == {"100"}, "make up asks for 100"


@pytest.mark.slow
def test_a_chart_without_notes_proves_itself_and_down_removes_only_its_release(
    demo: Target, tmp_path: Path
) -> None:
    template = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {{ toJson .Values }}"
    files = {"values.yaml": "worker: a", "templates/a.yaml": template, "text": "from a file"}
    write_chart(tmp_path, {**files, "chartproof.yaml": "prove: echo $KUBECONFIG; exit 3"})
    where = ("--release", "shop", "--namespace", "n1")
    up = chartproof("up", tmp_path, "--trust", f"--set-file=worker={tmp_path}/text", *where)
    assert up.returncode == 1
    assert up.stdout.endswith(f"exit code 3\n\n{demo.cluster.kubeconfig}\n"), up.stderr
    installed = ConfigMap.get("a", namespace="n1", api=Watch(demo).api)
    assert installed.data == {"worker": "from a file"}
    output(chartproof("down", *where))
    assert not installed.exists()
    assert rates(demo)


def rates(target: Target) -> set[str]:
    """Return the rates that the producers are set to."""
    settings = ConfigMap.list(namespace=target.namespace, api=Watch(target).api)
    return {each.data["MQ_RATE"] for each in settings if "MQ_RATE" in each.data}


@pytest.mark.slow
@pytest.mark.needs("helm4")
def test_helms_own_command_upgrades_what_up_installed(demo: Target) -> None:
    words: Words = ["upgrade", demo.release, "chart", "--reset-then-reuse-values", "--wait"]
    helm(HELM4, demo.cluster, demo.namespace, *words, *GENTLE)
    assert rates(demo) == {"5"}


@pytest.mark.slow
def test_a_failed_rollout_is_explained_and_up_mends_it(
    demo: Target, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    failed = chartproof("up", "chart", *GENTLE, "--set", "consumer.handler=no_such_module:handle")
    assert failed.returncode == 1
    assert "no_such_module" in failed.stdout + failed.stderr
    assert "consumer" in failed.stdout + failed.stderr
    assert "Traceback" not in failed.stdout + failed.stderr

    config = demo.cluster.kubeconfig
    monkeypatch.setenv("KUBECONFIG", str(config))
    context = yaml.safe_load(config.read_text())["current-context"]
    image = tmp_path / "image.yaml"
    built = build_image("rabbitmq-workers", APPS, Progress())
    image.write_text(yaml.safe_dump(image_values("worker.image", built)))
    up = output(chartproof("up", "chart", "--context", context, "-f", image, *GENTLE))
    assert "proven: lost 0 of" in up


@pytest.mark.slow
@pytest.mark.usefixtures("brought")
def test_up_brings_back_what_was_there_when_the_machine_was_switched_off(
    layout: ClusterLayout,
) -> None:
    for node in layout.nodes():
        if process := init_pid(node):
            os.kill(process, signal.SIGKILL)
    again = output(chartproof("up", "chart", *GENTLE))
    assert "start 1 node(s)" in again
    assert "upgrade the release" in again
    assert "proven: lost 0 of" in again
