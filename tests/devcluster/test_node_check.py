"""The errors for a node that can't run or doesn't start."""

import os
import shutil
import subprocess
import sys
from collections import namedtuple
from pathlib import Path

import pytest

from chartproof.errors import ChartproofError
from devcluster.engine import Problem
from devcluster.engines.node.check import namespaces_problem, node_error
from devcluster.engines.node.engine import NodeEngine
from devcluster.engines.node.layout import NodeLayout, cluster_layout
from devcluster.host.cache import locked

Usage = namedtuple("Usage", "total used free")


@pytest.mark.parametrize(
    "error",
    [
        'E1123 20:15:30.952812      47 run.go:72] "command failed" err="no /etc/passwd"',
        '{"level":"fatal","msg":"cannot listen"}',
        'time="2026-11-23T20:15:35Z" level=error msg="no space"',
        'Error: "kube-apiserver" does not take any arguments',
        "panic: no route",
    ],
)
def test_node_error_has_the_node_the_reason_and_the_logs_errors(tmp_path: Path, error: str) -> None:
    node = NodeLayout("testing", 1, tmp_path)
    headline = f"node1: not ready after 120 s\n{node.logs}/kubelet.log ends with:"
    assert str(node_error(node, "kubelet", "not ready after 120 s")) == headline  # no log yet
    node.logs.mkdir()
    (node.logs / "kubelet.log").write_text(f"I1123 started\n{error}\nI1123 stopping\n")
    assert str(node_error(node, "kubelet", "not ready after 120 s")) == f"{headline}\n  {error}"


def test_node_error_shows_the_end_of_a_log_without_errors(tmp_path: Path) -> None:
    (tmp_path / "logs").mkdir()
    (tmp_path / "logs/boot.log").write_text("".join(f"line {number}\n" for number in range(20)))
    output = str(node_error(NodeLayout("testing", 1, tmp_path), "boot", "off")).splitlines()
    assert (len(output), output[-1]) == (8, "  line 19")


@pytest.fixture
def machine(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> pytest.MonkeyPatch:
    """Provide a machine that meets every requirement, with an empty cache."""
    monkeypatch.setenv("DEVCLUSTER_CACHE", str(tmp_path))
    monkeypatch.setattr(sys, "platform", "linux")
    monkeypatch.setattr("devcluster.engines.node.check.namespaces_problem", lambda: None)
    monkeypatch.setattr("devcluster.engines.node.check.file_system", lambda _: "xfs")
    monkeypatch.setattr("devcluster.engines.node.check.packages_problem", lambda: None)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: Usage(10**12, 0, 10**12))
    return monkeypatch


@pytest.mark.usefixtures("machine")
def test_machine_with_everything_has_no_problem() -> None:
    assert NodeEngine().problem() is None


def test_error_without_linux_suggests_docker(machine: pytest.MonkeyPatch) -> None:
    machine.setattr(sys, "platform", "darwin")
    expected = Problem("needs Linux, this is darwin", "install or start Docker")
    assert NodeEngine().problem() == expected


def test_error_without_root_suggests_sudo(machine: pytest.MonkeyPatch) -> None:
    machine.setattr("devcluster.engines.node.check.namespaces_problem", namespaces_problem)
    machine.setattr(os, "geteuid", lambda: 1000)
    assert NodeEngine().problem() == Problem("needs root, this is user 1000", "run it with sudo")


@pytest.mark.needs("namespaces")
@pytest.mark.parametrize("capability", ["sys_admin", "net_admin"])
def test_error_for_a_missing_capability_suggests_a_privileged_container(capability: str) -> None:
    ask = "from devcluster.engines.node import check; print(check.namespaces_problem())"
    without = ["setpriv", f"--bounding-set=-{capability}", "--inh-caps=-all"]
    output = subprocess.check_output([*without, sys.executable, "-c", ask], text=True)
    assert "use a privileged container" in output


def test_error_for_a_cache_on_overlayfs_suggests_a_volume(machine: pytest.MonkeyPatch) -> None:
    machine.setattr("devcluster.engines.node.check.file_system", lambda _: "overlayfs")
    problem = NodeEngine().problem()
    assert problem
    assert problem.remedy == "set DEVCLUSTER_CACHE to a folder on a disk or a volume"


def test_full_disk_is_noticed_before_any_download(
    machine: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    machine.setattr(shutil, "disk_usage", lambda _: Usage(10**12, 10**12, 10**9))
    problem = NodeEngine().problem()
    assert problem
    assert problem.reason == f"needs 3 GB in {tmp_path}, 1.0 GB are free"
    assert "DEVCLUSTER_CACHE" in problem.remedy


def test_stop_is_refused_while_another_process_starts_the_cluster(
    cache: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    assert cache.name in str(cluster_layout().lock)
    with locked(cluster_layout().lock), pytest.raises(ChartproofError, match="stop that one first"):
        NodeEngine().stop()
