"""Explains why nodes can't run on this machine, or why a component failed."""

import os
import re
import shutil
import sys
from collections.abc import Iterator

from chartproof.cache import cache_dir
from chartproof.cluster.engine import Check
from chartproof.cluster.node.layout import NodeLayout
from chartproof.cluster.node.programs import go_fault, programs_folder, seconds_left
from chartproof.errors import ChartproofError
from chartproof.shell import run

WARM_START_S = 15
GB = 10**9
WARM_BYTES = 2 * GB
COLD_BYTES = 6 * GB
WITH_DOCKER = "use k3d or kind, which need Docker"
SHOWN_LINES = 6
WIDTH = 300
# Error lines from Kubernetes, etcd, containerd and Go panics.
ERROR = re.compile(
    r'^[EF]\d{4} |"level":"(error|fatal|panic)"|level=(error|fatal)|^(Error|panic): '
)


def check_machine() -> Check:
    """Check whether this machine can run nodes, and report the first problem."""
    for reason, remedy in _faults():
        return Check(False, reason, remedy)
    build_s = 0 if programs_folder().exists() else seconds_left()
    return Check(True, "Linux, root, Debian's packages, Go", first_start_s=WARM_START_S + build_s)


def _faults() -> Iterator[tuple[str, str]]:
    """Yield what this machine lacks, each with its remedy."""
    if sys.platform != "linux":
        yield f"needs Linux, this is {sys.platform}", WITH_DOCKER
    if os.geteuid() != 0:
        yield f"needs root, this is user {os.geteuid()}", "run it with sudo"
    if shutil.which("apt-get") is None:
        yield "needs Debian's packages, and there is no apt-get", WITH_DOCKER
    if reason := go_fault():
        yield reason, "install either"
    folder = cache_dir()
    needed = WARM_BYTES if programs_folder().exists() else COLD_BYTES
    free = shutil.disk_usage(folder).free
    if free < needed:
        reason = f"needs {needed / GB:.0f} GB in {folder}, {free / GB:.1f} GB are free"
        yield reason, "free some space, or set CHARTPROOF_CACHE to a folder on another disk"
    if run(["stat", "--file-system", "--format=%T", folder]).stdout.strip() == "overlayfs":
        reason = f"{folder} is on overlayfs, which cannot hold container file systems"
        yield reason, "set CHARTPROOF_CACHE to a folder on a disk or a volume"


def fault(node: NodeLayout, component: str, reason: str) -> ChartproofError:
    """Return an error for a failed node, with the last errors in the component's log."""
    log = node.logs / f"{component}.log"
    lines = log.read_text(errors="replace").splitlines() if log.exists() else []
    errors = [line for line in lines if ERROR.search(line)]
    said = [f"  {line[:WIDTH]}" for line in (errors or lines)[-SHOWN_LINES:]]
    return ChartproofError("\n".join([f"{node.name}: {reason}", f"{log} ends with:", *said]))
