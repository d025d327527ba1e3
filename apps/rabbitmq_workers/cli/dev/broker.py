"""The RabbitMQ that `workers dev` starts: in Docker or Podman, or else from this repository."""

import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from rabbitmq_workers.amqp.link import LinkError, open_link
from rabbitmq_workers.cli.terminal import ignore_signals
from rabbitmq_workers.errors import ConfigError, WorkersError
from rabbitmq_workers.settings import load_connection
from rabbitmq_workers.telemetry.logs import printable

IMAGE = "docker.io/library/rabbitmq:4.3-management"
CLIENT_SETTINGS = (
    "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true",
    "deprecated_features.permit.transient_nonexcl_queues = true",
    "deprecated_features.permit.queue_master_locator = true",
)
"""The chart's settings that decide which declarations the broker accepts from other programs."""
START_SCRIPT = (
    'printf "%s\\n" "$@" > /etc/rabbitmq/conf.d/20-clients.conf'
    " && exec docker-entrypoint.sh rabbitmq-server"
)
"""Starts the image with its arguments as settings. An engine in a VM may not see a file of ours."""
AMQP_PORT = 5672
MANAGEMENT_PORT = 15672
URL = "amqp://guest:guest@127.0.0.1:{port}/"
DEFAULT_URL = URL.format(port=AMQP_PORT)
POLL_SECONDS = 0.2
START_TIMEOUT_SECONDS = 900.0
"""How long the broker may take to start, including its first download."""
STOP_TIMEOUT_SECONDS = 10.0
PROGRESS_SECONDS = 10.0
"""How often to say what a starting broker is doing."""
LAST_LINES = 5
COLOR = re.compile(r"\x1b\[[\d;]*m")
DEVCLUSTER_MODULES = ("devcluster", "certifi", "cryptography", "kr8s", "rattler")
"""An editable install of chartproof has devcluster, but not the packages that devcluster needs."""


class BrokerError(WorkersError):
    """The broker did not start."""


class Launch(NamedTuple):
    """A way to run a broker."""

    name: str
    command: list[str]
    """Runs the broker. To stop it, run `remove`, or without one close its standard input."""
    remove: list[str] | None = None


class DevBroker(NamedTuple):
    """A running broker, whose login is guest:guest."""

    url: str
    management_url: str


@contextmanager
def dev_broker() -> Iterator[DevBroker]:
    """Run an empty local broker. Raises BrokerError, or ConfigError if nothing can run one."""
    amqp, management = _free_port(AMQP_PORT), _free_port(MANAGEMENT_PORT)
    launch = _container_launch(amqp, management) or _rootless_launch(amqp, management)
    first_start = "The first start downloads it, which can take a few minutes."
    print(f"Starting RabbitMQ {launch.name}. {first_start}", flush=True)

    broker = DevBroker(URL.format(port=amqp), f"http://127.0.0.1:{management}")
    with TemporaryDirectory(prefix="workers-dev-") as folder, Path(folder, "log").open("wb") as log:
        # Use a new process session, so that Ctrl-C doesn't stop the broker before the worker.
        process = subprocess.Popen(
            launch.command, stdin=subprocess.PIPE, stdout=log, stderr=log, start_new_session=True
        )
        try:
            _wait_for(broker.url, process, Path(log.name))
            yield broker
        finally:
            ignore_signals()
            _stop(launch, process)


def _container_launch(amqp: int, management: int) -> Launch | None:
    engine = next(filter(_is_usable, ("docker", "podman")), None)
    if engine is None:
        return None

    name = f"workers-dev-{os.getpid()}"
    ports = [
        f"--publish=127.0.0.1:{amqp}:{AMQP_PORT}",
        f"--publish=127.0.0.1:{management}:{MANAGEMENT_PORT}",
    ]
    start = ["sh", "-c", START_SCRIPT, "sh", *CLIENT_SETTINGS]
    command = [engine, "run", "--rm", f"--name={name}", *ports, IMAGE, *start]
    return Launch(f"with {engine}", command, [engine, "rm", "--force", "--volumes", name])


def _is_usable(engine: str) -> bool:
    """Return whether Docker or Podman responds: an installed client may have no daemon."""
    try:
        subprocess.run([engine, "info"], capture_output=True, timeout=20, check=True)
    except OSError, subprocess.SubprocessError:
        return False
    return True


def _rootless_launch(amqp: int, management: int) -> Launch:
    arguments = ["-P", "-m", "devcluster", "broker", str(amqp), str(management)]
    if all(map(find_spec, DEVCLUSTER_MODULES)):
        return Launch("without a container", [sys.executable, *arguments])

    clone = _find_clone()
    if clone is None or sys.platform != "linux" or not shutil.which("make"):
        raise ConfigError(
            "Can't start RabbitMQ, because neither Docker nor Podman is running. Start one of them."
            " Or, on Linux, run `make broker` in a clone of the rabbitmq-workers repository, and"
            f" add --url {DEFAULT_URL} to this command. If you already have a RabbitMQ for"
            " development, pass its URL with --url."
        )
    make = ["make", "--silent", "-C", str(clone), "broker", f"PORTS={amqp} {management}"]
    return Launch(f"from {clone}", make)


def _find_clone() -> Path | None:
    """Return the repository that this package was installed from. See PEP 610."""
    with suppress(metadata.PackageNotFoundError, ValueError):  # The URL may not be a file's.
        origin = metadata.distribution("rabbitmq-workers").origin
        clone = Path.from_uri(origin.url if origin else "").parent
        if (clone / "tools/devcluster").is_dir():
            return clone
    return None


def _free_port(preferred: int) -> int:
    """Return this port if it is free, or else another."""
    try:
        listener = socket.create_server(("127.0.0.1", preferred))
    except OSError:
        listener = socket.create_server(("127.0.0.1", 0))
    with listener:
        return int(listener.getsockname()[1])


def _wait_for(url: str, process: subprocess.Popen[bytes], log: Path) -> None:
    settings = load_connection(url, environ={})
    started_at = reported_at = time.monotonic()
    deadline = started_at + START_TIMEOUT_SECONDS
    while process.poll() is None and time.monotonic() < deadline:
        with suppress(LinkError), open_link(settings):
            return
        time.sleep(POLL_SECONDS)

        if time.monotonic() >= reported_at + PROGRESS_SECONDS:
            reported_at = time.monotonic()
            newest = map(printable, _read_lines(log)[-1:])
            print(f"Still starting after {reported_at - started_at:.0f} s.", *newest, flush=True)

    lines = _read_lines(log)[-LAST_LINES:]
    advice = "If you already have a RabbitMQ for development, pass its URL with --url."
    raise BrokerError("\n".join(["RabbitMQ did not start. Its last output was:", *lines, advice]))


def _read_lines(log: Path) -> list[str]:
    """Return the lines of the broker's output that aren't blank, without colors."""
    text = COLOR.sub("", log.read_text("utf-8", errors="replace"))
    return [line for line in text.splitlines() if line.strip()]


def _stop(launch: Launch, process: subprocess.Popen[bytes]) -> None:
    if process.stdin:
        process.stdin.close()
    if launch.remove:
        # Kill the client first: if it is still pulling the image, it would start the container
        # afterwards.
        process.kill()
        subprocess.run(launch.remove, capture_output=True, check=False, start_new_session=True)

    try:
        process.wait(STOP_TIMEOUT_SECONDS)
    except subprocess.TimeoutExpired:  # `make` may still be installing.
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()
