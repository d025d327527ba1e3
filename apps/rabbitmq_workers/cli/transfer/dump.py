"""The command `workers dump`: copies a queue to a file, and leaves the queue as it was."""

from __future__ import annotations

import argparse
import logging
import signal
import sys
from collections.abc import Iterator, Mapping
from contextlib import closing
from math import inf
from time import monotonic
from typing import Any
from urllib.parse import quote

from pika import spec
from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker

from rabbitmq_workers.amqp.background import BackgroundPublisher
from rabbitmq_workers.amqp.encoding import LONGEST_SHORT_STRING
from rabbitmq_workers.amqp.link import Link, Received, open_link
from rabbitmq_workers.amqp.properties import VerbatimProperties, keep_raw_properties
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.management import (
    DEFAULT_DELIVERY_LIMIT,
    ManagementError,
    RefusedError,
    management_client,
    queue_setting,
)
from rabbitmq_workers.cli.scan import Scan
from rabbitmq_workers.cli.transfer.backup import BackupError, find_queue, run_logging_failure
from rabbitmq_workers.cli.transfer.dump_file import Record, Writer
from rabbitmq_workers.cli.transfer.file_io import STANDARD, Output, create_output
from rabbitmq_workers.delays import delay_queues
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.settings import NO_QUEUE, Settings, load_settings, reload_secrets
from rabbitmq_workers.telemetry import logs

POLL_SECONDS = 0.25


class Dump:
    """Reads a queue without acknowledging, and gives everything back."""

    def __init__(
        self, arguments: argparse.Namespace, settings: Settings, link: Link, drain: Drain
    ) -> None:
        self._queue: str = arguments.queue
        self._file: str = arguments.file
        self._force: bool = arguments.force
        self._without_delayed: bool = arguments.without_delayed
        self._link = link
        self._drain = drain
        self._api = management_client(settings, link.host, arguments.management)
        vhost = quote(settings.broker.vhost, safe="")
        self._queues_path = f"/api/queues/{vhost}"

    def run(self, publisher: BackgroundPublisher) -> int:
        """Write the file, and return the number of messages."""
        limit = self._check_queue()
        self._check_delay_queues()
        scan = Scan(self._link, publisher, self._queue, limit)
        messages = scan.messages()
        channel = self._link.channel()

        try:
            with create_output(self._file) as descriptor:
                self._write(scan, messages, Output(descriptor, self._on_stall))
        except OSError as error:
            raise BackupError(
                f"cannot write the dump: {error.strerror}."
                " Check the free space, or the command that reads it, and run it again"
            ) from None
        finally:
            if channel.is_open:  # Otherwise the broker has taken them back.
                self._give_back(scan, messages)

        if scan.not_returned:
            raise BackupError(
                f"the dump is complete, but {scan.not_returned} of its {scan.seen} messages are"
                " not back in the queue: they expired, were consumed or were dropped. Keep the file"
            )
        return scan.seen

    def _check_queue(self) -> float:
        """Refuse a queue that reading could harm. Returns its delivery limit."""
        consumers = find_queue(self._link, self._queue).consumer_count
        # Unlike the statistics, this answer has a policy as soon as it is set.
        description = self._get_queue("disable_stats=true")
        if reason := _unreadable_reason(description):
            raise BackupError(f"{self._queue} {reason}")

        limit = delivery_limit(description, self._link.session.version)
        risks = []
        if consumers:
            risks.append(
                f"{self._queue} has {consumers} consumer(s); expected none. They would take"
                " messages that the dump then misses, and wait for the others. Stop them"
            )
        if limit < inf:
            risks.append(_limit_risk(self._queue, limit, self._link.session.version))
        if risks and not self._force:
            raise BackupError(f"{'. '.join(risks)}, or accept the risk with --force")
        return limit

    def _check_delay_queues(self) -> None:
        """Refuse to leave out messages that wait in the queue's delay queues, unless asked to."""
        counts = {name: self._count_messages(name) for name in delay_queues(self._queue)}
        waiting = ", ".join(f"{count} in {name}" for name, count in counts.items() if count)
        if not waiting:
            return

        if not self._without_delayed:
            raise BackupError(
                f"the dump would miss messages that wait for {self._queue}: {waiting}. Dump each of"
                f" those queues first, and then {self._queue} with --without-delayed"
            )
        logs.event("left_out", logging.WARNING, detail=f"not in this dump: {waiting}")

    def _count_messages(self, queue: str) -> int:
        """Return how many messages another queue has, or 0 if it doesn't exist."""
        if len(queue.encode()) > LONGEST_SHORT_STRING:
            return 0

        try:
            return int(self._link.call(Channel.queue_declare, queue, passive=True).message_count)
        except ChannelClosedByBroker as error:
            if error.reply_code == spec.NOT_FOUND:
                return 0
            if error.reply_code != spec.ACCESS_REFUSED:
                raise

        # The statistics need no permission on the queue, but they lag by seconds.
        listed = self._get(f"{self._queues_path}?columns=name,messages")
        return sum(each.get("messages", 0) for each in listed if each["name"] == queue)

    def _write(self, scan: Scan, messages: Iterator[Received], output: Output) -> None:
        writer = Writer(output.write, scan.total)
        for method, properties, body in messages:
            self._check_signal()
            # Reading raises these counts, so they belong to the queue and not to the message.
            copy = VerbatimProperties(properties.encoded)
            copy.drop_counts()
            writer.add(Record(method.exchange, method.routing_key, b"".join(copy.encode()), body))

        output.flush()
        self._check_complete(scan)
        writer.finish()
        output.flush()

    def _check_complete(self, scan: Scan) -> None:
        """Fail unless the scan holds every message of the queue."""
        if scan.seen < scan.total:
            raise BackupError(
                f"read {scan.seen} messages; expected {scan.total}. The others expired, or a"
                " consumer took them. Stop the consumers, and run it again"
            )

        hidden = self._count_unready(scan.seen) - scan.seen
        if hidden > 0:
            raise BackupError(
                f"read {scan.seen} messages; expected {scan.seen + hidden}. The others wait for a"
                " delayed retry, or a consumer has them. Stop the consumers, wait until all"
                " messages are ready, and run it again"
            )

        # Last, since a retry may become ready at any time, and then looks like a new message.
        if ready := scan.count_ready():
            raise BackupError(
                f"read {scan.seen} messages; expected {scan.seen + ready}. The others were"
                " published or retried meanwhile. Stop the publishers, and run it again"
            )

    def _count_unready(self, held: int) -> int:
        """Return how many messages are unacknowledged or delayed. AMQP can't count those."""
        deadline = monotonic() + self._link.timeout
        while monotonic() < deadline:
            self._check_signal()
            counts = self._get_queue("disable_stats=false")
            # Statistics lag by seconds. They are recent once they show what the scan holds.
            # A new queue has none yet.
            if counts.get("messages_unacknowledged", -1) >= held:
                return int(counts["messages"] - counts["messages_ready"])
            self._link.sleep(POLL_SECONDS)

        raise BackupError(
            f"after {self._link.timeout:g} s, {self._api.url} doesn't count the {held} messages"
            " that were read, so others may be missing. Enable the broker's management"
            " statistics, or raise MQ_CONFIRM_TIMEOUT"
        )

    def _give_back(self, scan: Scan, unread: Iterator[Received]) -> None:
        if not scan.seen:
            return

        if scan.seen < scan.total:
            detail = "reading to the end, so that the queue keeps its order; please wait"
            logs.event("stopping", logging.WARNING, detail=detail)
        for _ in unread:
            pass
        scan.give_back()

    def _get_queue(self, query: str) -> Any:
        return self._get(f"{self._queues_path}/{quote(self._queue, safe='')}?{query}")

    def _get(self, path: str) -> Any:
        need = "dump needs the management API to see the delivery limit and delayed messages"
        try:
            return self._api.get(path)
        except RefusedError as error:
            raise BackupError(f"{error}; {need}. Give the user the management tag") from None
        except ManagementError as error:
            raise BackupError(f"{error}; {need}. Check --management") from None

    def _on_stall(self) -> None:
        self._check_signal()
        self._link.keep_alive()

    def _check_signal(self) -> None:
        if self._drain.requested:
            raise BackupError("stopped by a signal before the dump was complete. Run it again")


