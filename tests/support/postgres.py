"""A real PostgreSQL on loopback."""

import subprocess
from contextlib import suppress
from pathlib import Path
from typing import Any

import psycopg

from devcluster.host.forward import free_ports
from devcluster.host.programs import Program
from tests.support import container
from tests.support.container import Container, Mount
from tests.support.images import local_image
from tests.support.waiting import wait_until

POSTGRES = Program("postgres", "postgresql", "17.6")
USER = 999
"""The server's user ID. PostgreSQL refuses to run as root."""
ACCOUNTS = f"postgres:x:{USER}:{USER}::/data:/bin/sh\n"


class Postgres:
    """An empty database in `folder`, which listens between `start` and `stop`."""

    def __init__(self, folder: Path) -> None:
        (self.port,) = free_ports(1)
        self.url = f"postgresql://postgres@127.0.0.1:{self.port}/postgres"
        self._folder = folder
        self._process: subprocess.Popen[bytes] | None = None
        (folder / "passwd").write_text(ACCOUNTS)
        with self._run(
            "initdb", "--no-sync", "--auth=trust", "--locale=C", "--encoding=UTF8"
        ) as process:
            assert process.wait() == 0, (folder / "log").read_text()

    def start(self) -> None:
        """Start the server, and wait until it answers queries."""
        options = ["-p", str(self.port), "-h", "127.0.0.1", "-k", "", "-c", "fsync=off"]
        self._process = self._run("postgres", *options)
        wait_until(self._answers, every_s=0.05)

    def stop(self) -> None:
        """Kill the server if it is running, which cuts all connections."""
        if self._process is not None:
            with self._process as process:
                process.send_signal(container.KILL)
                process.wait()
            self._process = None

    def execute(self, statement: str) -> list[Any]:
        """Run a statement, and return its rows."""
        with psycopg.connect(self.url, autocommit=True) as connection:
            cursor = connection.execute(statement.encode())
            return cursor.fetchall() if cursor.description else []

    def _answers(self) -> bool:
        assert self._process is not None
        assert self._process.poll() is None, (self._folder / "log").read_text()
        with suppress(psycopg.OperationalError):
            return bool(self.execute("select 1"))
        return False

    def _run(self, program: str, *arguments: str) -> subprocess.Popen[bytes]:
        prefix = POSTGRES.path().parents[1]
        mounts = [
            *local_image().mounts,
            Mount(str(prefix), str(prefix)),
            Mount(str(self._folder), "/data", read_only=False),
            Mount(str(self._folder / "passwd"), "/etc/passwd"),
        ]
        command = [str(prefix / "bin" / program), "-D", "/data/postgres", *arguments]
        with (self._folder / "log").open("ab") as log:
            return container.start(Container(command, mounts, user=USER, group=USER), log)
