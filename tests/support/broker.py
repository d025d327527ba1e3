"""A real RabbitMQ for tests. It uses free loopback ports and cleans up after itself."""

import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from base64 import b64encode
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from types import TracebackType
from typing import Any, Self
from urllib.parse import quote

import pika
from pika.adapters.blocking_connection import BlockingChannel
from pika.exceptions import AMQPError

from devcluster.host.broker import Installation, Node, install_from_conda_forge, install_newest
from devcluster.host.forward import free_ports
from devcluster.host.process_group import ProcessGroup
from tests.support.certificates import Authority
from tests.support.waiting import COMMAND_TIMEOUT_SECONDS

LOGIN = "guest"
START_TIMEOUT_SECONDS = 180
STOP_TIMEOUT_SECONDS = 30
# RabbitMQ 4.3 saves new quorum queues to disk with a delay. A queue declared less than a second
# before a kill comes back empty, even if its messages were confirmed.
QUEUE_SAVED_SECONDS = 1.5
POLL_SECONDS = 0.1
LAST_LINES = 30
NO_BUSY_WAIT = "+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"
"""Erlang flags that save CPU time in rabbitmqctl: one scheduler and no busy waiting.

The chart uses the same flags.
"""
SERVER_NAME = "broker.example"
"""The name in the broker's certificate, besides localhost."""
# Speeds up the broker's start. Before RabbitMQ reads its configuration, it adds its 80 folders to
# Erlang's code path again, uncached, and Erlang then tries 30,000 files that don't exist. This
# snippet turns the cache back on after that step:
# https://www.erlang.org/doc/apps/kernel/code.html#module-code-path-cache
CACHE_CODE_PATH = """spawn(fun Wait() ->
  case erlang:module_loaded(rabbit_prelaunch_conf) of
    true -> code:set_path(code:get_path(), cache);
    false -> timer:sleep(50), Wait()
  end
end)"""
WITH_CACHED_CODE_PATH = ("env", f"ERL_AFLAGS=-eval '{CACHE_CODE_PATH}'")
"""The start of a command that runs the broker with that snippet."""


