"""Bad input gets one clear message and an exit code; no traceback reaches a user."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

import pytest

from tests.support.inline import write_chart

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


def test_an_error_in_a_template_leads_with_its_file_and_line(tmp_path: Path) -> None:
    write_chart(tmp_path, {"templates/broken.yaml": "a: b\nc: {{ .Values.no.such.key }}\n"})
    done = run("chartproof", "render", tmp_path)
    assert done.returncode == 1
    assert done.stderr.startswith(f"{tmp_path}/templates/broken.yaml:2:13: nil pointer")
    assert "values at no: not set, and the template reads no.such.key" in done.stderr


def test_a_url_without_a_password_is_refused_by_the_workers() -> None:
    environment = {**os.environ, "MQ_URL": "amqp://workers@broker:5672/", "MQ_QUEUE": "test"}
    output = refused("workers", "produce", env=environment)
    assert output.count("\n") == 0
    assert "MQ_URL" in output
    assert "password" in output


@pytest.mark.needs("namespaces")
def test_up_that_needs_a_cluster_without_root_or_an_engine_says_what_would_help() -> None:
    assert_up_without_root_is_refused(os.environ["DEVCLUSTER_NAME"])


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
