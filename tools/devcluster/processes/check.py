"""Checks whether this machine allows rootless containers."""

import subprocess
import sys
from pathlib import Path

from devcluster.debian import packages_problem
from devcluster.engine import Problem
from devcluster.processes import container
from devcluster.processes.container import Container
from devcluster.processes.images import BROKER_ROOT, local_image

# Sysctls that can block user namespaces: (blocking value, working value).
BARRIERS = {
    "user.max_user_namespaces": ("0", "10000"),
    "kernel.unprivileged_userns_clone": ("0", "1"),
    "kernel.apparmor_restrict_unprivileged_userns": ("1", "0"),
}


def machine_problem() -> Problem | None:
    """Check for Linux, user namespaces, and apt-get to download RabbitMQ."""
    if sys.platform != "linux":
        return Problem(f"needs Linux, this is {sys.platform}", "use Linux")
    if not BROKER_ROOT.target.exists() and (problem := packages_problem()):
        return problem
    if error := container_error():
        return Problem(f"rootless containers do not work: {error}", remedy())
    return None


def container_error() -> str | None:
    """Run a trivial container, and return its error or None."""
    image = local_image()
    trial = Container(["true"], image.mounts, image.env)
    with container.start(trial, subprocess.PIPE) as process:
        assert process.stdout  # noqa: S101 - it is a pipe
        output = process.stdout.read().decode(errors="replace").strip()
    return None if process.returncode == 0 else output.removeprefix("devcluster: ")


def remedy(settings: Path = Path("/proc/sys")) -> str:
    """Suggest the sysctls to change."""
    changes = []
    for name, (blocking, working) in BARRIERS.items():
        file = settings / name.replace(".", "/")
        if file.exists() and file.read_text().strip() == blocking:
            changes.append(f"{name}={working}")

    if not changes:
        return "run it outside of a container"
    return f"sysctl {' '.join(changes)} (as root)"
