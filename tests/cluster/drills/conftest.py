"""The drills run only on our own nodes, because many of them damage a node or a volume."""

import pytest

from devcluster.engines.node.cluster import NodeCluster


@pytest.fixture(scope="session")
def cluster(node_cluster: NodeCluster) -> NodeCluster:
    """Give every drill access to the nodes."""
    return node_cluster
