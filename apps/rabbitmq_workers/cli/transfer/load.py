"""The command `workers load`: publishes the messages of a dump to a queue."""

from __future__ import annotations

import argparse
import logging
import os
from collections import Counter
from itertools import islice
from time import monotonic

from pika import spec

from rabbitmq_workers import headers
from rabbitmq_workers.amqp.link import Link, open_link
from rabbitmq_workers.amqp.properties import VerbatimProperties, copy_for_forwarding
from rabbitmq_workers.amqp.publisher import ConfirmingPublisher, NackedError, Publication
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.scan import PROGRESS_SECONDS
from rabbitmq_workers.cli.transfer.backup import BackupError, find_queue, run_logging_failure
from rabbitmq_workers.cli.transfer.delayed import arrival_queue
from rabbitmq_workers.cli.transfer.dump_file import BadFileError, Reader, Record
from rabbitmq_workers.cli.transfer.file_io import STANDARD, Input, is_regular, open_input
from rabbitmq_workers.errors import ConfigError, UnroutableError
from rabbitmq_workers.message import Outgoing
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.settings import NO_QUEUE, Settings, load_settings
from rabbitmq_workers.telemetry import logs

MAX_UNCONFIRMED_BYTES = 8 * 1024 * 1024
"""Each unconfirmed message is in memory twice: here, and in pika's buffer."""


class Load:
    """Publishes a dump in order. It never resends, so it stops at the first failure."""

    def __init__(self, arguments: argparse.Namespace, settings: Settings, drain: Drain) -> None:
        self._arguments = arguments
        self._settings = settings
        self._drain = drain
        self._link: Link
        self._publisher = ConfirmingPublisher(self._on_answered, settings.max_unconfirmed)

        self._total = 0
        self._sent = 0
        self._confirmed = 0
        self._unconfirmed_bytes: dict[int, int] = {}
        """The size of each message that was sent and not confirmed, by its position in the file."""
        self._refusal = ""
        self._renamed: Counter[str] = Counter()
        self._logged_at = monotonic()

    def run(self) -> None:
        """Check the file if it can be read twice, then publish it."""
        name = "standard input" if self._arguments.file == STANDARD else self._arguments.file
        try:
            with open_input(self._arguments.file) as descriptor:
                if is_regular(descriptor):
                    self._verify(descriptor)
                with open_link(self._settings) as self._link:
                    self._publish_all(Input(descriptor, self._on_stall))
        except BadFileError as error:
            if self._sent:
                raise BackupError(f"{name} {error}") from None
            raise ConfigError(logs.printable(f"{name} {error}. Nothing was published")) from None
        except OSError as error:
            raise BackupError(f"cannot read {name}: {error.strerror}. Copy it again") from None

    def report(self, is_complete: bool) -> str:
        """Return what was confirmed and, after a failure, how to go on."""
        line = f"loaded {self._confirmed} into {self._arguments.queue}"
        for header, count in sorted(self._renamed.items()):
            line += f"; {count} got the header {header}"
        if is_complete or not self._sent:
            return line

        end = self._arguments.skip + self._sent
        done = min(self._unconfirmed_bytes, default=end)
        advice = f"continue with --skip {done}" if done else "run it again"
        line += f"; the first {done} of {self._total} are confirmed: {advice}"
        if done < end:
            line += f"; up to {end - done} may then arrive twice"
        return line

    def _verify(self, descriptor: int) -> None:
        start = os.lseek(descriptor, 0, os.SEEK_CUR)
        reader = Reader(Input(descriptor, self._check_signal).read)
        for checked, _ in enumerate(reader.records(), start=1):
            self._check_signal()
            self._log_progress(checked=checked, total=reader.total)
        os.lseek(descriptor, start, os.SEEK_SET)

    def _publish_all(self, source: Input) -> None:
        self._link.is_stopped = lambda: self._drain.requested
        find_queue(self._link, self._arguments.queue)

        ready: list[bool] = []
        self._publisher.attach(self._link.channel(), lambda: ready.append(True))
        self._link.expect(lambda: ready)

        reader = Reader(source.read)
        self._total = reader.total
        skip = self._arguments.skip
        if skip > reader.total:
            raise ConfigError(f"--skip {skip}: expected at most {reader.total}, the dump's size")

        try:
            for record in islice(reader.records(), skip, None):
                self._publish(record)
        except (BadFileError, BackupError, OSError):
            self._wait_for_confirms()  # The report needs an exact count.
            raise
        self._wait_for_confirms()
        self._check_refusal()

    def _publish(self, record: Record) -> None:
        self._link.expect(self._has_room)
        self._link.keep_alive()  # Sends what pika has buffered, and raises if the channel closed.
        self._check_refusal()
        self._check_signal()

        position = self._arguments.skip + self._sent
        message = Outgoing(record.body, self._properties(record), position)
        self._unconfirmed_bytes[position] = len(record.body) + len(record.properties)
        self._publisher.waiting.append(Publication(message, self._arguments.queue))
        self._publisher.flush()
        self._sent += 1
        self._log_progress(confirmed=self._confirmed, total=self._total)

    def _properties(self, record: Record) -> VerbatimProperties:
        """Return the properties, changed only where they would misroute or be refused."""
        origin = spec.Basic.Deliver()
        if self._arguments.add_origin:
            origin = spec.Basic.Deliver(exchange=record.exchange, routing_key=record.routing_key)

        if "CC" in VerbatimProperties(record.properties).raw_headers:
            self._renamed[headers.ORIGINAL_CC] += 1
        copy = copy_for_forwarding(origin, record.properties)

        user_id = copy.short_string(copy.FLAG_USER_ID)
        if user_id is None or self._arguments.keep_user_id:
            return copy
        if user_id != self._settings.broker.username:
            copy.move_to_header(copy.FLAG_USER_ID, headers.ORIGINAL_USER_ID)
            self._renamed[headers.ORIGINAL_USER_ID] += 1
        return copy

    def _has_room(self) -> bool:
        if self._refusal or not self._publisher.unconfirmed:
            return True
        if len(self._publisher) >= self._settings.max_unconfirmed:
            return False
        return sum(self._unconfirmed_bytes.values()) < MAX_UNCONFIRMED_BYTES

    def _wait_for_confirms(self) -> None:
        self._link.expect(lambda: not self._publisher.unconfirmed)
        self._link.keep_alive()  # Raises if the broker closed the channel instead of answering.

    def _on_answered(self, answered: list[Publication]) -> None:
        for publication in answered:
            if publication.error is None:
                del self._unconfirmed_bytes[publication.message.sequence]
                self._confirmed += 1
            elif isinstance(publication.error, UnroutableError):
                self._refusal = "the queue was deleted. Create it, and load the whole file again"
            elif isinstance(publication.error, NackedError):
                self._refusal = (
                    f"{publication.error}. Raise its length limit, or wait for its replicas"
                )

    def _check_refusal(self) -> None:
        if self._refusal:
            raise BackupError(self._refusal)

    def _on_stall(self) -> None:
        self._check_signal()
        self._link.keep_alive()

    def _check_signal(self) -> None:
        if self._drain.requested:
            raise BackupError("stopped by a signal")

    def _log_progress(self, **fields: int) -> None:
        if monotonic() >= self._logged_at + PROGRESS_SECONDS:
            self._logged_at = monotonic()
            logs.event("progress", logging.INFO, None, **fields)


