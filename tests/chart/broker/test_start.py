"""What start.sh and join.sh do before RabbitMQ starts."""

import os
import resource
import subprocess
from contextlib import ExitStack
from functools import partial
from pathlib import Path

import pytest

from chartproof import Release
from devcluster.host.broker import install_newest
from tests.chart.support.running import ChartBroker
from tests.support.tools import install_busybox


@pytest.fixture
def script(release: Release, tmp_path: Path) -> Path:
    """Write the broker's files, patched to read the cookie from `tmp_path`. Return start.sh."""
    (tmp_path / "conf.d").mkdir()
    for name, text in release.get("ConfigMap", "broker").body["data"].items():
        (tmp_path / "conf.d" / name).write_text(
            text.replace("/run/secrets/rabbitmq", str(tmp_path))
        )
    return tmp_path / "conf.d/start.sh"


def test_each_start_writes_a_cookie_for_its_owner_alone(script: Path, tmp_path: Path) -> None:
    (tmp_path / "rabbitmq-server").symlink_to("/bin/true")
    cookie = tmp_path / ".erlang.cookie"
    for text in ("first", "second"):
        (tmp_path / "erlang-cookie").write_text(text)
        subprocess.run(
            ["bash", script],
            env={
                "HOME": str(tmp_path),
                "RABBITMQ_NODENAME": "rabbit@a",
                "POD_NAME": "a-0",
                "PATH": f"{tmp_path}:{os.environ['PATH']}",
            },
            check=True,
        )
        assert (cookie.read_text(), cookie.stat().st_mode & 0o777) == (text, 0o400)
        cookie.chmod(0o660)  # A mount with fsGroup sets this mode.


def test_broker_refuses_to_start_beside_another_nodes_data(script: Path, tmp_path: Path) -> None:
    old = "rabbit@demo-broker-0.demo-broker-nodes.shop.svc.cluster.local"
    (tmp_path / "mnesia" / old).mkdir(parents=True)
    run = partial(subprocess.run, ["bash", str(script)], capture_output=True, text=True)
    refused = run(
        env={"HOME": str(tmp_path), "RABBITMQ_NODENAME": "rabbit@other", "POD_NAME": "a-0"}
    )
    assert refused.returncode == 1
    assert f"set broker.env.RABBITMQ_NODENAME to {old}" in refused.stderr
    assert f"hostnames: [{old.removeprefix('rabbit@')}]" in refused.stderr
    taken_up = run(env={"HOME": str(tmp_path), "RABBITMQ_NODENAME": old, "POD_NAME": "a-0"})
    assert "messages" not in taken_up.stderr


class BrokerOnContainerd2(ChartBroker):
    """A broker that starts with containerd 2's soft limit on open files."""

    def _prepare(self) -> None:
        super()._prepare()
        self.command = ("bash", "-c", 'ulimit -Sn 1024 && exec "$@"', "bash", *self.command)


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_broker_that_starts_with_1024_open_files_holds_1100_connections(release: Release) -> None:
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    with BrokerOnContainerd2(release) as broker, ExitStack() as stack:
        # Each pika connection uses four file descriptors in this process.
        resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, 8192), hard))
        stack.callback(resource.setrlimit, resource.RLIMIT_NOFILE, (soft, hard))

        password = broker.password("worker")
        held = [stack.enter_context(broker.connection("worker", password)) for _ in range(1100)]

        assert all(connection.channel().is_open for connection in held)


@pytest.mark.parametrize(
    ("soft", "hard", "expected"),
    [(1024, 4096, "4096"), (1024, 1073741816, "65536"), (1048576, 1048576, "")],
)
def test_open_files_limit_rises_to_at_most_65536_and_never_falls(
    script: Path, tmp_path: Path, soft: int, hard: int, expected: str
) -> None:
    """A function stands in for `ulimit`, since a test may not raise its own hard limit."""
    (tmp_path / "rabbitmq-server").symlink_to("/bin/true")
    (tmp_path / "erlang-cookie").write_text("cookie")
    ulimit = f"ulimit() {{ case $* in -Sn) echo {soft};; -Hn) echo {hard};; *) echo $2;; esac; }}"
    env = {"HOME": str(tmp_path), "RABBITMQ_NODENAME": "rabbit@a", "POD_NAME": "a-0"}
    env["PATH"] = f"{tmp_path}:{os.environ['PATH']}"

    command = ["bash", "-c", f'{ulimit}; source "$0"', str(script)]
    assert subprocess.check_output(command, env=env, text=True).strip() == expected


