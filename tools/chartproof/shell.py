"""Subprocess helpers whose errors include the command and its output."""

import os
import shlex
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import IO

from chartproof.errors import ChartproofError

LAST_LINES = 8


def trusted_path() -> str:
    """Return PATH without its relative entries, such as `./bin`.

    In a stranger's checkout, a relative entry would find the stranger's programs.
    """
    folders = [folder for folder in os.get_exec_path() if Path(folder).is_absolute()]
    return os.pathsep.join(folders) or os.defpath  # An empty PATH means the current folder.


def run(
    command: Sequence[str | Path],
    *,
    input: str | None = None,  # noqa: A002 - the name subprocess.run gives it
    stdin: IO[bytes] | None = None,
    env: Mapping[str, str] | None = None,
    cwd: Path | None = None,
    check: bool = True,
    timeout: float | None = None,
) -> subprocess.CompletedProcess[str]:
    """Run a command and capture its output as text.

    `env` extends the current environment, and `timeout` is in seconds. Raises ChartproofError if
    the program is missing, times out, or (with `check`) exits with a nonzero code.
    """
    words = [str(word) for word in command]
    if shutil.which(words[0]) is None:
        raise ChartproofError(f"{words[0]}: no such program on PATH")

    has_input = stdin is not None or input is not None
    try:
        result = subprocess.run(
            words,
            input=input,
            stdin=stdin if has_input else subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            env={**os.environ, **env} if env else None,
            cwd=cwd,
            check=False,
            timeout=timeout,
        )
    except subprocess.TimeoutExpired as error:
        raise ChartproofError(f"{shlex.join(words)}: timed out after {timeout:g} s") from error

    if check and result.returncode != 0:
        raise ChartproofError(failure(words, result.returncode, result.stderr or result.stdout))
    return result


def failure(command: Sequence[str], code: int, output: str) -> str:
    """Format a failed command with its exit code and last lines of output."""
    lines = [line for line in output.splitlines() if line.strip()][-LAST_LINES:]
    return "\n".join([f"{shlex.join(command)}: exit code {code}", *(f"  {line}" for line in lines)])
