"""A real RabbitMQ as a plain process. It needs no root, container or Debian.

It serves `make broker`, the tests, and `make up` on machines where no cluster can run.
"""

import os
import select
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from contextlib import closing
from dataclasses import dataclass
from functools import cache, partial
from pathlib import Path
from tempfile import TemporaryDirectory, TemporaryFile
from typing import IO

from chartproof.errors import ChartproofError
from devcluster.host import debian, standin
from devcluster.host.cache import once
from devcluster.host.forward import LOOPBACK, connect, free_ports
from devcluster.host.process_group import ProcessGroup
from devcluster.host.programs import Program

# Take Erlang from conda-forge, because Debian testing's needs that release's C library.
# Debian's RabbitMQ is only bytecode, so it runs on either.
ERLANG = Program("erl", "erlang", "29.0.1")
NEWEST_ON_CONDA_FORGE = "4.2.5"
DEBIAN_HOME = "usr/lib/rabbitmq/lib/rabbitmq_server-*"
# `Node.start` runs epmd itself. One that Erlang started would daemonize and outlive the broker.
ERLANG_FLAGS = "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}"
# With these, `workers dev` accepts the same declarations as the chart. The tests' brokers don't get
# them, because the workers must also run on a broker with RabbitMQ's defaults.
CLIENT_SETTINGS = (
    "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true",
    "deprecated_features.permit.transient_nonexcl_queues = true",
    "deprecated_features.permit.queue_master_locator = true",
)
POLL_SECONDS = 0.2
START_TIMEOUT_SECONDS = 120


@dataclass(frozen=True)
class Installation:
    """A version of RabbitMQ, the folder of its scripts, and the conda prefix with its Erlang."""

    version: str
    scripts: Path
    erlang: Path
    defaults: str = ""
    """Lines of rabbitmq.conf that make this build behave like upstream's."""


@cache
def install_newest(report: Callable[[str], None] = lambda _step: None) -> Installation:
    """Return Debian's RabbitMQ 4.3, or conda-forge's 4.2 if Debian's can't be had or can't start.

    Downloads it on first use, and calls `report` before each step. Raises ChartproofError.
    """
    try:
        return _install_from_debian(report)
    except ChartproofError as error:
        notice = f"Using conda-forge's RabbitMQ {NEWEST_ON_CONDA_FORGE} instead of Debian's"
        sys.stderr.write(f"{notice}: {error}\n")
        report("Installing RabbitMQ and Erlang from conda-forge.")
        return install_from_conda_forge(NEWEST_ON_CONDA_FORGE)


def _install_from_debian(report: Callable[[str], None]) -> Installation:
    report("Installing RabbitMQ from Debian's package.")
    package = debian.unpack(standin.SUITE, "rabbitmq-server")
    home = next(package.glob(DEBIAN_HOME), None)
    if home is None:
        raise ChartproofError(f"its package has no {DEBIAN_HOME}")

    report("Installing Erlang from conda-forge.")
    ERLANG.path()
    version = home.name.removeprefix("rabbitmq_server-")
    installation = Installation(version, home / "sbin", ERLANG.prefix, standin.UPSTREAM_DEFAULTS)

    # Debian testing updates RabbitMQ while our Erlang is pinned, so check once per download that
    # the two work together.
    def try_out(marker: Path) -> None:
        report(f"Checking that RabbitMQ {version} starts on Erlang {ERLANG.version}.")
        if not _can_start(installation):
            raise ChartproofError(f"{version} doesn't start on Erlang {ERLANG.version}")
        marker.touch()

    once(package / f"starts-on-erlang-{ERLANG.version}", try_out)
    return installation


def _can_start(installation: Installation) -> bool:
    amqp_port, management_port = free_ports(2)
    with (
        TemporaryDirectory(prefix="broker-") as folder,
        TemporaryFile() as log,
        closing(ProcessGroup()) as group,
    ):
        process = Node(installation, Path(folder), amqp_port, management_port).start(group, log)
        deadline = time.monotonic() + START_TIMEOUT_SECONDS
        while process.poll() is None and time.monotonic() < deadline:
            if connection := connect((LOOPBACK, amqp_port)):
                connection.close()
                return True
            time.sleep(POLL_SECONDS)
    return False