class Broker:
    """A RabbitMQ process that runs from construction until `close`.

    Without `installation`, it is the newest version available.
    """

    command: tuple[str, ...] = (*WITH_CACHED_CODE_PATH, "rabbitmq-server")
    plugins: tuple[str, ...] = ("rabbitmq_management",)
    address = "127.0.0.1"
    certified_host = "localhost"
    """What the certificate is valid for, besides SERVER_NAME."""
    vhost = "/"
    """The virtual host in which this class declares queues, and the default of `url`."""

    def __init__(self, installation: Installation | None = None) -> None:
        installation = installation or install_newest()
        self.amqp_port, self.amqps_port, self.management_port = free_ports(3)
        self._folder = tempfile.TemporaryDirectory(prefix="broker-")
        folder = Path(self._folder.name)
        self.log = folder / "broker.log"
        self._process: subprocess.Popen[bytes] | None = None
        self._declared_at = 0.0

        self.authority = Authority(folder / "certificates")
        """Signs the broker's certificate and those of its TLS clients."""
        self._node = Node(installation, folder, self.amqp_port, self.management_port, self.address)
        self._node.environment["RABBITMQ_CTL_ERL_ARGS"] += f" {NO_BUSY_WAIT}"
        (self._node.settings / "tests.conf").write_text(self._configuration())
        (self._node.settings / "enabled_plugins").write_text(f"[{', '.join(self.plugins)}].\n")
        self._prepare()
        try:
            self.start()
        except BaseException:
            self.close()
            raise

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()

    def url(self, user: str = LOGIN, password: str = LOGIN, vhost: str | None = None) -> str:
        """Return the broker's URL for MQ_URL."""
        vhost = self.vhost if vhost is None else vhost
        login = f"{quote(user, safe='')}:{quote(password, safe='')}"
        return f"amqp://{login}@{self.address}:{self.amqp_port}/{quote(vhost, safe='')}"

    def import_url(self, vhost: str) -> str:
        """Return the URL, with credentials, that imports definitions into a virtual host."""
        api = f"http://{LOGIN}:{LOGIN}@{self.address}:{self.management_port}/api"
        return f"{api}/definitions/{quote(vhost, safe='')}"

    def tls(self) -> dict[str, Any]:
        """Return the worker settings for a TLS connection."""
        certificate, key = self.authority.issue("worker")
        return {
            "url": f"amqps://{LOGIN}:{LOGIN}@{self.address}:{self.amqps_port}",
            "tls_ca": self.authority.ca,
            "tls_cert": certificate,
            "tls_key": key,
            "tls_server_name": SERVER_NAME,
        }

    def declare(self, queue: str, **arguments: object) -> None:
        """Declare a durable queue; `x_max_length=5` is the argument `x-max-length`."""
        given = {name.replace("_", "-"): value for name, value in arguments.items()}
        with self.channel() as channel:
            channel.queue_declare(queue, durable=True, arguments=given)
        self._declared_at = time.monotonic()

    def delete(self, queue: str) -> None:
        """Delete a queue if it exists."""
        with self.channel() as channel:
            channel.queue_delete(queue)

    def depth(self, queue: str) -> int:
        """Count the ready messages in a queue, excluding unacknowledged ones."""
        with self.channel() as channel:
            return channel.queue_declare(queue, passive=True).method.message_count or 0

    @contextmanager
    def channel(self) -> Iterator[BlockingChannel]:
        """Yield a channel on a new connection. The broker may stop while it is open."""
        parameters = pika.URLParameters(self.url())
        connection = self._inside(lambda: pika.BlockingConnection(parameters))
        try:
            yield connection.channel()
        finally:
            with suppress(AMQPError):
                connection.close()

    def start(self) -> None:
        """Start the broker and wait until it serves clients. A failure shows the end of its log."""
        assert self._process is None, "the broker is already running"
        self._group = ProcessGroup()
        with self.log.open("ab") as log:
            self._process = self._node.start(self._group, log, self.command)
        end = time.monotonic() + START_TIMEOUT_SECONDS
        while not self.serves():
            code = self._process.poll()
            if code is not None or time.monotonic() > end:
                why = (
                    f"exit code {code}"
                    if code is not None
                    else f"no answer in {START_TIMEOUT_SECONDS} s"
                )
                lines = self.log.read_text(errors="replace").splitlines()[-LAST_LINES:]
                raise AssertionError("\n".join([f"the broker did not start: {why}", *lines]))
            time.sleep(POLL_SECONDS)

    def serves(self) -> bool:
        """Return whether the broker reports that it is ready for clients."""
        return self.ask("/api/health/checks/ready-to-serve-clients")[0] == 200

    @property
    def version(self) -> str:
        """The version that the broker reports. It changes when Debian updates its package."""
        return str(json.loads(self.ask("/api/overview")[1])["rabbitmq_version"])

    def ask(
        self, path: str, method: str = "GET", body: object = None, login: str = f"{LOGIN}:{LOGIN}"
    ) -> tuple[int, str]:
        """Return the management API's status and body, or status 0 if it doesn't respond."""
        # An import of definitions creates quorum queues, which takes long on a busy machine.
        timeout = 10 if method == "GET" else 120

        def get() -> tuple[int, str]:
            host = HTTPConnection(self.address, self.management_port, timeout=timeout)
            basic = f"Basic {b64encode(login.encode()).decode()}"
            headers = {"Authorization": basic, "Content-Type": "application/json"}
            with closing(host) as connection:
                try:
                    connection.request(method, path, json.dumps(body), headers)
                    answer = connection.getresponse()
                    return answer.status, answer.read().decode()
                except OSError, HTTPException:
                    return 0, ""

        return self._inside(get)

    def add_user(
        self, name: str, password: str, configure: str = "^$", read_write: str = ".*"
    ) -> None:
        """Add or update a user, with permissions in the virtual host "/" as for `permit`."""
        self._change("PUT", f"users/{name}", {"password": password, "tags": ""})
        self.permit(name, configure, read_write)

    def permit(self, user: str, configure: str, read_write: str = ".*", vhost: str = "/") -> None:
        """Set a user's permissions. `configure` and `read_write` are regexes of resource names."""
        rights = {"configure": configure, "write": read_write, "read": read_write}
        self._change("PUT", f"permissions/{quote(vhost, safe='')}/{user}", rights)

    def delete_user(self, name: str) -> None:
        """Delete a user."""
        self._change("DELETE", f"users/{name}")

    def add_vhost(self, name: str) -> None:
        """Add a virtual host in which LOGIN may do everything."""
        self._change("PUT", f"vhosts/{name}", {})
        self.permit(LOGIN, ".*", vhost=name)

    def delete_vhost(self, name: str) -> None:
        """Delete a virtual host and its contents."""
        self._change("DELETE", f"vhosts/{name}")

    def disconnect(self, user: str = LOGIN) -> None:
        """Close every connection of a user."""
        self._change("DELETE", f"connections/username/{user}")

    def _change(self, method: str, path: str, body: object = None) -> None:
        # Use the management API, because each rabbitmqctl call takes two seconds of CPU time.
        status, answer = self.ask(f"/api/{path}", method, body)
        assert status in (201, 204), f"{method} {path}: {status} {answer}"

    def stop(self) -> None:
        """Stop the broker gracefully and keep its data."""
        self._end(signal.SIGTERM)

    def kill(self) -> None:
        """Kill all the broker's processes and keep its data."""
        time.sleep(max(0, self._declared_at + QUEUE_SAVED_SECONDS - time.monotonic()))
        self._end(signal.SIGKILL)

    @property
    def pid(self) -> int:
        """The ID of the process that all the broker's other processes descend from."""
        assert self._process is not None, "the broker is not running"
        return self._process.pid

    def ctl(self, *words: str) -> str:
        """Run rabbitmqctl against this broker, and return its output."""
        command = ["rabbitmqctl", "--quiet", *words]
        done = subprocess.run(
            command, env=self._node.environment, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def shell(self, command: str) -> None:
        """Run a shell command that finds `workers`, and a rabbitmqctl for this broker."""
        path = os.pathsep.join([str(Path(sys.executable).parent), self._node.environment["PATH"]])
        done = subprocess.run(
            ["bash", "-o", "pipefail", "-c", command],
            env=self._node.environment | {"PATH": path},
            capture_output=True,
            text=True,
            check=False,
            timeout=COMMAND_TIMEOUT_SECONDS,
        )
        assert done.returncode == 0, done.stdout + done.stderr

    def close(self) -> None:
        """Stop the broker if it is running, and delete its data."""
        if self._process is not None:
            self._end(signal.SIGKILL)
        self._folder.cleanup()

    def _inside[Made](self, connect: Callable[[], Made]) -> Made:
        """Call `connect`. A broker in a network namespace overrides this to connect from there."""
        return connect()

    def _prepare(self) -> None:
        """Write extra configuration. Override this to start a broker differently."""

    def _end(self, signal_number: int) -> None:
        assert self._process is not None, "the broker is not running"
        process, self._process = self._process, None
        with closing(self._group):
            process.send_signal(signal_number)
            process.wait(STOP_TIMEOUT_SECONDS)

    def _configuration(self) -> str:
        certificate, key = self.authority.issue(SERVER_NAME, self.certified_host)
        return f"""\
listeners.ssl.1 = 127.0.0.1:{self.amqps_port}
ssl_options.cacertfile = {self.authority.ca}
ssl_options.certfile = {certificate}
ssl_options.keyfile = {key}
ssl_options.verify = verify_peer
ssl_options.fail_if_no_peer_cert = true
"""


class OldBroker(Broker):
    """RabbitMQ 3.13, the oldest version that the workers are tested with."""

    command = ("rabbitmq-server",)

    def __init__(self) -> None:
        super().__init__(install_from_conda_forge("3.13.7"))

    def serves(self) -> bool:
        """Return whether the log reports a complete start. 3.13 lacks the readiness check."""
        return "Server startup complete" in self.log.read_text()
