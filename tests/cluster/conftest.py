"""One real cluster, shared by all tests that don't break it. Each test uses its own namespace."""

import fcntl
import os
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import IO

import pytest

from devcluster.engine import Cluster, Image
from devcluster.engines.docker import KindEngine
from devcluster.engines.node.cgroups import HIERARCHIES
from devcluster.engines.node.cluster import NodeCluster
from devcluster.engines.node.engine import NodeEngine
from devcluster.host.cache import cache_dir, locked
from devcluster.host.debian import install_missing
from tests.cluster.support import addons
from tests.cluster.support.nodes import select_cluster, start_kind, start_nodes
from tests.support import needs, schedule

REPOSITORY = Path(__file__).parents[2]
# To run two suites on one machine, give each its own TEST_CLUSTER. A run deletes any cluster with
# this name. Other projects have kind clusters too, so there the name gets a prefix.
NAME_PREFIX = "rabbitmq-workers-" if needs.uses_kind() else ""
CLUSTER_NAME = NAME_PREFIX + os.environ.get("TEST_CLUSTER", "tests")
# Each process that uses the cluster holds USERS_LOCK in shared mode. A process holds SETUP_LOCK
# while it checks for other users, and starts or removes the cluster.
USERS_LOCK = cache_dir() / "clusters" / f"{CLUSTER_NAME}.users"
SETUP_LOCK = USERS_LOCK.with_suffix(".turn")
# With an empty cache, a module's first test waits for KEDA or another add-on to build.
BUILD_TIMEOUT_SECONDS = 3600


def pytest_itemcollected(item: pytest.Item) -> None:
    """Give each test time to build an add-on, and mark the tests that reach into our nodes."""
    item.add_marker(pytest.mark.timeout(BUILD_TIMEOUT_SECONDS))
    if "node_cluster" in getattr(item, "fixturenames", ()):
        item.add_marker(pytest.mark.needs("node-engine"))


@pytest.hookimpl(tryfirst=True)
def pytest_collection_finish(session: pytest.Session) -> None:
    """Restore the source order within each group of cluster tests after `--failed-first`.

    A group's tests are consecutive steps on one release, so a group may only move as a whole.
    """
    starts: dict[str, int] = {}
    positions = {}
    for number, item in enumerate(session.items):
        if item.path.is_relative_to(Path(__file__).parent):
            start = starts.setdefault(schedule.group(item), number)
            positions[item] = start, item.path, item.location[1] or 0
        else:
            positions[item] = number, item.path, 0
    session.items.sort(key=positions.__getitem__)


class PlainCluster(Cluster):
    """Hides everything about a cluster but its kubeconfig and a way to load images."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster.kubeconfig, cluster.context)
        self._load = cluster.load

    def load(self, images: Sequence[Image]) -> None:
        """Import images into every node."""
        self._load(images)


@pytest.fixture(scope="session")
def cluster(shared_cluster: Cluster) -> Cluster:
    """Provide only what kind offers, so that a test that needs more fails on our own nodes too."""
    return PlainCluster(shared_cluster)


@pytest.fixture(scope="session")
def node_cluster(shared_cluster: Cluster) -> NodeCluster:
    """Provide the same cluster with access to its nodes. On kind, the test is skipped."""
    assert isinstance(shared_cluster, NodeCluster)
    return shared_cluster


@pytest.fixture(scope="session")
def shared_cluster() -> Iterator[Cluster]:
    """Create three nodes for all processes of a run. Tests ask for `cluster` or `node_cluster`."""
    with _open_users_lock() as users_lock:
        with locked(SETUP_LOCK), select_cluster(CLUSTER_NAME) as layout:
            if _is_only_user(users_lock):
                _create_cluster()
            fcntl.flock(users_lock, fcntl.LOCK_SH)
            running = KindEngine().connect() if needs.uses_kind() else NodeCluster(layout)
        yield running


def _create_cluster() -> None:
    """Create the selected cluster, after removing any that a killed run left behind."""
    if needs.uses_kind():
        KindEngine().stop()
        start_kind()
    else:
        NodeEngine().stop()
        addons.network_policies(start_nodes())


@pytest.hookimpl(trylast=True)
def pytest_sessionfinish() -> None:
    """Remove the cluster after its last user, even if xdist's workers were interrupted."""
    with (
        locked(SETUP_LOCK),
        select_cluster(CLUSTER_NAME) as layout,
        _open_users_lock() as users_lock,
    ):
        if not _is_only_user(users_lock):
            return
        if needs.uses_kind():
            KindEngine().stop()
        elif layout.folder.exists():
            NodeEngine().stop()


@contextmanager
def _open_users_lock() -> Iterator[IO[str]]:
    USERS_LOCK.parent.mkdir(parents=True, exist_ok=True)
    with USERS_LOCK.open("a") as users_lock:
        yield users_lock


def _is_only_user(users_lock: IO[str]) -> bool:
    """Return whether no other process uses the cluster. If so, the lock is now exclusive."""
    try:
        fcntl.flock(users_lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def find_leftovers(name: str) -> list[str]:
    """Return what is left of a cluster: processes, mounts, namespaces, cgroups and folders."""
    folder = cache_dir() / "clusters" / name / "node"
    install_missing("ps")
    processes = subprocess.check_output(["ps", "-eo", "args"], text=True).splitlines()
    mounts = Path("/proc/mounts").read_text().splitlines()
    found = [line for line in [*processes, *mounts] if str(folder) in line]
    found += [path.name for path in Path("/run/netns").glob(f"devcluster-{name}-*")]
    # A node's cgroup is at the top on cgroup v2, and one level down on v1. Don't search deeper:
    # the pods of other clusters come and go there, and `glob` fails on a folder that vanishes.
    for pattern in (f"devcluster-{name}-*", f"*/devcluster-{name}-*"):
        found += [str(path) for path in HIERARCHIES.glob(pattern)]
    return found + ([str(folder)] if folder.exists() else [])
