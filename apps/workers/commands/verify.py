"""`workers verify`: the checks behind `helm test`."""

from __future__ import annotations

import argparse
import json
import socket
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from functools import partial
from time import monotonic
from urllib.parse import unquote

from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker

from workers.amqp.address import Host
from workers.amqp.link import Link, LinkError, open_link
from workers.commands.management import (
    Management,
    ManagementError,
    add_management,
    read_login,
    retry_until,
)
from workers.errors import WorkersError
from workers.settings import Settings, load_settings
from workers.shutdown import Exit

REFUSED = 403
CONNECT_WITHIN = 5.0
CLUSTER_SIZE = "/api/health/checks/reached-target-cluster-size"
FAULTS = "chart_faults"
"""The global parameter where the broker's start script records failed imports."""


class FailedError(WorkersError):
    """A check failed."""


MAY_PASS = (FailedError, ManagementError)


def verify(arguments: argparse.Namespace) -> Exit:
    """Check a release's login, TLS, permissions, cluster size and definitions.

    Logs in with the workers' variables, and exits with 1 if a check fails. `helm test` runs it.
    To check a handler without a release, use `workers check`.
    """
    settings = load_settings()
    end = monotonic() + arguments.timeout
    failed = False
    for check in _checks(settings, arguments):
        try:
            print(f"ok      {retry_until(check, end, MAY_PASS)}")
        except MAY_PASS as error:
            failed = True
            print(f"FAILED  {error}")
    return Exit.FAILED if failed else Exit.DRAINED


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `verify`."""
    command.add_argument(
        "--may-not-declare", action="store_true", help="fail if the user can declare a queue"
    )
    add_management(command, required=False, timeout=30.0)
    command.add_argument(
        "--queues",
        metavar="VHOST/NAME=TYPE",
        type=_typed_queue,
        nargs="*",
        default=[],
        help="required queues, percent-encoded, like %%2F/orders=quorum; needs --credentials-dir",
    )
    command.add_argument(
        "--plugins",
        metavar="NAME",
        nargs="*",
        default=[],
        help="required plugins; needs --credentials-dir",
    )
    command.add_argument(
        "--closed",
        metavar="PORT",
        type=int,
        nargs="*",
        default=[],
        help="ports that must be closed",
    )


def _typed_queue(text: str) -> tuple[str, str]:
    name, equals, kind = text.rpartition("=")
    if not equals or name.count("/") != 1:
        raise argparse.ArgumentTypeError(f"{text}: expected VHOST/NAME=TYPE")
    return name, kind


def _checks(settings: Settings, expected: argparse.Namespace) -> Iterator[Callable[[], str]]:
    """Yield the checks. Each returns a line to print, or raises FailedError."""
    hosts = settings.broker.hosts
    if expected.management:
        login = read_login(expected) if expected.credentials_dir else ("", "")
        management = Management(
            expected.management, *login, settings.tls_files, settings.tls_server_name
        )
    for host in hosts:
        yield partial(_login, settings, host)
    if expected.may_not_declare:
        yield partial(_declares_nothing, settings)
    if expected.management:
        yield partial(_all_joined, management)
    if expected.management and expected.credentials_dir:
        yield partial(_all_imported, management)
        if expected.plugins:
            yield partial(_plugins_run, management, expected.plugins)
        for queue, kind in expected.queues:
            yield partial(_queue, management, queue, kind)
    for port in expected.closed:
        for host in hosts:
            yield partial(_closed, host.name, port)


@contextmanager
def _connect(settings: Settings, host: Host) -> Iterator[Link]:
    try:
        with open_link(settings, [host]) as link:
            yield link
    except LinkError as error:
        broker, user = settings.broker.at(host), settings.broker.username
        why = f"{error.fault.reason}, {error.fault.text}"
        raise FailedError(f"{user} cannot log in to {broker}: {why}") from None
    except OSError as error:
        raise FailedError(f"the TLS files cannot be read: {error}") from None


def _login(settings: Settings, host: Host) -> str:
    """Check the login and, over TLS, the broker's certificate."""
    with _connect(settings, host):
        pass
    how = "over TLS, with a valid certificate" if settings.broker.tls else "without TLS"
    return f"{settings.broker.username} can log in to {settings.broker.at(host)}, {how}"


def _declares_nothing(settings: Settings) -> str:
    """Check that the workers' user can't declare a queue."""
    queue = f"{settings.queue}.must-not-be"
    try:
        with _connect(settings, settings.broker.hosts[0]) as link:
            arguments = {"x-queue-type": "quorum"}
            link.call(Channel.queue_declare, queue, durable=True, arguments=arguments)
            link.call(Channel.queue_delete, queue)
    except ChannelClosedByBroker as error:
        if error.reply_code == REFUSED:
            return f"{settings.broker.username} cannot declare queues"
        raise FailedError(f"declaring {queue} failed: {error.reply_text}") from None
    raise FailedError(f"{settings.broker.username} can declare queues; expected a refusal")


def _all_joined(management: Management) -> str:
    """Check that all brokers have joined the cluster. Needs no login."""
    try:
        status, body = management.get(CLUSTER_SIZE)
    except ManagementError as error:
        raise FailedError(f"the management API does not answer: {error}") from None
    if status == 200:
        return "all brokers have joined the cluster"
    try:
        reason = json.loads(body).get("reason")
    except (ValueError, AttributeError):
        reason = None
    raise FailedError(f"{management.url}{CLUSTER_SIZE} answers {status}: {reason or 'no reason'}")


def _all_imported(management: Management) -> str:
    """Check for failed imports, such as a user whose Secret is missing."""
    parameters = {each["name"]: each["value"] for each in management.ask("/api/global-parameters")}
    if FAULTS not in parameters:
        raise FailedError("the broker has not imported its definitions yet")
    if faults := parameters[FAULTS]:
        raise FailedError("; ".join(faults))
    return "the broker imported all users, queues and policies"


def _plugins_run(management: Management, plugins: Iterable[str]) -> str:
    """Check that plugins run: the broker starts without those that its image lacks."""
    for node in management.ask("/api/nodes?columns=name,applications.name"):
        running = {each["name"] for each in node.get("applications", [])}
        if missing := [name for name in plugins if name not in running]:
            raise FailedError(
                f"{node['name']} is missing {', '.join(missing)} from broker.plugins: is it in"
                " the image?"
            )
    return f"the broker runs {', '.join(plugins)}"


def _queue(management: Management, queue: str, expected: str) -> str:
    """Check a queue's type: only quorum queues have a delivery limit."""
    name = unquote(queue.partition("/")[2])
    kind = management.ask(f"/api/queues/{queue}?columns=type").get("type")
    endless = "a message that crashes its worker is redelivered forever"
    if kind != expected:
        raise FailedError(
            f"the queue {name} is of type {kind}, but the values say {expected}: it already"
            f" existed{f', and {endless}' if kind == 'classic' else ''}. Empty it, delete it"
            " with rabbitmqctl delete_queue, and restart the broker, which declares it again"
        )
    return f"the queue {name} is of type {kind}{f': {endless}' if kind == 'classic' else ''}"


def _closed(host: str, port: int) -> str:
    try:
        socket.create_connection((host, port), CONNECT_WITHIN).close()
    except OSError:
        return f"{host}:{port} is closed"
    raise FailedError(f"{host}:{port} is open; expected no listener without TLS")
