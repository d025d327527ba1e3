"""RabbitMQ 3.13 from conda-forge, the oldest version that the workers are tested with."""

from __future__ import annotations

import os
import signal
import subprocess

from devcluster.programs import Program
from tests.support.broker import START_TIMEOUT_SECONDS, Broker
from tests.support.waiting import wait_until

SERVER = Program("rabbitmq-server", "rabbitmq-server", "3.13.7")


class OldBroker(Broker):
    """It speaks plain AMQP, and HTTP if asked. There is no TLS or `ctl`."""

    def __init__(self, *, management: bool = False) -> None:
        self._has_management = management
        super().__init__()

    def start(self) -> None:
        """Start it and wait until it serves clients."""
        programs = SERVER.path().parent
        libraries = SERVER.prefix / "lib"
        plugins = "settings/enabled_plugins" if self._has_management else "no_plugins"
        environment = {
            **self._environment(),
            "PATH": f"{programs}{os.pathsep}{os.defpath}",
            "HOME": str(self._path / "home"),
            "ERL_ROOTDIR": str(libraries / "erlang"),
            "RABBITMQ_CONFIG_FILE": str(self._path / "settings/rabbitmq.conf"),
            "RABBITMQ_ENABLED_PLUGINS_FILE": str(self._path / plugins),
            "RABBITMQ_MNESIA_BASE": str(self._path / "data"),
            "RABBITMQ_LOG_BASE": str(self._path / "logs"),
        }

        # Started by the broker, it would become a daemon and outlive the tests.
        self._epmd = subprocess.Popen(
            [next(libraries.glob("erlang/erts-*/bin/epmd"))], env=environment
        )
        with self.log.open("ab") as log:
            self._process = process = subprocess.Popen(
                [libraries / "rabbitmq/sbin/rabbitmq-server"],
                env=environment,
                stdout=log,
                stderr=log,
                process_group=0,
            )

        wait_until(lambda: self.serves() or process.poll() is not None, START_TIMEOUT_SECONDS)
        assert self.serves(), f"the broker did not start: {self.log.read_text()[-2000:]}"

    def serves(self) -> bool:
        """Return whether the broker reports that it is ready for clients."""
        return "Server startup complete" in self.log.read_text()

    def _end(self, _signal_number: int) -> None:
        if self._process and self._process.poll() is None:
            os.killpg(self._process.pid, signal.SIGKILL)
            self._process.wait()
        self._process = None
        self._epmd.kill()
        self._epmd.wait()

    def _configuration(self) -> str:
        text = f"listeners.tcp.1 = 127.0.0.1:{self.amqp_port}\nlog.console = true\n"
        if self._has_management:
            text += f"management.tcp.ip = 127.0.0.1\nmanagement.tcp.port = {self.management_port}\n"
        return text
