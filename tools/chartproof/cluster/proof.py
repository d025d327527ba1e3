"""A chart's own check of a running release: `prove: COMMAND` in chartproof.yaml."""

import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from tempfile import NamedTemporaryFile, TemporaryFile
from threading import Event
from typing import NamedTuple

from chartproof.chart.release import Release
from chartproof.cluster.engine import Cluster
from chartproof.cluster.follow import Line, Place, follower
from chartproof.shell import failure


class Proof(NamedTuple):
    """Whether the command succeeded, and the text to show the user."""

    passed: bool
    report: str


@contextmanager
def recording(place: Place) -> Iterator[Path]:
    """Record a release's logs in a temporary file, one JSON object for each `Line`."""
    with NamedTemporaryFile("ab", buffering=0, prefix="chartproof-") as file:

        def write(line: Line) -> None:
            with suppress(ValueError):  # Followers may deliver a line after the file is closed.
                file.write(json.dumps(vars(line)).encode() + b"\n")

        with follower(place, write):
            yield Path(file.name)


def prove(
    command: str,
    release: Release,
    logs: Path,
    show: Callable[[str], None],
    cluster: Cluster | None = None,
    stop: Event | None = None,
) -> Proof:
    """Run a shell command in the chart's folder, and pass each line of its stderr to `show`.

    Once `stop` is set, the command is terminated at its next such line.
    """
    env = os.environ | {
        "PATH": os.pathsep.join([str(Path(sys.executable).parent), *os.get_exec_path()]),
        "CHARTPROOF_LOGS": str(logs),
        "CHARTPROOF_RELEASE": release.options.release,
        "HELM_NAMESPACE": release.options.namespace,
        "HELM_KUBECONTEXT": (cluster.context or "") if cluster else "",
        # Never fall back to the user's default cluster.
        "KUBECONFIG": str(cluster.kubeconfig.absolute()) if cluster else os.devnull,
    }
    errors = ""
    with TemporaryFile("w+", errors="replace") as output:
        with subprocess.Popen(
            ["sh", "-c", command],
            cwd=release.chart.path,
            env=env,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.PIPE,
            errors="replace",
        ) as process:
            for line in process.stderr or ():
                if stop and stop.is_set():
                    process.terminate()
                    break
                errors += line
                show(line.rstrip())
        output.seek(0)
        report = output.read().rstrip()
    if process.returncode:
        report = f"{failure([command], process.returncode, errors)}\n\n{report}".rstrip()
    return Proof(process.returncode == 0, report)
