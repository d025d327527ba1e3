"""Starts a test cluster of three nodes, and loads the chart's images into it."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest
import yaml

from chartproof import Chart
from chartproof.chart.rendering.render import render
from devcluster import CHART
from devcluster.engine import Cluster, Image
from devcluster.engines.docker import KindEngine
from devcluster.engines.images import build_worker_image, image_references, image_values
from devcluster.engines.node.cluster import NodeCluster
from devcluster.engines.node.engine import NodeEngine
from devcluster.engines.node.layout import ClusterLayout, cluster_layout
from devcluster.progress import Progress
from tests.cluster.support.releases import worker_image_values


@contextmanager
def select_cluster(name: str) -> Iterator[ClusterLayout]:
    """Select the named cluster for this process and its children."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("DEVCLUSTER_NAME", name)
        yield cluster_layout()


def start_nodes() -> NodeCluster:
    """Start the selected cluster's nodes unless they run, and load the chart's images."""
    engine, progress = NodeEngine(nodes=3), Progress()
    worker = build_worker_image(progress)
    others = engine.stand_in_images(image_references(render(Chart.load(CHART), {})), progress)
    cluster = engine.start(progress)
    cluster.load([worker, *others])
    _write_values(cluster, worker)
    return cluster


def start_kind() -> None:
    """Create the selected cluster with kind, and load the worker image. It pulls other images."""
    progress = Progress()
    worker = build_worker_image(progress, builder="docker")
    cluster = KindEngine(nodes=3).start(progress)
    cluster.load([worker])
    _write_values(cluster, worker)


def _write_values(cluster: Cluster, worker: Image) -> None:
    """Write the values file that `worker_image_values` returns.

    That file lowers the broker's CPU request too, so that several releases fit on the nodes.
    """
    values = image_values(worker)
    values["broker"] = {"resources": {"requests": {"cpu": "100m"}}}
    worker_image_values(cluster).write_text(yaml.safe_dump(values))


@contextmanager
def private_cluster(name: str) -> Iterator[NodeCluster]:
    """Provide a new cluster that nobody else uses, and remove it afterwards."""
    with select_cluster(name):
        NodeEngine().stop()  # Remove any cluster that a killed run left behind.
        try:
            yield start_nodes()
        finally:
            NodeEngine().stop()
