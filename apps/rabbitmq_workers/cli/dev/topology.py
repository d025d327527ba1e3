"""Declares what `workers definitions` prints, on the broker of `workers dev`."""

import base64
import json
import logging
import re
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker
from pika.spec import NOT_FOUND, PRECONDITION_FAILED

from rabbitmq_workers.amqp.link import Link
from rabbitmq_workers.consume.definitions import FALLBACK_SUFFIX, Definitions, Entry
from rabbitmq_workers.errors import ConfigError, WorkersError
from rabbitmq_workers.settings import ConnectionSettings
from rabbitmq_workers.telemetry import logs

TIMEOUT_SECONDS = 10.0
API_PORTS = {"http": 15672, "https": 15671}
CHECK_URL = "Pass the URL of the broker's management UI with --management."


class ManagementError(WorkersError):
    """A request failed."""


class Management:
    """RabbitMQ's HTTP API, needed to set policies. Raises ConfigError for an invalid URL."""

    def __init__(self, url: str, settings: ConnectionSettings) -> None:
        self.url = url
        self._settings = settings
        self._broker = settings.broker

        parts = urlsplit(url)
        if parts.scheme not in API_PORTS or not parts.hostname:
            raise ConfigError(
                f"--management {self.url!r} is not an HTTP URL. Write it as http://host:15672."
            )

    def put(self, path: str, document: object) -> None:
        """PUT a JSON document. Raises ManagementError."""
        status = self._send(path, json.dumps(document))
        if status in (401, 403):
            raise ManagementError(
                f"{self.url} refuses the user {self._broker.username} (HTTP {status}). Use a"
                " RabbitMQ user that has the policymaker tag."
            )
        if status not in (201, 204):
            raise ManagementError(f"{self.url}{path} answers with HTTP {status}. {CHECK_URL}")

    def _send(self, path: str, body: str) -> int:
        """Return the status of the response. Raises ManagementError."""
        parts = urlsplit(self.url)
        host = parts.hostname or ""
        port = parts.port or API_PORTS[parts.scheme]
        credentials = f"{self._broker.username}:{self._broker.password}"
        login = base64.b64encode(credentials.encode()).decode()
        headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}

        with closing(HTTPConnection(host, port, timeout=TIMEOUT_SECONDS)) as connection:
            try:
                if parts.scheme == "https":
                    connection.connect()
                    connection.sock = self._settings.tls_files.context().wrap_socket(
                        connection.sock, server_hostname=self._settings.tls_server_name or host
                    )
                connection.request("PUT", f"{parts.path.rstrip('/')}{path}", body, headers)
                return connection.getresponse().status
            except (OSError, HTTPException) as error:
                cause = str(error) or type(error).__name__
                raise ManagementError(f"Can't reach {self.url} ({cause}). {CHECK_URL}") from None


def declare(link: Link, api: Management | None, definitions: Definitions, state: Path) -> None:
    """Declare what is missing, and apply the app's changes since the last reload.

    Importing the definitions would give somebody else's queue a policy, and keep a binding that
    the app has dropped. So the folder `state` records the queues and bindings that this command has
    created.

    Raises like Link, or ManagementError, or ConfigError if an exchange exists with other settings.
    """
    for exchange in definitions["exchanges"]:
        _declare_exchange(link, exchange["name"], exchange["type"])

    missing = [queue for queue in definitions["queues"] if not _exists(link, queue["name"])]
    ours = {*_read(state / "queues.json"), *(queue["name"] for queue in missing)}
    _write(state / "queues.json", sorted(ours))

    # Set policies first. If this run stopped after creating a queue, the next `workers dev` would
    # treat the queue as somebody else's, and never give it a policy.
    names = ours | {queue + FALLBACK_SUFFIX for queue in ours}
    _set_policies(api, [policy for policy in definitions["policies"] if policy["name"] in names])
    for queue in missing:
        link.call(Channel.queue_declare, queue["name"], durable=True, arguments=queue["arguments"])

    _update_bindings(link, definitions["bindings"], state / "bindings.json")


def _declare_exchange(link: Link, name: str, kind: str) -> None:
    try:
        link.call(Channel.exchange_declare, name, kind, durable=True)
    except ChannelClosedByBroker as error:
        if error.reply_code != PRECONDITION_FAILED:
            raise
        raise ConfigError(_explain_conflict(name, kind, error.reply_text)) from None


def _explain_conflict(name: str, kind: str, reply: str) -> str:
    """Say what to do about an exchange that exists with other settings than the app needs."""
    if "arg 'durable'" in reply:
        problem = (
            f"The exchange {name!r} already exists, but it isn't durable. Add durable=True to the"
            " exchange_declare call of the program that created it, and then replace the exchange."
        )
    elif current := re.search(r"arg 'type'.* current is '(.+)'", reply):
        problem = (
            f"The exchange {name!r} already exists with the type {current[1]!r}, but the app needs"
            f" {kind!r}. Either set the type with app.declare_exchange(), or replace the exchange."
        )
    else:
        problem = f"The exchange {name!r} already exists with other settings: {reply}."

    return (
        f"{problem}\nTo replace the exchange, restart `workers dev`. If you use --url, first delete"
        " the exchange in that broker's management UI, which also deletes the exchange's bindings."
    )


def _exists(link: Link, queue: str) -> bool:
    try:
        link.call(Channel.queue_declare, queue, passive=True)
    except ChannelClosedByBroker as error:
        if error.reply_code != NOT_FOUND:
            raise
        return False
    return True


def _set_policies(api: Management | None, policies: list[Entry]) -> None:
    if api is not None:
        for policy in policies:
            vhost, name = quote(policy["vhost"], safe=""), quote(policy["name"], safe="")
            api.put(f"/api/policies/{vhost}/{name}", policy)
    elif policies:
        detail = (
            "The new queues have no policy, because --management is missing. So the broker's other"
            " policies apply to them, and a TTL would drop failed messages. To add the policies,"
            " import the output of `workers definitions` in the management UI."
        )
        logs.event("no_policies", logging.WARNING, detail=detail)


def _update_bindings(link: Link, bindings: list[Entry], record: Path) -> None:
    routes = [[each["destination"], each["source"], each["routing_key"]] for each in bindings]
    for route in _read(record):
        if route not in routes:
            with suppress(ChannelClosedByBroker):  # Its queue or exchange was deleted.
                link.call(Channel.queue_unbind, *route)

    _write(record, routes)
    for route in routes:
        link.call(Channel.queue_bind, *route)


def _read(record: Path) -> list[Any]:
    return json.loads(record.read_text()) if record.exists() else []


def _write(record: Path, entries: list[Any]) -> None:
    draft = record.with_suffix(".part")  # A reload may end this process at any moment.
    draft.write_text(json.dumps(entries))
    draft.replace(record)
