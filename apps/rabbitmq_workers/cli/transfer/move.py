"""The command `workers move`: moves the messages of a virtual host to another broker."""

from __future__ import annotations

import argparse
import difflib
import logging
import os
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import replace
from datetime import timedelta
from time import monotonic
from typing import Any
from urllib.parse import quote

from rabbitmq_workers.address import parse_address
from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.link import Link, LinkError, shared_loop
from rabbitmq_workers.amqp.properties import keep_raw_properties
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.management import (
    DEFAULT_DELIVERY_LIMIT,
    Management,
    ManagementError,
    RefusedError,
    management_client,
    queue_setting,
)
from rabbitmq_workers.cli.transfer.batches import Queue, Transfer
from rabbitmq_workers.delays import find_owner
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.settings import NO_QUEUE, SECRETS_DIR, Settings, load_settings
from rabbitmq_workers.telemetry import logs

POLL_SECONDS = 0.5
"""How often --follow checks empty queues."""
REFRESH_SECONDS = 5.0
"""How often progress is logged, and --follow looks for new queues."""
COLUMNS = "name,type,exclusive,auto_delete,arguments,effective_policy_definition"


class Move:
    """Gives each queue a batch in turn, so that a long backlog doesn't hold up the others."""

    def __init__(self, names: Sequence[str], drain: Drain, follow: bool) -> None:
        self.queues: dict[str, Queue] = {}
        self._names = set(names)
        self._drain = drain
        self._follow = follow
        self._listed: list[Queue] = []
        self._listed_at = 0.0
        self._logged_at = monotonic()
        self._moved_when_logged = 0

    def run(self, source: Settings, target: Settings, management: str | None = None) -> None:
        """Move messages until done or stopped. Raises ConfigError, LinkError or ManagementError."""
        with (
            keep_raw_properties(),
            shared_loop() as loop,
            closing(Link(source, loop)) as source_link,
            closing(Link(target, loop)) as target_link,
        ):
            source_link.is_stopped = target_link.is_stopped = lambda: self._drain.requested
            transfer = Transfer(source_link, target_link, source.max_unconfirmed)
            if transfer.is_circular():
                sides = f"--from {source_link.session.broker} and --to {target_link.session.broker}"
                raise ConfigError(f"{sides} are one virtual host")

            api = management_client(source, source_link.host, management)
            self._list_queues(api, source.broker.vhost)
            brokers: dict[str, Any] = {
                "source": source_link.session.broker,
                "target": target_link.session.broker,
            }
            logs.event("connected", **brokers, queues=len(self._listed))

            while True:
                self._move_backlog(transfer)
                if not self._follow:
                    self._move_stragglers(transfer, source_link)
                if not self._follow or self._drain.requested:
                    return
                if not self._movable():
                    source_link.wait(lambda: self._drain.requested, POLL_SECONDS)
                if monotonic() > self._listed_at + REFRESH_SECONDS:
                    self._list_queues(api, source.broker.vhost)

    def _list_queues(self, api: Management, vhost: str) -> None:
        """Select the source's queues. Raises ConfigError if a named one never existed."""
        query = f"disable_stats=true&columns={COLUMNS}"
        response = api.get(f"/api/queues/{quote(vhost, safe='')}?{query}")
        descriptions = {description["name"]: description for description in response}

        unknown = self._names - descriptions.keys() - self.queues.keys()
        if unknown:
            raise _unknown_queue_error(min(unknown), vhost, descriptions)

        for name in self.queues.keys() - descriptions.keys():  # deleted meanwhile
            self.queues[name] = replace(self.queues[name], left=0, obstacle="", failure="")

        self._listed_at = monotonic()
        self._listed = [
            self._track(description)
            for _, description in sorted(descriptions.items())
            if self._is_selected(description)
        ]

    def _is_selected(self, description: Mapping[str, Any]) -> bool:
        if self._names:
            return bool({description["name"], find_owner(description["name"])} & self._names)
        return not description.get("exclusive")

    def _track(self, description: Mapping[str, Any]) -> Queue:
        """Return the state of a queue's transfer, and warn once if it is risky or impossible."""
        name = description["name"]
        if name not in self.queues:
            _check_delivery_limit(description)
            self.queues[name] = Queue(name)

        queue = self.queues[name]
        reason = _unmovable_reason(description)
        if reason and not queue.failure:
            queue.failure = reason
            _warn(queue)
        return queue

    def _move_backlog(self, transfer: Transfer) -> None:
        """Count the messages and move them. With --follow, return early to count again."""
        for queue in self._listed:  # Sorted, so a queue comes before its delay queues.
            known = queue.problem
            transfer.inspect(queue)
            self._hold_with_owner(queue)
            _warn(queue, known)
        self._log_progress()

        deadline = monotonic() + REFRESH_SECONDS
        while queues := self._movable():
            if self._follow and monotonic() > deadline:
                return

            for queue in queues:
                if self._drain.requested:
                    return
                transfer.move_batch(queue)
                _warn(queue)
                self._log_progress()

    def _hold_with_owner(self, queue: Queue) -> None:
        """Leave waiting messages where their queue is still consumed, or can't move."""
        owner = self.queues.get(find_owner(queue.name) or "")
        if owner and owner.problem and queue.left and not queue.obstacle:
            queue.obstacle = f"it moves with {owner.name}"

    def _move_stragglers(self, transfer: Transfer, source: Link) -> None:
        """Move what has gone from a delay queue to its queue since that was counted."""
        if any(find_owner(queue.name) for queue in self._listed):
            source.sleep(POLL_SECONDS)  # On its way, neither queue counts a message.
            self._move_backlog(transfer)

    def _movable(self) -> list[Queue]:
        return [queue for queue in self._listed if queue.left and not queue.problem]

    def _log_progress(self) -> None:
        seconds = monotonic() - self._logged_at
        if seconds < REFRESH_SECONDS:
            return

        moved = sum(queue.moved for queue in self.queues.values())
        left = sum(queue.left for queue in self.queues.values())
        rate = (moved - self._moved_when_logged) / seconds
        eta = timedelta(seconds=round(left / rate)) if rate else "-"
        logs.event("progress", moved=moved, left=left, per_second=round(rate), time_left=eta)

        self._logged_at = monotonic()
        self._moved_when_logged = moved

    def report(self) -> Iterator[str]:
        """Yield a table of the queues that had messages or a problem, then the totals."""
        queues = self.queues.values()
        rows = [
            (queue.name, queue.moved, queue.marked, queue.left, queue.problem)
            for queue in queues
            if queue.moved or queue.left or queue.problem
        ]
        if rows:
            yield from terminal.table([("QUEUE", "MOVED", "MARKED", "LEFT", ""), *rows])

        moved = sum(queue.moved for queue in queues)
        left = sum(queue.left for queue in queues)
        yield f"moved {moved}, left {left}"


