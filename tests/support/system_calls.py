"""The Linux system calls that only tests need. `devcluster.engines.linux` has the others."""

import os
import signal
from pathlib import Path

from devcluster.engines.linux import _LIBC, _check, _Mount, _mount

_PR_SET_PDEATHSIG = 1  # linux/prctl.h
_SYS_PIDFD_OPEN = 434  # asm/unistd.h, the same on amd64 and arm64
_READ_ONLY, _REMOUNT = 1, 32  # linux/mount.h


def open_process(pid: int) -> int:
    """Return a descriptor that is readable once a process has ended. Raises OSError.

    This replaces os.pidfd_open, which conda's Pythons lack.
    """
    descriptor: int = _LIBC.syscall(_SYS_PIDFD_OPEN, pid, 0)
    _check(min(descriptor, 0), "pidfd_open")
    return descriptor


def join(namespace: Path) -> None:
    """Enter a namespace by its file under /proc. Raises OSError."""
    with namespace.open() as file:
        os.setns(file)


def map_user(user: int, group: int, outside: tuple[int, int]) -> None:
    """Map the `outside` uid and gid to `user` and `group` in a new user namespace."""
    for file, text in (
        ("uid_map", f"{user} {outside[0]} 1"),
        ("setgroups", "deny"),
        ("gid_map", f"{group} {outside[1]} 1"),
    ):
        Path("/proc/self", file).write_text(text)


def make_read_only(target: Path) -> None:
    """Remount `target` read-only. Raises OSError."""
    # In a user namespace, a remount must keep the mount's nosuid, nodev and noexec flags.
    locked = os.statvfs(target).f_flag & (os.ST_NOSUID | os.ST_NODEV | os.ST_NOEXEC)
    _mount("none", target, "", _REMOUNT | _Mount.BIND | _READ_ONLY | locked)


def die_with_parent() -> None:
    """Have the kernel kill this process when its parent exits. Raises OSError."""
    _check(_LIBC.prctl(_PR_SET_PDEATHSIG, int(signal.SIGKILL), 0, 0, 0), "prctl")
