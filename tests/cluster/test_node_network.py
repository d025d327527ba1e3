"""The virtual network links between nodes, in real network namespaces."""

import pytest

from devcluster.engines.node import network
from devcluster.engines.node.layout import cluster_layout


@pytest.mark.needs("node-engine")
@pytest.mark.extended
def test_disconnected_node_can_be_connected_again_at_once(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("DEVCLUSTER_NAME", "node-cable")
    cluster = cluster_layout()
    node = cluster.node(2)
    network.create_bridge(cluster)
    try:
        for _ in range(20):
            network.connect(cluster, node)
            network.disconnect(node)
    finally:
        network.disconnect(node)
        network.remove_namespace(cluster.switch)

    assert not {node.namespace, cluster.switch} & set(network.namespaces())
