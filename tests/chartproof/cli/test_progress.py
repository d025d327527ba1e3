"""The progress line, on a pseudo-terminal."""

import os
import pty
import re
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest

from tests.support.command_line import CHARTPROOF
from tests.support.inline import write_chart

pytestmark = pytest.mark.slow

PROGRESS = re.compile(r"\x1b\[\?25l.*?\x1b\[\?25h\r\x1b\[1A\x1b\[2K", re.S)
"""From hiding the cursor, to showing it and erasing the line."""


def on_terminal(folder: Path, script: str) -> str:
    """Run a shell script, and return what it sends to the terminal."""
    screen, terminal = pty.openpty()
    variables = {"TERM": "xterm", "PATH": f"{CHARTPROOF.parent}:{os.defpath}", "HOME": str(folder)}
    output = b""
    command = ["/bin/sh", "-c", script]
    with subprocess.Popen(command, cwd=folder, env=variables, stdout=terminal, stderr=terminal):
        os.close(terminal)
        with suppress(OSError):  # Linux ends the output with EIO.
            while chunk := os.read(screen, 4096):
                output += chunk
    os.close(screen)
    return output.decode()


def test_progress_names_each_chart_and_is_erased_before_any_output(tmp_path: Path) -> None:
    for name in ("broken", "shop"):
        write_chart(tmp_path / name, {})
    (tmp_path / "broken/values.yaml").write_text("[")

    output = on_terminal(tmp_path, "chartproof test")

    assert "shop (2 of 2)" in output
    assert "of 2)" not in PROGRESS.sub("", output)
    assert "broken/values.yaml" in PROGRESS.sub("", output)


@pytest.mark.parametrize("script", ["CI=true chartproof test", "chartproof test | cat"])
def test_ci_and_a_pipe_get_no_progress(tmp_path: Path, script: str) -> None:
    write_chart(tmp_path, {})
    output = on_terminal(tmp_path, script)
    assert "1 case" in output
    assert not PROGRESS.search(output)