def delivery_limit(description: Mapping[str, Any], version: tuple[int, ...]) -> float:
    """Return the delivery limit of a queue from the management API, or infinity."""
    if description.get("type") != "quorum":
        return inf

    limits = queue_setting(description, "delivery-limit")
    if version < (4,):  # RabbitMQ 3 has no default, and takes -1 literally.
        return float(min(limits, default=inf))
    if not limits:
        return DEFAULT_DELIVERY_LIMIT
    return float(min((limit for limit in limits if limit >= 0), default=inf))


def _limit_risk(queue: str, limit: float, version: tuple[int, ...]) -> str:
    cause = "A dump that is killed or loses its connection" if version >= (4, 3) else "Every dump"
    return (
        f"{queue} has the delivery limit {limit:g}; expected none. {cause} counts as a failed"
        " delivery of each message, and the broker dead-letters or drops those over the limit."
        " Remove the limit"
    )


def _unreadable_reason(description: Mapping[str, Any]) -> str:
    """Return why even --force can't dump a queue; empty if it can."""
    if description.get("type") == "stream":
        return "is a stream; expected a classic or quorum queue. Back up the broker's volume"
    if description.get("auto_delete"):
        return "is an auto-delete queue, so reading would delete it. Let its consumers finish"
    if {"all", "returned"} & set(queue_setting(description, "delayed-retry-type")):
        return "delays every message that is given back. Set its delayed-retry-type to failed"
    return ""


def dump(arguments: argparse.Namespace) -> Exit:
    """Copy a queue's messages to a file, and leave them in place.

    Stop the queue's publishers and consumers first: it fails unless it has read every message.
    The user needs the management tag. Stop it with one Ctrl-C or SIGTERM. A kill loses nothing,
    but can reorder a quorum queue, and counts towards its delivery limit.

    Example: workers dump orders orders.dump
    """
    if "@" in (arguments.management or ""):
        raise ConfigError("--management: expected a URL without a login; that of MQ_URL is used")

    settings = load_settings(queue=NO_QUEUE)
    drain = terminal.set_up(settings)
    # A closed terminal must not kill it while it holds the messages.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)

    def run() -> None:
        with (
            keep_raw_properties(),
            closing(BackgroundPublisher(lambda: reload_secrets(settings))) as publisher,
            open_link(settings) as link,
        ):
            count = Dump(arguments, settings, link, drain).run(publisher)
        report = sys.stderr if arguments.file == STANDARD else sys.stdout
        print(f"dumped {count} from {arguments.queue}", file=report)

    return run_logging_failure(run)


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the command's arguments."""
    command.add_argument("queue", metavar="QUEUE", type=terminal.queue_name, help="such as orders")
    command.add_argument("file", metavar="FILE", help="a new file, or - for standard output")
    command.add_argument(
        "--force", action="store_true", help="read a queue that has consumers or a delivery limit"
    )
    command.add_argument(
        "--without-delayed",
        action="store_true",
        help="dump the queue although messages wait in its delay queues",
    )
    command.add_argument(
        "--management",
        metavar="URL",
        help="the management API; default: port 15672 of the broker, or 15671 with TLS",
    )