def _unknown_queue_error(name: str, vhost: str, known: Iterable[str]) -> ConfigError:
    message = f"--from: virtual host {vhost!r} has no queue {terminal.hide_login(name)!r}"
    if nearest := difflib.get_close_matches(name, list(known), n=1):
        message += f"; did you mean {nearest[0]!r}?"
    return ConfigError(message)


def _unmovable_reason(description: Mapping[str, object]) -> str:
    if description.get("type") == "stream":
        return "a stream keeps its messages; let its consumers finish on the source"
    if description.get("auto_delete"):
        return "an auto-delete queue would vanish mid-move; let its consumers finish on the source"
    return ""


def _check_delivery_limit(description: Mapping[str, Any]) -> None:
    """Warn if a few kills would make the source give up on a batch."""
    limits = queue_setting(description, "delivery-limit")
    low = [limit for limit in limits if limit in range(DEFAULT_DELIVERY_LIMIT)]
    if low:
        detail = "each kill counts towards it, and can drop a batch; stop with Ctrl-C or SIGTERM"
        fields = {"queue": description["name"], "limit": min(low), "detail": detail}
        logs.event("low_delivery_limit", logging.WARNING, **fields)


def _warn(queue: Queue, known: str = "") -> None:
    if queue.problem not in ("", known):
        logs.event("skipped", logging.WARNING, queue=queue.name, detail=queue.problem)


