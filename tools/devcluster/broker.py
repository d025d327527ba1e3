"""One rootless RabbitMQ on loopback, for `workers dev` on a machine without Docker."""

import select
import socket
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from devcluster.processes import container
from devcluster.processes.container import Container, Mount
from devcluster.processes.images import broker_image

SETTINGS = "/run/settings"
POLL_SECONDS = 0.2


def run_broker(amqp_port: int, management_port: int) -> int:
    """Run an empty broker until standard input closes, and delete its data.

    Its login is guest:guest, and its log goes to standard output. Returns its exit code if it ends
    by itself, and otherwise 0. Raises DownloadError.
    """
    with TemporaryDirectory(prefix="broker-") as folder:
        broker = _container(Path(folder), amqp_port, management_port)
        with container.start(broker, sys.stdout.fileno()) as process:
            while process.poll() is None:
                is_readable = select.select([sys.stdin], [], [], POLL_SECONDS)[0]
                if is_readable and not sys.stdin.readline():
                    return 0  # Leaving the block kills the container.
            return process.returncode


def _container(folder: Path, amqp_port: int, management_port: int) -> Container:
    home, settings = folder / "home", folder / "settings"
    home.mkdir()
    settings.mkdir()
    (settings / "enabled_plugins").write_text("[rabbitmq_management].\n")
    (settings / "rabbitmq.conf").write_text(
        f"listeners.tcp.1 = 127.0.0.1:{amqp_port}\n"
        "management.tcp.ip = 127.0.0.1\n"
        f"management.tcp.port = {management_port}\n"
        "log.console = true\n"
    )

    image = broker_image()
    environment = {
        "RABBITMQ_NODENAME": f"rabbit{amqp_port}@localhost",
        "RABBITMQ_DIST_PORT": str(_free_port()),
        "RABBITMQ_CONFIG_FILE": f"{SETTINGS}/rabbitmq.conf",
        "RABBITMQ_ENABLED_PLUGINS_FILE": f"{SETTINGS}/enabled_plugins",
        "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "-kernel inet_dist_use_interface {127,0,0,1}",
        "RABBITMQ_SCHEDULER_BIND_TYPE": "u",  # as in the chart
        "ERL_EPMD_PORT": str(_free_port()),
        "ERL_EPMD_ADDRESS": "127.0.0.1",
    }

    volumes = [
        Mount(str(home), "/var/lib/rabbitmq", read_only=False),
        Mount(str(settings), SETTINGS),
    ]
    return Container(
        command=image.command,
        mounts=[*image.mounts, *volumes],
        env={**image.env, **environment},
        user=image.user,
        group=image.user,
    )


def _free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])
