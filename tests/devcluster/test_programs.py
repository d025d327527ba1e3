"""Downloads of prebuilt programs, and what a user sees when they fail."""

import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from chartproof.errors import InputError
from chartproof.shell import run
from devcluster.errors import DownloadError
from devcluster.host.programs import COREDNS, kubectl

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("cache")]


def test_failed_download_is_one_line_and_the_next_try_succeeds(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    with monkeypatch.context() as patch:
        patch.setenv("HTTPS_PROXY", "http://127.0.0.1:9")
        with pytest.raises(DownloadError, match=r"^cannot download coredns .*refused.* continue$"):
            COREDNS.path()
    assert COREDNS.version in run([COREDNS.path(), "-version"]).stdout


def test_unknown_version_is_an_input_error() -> None:
    with pytest.raises(InputError, match=r"^conda-forge has no kubernetes-client 1\.99\.0 for"):
        kubectl("1.99.0").path()


@pytest.mark.needs("node-engine")
def test_ctrl_c_in_a_stalled_download_exits_at_once_with_one_line(cache: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        proxy = f"http://127.0.0.1:{silent.getsockname()[1]}"
        with subprocess.Popen(
            [sys.executable, "-m", "devcluster", "up", "--engine=node"],
            env={**os.environ, "HTTPS_PROXY": proxy, "DEVCLUSTER_NAME": "stalled"},
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        ) as up:
            request, _ = silent.accept()
            with request:
                os.killpg(up.pid, signal.SIGINT)  # as a terminal does
                output, errors = up.communicate()
    assert (up.returncode, errors) == (130, "interrupted; run the command again to continue\n")
    assert "✓" not in output
    assert not list(cache.glob("programs/kubernetes-*"))
