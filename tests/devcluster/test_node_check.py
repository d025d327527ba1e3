"""The errors for an embedded node that can't run or doesn't start."""

import os
import shutil
import sys
from collections import namedtuple
from pathlib import Path

import pytest

from chartproof.cache import locked
from devcluster.node.engine import NodeEngine
from devcluster.node.check import fault
from devcluster.node.layout import NodeLayout, cluster_layout
from chartproof.errors import ChartproofError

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
def test_a_fault_names_the_node_the_reason_and_the_errors_in_the_log(
    tmp_path: Path, error: str
) -> None:
    node = NodeLayout("testing", 1, tmp_path)
    told = f"node1: not ready after 120 s\n{node.logs}/kubelet.log ends with:"
    assert str(fault(node, "kubelet", "not ready after 120 s")) == told  # it never started
    node.logs.mkdir()
    (node.logs / "kubelet.log").write_text(f"I1123 started\n{error}\nI1123 stopping\n")
    assert str(fault(node, "kubelet", "not ready after 120 s")) == f"{told}\n  {error}"


def test_a_log_without_errors_shows_its_end(tmp_path: Path) -> None:
    (tmp_path / "logs").mkdir()
    (tmp_path / "logs/boot.log").write_text("".join(f"line {number}\n" for number in range(20)))
    said = str(fault(NodeLayout("testing", 1, tmp_path), "boot", "off")).splitlines()
    assert (len(said), said[-1]) == (8, "  line 19")


@pytest.fixture
def machine(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> pytest.MonkeyPatch:
    """Give a machine that meets every requirement, with an empty cache."""
    monkeypatch.setenv("DEVCLUSTER_CACHE", str(tmp_path))
    monkeypatch.setattr(sys, "platform", "linux")
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    real = shutil.which
    monkeypatch.setattr(shutil, "which", lambda name: "/usr/bin/x" if "apt" in name else real(name))
    monkeypatch.setattr(shutil, "disk_usage", lambda _: Usage(10**12, 0, 10**12))
    return monkeypatch


def test_a_machine_that_has_all_of_it_is_told_how_long_the_build_takes(
    machine: pytest.MonkeyPatch,
) -> None:
    machine.setattr(os, "cpu_count", lambda: 2)

    check = NodeEngine().check()

    assert check.usable, check.reason
    assert 480 <= check.first_start_s <= 600


def test_a_machine_that_is_not_linux_is_sent_to_docker(machine: pytest.MonkeyPatch) -> None:
    machine.setattr(sys, "platform", "darwin")

    check = NodeEngine().check()

    assert (check.usable, check.reason) == (False, "needs Linux, this is darwin")
    assert "k3d or kind" in check.remedy


def test_a_user_who_is_not_root_is_told_to_be(machine: pytest.MonkeyPatch) -> None:
    machine.setattr(os, "geteuid", lambda: 1000)

    check = NodeEngine().check()

    assert (check.reason, check.remedy) == ("needs root, this is user 1000", "run it with sudo")


def test_a_full_disk_is_noticed_before_the_build(
    machine: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    machine.setattr(shutil, "disk_usage", lambda _: Usage(10**12, 10**12, 10**9))

    check = NodeEngine().check()

    assert check.reason == f"needs 6 GB in {tmp_path}, 1.0 GB are free"
    assert "DEVCLUSTER_CACHE" in check.remedy


def test_neither_go_nor_pip_is_one_clear_line(machine: pytest.MonkeyPatch) -> None:
    machine.setattr(shutil, "which", lambda name: "/usr/bin/x" if name != "go" else None)
    machine.setattr("tests.support.go.find_spec", lambda _: None)

    assert NodeEngine().check().reason == "needs Go 1.26 or newer, or pip to fetch it"


@pytest.mark.needs("root")
def test_a_cluster_is_not_ended_while_another_process_starts_it(cache: Path) -> None:
    assert cache.name in str(cluster_layout().lock)
    with locked(cluster_layout().lock), pytest.raises(ChartproofError, match="stop that one first"):
        NodeEngine().stop()
