"""A real RabbitMQ, started by the chart's start.sh and configured by the chart's reconciler."""

import json
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pika
from pika.exceptions import AMQPConnectionError, ChannelClosedByBroker

from admin.common.findings import Finding
from admin.reconciler.status import Status
from chartproof import Release
from devcluster.engines.processes import BROKER_HOME, SECRETS
from devcluster.host.broker import Installation
from tests.support.broker import WITH_CACHED_CODE_PATH, Broker
from tests.support.reconciler_pod import ReconcilerPod, Secrets, desired, mounted


def erlang_settings(release: Release, folder: Path, addresses: str) -> list[str]:
    """Run the chart's environment.sh as in a pod with these IP addresses, and return what it sets.

    The four results are the Erlang arguments of the broker and of its CLI tools, the address to
    listen on, and the path of the inetrc file. Both argument variables start as "own", which stands
    for a user's own arguments.
    """
    for name, text in release.get("ConfigMap", "broker").body["data"].items():
        (folder / name).write_text(text.replace("/etc/rabbitmq/conf.d", str(folder)))
    names = ("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "RABBITMQ_CTL_ERL_ARGS")
    variables = " ".join(f'"${name}"' for name in (*names, "ANY_ADDRESS", "ERL_INETRC"))
    script = f"set -e; . {folder}/environment.sh; printf '%s\\n' {variables}"
    env = {"POD_IPS": addresses, **dict.fromkeys(names, "own")}
    return subprocess.check_output(["/bin/sh", "-c", script], env=env, text=True).splitlines()


class ChartBroker(Broker):
    """The broker of a release. `pod` is its reconciler.

    `existing_secrets` are the Secrets that the release refers to, but doesn't create.
    """

    certified_host = "127.0.0.1"  # Celery replaces localhost with this.

    def __init__(
        self,
        release: Release,
        existing_secrets: Secrets | None = None,
        installation: Installation | None = None,
    ) -> None:
        self._release, self._existing_secrets = release, existing_secrets
        super().__init__(installation)
        self.pod = ReconcilerPod(self.management_port)
        drift = Status("", self.upgrade(release, existing_secrets)).drift
        if drift:
            self.close()
        assert not drift, drift

    def upgrade(self, release: Release, existing_secrets: Secrets | None = None) -> list[Finding]:
        """Deploy another revision, run one pass of the reconciler, and return its findings."""
        self.deploy(release, existing_secrets)
        return self.pod.reconcile()

    def deploy(self, release: Release, existing_secrets: Secrets | None = None) -> None:
        """Give the broker and its reconciler the files of another revision."""
        self._release, self._existing_secrets = release, existing_secrets
        self._prepare()
        self.pod.deploy(release, existing_secrets)

    def password(self, role: str) -> str:
        """Return the password of a user, by its key in the values."""
        (user,) = (each for each in desired(self._release)["users"] if each["role"] == role)
        files = mounted(self._release, self._existing_secrets)
        return str(user.get("password") or files[f"users/{role}/password"])

    def wipe(self) -> None:
        """Restart the broker without its data, as after the loss of its volume."""
        self.kill()
        shutil.rmtree(self._node.home / "mnesia")
        self.start()

    def close(self) -> None:
        if hasattr(self, "pod"):
            self.pod.close()
        super().close()

    @contextmanager
    def connection(self, user: str, password: str) -> Iterator[pika.BlockingConnection]:
        """Yield a connection as a user. Raises AMQPConnectionError if the login is refused."""
        connection = pika.BlockingConnection(pika.URLParameters(self.url(user, password)))
        yield connection
        connection.close()

    def accepts(self, user: str, password: str) -> bool:
        """Tell whether a user can log in with a password."""
        try:
            with self.connection(user, password):
                return True
        except AMQPConnectionError:
            return False

    def answer_to(
        self, user: str, password: str, path: str, method: str = "GET", body: object = None
    ) -> tuple[int, object]:
        """Call the management API as a user, and return the HTTP status and the parsed body."""
        status, text = self.ask(f"/api/{path}", method, body, f"{user}:{password}")
        return status, json.loads(text or "null")

    def _prepare(self) -> None:
        files = self._release.get("ConfigMap", "broker").body["data"]
        cookie = mounted(self._release, self._existing_secrets, "broker")["erlang-cookie"]
        settings = self._node.settings
        self.command = (*WITH_CACHED_CODE_PATH, "bash", str(settings / "start.sh"))
        (settings / "start.sh").write_text(files["start.sh"].replace(SECRETS, str(settings)))
        (settings / "join.sh").write_text(f"POD_NAME=broker-0\n{files['join.sh']}")
        (settings / "replicas").write_text("1")  # Run one broker, whatever broker.replicas is.
        (settings / "erlang-cookie").write_text(cookie)

    def _configuration(self) -> str:
        settings = self._release.get("ConfigMap", "broker").body["data"]["10-chart.conf"]
        prefixes = ("definitions.", "quorum_queue.", "deprecated_features.")
        kept = "".join(line for line in settings.splitlines(True) if line.startswith(prefixes))
        # Like the chart by default, ask for no client certificate.
        tls = super()._configuration().replace("no_peer_cert = true", "no_peer_cert = false")
        return tls + kept.replace(BROKER_HOME, str(self._node.home))


def may(broker: ChartBroker, user: str, method: str, *arguments: object) -> bool:
    """Return whether the broker lets `user` call a channel method. The password is the username."""
    with broker.connection(user, user) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        try:
            getattr(channel, method)(*arguments)
        except ChannelClosedByBroker as error:
            if error.reply_code != 403:
                raise
            return False
    return True
