"""The chart that `chartproof new` creates, unchanged, on a real Kubernetes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from kr8s.objects import Pod

from chartproof import Chart
from chartproof.chart.render import render
from chartproof.cli.scaffold import create
from devcluster import oci
from devcluster.engine import Image
from devcluster.forward import free_ports
from devcluster.node.cluster import NodeCluster
from devcluster.oci import Entry
from tests.cluster.reader import Reader, reader
from tests.cluster.releases import end, wait_for
from tests.support.tools import BUSYBOX

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

APPLETS = ("sh", "date", "sleep")
GREETING = b"It works.\n"
# The image of the web chart is an nginx that stands in for the user's own; this stands in for it.
SERVE = ["/bin/busybox", "httpd", "-f", "-p", "8080", "-h", "/www"]


@pytest.fixture
def installed(cluster: NodeCluster, tmp_path: Path) -> Iterator[Reader]:
    """Begin a chart and install it by the command in its README.md, with the image it names."""
    create(tmp_path / "shop")
    load(cluster, image(Chart.load(tmp_path / "shop/chart")), tmp_path)
    one = reader(cluster, "new-web", tmp_path / "shop")
    page = (tmp_path / "shop/chart/README.md").read_text("utf-8")
    (outcome,) = one.types(page)
    assert "install" in outcome.command.words
    yield one
    end(one.target)


def image(chart: Chart) -> str:
    """Return the image of a chart's one Deployment."""
    (deployment,) = render(chart, {}).of_kind("Deployment")
    (container,) = deployment.body["spec"]["template"]["spec"]["containers"]
    return str(container["image"])


def load(cluster: NodeCluster, reference: str, folder: Path) -> None:
    """Put an image of Busybox into the cluster, which serves a page unless it is told otherwise."""
    entries = [
        *map(Entry, ("bin", "www")),
        Entry("bin/busybox", BUSYBOX.path().read_bytes()),
        *(Entry(f"bin/{name}", link="busybox") for name in APPLETS),
        Entry("www/index.html", GREETING),
    ]
    layer = oci.layer(folder / "layer.tar", entries)
    archive = folder / "image.tar"
    oci.write_archive(archive, reference, [layer], {"Entrypoint": SERVE, "Env": ["PATH=/bin"]})
    repository, _, tag = reference.rpartition(":")
    cluster.load([Image(repository, tag, archive)])


def ready_pod(one: Reader) -> Pod | None:
    """Return the release's one pod, once it is ready."""
    pods: list[Any] = list(Pod.list(namespace=one.target.namespace, api=one.watch.api))
    if not pods:  # Helm can return before the controller has created it.
        return None
    (pod,) = pods
    return pod if pod.ready() else None


def command_in_notes(notes: str) -> str:
    """Return the command that a chart's notes show."""
    (found,) = re.findall(r"^  (kubectl .*)$", notes, re.M)
    return str(found)


def test_the_web_chart_serves_its_page_at_the_port_that_its_notes_name(installed: Reader) -> None:
    wait_for(lambda: ready_pod(installed) is not None)
    (port,) = free_ports(1)
    forward = command_in_notes(installed.runs("helm get notes shop")).replace(" 8080:", f" {port}:")
    ask = f"{BUSYBOX.path()} wget -q -O - http://127.0.0.1:{port}/"
    output = installed.runs(f"{forward} & until {ask}; do sleep 0.2; done; kill $!")
    assert GREETING.decode() in output
