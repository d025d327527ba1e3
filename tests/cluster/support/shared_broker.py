"""Helpers for the test and the drill that follow docs/guides/chart/shared-broker.md."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from devcluster.engine import Cluster
from devcluster.release.helm import Target
from tests.cluster.support.reader import Reader, reader
from tests.cluster.support.releases import (
    delete_namespace,
    wait_until_reusable,
    worker_image_values,
)
from tests.support.guide import read_page


@contextmanager
def platform_reader(cluster: Cluster, folder: Path) -> Iterator[Reader]:
    """Provide a reader of the page, and remove its three namespaces afterwards."""
    wait_until_reusable(cluster, "billing", "shop")
    try:
        yield reader(cluster, "platform", folder)
    finally:
        for namespace in ("billing", "shop", "platform"):
            delete_namespace(Target(cluster, namespace, namespace))


def read_guide(cluster: Cluster) -> str:
    """Return the page, with the cluster's worker image and a broker that asks for little CPU."""
    page = read_page("guides/chart/shared-broker.md")
    page = page.replace("-f service.yaml", f"-f service.yaml -f {worker_image_values(cluster)}")
    small = "--set broker.resources.requests.cpu=100m"
    return page.replace("-f platform.yaml", f"-f platform.yaml {small}")
