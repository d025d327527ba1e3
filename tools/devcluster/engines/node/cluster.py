"""A running cluster of nodes."""

from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from chartproof.errors import ChartproofError
from chartproof.shell import run
from devcluster.engine import Cluster, Image
from devcluster.engines import oci
from devcluster.engines.node.layout import ClusterLayout, NodeLayout
from devcluster.engines.node.machine import ctr, init_pid


class NodeCluster(Cluster):
    """One to three nodes, reachable only from this machine."""

    def __init__(self, layout: ClusterLayout) -> None:
        super().__init__(layout.kubeconfig, layout.name)
        self.layout = layout

    @property
    def nodes(self) -> Sequence[str]:
        """The names of the running nodes."""
        return [node.name for node in self.running_nodes()]

    def load(self, images: Sequence[Image]) -> None:
        """Import images into every node that lacks them or has a different digest."""
        with ThreadPoolExecutor() as pool:
            list(pool.map(partial(_load, images=images), self.running_nodes()))

    def running_nodes(self) -> list[NodeLayout]:
        """Return the nodes that run."""
        return [node for node in self.layout.nodes() if init_pid(node) is not None]


def _load(node: NodeLayout, images: Sequence[Image]) -> None:
    present = _digests(node)
    for image in images:
        digest = oci.manifest_digest(image.archive)
        if digest is not None and present.get(image.reference) == digest:
            continue

        with image.archive.open("rb") as archive:
            # --local skips the transfer service, which takes twice as long.
            run([*ctr(node), "images", "import", "--local", "-"], stdin=archive)
        if image.reference not in _digests(node):
            raise ChartproofError(f"{image.archive}: contains no image named {image.reference}")


def _digests(node: NodeLayout) -> dict[str, str]:
    """Return the digest of each image that a node has, by the image's name."""
    rows = run([*ctr(node), "images", "list"]).stdout.splitlines()[1:]
    return {row.split()[0]: row.split()[2] for row in rows}