def install_from_conda_forge(version: str) -> Installation:
    """Return a version such as 3.13.7, downloading it on first use. Raises ChartproofError."""
    server = Program("rabbitmq-server", "rabbitmq-server", version)
    server.path()
    return Installation(version, server.prefix / "lib/rabbitmq/sbin", server.prefix)


class Node:
    """A broker with the management plugin and the login guest:guest, whose files are in `folder`.

    Before `start`, callers may change `environment`, and write `enabled_plugins`,
    `advanced.config` and `*.conf` into the folder `settings`.
    """

    def __init__(
        self,
        installation: Installation,
        folder: Path,
        amqp_port: int,
        management_port: int,
        address: str = LOOPBACK,
    ) -> None:
        self.home = folder / "home"
        self.settings = folder / "settings"
        self.environment = self._build_environment(installation)

        self.home.mkdir()
        self.settings.mkdir()
        (self.settings / "enabled_plugins").write_text("[rabbitmq_management].\n")
        (self.home / "rabbitmq.conf").write_text(f"log.console = true\n{installation.defaults}")
        # RabbitMQ reads the files in alphabetical order, and the last one wins.
        (self.settings / "zz-listeners.conf").write_text(
            f"listeners.tcp.default = {address}:{amqp_port}\n"
            f"management.tcp.ip = {address}\n"
            f"management.tcp.port = {management_port}\n"
        )

    def start(
        self, group: ProcessGroup, log: IO[bytes], command: Sequence[str] = ("rabbitmq-server",)
    ) -> subprocess.Popen[bytes]:
        """Start the broker without waiting. SIGTERM stops the returned process gracefully."""
        group.start(["epmd"], self.environment, self.home, log)
        return group.start(command, self.environment, self.home, log)

    def _build_environment(self, installation: Installation) -> dict[str, str]:
        epmd_port, distribution_port = free_ports(2)
        path = [str(installation.scripts), str(installation.erlang / "bin"), *os.get_exec_path()]
        return {
            "PATH": os.pathsep.join(path),
            "HOME": str(self.home),
            "LANG": "C.UTF-8",
            "ERL_EPMD_ADDRESS": LOOPBACK,
            "ERL_EPMD_PORT": str(epmd_port),
            "RABBITMQ_NODENAME": "rabbit@localhost",
            "RABBITMQ_DIST_PORT": str(distribution_port),
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": ERLANG_FLAGS,
            "RABBITMQ_CTL_ERL_ARGS": ERLANG_FLAGS,
            "RABBITMQ_SCHEDULER_BIND_TYPE": "u",  # as in the chart
            # Makes the start script exec Erlang, as in the official image.
            "RUNNING_UNDER_SYSTEMD": "true",
            # Set every path, because the defaults belong to any RabbitMQ installed on this machine.
            "RABBITMQ_CONFIG_FILE": str(self.home / "rabbitmq.conf"),
            "RABBITMQ_CONFIG_FILES": str(self.settings / "*.conf"),
            "RABBITMQ_ADVANCED_CONFIG_FILE": str(self.settings / "advanced.config"),
            "RABBITMQ_CONF_ENV_FILE": str(self.settings / "environment.sh"),
            "RABBITMQ_ENABLED_PLUGINS_FILE": str(self.settings / "enabled_plugins"),
            "RABBITMQ_MNESIA_BASE": str(self.home / "mnesia"),
            "RABBITMQ_LOG_BASE": str(self.home / "logs"),
        }


def run_broker(amqp_port: int, management_port: int) -> int:
    """Run an empty broker on loopback until standard input closes, and delete its data.

    Its log goes to standard output. Returns the broker's exit code if it ends by itself, or else 0.
    Raises ChartproofError.
    """
    report = partial(print, flush=True)
    installation = install_newest(report)

    report(f"Starting RabbitMQ {installation.version}.")
    with TemporaryDirectory(prefix="broker-") as folder, closing(ProcessGroup()) as group:
        node = Node(installation, Path(folder), amqp_port, management_port)
        (node.settings / "clients.conf").write_text("\n".join([*CLIENT_SETTINGS, ""]))

        process = node.start(group, sys.stdout.buffer)
        while process.poll() is None:
            is_readable = select.select([sys.stdin], [], [], POLL_SECONDS)[0]
            if is_readable and not sys.stdin.readline():
                return 0
        return process.returncode