def broker_settings(side: str, url: str, environ: Mapping[str, str] = os.environ) -> Settings:
    """Read the settings for the side "from" or "to". Raises ConfigError.

    A login in the URL overrides MQ_FROM_* or MQ_TO_*, which override MQ_*.
    """
    try:
        return load_settings(_variables_for(side, url, environ), NO_QUEUE)
    except (ValueError, ConfigError) as error:
        lines = str(error).replace("MQ_URL: ", "").replace("MQ_URL", "the URL").splitlines()
        raise ConfigError("\n".join(f"--{side}: {line}" for line in lines)) from None


def _variables_for(side: str, url: str, environ: Mapping[str, str]) -> dict[str, str]:
    """Return one side's variables under their usual names. Raises ValueError for a bad URL."""
    address = parse_address(url)

    # In a worker's pod, the secrets folder would replace the URL with the worker's own.
    ignored: tuple[str, ...] = ("MQ_FROM_", "MQ_TO_", SECRETS_DIR)
    if not address.tls:
        ignored += ("MQ_TLS_",)
    variables = {name: text for name, text in environ.items() if not name.startswith(ignored)}

    prefix = f"MQ_{side.upper()}_"
    for name, text in environ.items():
        if name.startswith(prefix):
            variables[f"MQ_{name.removeprefix(prefix)}"] = text

    in_url = {"MQ_URL": url, "MQ_USERNAME": address.username, "MQ_PASSWORD": address.password}
    return variables | {name: text for name, text in in_url.items() if text}


def move(arguments: argparse.Namespace) -> Exit:
    """Move messages to the same queues on another broker.

    A message leaves the source only after the target confirms it. If the command is interrupted,
    run it again: up to MQ_MAX_UNCONFIRMED messages may arrive twice, marked x-republished.
    A kill counts towards the delivery limit of a quorum queue. Exits with 1 if messages are left.
    A queue's delay queues move with it, and their messages keep their due times.

    Set MQ_PASSWORD to keep the password out of the process list. It applies to both brokers, like
    MQ_USERNAME and MQ_TLS_*. For one broker, write MQ_FROM_PASSWORD, MQ_TO_TLS_CA and so on.

    Example: workers move --from amqp://admin@old/ --to amqp://admin@new/ orders
    """
    source = broker_settings("from", arguments.source)
    target = broker_settings("to", arguments.target)
    if "@" in (arguments.management or ""):
        raise ConfigError("--management: expected a URL without a login; that of --from is used")

    drain = terminal.set_up(source)
    job = Move(arguments.queues, drain, arguments.follow)
    failure = None
    try:
        job.run(source, target, arguments.management)
    except LinkError as error:
        failure = replace(error.failure, text=str(error))
    except RefusedError as error:
        failure = ConnectionFailure(
            "refused", f"{error}; give it the management tag", Reconnect.NEVER
        )
    except ManagementError as error:
        failure = ConnectionFailure(
            "unreachable", f"cannot list the queues: {error}; check --management"
        )

    # Without a count of every queue, "left 0" would mislead.
    if not failure or any(queue.left for queue in job.queues.values()):
        sys.stdout.writelines(f"{line}\n" for line in job.report())
    if failure:
        return terminal.fail(failure)

    is_left = any(queue.left or queue.problem for queue in job.queues.values())
    return Exit.FAILED if is_left else Exit.DRAINED


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the command's arguments."""
    for option, side in (("--from", "source"), ("--to", "target")):
        text = f"the {side}: amqp[s]://user@host:port/vhost"
        command.add_argument(option, dest=side, metavar="URL", required=True, help=text)
    command.add_argument(
        "queues", metavar="QUEUE", nargs="*", help="default: all queues of the virtual host"
    )
    command.add_argument(
        "--follow", action="store_true", help="keep moving new messages until stopped"
    )
    command.add_argument(
        "--management",
        metavar="URL",
        help="the source's management API; default: port 15672 of its host, or 15671 with TLS",
    )
