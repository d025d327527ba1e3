"""Writes `helm` and `kubectl` wrapper scripts that are bound to one cluster and namespace."""

import re
import shlex
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from chartproof.files import write
from devcluster import REPOSITORY
from devcluster.host.programs import HELM, Program, kubectl
from devcluster.progress import Progress
from devcluster.release.helm import KUBECONFIG_OVERRIDES, Target


def download_clients(version: str, progress: Progress) -> None:
    """Download Helm and a version of kubectl, unless they are cached. Raises ChartproofError."""
    if HELM.prefix.exists() and kubectl(version).prefix.exists():
        return
    with progress.step("download Helm and kubectl"):
        HELM.path()
        kubectl(version).path()


def write_clients(target: Target, version: str, folder: Path) -> None:
    """Write the `helm` and `kubectl` scripts for `target` into a folder."""
    cluster = target.cluster
    folder.mkdir(parents=True, exist_ok=True)

    options = [f"--kubeconfig={cluster.kubeconfig.absolute()}", f"--namespace={target.namespace}"]
    _write_script(folder, HELM, [*options, f"--kube-context={cluster.context}"])
    _write_script(folder, kubectl(version), [*options, f"--context={cluster.context}"])


def remove_clients(name: str) -> None:
    """Remove a cluster's scripts, which would otherwise keep hiding the user's tools on PATH."""
    for program in (HELM, kubectl()):
        (clients_folder(name) / program.command).unlink(missing_ok=True)
    with suppress(OSError):  # It is missing, or has other files.
        clients_folder(name).rmdir()


def clients_folder(name: str) -> Path:
    """Return `build/NAME`, for the scripts of a local cluster or a context."""
    return REPOSITORY / "build" / re.sub(r"[^\w-]", "-", name)


def _write_script(folder: Path, program: Program, options: Sequence[str]) -> None:
    command = shlex.join([str(program.path()), *options])
    script = folder / program.command
    overrides = " ".join(KUBECONFIG_OVERRIDES)
    write(script, f'#!/bin/sh\nunset {overrides}\nexec {command} "$@"\n'.encode())
    script.chmod(0o755)
