"""A node's cgroups, tested on folders that imitate cgroup v1 and v2."""

from pathlib import Path

import pytest

from devcluster.engines.node.cgroups import is_v2, make_cgroup, remove_cgroup
from devcluster.engines.node.layout import NodeLayout

NODE = NodeLayout("testing", 2, Path("/unused"))


@pytest.fixture
def v1(tmp_path: Path) -> Path:
    """Provide a fake cgroup v1 tree: two hierarchies, and a symlink to one of them."""
    for name in ("cpuset", "memory"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "cgroup.procs").write_text("")
    (tmp_path / "cpuset" / "cpuset.cpus").write_text("0-1\n")
    (tmp_path / "cpuset" / "cpuset.mems").write_text("0\n")
    (tmp_path / "also-memory").symlink_to("memory")
    return tmp_path


@pytest.fixture
def v2(tmp_path: Path) -> Path:
    """Provide a fake cgroup v2 tree with the controllers cpu and memory, and the unneeded rdma."""
    (tmp_path / "cgroup.controllers").write_text("cpu memory rdma\n")
    (tmp_path / "cgroup.procs").write_text("")
    group = tmp_path / "devcluster-testing-2"
    group.mkdir()
    (group / "cgroup.controllers").write_text("cpu memory\n")
    return tmp_path


def test_cgroup_v1_is_created_in_every_hierarchy_with_its_cpuset(v1: Path) -> None:
    make_cgroup(NODE, v1)

    assert not is_v2(v1)
    assert (v1 / "memory" / "devcluster-testing-2").is_dir()
    assert (v1 / "cpuset" / "devcluster-testing-2" / "cpuset.cpus").read_text() == "0-1\n"
    assert (v1 / "cpuset" / "devcluster-testing-2" / "cpuset.mems").read_text() == "0\n"


def test_cgroup_v2_delegates_the_available_controllers(v2: Path) -> None:
    make_cgroup(NODE, v2)

    assert is_v2(v2)
    assert (v2 / "cgroup.subtree_control").read_text() == "+cpu +memory"
    assert (v2 / "devcluster-testing-2" / "cgroup.subtree_control").read_text() == "+cpu +memory"


def test_removing_a_cgroup_removes_its_children_and_no_sibling(v1: Path) -> None:
    (v1 / "memory" / "devcluster-testing-2" / "kubepods" / "pod1").mkdir(parents=True)
    (v1 / "memory" / "devcluster-testing-20").mkdir()

    assert remove_cgroup(NODE, v1)

    assert sorted(path.name for path in (v1 / "memory").iterdir() if path.is_dir()) == [
        "devcluster-testing-20"
    ]


def test_cgroup_with_a_process_is_not_removed(v1: Path) -> None:
    busy = v1 / "memory" / "devcluster-testing-2"
    busy.mkdir()
    # This file makes rmdir fail, as a process in a real cgroup would.
    (busy / "cgroup.procs").write_text("1\n")

    assert not remove_cgroup(NODE, v1)
    assert busy.exists()


def test_removing_a_missing_cgroup_succeeds(v1: Path) -> None:
    assert remove_cgroup(NODE, v1)
