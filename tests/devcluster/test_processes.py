"""`make up` with plain processes, its fallback when no cluster can run.

This also covers ProcessGroup, in which the tests' own brokers run.
"""

import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from chartproof.errors import ChartproofError, InputError
from devcluster import REPOSITORY
from devcluster.progress import Progress
from devcluster.up import Request, up
from tests.support.processes import descendants, is_running
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.needs("broker"), pytest.mark.usefixtures("logs")]

HANDLER = "def handle(message): print('own handler')"
# 127.0.0.1, ::1 and the state LISTEN, as /proc/net/tcp and tcp6 encode them.
LOOPBACK = {"0100007F", "00000000000000000000000001000000"}
LISTENING = "0A"


@pytest.fixture
def logs(monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Provide the folder for the logs of this test's release."""
    folder = REPOSITORY / "build/logs" / f"tests-{os.getpid()}"
    monkeypatch.setenv("DEVCLUSTER_NAME", folder.name)
    monkeypatch.delenv("KUBERNETES_VERSION", raising=False)
    yield folder
    shutil.rmtree(folder, ignore_errors=True)


def listening_addresses(processes: list[int]) -> set[str]:
    """Return the addresses on which some processes listen."""
    sockets = set()
    for process in processes:
        for descriptor in Path(f"/proc/{process}/fd").glob("*"):
            with suppress(OSError):
                sockets.add(str(descriptor.readlink()))

    tables = "".join(file.read_text() for file in Path("/proc/net").glob("tcp*"))
    return {
        row[1].partition(":")[0]
        for row in map(str.split, tables.splitlines())
        if row[3] == LISTENING and f"socket:[{row[9]}]" in sockets
    }


def path_without(folder: Path, *programs: str) -> str:
    """Return a PATH that has all of the current one's programs but these."""
    folder.mkdir()
    for place in os.get_exec_path():
        for program in Path(place).glob("*"):
            if program.name not in programs:
                with suppress(FileExistsError):
                    (folder / program.name).symlink_to(program)
    return str(folder)


@pytest.mark.slow
def test_up_without_any_engine_loses_nothing_on_loopback_says_why_and_leaves_no_process(
    logs: Path, tmp_path: Path
) -> None:
    values = "producer.rate=100,consumer.replicas=2,consumer.handler=own:handle"
    values += f",workerDefaults.code.files.own\\.py={HANDLER}"
    command = [sys.executable, "-m", "devcluster", "up", "--set", values]
    environment = os.environ | {"PATH": path_without(tmp_path / "bin", "docker", "apt-get")}

    def both_consumers_work() -> bool:
        return ["own handler" in log.read_text() for log in logs.glob("consumer-*")] == [True, True]

    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as process:
        wait_until(lambda: both_consumers_work() or process.poll() is not None, 600, every_s=0.2)
        started = list(descendants(process.pid))
        addresses = listening_addresses(started)
        output, _ = process.communicate()

    assert process.returncode == 0, output
    assert both_consumers_work()
    assert re.search(r"^Messages: ([1-9][\d,]*) confirmed, \1 handled, .* 0 lost$", output, re.M)
    assert re.search("No Kubernetes ran, because:\n  kind: .*\n  node: .*apt", output)
    assert addresses
    assert addresses <= LOOPBACK
    wait_until(lambda: not any(map(is_running, started)))


@pytest.mark.slow
@pytest.mark.extended
def test_up_without_apt_or_a_cache_loses_nothing_on_rabbitmq_4_2(
    logs: Path, tmp_path: Path
) -> None:
    variables = {
        "PATH": path_without(tmp_path / "bin", "docker", "apt-get"),
        "DEVCLUSTER_CACHE": str(tmp_path / "cache"),
    }
    command = [sys.executable, "-m", "devcluster", "up"]
    assert ", 0 lost" in subprocess.check_output(command, env=os.environ | variables, text=True)
    assert "Starting RabbitMQ 4.2." in (logs / "broker.log").read_text()


@pytest.mark.slow
def test_worker_that_cannot_start_fails_up_with_the_end_of_its_log(progress: Progress) -> None:
    with pytest.raises(ChartproofError, match=r"(?s)^consumer-0: exit code 2\n.*no_such_module"):
        up(Request(engine="processes", sets=["consumer.handler=no_such_module:handle"]), progress)


@pytest.mark.parametrize(
    ("values", "found"),
    [
        ("broker.tls.enabled=true", "broker.tls.enabled is true"),
        ("broker.replicas=3", "broker.replicas is 3"),
        ("broker.enabled=false,externalBroker.existingSecret=mine", "broker.enabled is false"),
        ("broker.auth.existingSecret=mine", "the existing Secret mine"),
        ("consumer.env.TOKEN.secretKeyRef.name=mine,consumer.env.TOKEN.secretKeyRef.key=a", "mine"),
    ],
)
def test_values_that_need_kubernetes_are_refused_with_the_reason_why_none_ran(
    progress: Progress, values: str, found: str
) -> None:
    with pytest.raises(InputError, match=f"{found}, which needs Kubernetes. No .*\n  you chose"):
        up(Request(engine="processes", sets=[values]), progress)


def test_several_nodes_are_refused_without_kubernetes(progress: Progress) -> None:
    with pytest.raises(InputError, match=r"--nodes .* need Kubernetes"):
        up(Request(engine="processes", nodes=3), progress)


def test_process_group_ends_with_its_children_when_its_owner_is_killed() -> None:
    script = """
import os, sys
from devcluster.host.process_group import ProcessGroup
group = ProcessGroup()
group.start(["sh", "-c", "sleep 600 & echo $!; wait"], os.environ, ".", sys.stdout).wait()
"""
    with subprocess.Popen([sys.executable, "-c", script], stdout=subprocess.PIPE) as owner:
        assert owner.stdout
        grandchild = int(owner.stdout.readline())
        assert is_running(grandchild)
        owner.send_signal(signal.SIGKILL)
    wait_until(lambda: not is_running(grandchild))
