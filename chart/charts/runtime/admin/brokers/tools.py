"""Runs RabbitMQ's command-line tools, by sending requests to tools.sh in a sidecar."""

import os
from pathlib import Path
from tempfile import TemporaryDirectory
from time import monotonic, sleep

from admin.common.errors import ToolError

TIMEOUT = 90
"""Seconds for one command."""
START_TIMEOUT = 10.0
"""Seconds for the sidecar to open its pipe."""
POLL_INTERVAL = 0.05
MAX_REASON_LENGTH = 500


def run_tool(folder: Path, node: str, tool: str, *arguments: str) -> str:
    """Run a tool such as rabbitmqctl against a node, and return its output. Raises ToolError.

    `folder` is the sidecar's home.
    """
    command = ["timeout", str(TIMEOUT), tool, "--quiet", "--node", node, *arguments]
    with TemporaryDirectory(dir=folder, ignore_cleanup_errors=True) as name:
        request = Path(name)
        (request / "command").write_bytes("".join(f"{word}\0" for word in command).encode())
        _send(folder / "requests", request.name)

        # Wait long enough for two commands. The sidecar runs one at a time, and may still be busy
        # with one sent before this container restarted.
        deadline = monotonic() + 2 * TIMEOUT
        while not (request / "status").exists():
            if monotonic() > deadline:
                raise ToolError(f"{tool} {arguments[0]}: no answer from the container `tools`")
            sleep(POLL_INTERVAL)

        status = int((request / "status").read_text())
        output = (request / "output").read_text(errors="replace")

    if status != 0:
        reason = " ".join(output.split())[:MAX_REASON_LENGTH] or f"exit code {status}"
        raise ToolError(f"{tool} {arguments[0]}: {reason}")
    return output


def _send(pipe: Path, line: str) -> None:
    deadline = monotonic() + START_TIMEOUT
    while True:
        try:
            # O_NONBLOCK makes this fail if the sidecar isn't reading. A plain open would hang.
            descriptor = os.open(pipe, os.O_WRONLY | os.O_NONBLOCK)
        except OSError:
            if monotonic() > deadline:
                raise ToolError("the container `tools` is not running") from None
            sleep(POLL_INTERVAL)
            continue

        with os.fdopen(descriptor, "w") as stream:
            stream.write(f"{line}\n")
        return
