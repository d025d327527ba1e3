"""Explains why nodes can't run on this machine, or why a component failed."""

import os
import re
import shutil
import sys
from pathlib import Path

from chartproof.errors import ChartproofError
from chartproof.shell import run
from devcluster.engine import Problem
from devcluster.engines.node.layout import NodeLayout
from devcluster.host.cache import cache_dir
from devcluster.host.debian import packages_problem

GB = 10**9
NEEDED_BYTES = 3 * GB
SHOWN_LINES = 6
WIDTH = 300
# Error lines from Kubernetes, etcd, containerd and Go panics.
ERROR = re.compile(
    r'^[EF]\d{4} |"level":"(error|fatal|panic)"|level=(error|fatal)|^(Error|panic): '
)


def machine_problem() -> Problem | None:
    """Return the first reason why this machine can't run nodes, or None."""
    if sys.platform != "linux":
        return Problem(f"needs Linux, this is {sys.platform}", "install or start Docker")
    if problem := packages_problem() or namespaces_problem():
        return problem

    folder = cache_dir()
    free = shutil.disk_usage(folder).free
    if free < NEEDED_BYTES:
        return Problem(
            f"needs {NEEDED_BYTES / GB:.0f} GB in {folder}, {free / GB:.1f} GB are free",
            "free some space, or set DEVCLUSTER_CACHE to a folder on another disk",
        )
    if file_system(folder) == "overlayfs":
        return Problem(
            f"{folder} is on overlayfs, which cannot hold container file systems",
            "set DEVCLUSTER_CACHE to a folder on a disk or a volume",
        )
    return None


def namespaces_problem() -> Problem | None:
    """Return why this user can't make network, mount and process namespaces, or None.

    It tries to create them, because being root isn't enough inside most containers.
    """
    if os.geteuid() != 0:
        return Problem(f"needs root, this is user {os.geteuid()}", "run it with sudo")

    probe = "from devcluster.engines import linux; linux.try_namespaces()"
    if run([sys.executable, "-P", "-c", probe], check=False).returncode != 0:
        return Problem(
            "needs namespaces, and root may not make them here", "use a privileged container"
        )
    return None


def file_system(folder: Path) -> str:
    """Return the type of a folder's file system, such as overlayfs."""
    return run(["stat", "--file-system", "--format=%T", folder]).stdout.strip()


def node_error(node: NodeLayout, component: str, reason: str) -> ChartproofError:
    """Return an error for a failed node, with the last errors in the component's log."""
    log = node.logs / f"{component}.log"
    lines = log.read_text(errors="replace").splitlines() if log.exists() else []
    errors = [line for line in lines if ERROR.search(line)]
    excerpt = [f"  {line[:WIDTH]}" for line in (errors or lines)[-SHOWN_LINES:]]
    return ChartproofError("\n".join([f"{node.name}: {reason}", f"{log} ends with:", *excerpt]))
