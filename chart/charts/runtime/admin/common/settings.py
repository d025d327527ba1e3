"""A pod's configuration: its variables, and the files that templates/reconciler mounts."""

import hashlib
import json
import re
import shlex
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote

from admin.common.errors import InputError

RECONCILER_USER = "chart-reconciler"
PRIVATE_VHOST = "chart-reconciler"
"""The virtual host in which the reconciler stores its state; see topology/notes.py."""
ADMINISTRATOR = "administrator"
"""The administrator's role. A role is a user's key in the values, which outlives a rename."""


class Login(NamedTuple):
    """A username and its password."""

    username: str
    password: str


@dataclass(frozen=True)
class Release:
    """The content of release.json, which holds no secret."""

    namespace: str
    broker: str
    """The name of the StatefulSet."""
    hosts: list[str]
    """The DNS name of each broker; empty for an external one."""
    owner: str = ""
    """The name with which the release marks its objects; see topology/marks.py."""
    vhost: str = ""
    """On an external broker, the release's only virtual host."""
    queues: list[str] = field(default_factory=list)
    """The queues in the values."""
    version: str = ""
    """The RabbitMQ version in the values; empty if unknown."""
    plugins: list[str] = field(default_factory=list)
    closed_ports: list[int] = field(default_factory=list)
    consumed_queues: list[list[str]] = field(default_factory=list)
    """The virtual host and name of each queue that should always have a consumer."""
    unconsumed_queues: list[list[str]] = field(default_factory=list)
    """The virtual host and name of each queue that a producer names, and no consumer lists."""
    own_image_queues: list[str] = field(default_factory=list)
    """The queues whose consumers have `framework: none`, and so lack the command `workers`."""
    classic_queues: list[str] = field(default_factory=list)
    """The queues that the values ask to be classic."""
    has_generated_certificate: bool = False
    warnings: list[str] = field(default_factory=list)

    @property
    def is_external(self) -> bool:
        """Whether somebody else runs the broker."""
        return not self.hosts

    def kubectl(self, verb: str, *arguments: str) -> str:
        """Format a kubectl command in the release's namespace."""
        return shlex.join(["kubectl", verb, "--namespace", self.namespace, *arguments])

    def on_broker(self, *arguments: str) -> str:
        """Format a command to run in the first broker's pod, or by an external broker's owner."""
        if self.is_external:
            return shlex.join(arguments)
        return self.kubectl("exec", f"{self.broker}-0", "--", *arguments)


@dataclass(frozen=True)
class Settings:
    """A pod's variables. Its files are read on every call, because Kubernetes updates them."""

    folder: Path
    management_url: str = ""
    """Empty if the URL comes from the Secret with an external broker's login."""
    server_name: str = ""
    """The name to verify in a broker's certificate."""
    administrator: str = ""
    """The administrator's name, if its Secret has none."""
    reconciler_url: str = ""
    checksum: str = ""
    """Identifies the files and passwords of the pod's revision. `wait` looks for it in /status."""
    files_checksum: str = ""
    """The SHA-256 of desired.json and release.json in the pod's revision."""
    tools_folder: Path = Path("/run/tools")
    """The folder that is shared with the sidecar that runs RabbitMQ's tools."""

    @classmethod
    def from_environment(cls, environment: Mapping[str, str]) -> Settings:
        """Read the variables."""
        return cls(
            folder=Path(environment.get("SECRETS_DIR", "/run/secrets/rabbitmq")),
            management_url=environment.get("MANAGEMENT_URL", ""),
            server_name=environment.get("MANAGEMENT_SERVER_NAME", ""),
            administrator=environment.get("DEFAULT_ADMINISTRATOR", ""),
            reconciler_url=environment.get("RECONCILER_URL", ""),
            checksum=environment.get("CHECKSUM", ""),
            files_checksum=environment.get("FILES_CHECKSUM", ""),
        )

    def read(self, name: str) -> bytes:
        """Return a mounted file, or nothing if it is missing. Raises InputError."""
        try:
            return (self.folder / name).read_bytes()
        except FileNotFoundError:
            return b""
        except OSError as error:
            raise InputError(f"{self.folder / name}: {error.strerror}") from None

    def release(self) -> Release:
        """Read release.json. Raises InputError."""
        try:
            release = Release(**json.loads(self.read("release.json")))
        except ValueError, TypeError:
            problem = "missing or invalid; run this in the reconciler's pod"
            raise InputError(f"{self.folder / 'release.json'}: {problem}") from None

        if not release.is_external:
            return release

        # The values always say "/", so that they also work with the release's own broker. Replace
        # that with the external broker's real virtual host.
        vhost = release.vhost or self._vhost_of_workers()
        consumed = [[vhost, name] for _, name in release.consumed_queues]
        unconsumed = [[vhost, name] for _, name in release.unconsumed_queues]
        return replace(release, vhost=vhost, consumed_queues=consumed, unconsumed_queues=unconsumed)

    def management_login(self) -> Login:
        """Return the login for an external broker. Raises InputError."""
        return Login(self._read_management("username"), self._read_management("password"))

    def address(self) -> str:
        """Return the management API's URL. Raises InputError."""
        return self.management_url or self._read_management("url").strip()

    def _read_management(self, key: str) -> str:
        text = self.read(f"management/{key}").decode(errors="replace")
        if not text:
            where = "the Secret of externalBroker.management.existingSecret"
            step = f"Create it, or check externalBroker.management.secretKeys.{key}"
            raise InputError(f"{where} is missing, or has no {key}. {step}")
        return text

    def _vhost_of_workers(self) -> str:
        url = self.read("workers-url").decode(errors="replace").strip()
        match = re.fullmatch(r"amqps?://[^/]+(?:/([^/?#]*))?(?:\?.*)?", url)
        if match is None:
            where = "the Secret of externalBroker.existingSecret"
            step = "Create it, or check externalBroker.secretKeys.url"
            raise InputError(f"{where} is missing, or has no AMQP URL. {step}")
        return unquote(match[1] or "/")

    def recorded(self, key: str) -> str:
        """Return what the last revision wrote into the brokers' ConfigMap, or nothing.

        If that revision failed, the brokers may still run with an older value.
        """
        return self.read(key).decode()

    def recorded_size(self) -> int:
        """Return broker.replicas before this upgrade or rollback, or 0 if it is unknown."""
        return int(self.recorded("replicas") or 0)

    def reconciler_login(self) -> Login | None:
        """Derive the reconciler's login from the Erlang cookie, as start.sh does.

        The cookie gives full control of the brokers anyway, and it outlives every other password.
        """
        cookie = self.read("erlang-cookie")
        if not cookie:
            return None

        password = hashlib.sha256(f"{RECONCILER_USER}:".encode() + cookie).hexdigest()
        return Login(RECONCILER_USER, password)

    def logins(self) -> list[Login]:
        """Return the logins to try: the reconciler's, then the administrator's.

        The second is needed after the cookie, and with it the reconciler's password, has changed.
        """
        username = self.read(f"users/{ADMINISTRATOR}/username").decode(errors="replace")
        password = self.read(f"users/{ADMINISTRATOR}/password").decode(errors="replace")
        candidates = [self.reconciler_login(), Login(username or self.administrator, password)]
        return [login for login in candidates if login and login.password]
