"""A node's control groups, on cgroup v1 or v2."""

from contextlib import suppress
from pathlib import Path

from devcluster.engines.node.layout import NodeLayout

HIERARCHIES = Path("/sys/fs/cgroup")
CONTROLLERS = ("cpuset", "cpu", "io", "memory", "hugetlb", "pids")


def make_cgroup(node: NodeLayout, top: Path = HIERARCHIES) -> None:
    """Create the parent group of a node's pods."""
    name = node.namespace
    if is_v2(top):
        _delegate_controllers(top)
        (top / name).mkdir(exist_ok=True)
        _delegate_controllers(top / name)
        return

    for hierarchy in _hierarchies(top):
        group = hierarchy / name
        group.mkdir(exist_ok=True)
        for setting in ("cpuset.cpus", "cpuset.mems"):  # Inherit these, since they start empty.
            if (hierarchy / setting).exists():
                (group / setting).write_text((hierarchy / setting).read_text())


def remove_cgroup(node: NodeLayout, top: Path = HIERARCHIES) -> bool:
    """Remove a node's groups. Return False if one still contains a process."""
    for hierarchy in [top] if is_v2(top) else _hierarchies(top):
        group = hierarchy / node.namespace
        for folder in sorted(group.glob("**/"), reverse=True):  # a child sorts after its parent
            try:
                folder.rmdir()
            except OSError:
                return False
    return True


def is_v2(top: Path = HIERARCHIES) -> bool:
    """Return whether this machine uses the unified cgroup v2 hierarchy."""
    return (top / "cgroup.controllers").exists()


def _hierarchies(top: Path) -> list[Path]:
    """Return the hierarchies of a v1 or hybrid setup, skipping symlinks."""
    folders = (folder for folder in sorted(top.iterdir()) if not folder.is_symlink())
    return [folder for folder in folders if (folder / "cgroup.procs").exists()]


def _delegate_controllers(group: Path) -> None:
    """Delegate a v2 group's controllers to its children.

    Inside a container, the kernel requires the group to be empty, so move its processes first.
    """
    available = (group / "cgroup.controllers").read_text().split()
    wanted = [name for name in CONTROLLERS if name in available]
    enable = " ".join(f"+{name}" for name in wanted)

    try:
        (group / "cgroup.subtree_control").write_text(enable)
    except OSError:
        leaf = group / "init"
        leaf.mkdir(exist_ok=True)
        for pid in (group / "cgroup.procs").read_text().split():
            with suppress(ProcessLookupError):  # already exited
                (leaf / "cgroup.procs").write_text(pid)
        (group / "cgroup.subtree_control").write_text(enable)
