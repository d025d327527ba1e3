"""The configuration and names of the nodes."""

import ipaddress
import json
import re
import tomllib
from itertools import combinations
from pathlib import Path

import pytest
import yaml

from chartproof.errors import InputError
from devcluster.down import remove_clusters
from devcluster.engines.choose import ENGINES
from devcluster.engines.node.components import PKI, Software, components, description
from devcluster.engines.node.engine import NodeEngine, cluster_version
from devcluster.engines.node.files import CONFIG, config_files
from devcluster.engines.node.layout import SERVICES, ClusterLayout, NodeLayout, cluster_layout
from devcluster.engines.node.pki import make_pki
from devcluster.progress import Progress

CLUSTER = ClusterLayout("testing", Path("/cache/clusters/testing/node"))
NODES = pytest.mark.parametrize("node", CLUSTER.nodes(), ids=lambda node: node.name)


@NODES
def test_node_configuration_parses_and_has_safe_kubelet_settings(node: NodeLayout) -> None:
    files = config_files(CLUSTER, node)

    kubelet = yaml.safe_load(files["kubelet.yaml"])
    assert kubelet["authentication"]["anonymous"] == {"enabled": False}
    assert kubelet["authorization"] == {"mode": "Webhook"}
    # Images are never deleted, because they can't be pulled again.
    assert kubelet["imageGCHighThresholdPercent"] == 100, "the mark at which it is off"
    assert [signal for signal in kubelet["evictionHard"] if "fs." in signal] == []
    assert yaml.safe_load(files["proxy.yaml"])["hostnameOverride"] == node.name
    assert tomllib.loads(files["containerd.toml"])["version"] == 3
    plugins = json.loads(files["cni/10-pods.conflist"])["plugins"]
    assert plugins[0]["ipam"]["subnet"] == node.pods


def test_api_server_enforces_restricted_pod_security_by_default() -> None:
    first = CLUSTER.node(1)
    admission = yaml.safe_load(config_files(CLUSTER, first)["admission.yaml"])
    assert admission["plugins"][0]["configuration"]["defaults"]["enforce"] == "restricted"
    (api,) = (it.command for it in components(CLUSTER, first) if it.name == "kube-apiserver")
    assert f"--admission-control-config-file={CONFIG}/admission.yaml" in api
    assert "--allow-privileged" not in " ".join(api)


@NODES
def test_every_certificate_in_a_nodes_configuration_exists(
    node: NodeLayout, tmp_path: Path
) -> None:
    make_pki(CLUSTER, tmp_path / "pki")
    configuration = json.dumps([component.command for component in components(CLUSTER, node)])
    configuration += config_files(CLUSTER, node)["kubelet.yaml"]

    files = set(re.findall(rf"{PKI}/([\w.-]+)", configuration))

    assert files
    assert files <= {file.name for file in (tmp_path / "pki").iterdir()}


def test_node_mounts_its_own_folders_and_the_shared_volumes() -> None:
    software = Software(Path("/lower"), Path("/kubernetes"), Path("/coredns"))
    described = description(CLUSTER, CLUSTER.node(2), software)

    assert (described["forward"], described["host_commands"]) == ("", [])
    # Connections from outside go to the API server.
    assert description(CLUSTER, CLUSTER.node(1), software)["forward"] == "10.89.0.1:6443"
    assert described["root"] == {
        "lower": "/lower",
        "upper": f"{CLUSTER.folder}/node2/upper",
        "work": f"{CLUSTER.folder}/node2/work",
        "target": f"{CLUSTER.folder}/node2/root",
    }
    mounts = json.dumps(described["binds"])
    assert f'"{CLUSTER.folder}/volumes"' in mounts
    assert f'"{CONFIG}": "{CLUSTER.folder}/node2/config"' in mounts
    assert "node1" not in mounts


def test_no_two_subnets_of_a_cluster_overlap() -> None:
    subnets = [SERVICES, "10.89.0.0/24", *(node.pods for node in CLUSTER.nodes())]
    for one, other in combinations(map(ipaddress.ip_network, subnets), 2):
        assert not one.overlaps(other)


def test_two_clusters_share_no_name_on_the_machine(monkeypatch: pytest.MonkeyPatch) -> None:
    def names(cluster: str) -> set[object]:
        monkeypatch.setenv("DEVCLUSTER_NAME", cluster)
        layout = cluster_layout()
        own = (node.namespace for node in layout.nodes())
        return {layout.folder, layout.lock, layout.switch, *own}

    assert not names("one") & names("other")


@pytest.mark.parametrize("name", ["", "Upper", "../../x", "-a", "a-", "a" * 41])
def test_invalid_cluster_name_is_refused_by_every_engine(
    monkeypatch: pytest.MonkeyPatch, name: str
) -> None:
    monkeypatch.setenv("DEVCLUSTER_NAME", name)
    for engine in ENGINES:
        with pytest.raises(InputError, match=f"DEVCLUSTER_NAME: found '{name}', expected"):
            remove_clusters(engine, Progress())


@pytest.mark.parametrize("count", [0, 4])
def test_node_count_outside_one_to_three_is_refused(count: int) -> None:
    with pytest.raises(InputError, match=f"--nodes: found {count}, expected 1 to 3"):
        NodeEngine(nodes=count)


def test_stand_ins_skip_other_images_and_refuse_a_digest(
    progress: Progress,
) -> None:
    assert NodeEngine().stand_in_images(["redis", "localhost/rabbitmq-workers:1"], progress) == []
    with pytest.raises(InputError, match="found a digest, expected a tag only"):
        NodeEngine().stand_in_images(
            ["docker.io/library/rabbitmq:4.3-management@sha256:0123"], progress
        )


def test_cluster_keeps_its_version_and_refuses_another(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster = ClusterLayout("testing", tmp_path)
    monkeypatch.setenv("KUBERNETES_VERSION", "1.31.4")
    assert cluster_version(cluster) == "1.31.4"
    cluster.version_file.write_text("1.29.4")
    with pytest.raises(InputError, match=r"found 1.31.4, but the cluster has 1.29.4; .* make down"):
        cluster_version(cluster)
    monkeypatch.delenv("KUBERNETES_VERSION")
    assert cluster_version(cluster) == "1.29.4"
