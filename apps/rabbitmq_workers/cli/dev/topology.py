"""Declares what `workers definitions` prints, on the broker of `workers dev`."""

from __future__ import annotations

import json
import logging
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import quote

from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker
from pika.spec import NOT_FOUND

from rabbitmq_workers.amqp.link import Link
from rabbitmq_workers.cli.definitions import Definitions, Entry
from rabbitmq_workers.cli.dev.management import Management
from rabbitmq_workers.telemetry import logs


def declare(link: Link, api: Management | None, definitions: Definitions, state: Path) -> None:
    """Create what is missing, and follow the app's changes since the last reload.

    An import would do the same, but it would overwrite the policy of somebody else's queue, and
    keep a binding that the app has dropped. So the folder `state` records what is ours.

    Raises like Link, or ManagementError.
    """
    for exchange in definitions["exchanges"]:
        link.call(Channel.exchange_declare, exchange["name"], exchange["type"], durable=True)

    missing = [queue for queue in definitions["queues"] if not _exists(link, queue["name"])]
    ours = {*_read(state / "queues.json"), *(queue["name"] for queue in missing)}
    _write(state / "queues.json", sorted(ours))

    # Policies first: the next `workers dev` would leave a queue without one as it is.
    _set_policies(api, [policy for policy in definitions["policies"] if policy["name"] in ours])
    for queue in missing:
        link.call(Channel.queue_declare, queue["name"], durable=True, arguments=queue["arguments"])

    _update_bindings(link, definitions["bindings"], state / "bindings.json")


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
            "without --management, the new queues have no policy, so the broker drops a message"
            " that keeps crashing the worker; to add the policies, import `workers definitions`"
        )
        logs.event("no_policies", logging.WARNING, detail=detail)


def _update_bindings(link: Link, bindings: list[Entry], record: Path) -> None:
    routes = [[each["destination"], each["source"], each["routing_key"]] for each in bindings]
    for route in _read(record):
        if route not in routes:
            with suppress(ChannelClosedByBroker):  # Somebody has deleted one of its ends.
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
