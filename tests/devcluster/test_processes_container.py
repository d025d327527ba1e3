"""Containers that are plain processes: what they see, and how they end."""

import os
import signal
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from uuid import uuid4

import pytest

from devcluster.processes import container
from devcluster.processes.check import container_error, remedy
from devcluster.processes.container import NOT_RUN, Container, Mount
from devcluster.processes.images import local_image
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")


def shell(script: str, mounts: Sequence[Mount] = (), user: int = 999) -> Container:
    """Return a container on this machine's own programs that runs a script."""
    image = local_image()
    command = ["sh", "-c", script]
    return Container(command, [*image.mounts, *mounts], image.env, user, user, "inside")


def outcome(wanted: Container) -> tuple[int, str]:
    """Run a container to its end; return its exit code and its output."""
    with container.start(wanted, subprocess.PIPE) as process:
        assert process.stdout
        output = process.stdout.read().decode()
    return process.returncode, output


def running_with(mark: str) -> bool:
    """Tell whether a process has the mark on its command line."""
    found = False
    for file in Path("/proc").glob("[0-9]*/cmdline"):
        with suppress(OSError):
            found |= mark.encode() in file.read_bytes()
    return found


def test_container_has_its_own_user_hostname_and_pid_namespace() -> None:
    code, output = outcome(shell("id -u; id -g; hostname; echo $$; exit 3", user=10001))
    assert (code, output.split()) == (3, ["10001", "10001", "inside", "1"])


def test_container_can_write_only_to_writable_mounts(tmp_path: Path) -> None:
    (tmp_path / "seen").mkdir()
    (tmp_path / "seen/file").write_text("text")
    (tmp_path / "kept").mkdir()
    mounts = [
        Mount(str(tmp_path / "seen"), "/deep/seen"),
        Mount(str(tmp_path / "kept"), "/deep/kept", read_only=False),
    ]
    script = "cat /deep/seen/file; echo new >/deep/kept/file; for d in / /usr /deep/seen; do"
    code, output = outcome(shell(f"{script} touch $d/x 2>/dev/null || echo :no; done", mounts))
    assert (code, output) == (0, "text:no\n:no\n:no\n")
    assert (tmp_path / "kept/file").read_text() == "new\n"
    assert "home" not in outcome(shell("ls /"))[1].split()


def test_mount_through_a_symlink_out_of_its_volume_is_refused(tmp_path: Path) -> None:
    (tmp_path / "volume").mkdir()
    (tmp_path / "volume/link").symlink_to(tmp_path)
    volume = Mount(str(tmp_path / "volume"), "/v")
    for mount in (
        Mount(str(tmp_path / "volume"), "/new", sub_path="link"),
        Mount(str(tmp_path / "volume"), "/v/link/made"),
    ):
        code, output = outcome(shell("true", [volume, mount]))
        assert (code, "points outside" in output) == (NOT_RUN, True)
    assert [file.name for file in tmp_path.iterdir()] == ["volume"]


def test_failed_mount_is_reported_with_its_target(tmp_path: Path) -> None:
    code, output = outcome(shell("true", [Mount(str(tmp_path), "/usr/no/such/place")]))
    assert code == NOT_RUN
    assert output == "devcluster: cannot mount /usr/no/such/place: Read-only file system\n"


def test_missing_command_is_reported_with_its_name() -> None:
    wanted = Container(["no-such-command"], local_image().mounts, local_image().env)
    assert outcome(wanted) == (NOT_RUN, "devcluster: no-such-command: No such file or directory\n")


def test_sigterm_reaches_the_containers_command() -> None:
    script = "trap 'echo bye; exit 7' TERM; echo up; while :; do sleep 0.05; done"
    with container.start(shell(script), subprocess.PIPE) as process:
        assert process.stdout
        assert process.stdout.readline() == b"up\n"
        process.terminate()
        assert process.stdout.read() == b"bye\n"
    assert process.returncode == 7


def test_killed_container_ends_its_child_processes() -> None:
    mark = str(uuid4())
    script = f"(exec -a {mark} sleep 600) & setsid sh -c 'sleep 600; : {mark}' & wait"
    image = local_image()
    wanted = Container(["bash", "-c", script], image.mounts, image.env)
    with container.start(wanted, subprocess.DEVNULL) as process:
        wait_until(lambda: running_with(mark), within_s=10)
        process.send_signal(container.KILL)
    assert process.returncode == container.SIGNALLED + signal.SIGKILL
    assert not running_with(mark)


def test_a_container_ends_with_the_process_that_started_it() -> None:
    mark = str(uuid4())
    starter = (
        "import subprocess, sys, time\n"
        "from devcluster.processes import container\n"
        "from devcluster.processes.images import local_image\n"
        "image = local_image()\n"
        "command = ['sh', '-c', 'sleep 600; : ' + sys.argv[1]]\n"
        "kept = container.start(container.Container(command, image.mounts, image.env), 2)\n"
        "time.sleep(600)\n"
    )
    with subprocess.Popen([sys.executable, "-c", starter, mark]) as process:
        wait_until(lambda: running_with(f"sleep 600; : {mark}"), within_s=10)
        os.kill(process.pid, signal.SIGKILL)
    wait_until(lambda: not running_with(mark), within_s=10)


def test_remedy_names_each_sysctl_that_blocks_user_namespaces(tmp_path: Path) -> None:
    assert remedy(tmp_path) == "run it outside of a container"
    (tmp_path / "kernel").mkdir()
    (tmp_path / "kernel/unprivileged_userns_clone").write_text("1\n")
    (tmp_path / "kernel/apparmor_restrict_unprivileged_userns").write_text("1\n")
    assert remedy(tmp_path) == "sysctl kernel.apparmor_restrict_unprivileged_userns=0 (as root)"


def test_machine_without_user_namespaces_gets_a_remedy() -> None:
    ask = "from devcluster.processes.check import machine_problem; print(machine_problem())"
    script = 'echo 0 >/proc/sys/user/max_user_namespaces; exec "$0" -c "$1"'
    command = ["unshare", "--user", "--map-root-user", "sh", "-c", script, sys.executable, ask]
    output = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    assert output.startswith("Problem(reason='rootless containers do not work: ")
    assert "remedy='sysctl user.max_user_namespaces=10000 (as root)'" in output


def test_no_module_is_imported_from_the_current_folder(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "pickle.py").write_text("raise SystemExit('imported from a chart')")
    monkeypatch.chdir(tmp_path)
    assert container_error() is None
