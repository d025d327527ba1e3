"""Runs our commands with bad input, and checks how they refuse it."""

import os
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

BIN = Path(sys.executable).parent
# Runs a command as the user `nobody`, with the capability to read any file, because this Python may
# be installed in root's home.
UNPRIVILEGED = (
    *("/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"),
    *("--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search"),
)


def run(
    command: str,
    *words: str | Path,
    prefix: Sequence[str] = (),
    env: Mapping[str, str] = os.environ,
) -> subprocess.CompletedProcess[str]:
    """Run one of the two commands as a user would, without a terminal."""
    done = subprocess.run(
        [*prefix, BIN / command, *words],
        env=env,
        capture_output=True,
        text=True,
        check=False,
        timeout=60,
    )
    assert "Traceback" not in done.stdout + done.stderr
    return done


def refused(
    command: str,
    *words: str | Path,
    prefix: Sequence[str] = (),
    env: Mapping[str, str] = os.environ,
) -> str:
    """Run a command that must be refused as bad input, and return its output."""
    done = run(command, *words, prefix=prefix, env=env)
    assert (done.returncode, done.stdout) == (2, "")
    return done.stderr.strip()


def assert_up_without_root_is_refused(cluster: str) -> None:
    """Check that `up` refuses three nodes for a user without root or any cluster tool."""
    with tempfile.TemporaryDirectory() as home:
        Path(home).chmod(0o777)
        no_tools = {"PATH": home, "HOME": home, "DEVCLUSTER_NAME": cluster}
        output = refused(
            "python", "-m", "devcluster", "up", "--nodes=3", prefix=UNPRIVILEGED, env=no_tools
        )
    for engine in ("kind", "node"):
        assert engine in output
