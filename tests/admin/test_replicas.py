"""Which replicas are added, what refuses a scale-down, and the sidecar that runs the tools."""

import json
import os
import subprocess
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from admin.brokers import tools
from admin.brokers.cluster import Node
from admin.brokers.pods import ordinal
from admin.brokers.replicas import Placement, Replicas, missing_replicas
from admin.brokers.tools import run_tool
from admin.common.definitions import Key
from admin.common.errors import ToolError
from admin.common.management import Management
from admin.common.settings import Login, Settings
from admin.guard.shrink import refusals
from tests.support.management import serving


def queue(nodes: str, kind: str = "quorum", name: str = "q") -> Placement:
    """Return a queue with a replica on the node of each letter."""
    return Placement(Key("queue", "/", name), kind, tuple(nodes))


@pytest.mark.parametrize(
    ("placement", "nodes", "ignored", "added"),
    [
        (queue("a"), "abc", "", "bc"),
        (queue("a"), "abcde", "", "bc"),
        (replace(queue("abc", "stream"), wanted=9), "abcde", "", "de"),
        (queue("abc"), "abcde", "", ""),
        (queue("a", "classic"), "abc", "", ""),
        (replace(queue("a"), wanted=1), "abc", "", ""),
        (queue("ade"), "abc", "de", "bc"),
        (queue("cde"), "a", "bcde", "a"),
    ],
)
def test_queue_gets_its_wanted_replicas_on_nodes_that_have_none(
    placement: Placement, nodes: str, ignored: str, added: str
) -> None:
    assert "".join(node for _, node in missing_replicas([placement], nodes, ignored)) == added


def test_new_replicas_go_to_the_least_loaded_nodes() -> None:
    queues = [queue("a", name="one"), queue("a", name="two")]
    assert [node for _, node in missing_replicas(queues, "abcde")] == list("bcde")


@pytest.mark.parametrize(
    ("down", "placement", "reason"),
    [
        ("b", queue("abc"), "not running: b"),
        ("", replace(queue("abc"), is_healthy=False), "lacking a replica or leader: queue q"),
        ("", queue("c", "classic"), "classic queues live only on c: queue q"),
        ("", queue("a", "classic"), ""),
        ("", queue("c", "stream"), ""),
    ],
)
def test_scale_down_is_refused_only_if_it_could_lose_messages(
    down: str, placement: Placement, reason: str
) -> None:
    nodes = [Node(name, running=name != down) for name in "abc"]
    found = [text.partition(".")[0] for text in refusals(nodes, [placement], ["b", "c"])]
    assert found == ([reason] if reason else [])


def test_scale_down_with_many_queues_in_its_way_gives_one_reason_for_each_cause() -> None:
    placements = [queue("c", "classic"), replace(queue("abc"), is_healthy=False)] * 100
    found = refusals([Node(name, running=True) for name in "abc"], placements, ["b", "c"])
    assert ["queue q, and 95 more. " in reason for reason in found] == [True, True]


@pytest.mark.parametrize(
    ("membership", "state", "expected"),
    [("voter", "follower", True), ("promotable", "follower", False), ("voter", "noproc", False)],
)
def test_quorum_queue_has_caught_up_only_if_every_replica_votes_and_runs(
    tmp_path: Path, membership: str, state: str, expected: bool
) -> None:
    replicas = [("voter", "leader"), ("voter", "follower"), (membership, state)]
    status = [dict(zip(("Membership", "Raft State"), each, strict=True)) for each in replicas]

    with serving({"/api/queues/quorum/%2F/q/status": (200, status)}) as url:
        settings = Settings.from_environment({"MANAGEMENT_URL": url})
        with closing(Management(settings, Login("guest", "guest"))) as api:
            assert Replicas(api, tmp_path, "a").have_caught_up(queue("abc")) is expected


@pytest.mark.parametrize(
    ("readings", "expected"),
    [
        ([(7, 7, 7)], True),
        ([(7, 7, 5), (9, 9, 7)], True),
        ([(7, 7, 5), (9, 9, 6)], False),
        ([(7, 7, "?")], False),
        ([(7, 7, 5), (9, 9, "?")], False),
    ],
)
def test_stream_has_caught_up_only_if_every_replica_reaches_the_first_readings_highest_offset(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, readings: list[Any], expected: bool
) -> None:
    outputs = (json.dumps([{"offset": offset} for offset in each]) for each in readings)
    monkeypatch.setattr("admin.brokers.replicas.run_tool", lambda *_: next(outputs))

    replicas = Replicas(Mock(Management), tmp_path, "a")

    assert replicas.have_caught_up(queue("abc", "stream")) is expected


@pytest.mark.parametrize(
    ("node", "number"),
    [("rabbit@v-1-broker-2.v-1-broker-nodes.team-7.svc", 2), ("rabbit@localhost", 0)],
)
def test_ordinal_is_the_number_of_the_pod(node: str, number: int) -> None:
    assert ordinal(node) == number


@pytest.fixture
def sidecar(tmp_path: Path) -> Iterator[Path]:
    """Run tools.sh with a tool that prints its arguments and the cookie, and return its home."""
    (tmp_path / "erlang-cookie").write_text("cookie")
    tool = tmp_path / "tool"
    tool.write_text('#!/bin/sh\nprintf "%s|" "$@"; cat ~/.erlang.cookie; [ "$4" != fail ]\n')
    tool.chmod(0o755)
    environment = {"HOME": str(tmp_path), "SECRETS_DIR": str(tmp_path)}
    environment["PATH"] = f"{tmp_path}:{os.environ['PATH']}"
    script = Path(tools.__file__).with_suffix(".sh")
    with subprocess.Popen(["bash", script], env=environment) as process:
        yield tmp_path
        process.terminate()


def test_sidecar_passes_any_argument_and_goes_on_after_a_failure(sidecar: Path) -> None:
    with pytest.raises(ToolError, match=r"^tool fail: --quiet"):
        run_tool(sidecar, "n", "tool", "fail")
    (sidecar / "erlang-cookie").write_text("rotated")
    assert run_tool(sidecar, "n", "tool", "a b\n$(x)", "") == "--quiet|--node|n|a b\n$(x)||rotated"


def test_missing_sidecar_is_an_error(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tools, "START_TIMEOUT", 0)
    os.mkfifo(tmp_path / "requests")
    with pytest.raises(ToolError, match="the container `tools` is not running"):
        run_tool(tmp_path, "n", "tool", "ping")
