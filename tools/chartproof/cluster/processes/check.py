"""Checks whether this machine allows rootless containers."""

import shutil
import subprocess
import sys
from pathlib import Path

from chartproof.cluster.engine import Check
from chartproof.cluster.processes import container
from chartproof.cluster.processes.container import Container
from chartproof.cluster.processes.images import BROKER_ROOT, local_image

START_S, DOWNLOAD_S = 15, 60
# Sysctls that can block user namespaces: (blocking value, working value).
BARRIERS = {
    "user.max_user_namespaces": ("0", "10000"),
    "kernel.unprivileged_userns_clone": ("0", "1"),
    "kernel.apparmor_restrict_unprivileged_userns": ("1", "0"),
}


def check() -> Check:
    """Check for Linux, user namespaces, and apt-get to download RabbitMQ."""
    if sys.platform != "linux":
        return Check(False, f"it needs Linux, this is {sys.platform}", "use Linux")
    if not BROKER_ROOT.target.exists() and not (
        shutil.which("apt-get") and shutil.which("dpkg-deb")
    ):
        return Check(False, "needs apt-get to download RabbitMQ", "use a Debian system")
    if fault := container_fault():
        return Check(False, f"rootless containers do not work: {fault}", remedy())
    seconds = START_S if BROKER_ROOT.target.exists() else START_S + DOWNLOAD_S
    return Check(True, "user namespaces are allowed", first_start_s=seconds)


def container_fault() -> str | None:
    """Run a trivial container, and return its error or None."""
    image = local_image()
    trial = Container(["true"], image.mounts, image.env)
    with container.start(trial, subprocess.PIPE) as process:
        assert process.stdout  # noqa: S101 - it is a pipe
        said = process.stdout.read().decode(errors="replace").strip()
    return None if process.returncode == 0 else said.removeprefix("chartproof: ")


def remedy(settings: Path = Path("/proc/sys")) -> str:
    """Suggest the sysctls to change."""
    changes = [
        f"{name}={allowing}"
        for name, (forbidding, allowing) in BARRIERS.items()
        if (file := settings / name.replace(".", "/")).exists()
        and file.read_text().strip() == forbidding
    ]
    return f"sysctl {' '.join(changes)} (as root)" if changes else "run it outside of a container"
