"""A container without a runtime: a process with its own mount, user and PID namespaces.

`start` runs this module as a wrapper process, which exits when the container does. The wrapper
forwards SIGTERM. It kills the container on SIGUSR1, or when the wrapper's stdin closes, so that a
container never outlives the test that started it.

Mark tests that use this module with `needs("namespaces")`.
"""

import os
import pickle
import select
import signal
import socket
import subprocess
import sys
import traceback
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

from chartproof.errors import ChartproofError
from devcluster import REPOSITORY
from devcluster.engines import linux
from tests.support import system_calls

FORWARDED_SIGNALS = {signal.SIGTERM: signal.SIGTERM, signal.SIGUSR1: signal.SIGKILL}
KILL = signal.SIGUSR1
# Shell exit codes: "cannot execute", and the base for signal numbers.
NOT_RUN = 126
SIGNALLED = 128
# The mount point for the container's root. /sys always exists, and no container mounts anything
# from it, so it is safe to cover.
ROOT = Path("/sys")
DEVICES = ("null", "zero", "full", "random", "urandom")


@dataclass(frozen=True)
class Mount:
    """A bind mount of the host's `source` at `target`."""

    source: str
    target: str
    read_only: bool = True


@dataclass(frozen=True)
class Container:
    """A command and its environment. It sees only `mounts`, /dev and /proc."""

    command: Sequence[str]
    mounts: Sequence[Mount]
    env: Mapping[str, str] = field(default_factory=dict)
    user: int = 0
    group: int = 0
    hostname: str = "localhost"
    network: str | None = None
    """The path of a network namespace to join."""

    def enter(self) -> None:
        """Replace this process with the container. Raises OSError or ChartproofError."""
        socket.sethostname(self.hostname)
        linux.keep_mounts_private()
        linux.mount("tmpfs", ROOT, "mode=755")

        for mount in sorted(self.mounts, key=lambda mount: mount.target):
            try:
                _bind_mount(Path(mount.source), ROOT / mount.target.lstrip("/"), mount.read_only)
            except OSError as error:
                raise ChartproofError(f"cannot mount {mount.target}: {error.strerror}") from error

        _make_devices(ROOT / "dev")
        (ROOT / "proc").mkdir(exist_ok=True)
        linux.mount("proc", ROOT / "proc")
        system_calls.make_read_only(ROOT)

        os.chroot(ROOT)
        os.chdir("/")
        os.dup2(os.open("/dev/null", os.O_RDONLY), sys.stdin.fileno())
        try:
            os.execvpe(self.command[0], list(self.command), self.env)  # noqa: S606 - no shell on purpose
        except OSError as error:
            raise ChartproofError(f"{self.command[0]}: {error.strerror}") from error


def start(container: Container, output: IO[bytes] | int) -> subprocess.Popen[bytes]:
    """Start a container, sending its stdout and stderr to `output`."""
    process = subprocess.Popen(
        [sys.executable, "-m", __name__],
        cwd=REPOSITORY,
        stdin=subprocess.PIPE,
        stdout=output,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    )
    assert process.stdin
    pickle.dump(container, process.stdin)
    process.stdin.flush()
    return process


def isolated(
    namespaces: int,
    user: tuple[int, int],
    inside: Callable[[], None],
    lifeline: IO[str] | None = None,
) -> int:
    """Run `inside` in a child process as `user` (uid, gid) in new namespaces.

    Returns the child's exit code. Forwards the signals in FORWARDED_SIGNALS, and kills the child
    when `lifeline` closes. Raises OSError.
    """
    outside = os.geteuid(), os.getegid()
    os.unshare(namespaces)
    system_calls.map_user(*user, outside)

    child = os.fork()
    if child == 0:
        system_calls.die_with_parent()
        try:
            inside()
        except (OSError, ChartproofError) as error:
            _print_error(error)
        except BaseException:
            traceback.print_exc()
        finally:
            os._exit(NOT_RUN)

    for received, sent in FORWARDED_SIGNALS.items():
        signal.signal(received, lambda *_, sent=sent: os.kill(child, sent))

    # Use select, because a process can't start threads after unsharing its PID namespace.
    ended = system_calls.open_process(child)
    watched = [ended, *([lifeline.fileno()] if lifeline else [])]
    if ended not in select.select(watched, [], [])[0]:
        os.kill(child, signal.SIGKILL)

    code = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    return code if code >= 0 else SIGNALLED - code


def main() -> None:
    """Run the container that standard input describes."""
    container = pickle.load(sys.stdin.buffer)  # noqa: S301 - `start` wrote this pickle
    if container.network:
        system_calls.join(Path(container.network))

    namespaces = os.CLONE_NEWUSER | os.CLONE_NEWNS | os.CLONE_NEWPID | os.CLONE_NEWUTS
    user = (container.user, container.group)
    try:
        code = isolated(namespaces, user, container.enter, lifeline=sys.stdin)
    except OSError as error:
        _print_error(error)
        code = NOT_RUN
    sys.exit(code)


def _print_error(error: Exception) -> None:
    print(f"container: {error}", file=sys.stderr, flush=True)


def _bind_mount(source: Path, target: Path, read_only: bool) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    if source.is_symlink():
        target.symlink_to(source.readlink())
        return
    if source.is_dir():
        target.mkdir(exist_ok=True)
    elif not target.exists():
        target.touch()
    linux.bind(source, target)
    if read_only:
        system_calls.make_read_only(target)


def _make_devices(folder: Path) -> None:
    (folder / "shm").mkdir(parents=True)
    linux.mount("tmpfs", folder / "shm", "mode=1777")
    for name in DEVICES:
        _bind_mount(Path("/dev", name), folder / name, read_only=False)
    (folder / "fd").symlink_to("/proc/self/fd")
    for number, name in enumerate(("stdin", "stdout", "stderr")):
        (folder / name).symlink_to(f"/proc/self/fd/{number}")


if __name__ == "__main__":
    main()