@pytest.mark.slow
@pytest.mark.needs("broker", "debian")
def test_broker_with_busybox_starts_and_its_peers_can_ask_it(
    release: Release, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # Install before BusyBox comes first on PATH: unpacking RabbitMQ needs Debian's dpkg-deb.
    install_newest()
    monkeypatch.setenv("PATH", str(install_busybox(tmp_path / "bin")), prepend=os.pathsep)
    with ChartBroker(release) as broker:
        assert broker.accepts("worker", broker.password("worker"))

        node = broker._node
        name = node.environment["RABBITMQ_NODENAME"]
        program = f"source {node.settings}/join.sh; peer_state {name}; members_of {name}"
        output = subprocess.check_output(["bash", "-c", program], env=node.environment, text=True)
        assert output.split() == ["running", name]

        # If RabbitMQ changed a function that this check calls, no cluster test would be sure to
        # fail, because an empty broker gives the check up after two minutes.
        with broker.connection("admin", broker.password("administrator")) as connection:
            stream = {"x-queue-type": "stream"}
            connection.channel().queue_declare("events", durable=True, arguments=stream)
        program = f"settings={node.settings}; source $settings/join.sh; streams_have_writers 0"
        subprocess.run(["bash", "-c", program], env=node.environment, check=True)


def seed_of(
    script: Path,
    ordinal: int,
    states: str,
    *,
    has_data: bool = False,
    members: int = 1,
    has_writers: bool = True,
) -> str:
    """Run join.sh's choice of a seed node, and return its last line: the seed, or why it waits.

    `states` has a letter for each broker: e (empty), r (running) or s (silent). The running brokers
    report the first `members` brokers as their cluster, or are still starting if `members` is 0.
    The tests in tests/cluster use real peers instead.
    """
    home = script.parents[1]
    (script.parent / "replicas").write_text(str(len(states)))
    node = f"rabbit@mq-{ordinal}.mq-nodes"
    if has_data:
        (home / "mnesia" / node / "msg_stores/vhosts/a").mkdir(parents=True)
    program = f"""
        set -euo pipefail; shopt -s nullglob
        settings={script.parent} states={states}
        source $settings/join.sh
        announce_empty() {{ :; }}
        sleep() {{ exit; }}
        peer_state() {{
          local -A words=([e]=empty [r]=running [s]=silent)
          echo "${{words[${{states:${{1//[^0-9]/}}:1}}]}}"
        }}
        members_of() {{ (({members})) && printf 'rabbit@mq-%s.mq-nodes\\n' {{0..{members - 1}}}; }}
        ask() {{ (({members})) && echo {str(has_writers).lower()}; }}
        choose_seed_node
        echo "${{SEED_NODE%%.*}}"
    """
    environment = {"HOME": str(home), "POD_NAME": f"mq-{ordinal}", "RABBITMQ_NODENAME": node}
    output = subprocess.check_output(["bash", "-c", program], env=environment, text=True)
    return output.splitlines()[-1]


@pytest.mark.parametrize(
    ("ordinal", "states", "outcome"),
    [
        (0, "e", "rabbit@mq-0"),
        (0, "eee", "rabbit@mq-0"),
        (0, "ees", "waits for mq-2, which may have the cluster's data"),
        (0, "ess", "waits for mq-1 mq-2,"),
        (0, "ers", "waits for mq-2,"),
        (0, "err", "rabbit@mq-1"),
        (1, "eee", "waits for mq-0 to found the cluster"),
        (1, "r", "waits for broker.replicas, which is 1, to include it"),
        (1, "ree", "rabbit@mq-0"),
        (1, "res", "waits for mq-2,"),
        (2, "srerr", "rabbit@mq-1"),
        (2, "srers", "waits for mq-0 mq-4,"),
    ],
)
def test_empty_broker_starts_only_with_all_peers_or_a_majority_with_data(
    script: Path, ordinal: int, states: str, outcome: str
) -> None:
    assert outcome in seed_of(script, ordinal, states)


@pytest.mark.parametrize(
    ("ordinal", "states", "members", "outcome"),
    [
        (0, "eer", 3, "see docs/operations/runbooks.md#lost-majority"),
        (4, "rreee", 5, "see docs/operations/runbooks.md#lost-majority"),
        (0, "eer", 0, "waits for a majority to start"),
        (2, "ree", 2, "rabbit@mq-0"),  # The cluster grows.
        (2, "rreee", 3, "rabbit@mq-0"),  # It grows, and an old member lost its volume.
    ],
)
def test_empty_member_stays_out_of_a_cluster_without_a_majority(
    script: Path, ordinal: int, states: str, members: int, outcome: str
) -> None:
    assert outcome in seed_of(script, ordinal, states, members=members)


def test_empty_broker_waits_until_its_peers_have_started_and_chosen_writers(script: Path) -> None:
    assert "waits for its peers to start" in seed_of(script, 0, "err", members=0)
    assert "choose a writer" in seed_of(script, 0, "err", members=3, has_writers=False)


def test_empty_broker_drops_the_metadata_of_a_failed_join_only_if_a_majority_has_data(
    script: Path,
) -> None:
    metadata = script.parents[1] / "mnesia/rabbit@mq-1.mq-nodes/coordination"
    metadata.mkdir(parents=True)
    seed_of(script, 1, "ree", members=2)
    assert metadata.exists()
    assert seed_of(script, 1, "rer", members=3) == "rabbit@mq-0"
    assert not metadata.exists()


def test_second_member_killed_while_joining_starts_again(script: Path) -> None:
    assert "waits for a majority" in seed_of(script, 1, "ree", members=2)
    (script.parents[1] / "mnesia/rabbit@mq-1.mq-nodes/coordination").mkdir(parents=True)
    assert seed_of(script, 1, "ree", members=2) == "rabbit@mq-0"


def test_empty_broker_on_hold_does_not_join(script: Path) -> None:
    (script.parents[1] / "hold").touch()
    assert "waits for you to remove" in seed_of(script, 2, "rre")


@pytest.mark.parametrize(("ordinal", "seed"), [(0, "rabbit@mq-1"), (2, "rabbit@mq-0")])
def test_broker_with_data_waits_for_nobody_and_is_never_its_own_seed(
    script: Path, ordinal: int, seed: str
) -> None:
    assert seed_of(script, ordinal, "sss", has_data=True) == seed


def test_volume_of_a_removed_broker_starts_empty_in_a_new_pod(script: Path) -> None:
    data = script.parents[1] / "mnesia/rabbit@mq-2.mq-nodes"
    data.mkdir(parents=True)
    (data / "removed").touch()
    assert "this broker is empty" in seed_of(script, 2, "rse", has_data=True)
    assert list(data.iterdir()) == []


def test_removed_broker_does_not_rejoin_when_its_container_restarts(script: Path) -> None:
    (script.parents[1] / "removed").touch()
    assert seed_of(script, 2, "rre").endswith("let it rejoin with: kubectl delete pod mq-2")
