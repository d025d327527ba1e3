"""A `helm` and a `kubectl` that are set to one cluster and namespace."""

import re
import shlex
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from chartproof.files import write
from devcluster import REPOSITORY
from devcluster.helm import KUBECONFIG_OVERRIDES, Target
from devcluster.programs import HELM, Program, kubectl
from devcluster.progress import Progress


def download_clients(version: str, progress: Progress) -> None:
    """Download Helm and a version of kubectl, unless they are cached. Raises ChartproofError."""
    if HELM.prefix.exists() and kubectl(version).prefix.exists():
        return
    with progress.step("download Helm and kubectl"):
        HELM.path()
        kubectl(version).path()


def write_clients(target: Target, version: str) -> Path:
    """Write the two scripts into `build/CONTEXT`, and return that folder."""
    cluster = target.cluster
    folder = _folder(cluster.context)
    folder.mkdir(parents=True, exist_ok=True)

    options = [f"--kubeconfig={cluster.kubeconfig.absolute()}", f"--namespace={target.namespace}"]
    _write_script(folder, HELM, [*options, f"--kube-context={cluster.context}"])
    _write_script(folder, kubectl(version), [*options, f"--context={cluster.context}"])
    return folder


def remove_clients(context: str) -> None:
    """Remove the scripts of a context: on PATH, they would hide the user's own tools."""
    for program in (HELM, kubectl()):
        (_folder(context) / program.command).unlink(missing_ok=True)
    with suppress(OSError):  # It is missing, or has other files.
        _folder(context).rmdir()


def _folder(context: str) -> Path:
    return REPOSITORY / "build" / re.sub(r"[^\w-]", "-", context)


def _write_script(folder: Path, program: Program, options: Sequence[str]) -> None:
    command = shlex.join([str(program.path()), *options])
    script = folder / program.command
    overrides = " ".join(KUBECONFIG_OVERRIDES)
    write(script, f'#!/bin/sh\nunset {overrides}\nexec {command} "$@"\n'.encode())
    script.chmod(0o755)