def load(arguments: argparse.Namespace) -> Exit:
    """Publish the messages of a dump to an existing queue, in order.

    A file is checked before anything is published; a pipe is checked as it arrives. If it stops
    early, it prints how many messages were confirmed. Loading a file twice adds its messages twice.

    Example: workers load orders.dump orders
    """
    target = arrival_queue(arguments.queue)
    if target != arguments.queue:
        raise ConfigError(
            f"in {arguments.queue}, the messages would start their wait again;"
            f" load them into {target}, where they keep their due times"
        )

    settings = load_settings(queue=NO_QUEUE)
    drain = terminal.set_up(settings)

    job = Load(arguments, settings, drain)
    code = run_logging_failure(job.run)
    print(job.report(is_complete=code is Exit.DRAINED))
    return code


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the command's arguments."""
    command.add_argument("file", metavar="FILE", help="a dump, or - for standard input")
    command.add_argument("queue", metavar="QUEUE", type=terminal.queue_name, help="such as orders")
    command.add_argument(
        "--skip",
        metavar="N",
        type=terminal.positive(int),
        default=0,
        help="leave out the first N messages, to continue a load that stopped",
    )
    command.add_argument(
        "--add-origin",
        action="store_true",
        help="add each message's exchange and routing key as x-original-* headers",
    )
    command.add_argument(
        "--keep-user-id",
        action="store_true",
        help="keep the user_id of other users; this needs the impersonator tag",
    )
