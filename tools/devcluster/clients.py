"""A `helm` and a `kubectl` that are set to one cluster and namespace."""

import re
import shlex
from collections.abc import Sequence
from pathlib import Path

from chartproof.files import write
from devcluster import REPOSITORY
from devcluster.engine import requested_version
from devcluster.helm import Target
from devcluster.programs import DEFAULT_KUBERNETES, HELM, Program, kubectl
from devcluster.progress import Progress


def download_clients(progress: Progress) -> None:
    """Download Helm and kubectl, unless they are cached. Raises ChartproofError."""
    if HELM.prefix.exists() and _kubectl().prefix.exists():
        return
    with progress.step("download Helm and kubectl"):
        HELM.path()
        _kubectl().path()


def write_clients(target: Target) -> Path:
    """Write the two scripts into `build/CONTEXT`, and return that folder."""
    cluster = target.cluster
    folder = REPOSITORY / "build" / re.sub(r"[^\w-]", "-", cluster.context)
    folder.mkdir(parents=True, exist_ok=True)
    options = [f"--kubeconfig={cluster.kubeconfig.absolute()}", f"--namespace={target.namespace}"]
    _write_script(folder, HELM, [*options, f"--kube-context={cluster.context}"])
    _write_script(folder, _kubectl(), [*options, f"--context={cluster.context}"])
    return folder


def _kubectl() -> Program:
    return kubectl(requested_version() or DEFAULT_KUBERNETES)


def _write_script(folder: Path, program: Program, options: Sequence[str]) -> None:
    command = shlex.join([str(program.path()), *options])
    script = folder / program.command
    write(script, f'#!/bin/sh\nexec {command} "$@"\n'.encode())
    script.chmod(0o755)
