"""System calls for containers that Python doesn't wrap."""

import ctypes
import enum
import fcntl
import os
import socket
import struct
from pathlib import Path

_LIBC = ctypes.CDLL(None, use_errno=True)
_MNT_DETACH = 2  # sys/mount.h
_SIOCSIFFLAGS = 0x8914  # linux/sockios.h
_IFF_UP = 1  # linux/if.h


class _Mount(enum.IntFlag):
    """Flags of mount(2) (linux/mount.h)."""

    BIND = 4096
    RECURSIVE = 16384
    PRIVATE = 1 << 18
    SHARED = 1 << 20


def try_namespaces() -> None:
    """Enter new namespaces, and use the privileges that a node needs there. Raises OSError."""
    os.unshare(os.CLONE_NEWNS | os.CLONE_NEWNET | os.CLONE_NEWPID)
    keep_mounts_private()
    with socket.socket() as probe:  # `ip link set lo up`, where ip may be missing
        fcntl.ioctl(probe, _SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", _IFF_UP))


def keep_mounts_private() -> None:
    """Stop mounts from propagating to other namespaces. Raises OSError."""
    _mount("none", Path("/"), "", _Mount.RECURSIVE | _Mount.PRIVATE)


def share_mounts() -> None:
    """Let mounts propagate to the namespaces that children make. Raises OSError."""
    _mount("none", Path("/"), "", _Mount.RECURSIVE | _Mount.SHARED)


def pivot_root(root: Path) -> None:
    """Make a mount point the root of this mount namespace, and drop the old one. Raises OSError."""
    os.chdir(root)
    # Passing "." twice mounts the old root over the new one, ready to unmount. See pivot_root(2).
    _check(_LIBC.pivot_root(b".", b"."), f"pivot_root {root}")
    _check(_LIBC.umount2(b".", _MNT_DETACH), "unmount the old root")
    os.chdir("/")


def mount(kind: str, target: Path, options: str = "") -> None:
    """Mount a virtual file system such as tmpfs or proc. Raises OSError."""
    _mount(kind, target, kind, _Mount(0), options)


def bind(source: Path, target: Path) -> None:
    """Bind-mount a file or folder, recursively. Raises OSError."""
    _mount(str(source), target, "", _Mount.BIND | _Mount.RECURSIVE)


def _mount(source: str, target: Path, kind: str, flags: int, options: str = "") -> None:
    words = (source.encode(), os.fsencode(target), kind.encode())
    _check(_LIBC.mount(*words, ctypes.c_ulong(flags), options.encode()), f"mount {target}")


def _check(result: int, what: str) -> None:
    if result != 0:
        number = ctypes.get_errno()
        raise OSError(number, f"{what}: {os.strerror(number)}")
