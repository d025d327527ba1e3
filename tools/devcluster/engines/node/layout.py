"""A cluster's folders, and the names and addresses of its nodes.

Each cluster has isolated network namespaces, so all clusters can use the same addresses.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from devcluster.engine import cluster_name
from devcluster.host.cache import cache_dir

MAX_NODES = 3
API_PORT = 6443
SERVICES = "10.96.0.0/16"
FIRST_SERVICE = "10.96.0.1"  # The ClusterIP at which pods reach the API server.
DOMAIN = "cluster.local"


@dataclass(frozen=True)
class NodeLayout:
    """One node of a cluster; the first, number 1, runs the control plane as well."""

    cluster: str
    number: int
    folder: Path
    """Contains everything that the node writes."""

    @property
    def name(self) -> str:
        """The name of the Node object."""
        return f"node{self.number}"

    @property
    def namespace(self) -> str:
        """The name of its network namespace, and of the cgroup that all its pods are in."""
        return f"devcluster-{self.cluster}-{self.number}"

    @property
    def address(self) -> str:
        """Its IPv4 address."""
        return f"10.89.0.{self.number}"

    @property
    def pods(self) -> str:
        """The subnet of its pods."""
        return f"10.244.{self.number}.0/24"

    @property
    def control_plane(self) -> bool:
        """Whether this node runs the control plane."""
        return self.number == 1

    @property
    def config(self) -> Path:
        """The folder that the node sees as CONFIG."""
        return self.folder / "config"

    @property
    def logs(self) -> Path:
        """The folder that the node sees as LOGS, with one file per component."""
        return self.folder / "logs"


@dataclass(frozen=True)
class ClusterLayout:
    """The paths and addresses of a named cluster."""

    name: str
    folder: Path

    @property
    def lock(self) -> Path:
        """The file that a process locks while it starts or stops the cluster."""
        return self.folder.with_suffix(".lock")

    @property
    def kubeconfig(self) -> Path:
        """The admin kubeconfig, for use on the host."""
        return self.folder / "admin.kubeconfig"

    @property
    def pki(self) -> Path:
        """The folder of keys and certificates."""
        return self.folder / "pki"

    @property
    def version_file(self) -> Path:
        """The file with the version of Kubernetes that the cluster was created with."""
        return self.folder / "version"

    @property
    def volumes(self) -> Path:
        """The folder of all persistent volumes, which every node sees at the same path."""
        return self.folder / "volumes"

    @property
    def switch(self) -> str:
        """The network namespace of the bridge that connects the nodes."""
        return f"devcluster-{self.name}-switch"

    @property
    def api(self) -> str:
        """Where the nodes find the API server."""
        return f"{self.node(1).address}:{API_PORT}"

    def node(self, number: int) -> NodeLayout:
        """Return the node of this number, counted from 1."""
        return NodeLayout(self.name, number, self.folder / f"node{number}")

    def nodes(self, count: int = MAX_NODES) -> Sequence[NodeLayout]:
        """Return the first `count` nodes."""
        return [self.node(number) for number in range(1, count + 1)]


def cluster_layout() -> ClusterLayout:
    """Return the local cluster's layout. Raises InputError if its name is invalid."""
    name = cluster_name()
    return ClusterLayout(name, cache_dir() / "clusters" / name / "node")
