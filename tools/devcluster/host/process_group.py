"""Child processes that never outlive this one, even if it is killed."""

import os
import signal
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import IO


class ProcessGroup:
    """Processes that end together. The terminal's Ctrl-C doesn't reach them."""

    def __init__(self) -> None:
        # The group's leader is a shell that waits on a pipe from this process. When this process
        # ends, the pipe closes, and the shell kills the whole group.
        self._leader = subprocess.Popen(
            ["/bin/sh", "-c", "read line; kill -s KILL 0"], stdin=subprocess.PIPE, process_group=0
        )
        self._members: list[subprocess.Popen[bytes]] = []

    def start(
        self,
        command: Sequence[str],
        environment: Mapping[str, str],
        folder: Path,
        output: IO[bytes],
    ) -> subprocess.Popen[bytes]:
        """Start a command in `folder`, with only these variables. Raises OSError."""
        process = subprocess.Popen(
            command,
            env=environment,
            cwd=folder,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            process_group=self._leader.pid,
        )
        self._members.append(process)
        return process

    def close(self) -> None:
        """Kill the processes and their children."""
        os.killpg(self._leader.pid, signal.SIGKILL)
        self._leader.communicate()
        for process in self._members:
            process.wait()
