"""The command `workers move`: moves the messages of a virtual host to another broker."""

from __future__ import annotations

import argparse
import difflib
import logging
import os
import sys
from collections.abc import Iterator, Mapping, Sequence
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
from rabbitmq_workers.cli.transfer.batches import Queue, Transfer
from rabbitmq_workers.cli.transfer.management import (
    DEFAULT_DELIVERY_LIMIT,
    Management,
    ManagementError,
    RefusedError,
    management_of,
    queue_setting,
)
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.settings import NO_QUEUE, SECRETS_DIR, Settings, load_settings
from rabbitmq_workers.telemetry import logs

POLL = 0.5
"""Seconds between looks at empty queues, with --follow."""
REFRESH = 5.0
"""Seconds between progress lines and, with --follow, between looks for new queues."""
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
        self._logged = (monotonic(), 0)
        """When progress was last logged, and how many messages were moved by then."""

    def run(self, source: Settings, target: Settings, management: str | None = None) -> None:
        """Move messages until done or stopped. Raises ConfigError, LinkError or ManagementError."""
        with (
            keep_raw_properties(),
            shared_loop() as loop,
            closing(Link(source, loop)) as old,
            closing(Link(target, loop)) as new,
        ):
            old.is_stopped = new.is_stopped = lambda: self._drain.requested
            transfer = Transfer(old, new, source.max_unconfirmed)
            if transfer.is_circular():
                sides = f"--from {old.session.broker} and --to {new.session.broker}"
                raise ConfigError(f"{sides} are one virtual host")
            api = management_of(source, old.host, management)
            self._list(api, source.broker.vhost)
            brokers: dict[str, Any] = {"source": old.session.broker, "target": new.session.broker}
            logs.event("connected", **brokers, queues=len(self._listed))
            while True:
                self._pass(transfer)
                if not self._follow or self._drain.requested:
                    return
                if not self._movable():
                    old.wait(lambda: self._drain.requested, POLL)
                if monotonic() > self._listed_at + REFRESH:
                    self._list(api, source.broker.vhost)

    def _list(self, api: Management, vhost: str) -> None:
        query = f"disable_stats=true&columns={COLUMNS}"
        listed = api.ask(f"/api/queues/{quote(vhost, safe='')}?{query}")
        found = {each["name"]: each for each in listed}
        for name in sorted(self._names - found.keys() - self.queues.keys()):
            nearest = difflib.get_close_matches(name, found, n=1)
            hint = f"; did you mean {nearest[0]!r}?" if nearest else ""
            # A URL in the place of a queue would show its password.
            shown = name.rpartition("@")[2] if "://" in name else name
            raise ConfigError(f"--from: virtual host {vhost!r} has no queue {shown!r}{hint}")
        for name in self.queues.keys() - found.keys():
            self.queues[name] = replace(self.queues[name], left=0, obstacle="", failure="")
        self._listed, self._listed_at = [], monotonic()
        for name, each in sorted(found.items()):
            if name in self._names or not (self._names or each.get("exclusive")):
                if name not in self.queues:
                    _check_delivery_limit(each)
                queue = self.queues.setdefault(name, Queue(name))
                self._listed.append(queue)
                if not queue.failure and (reason := _unmovable(each)):
                    queue.failure = reason
                    _warn(queue)

    def _pass(self, transfer: Transfer) -> None:
        """Count the messages and move them; with --follow, count again after REFRESH."""
        for queue in self._listed:
            known = queue.problem
            transfer.inspect(queue)
            _warn(queue, known)
        self._log_progress()
        deadline = monotonic() + REFRESH
        while (queues := self._movable()) and not (self._follow and monotonic() > deadline):
            for queue in queues:
                if self._drain.requested:
                    return
                transfer.move_batch(queue)
                _warn(queue)
                self._log_progress()

    def _movable(self) -> list[Queue]:
        return [queue for queue in self._listed if queue.left and not queue.problem]

    def _log_progress(self) -> None:
        then, before = self._logged
        if (seconds := monotonic() - then) < REFRESH:
            return
        moved = sum(queue.moved for queue in self.queues.values())
        left = sum(queue.left for queue in self.queues.values())
        rate = (moved - before) / seconds
        eta = timedelta(seconds=round(left / rate)) if rate else "-"
        logs.event("progress", moved=moved, left=left, per_second=round(rate), time_left=eta)
        self._logged = (monotonic(), moved)

    def report(self) -> Iterator[str]:
        """Yield a table of the queues that had messages or a problem, then the totals."""
        queues = [each for each in self.queues.values() if each.moved or each.left or each.problem]
        if rows := [(it.name, it.moved, it.marked, it.left, it.problem) for it in queues]:
            yield from terminal.table([("QUEUE", "MOVED", "MARKED", "LEFT", ""), *rows])
        yield f"moved {sum(it.moved for it in queues)}, left {sum(it.left for it in queues)}"


def _unmovable(listed: Mapping[str, object]) -> str:
    if listed.get("type") == "stream":
        return "a stream keeps its messages; let its consumers finish on the source"
    if listed.get("auto_delete"):
        return "an auto-delete queue would vanish mid-move; let its consumers finish on the source"
    return ""


def _check_delivery_limit(listed: Mapping[str, Any]) -> None:
    """Warn if a few kills would make the source give up on a batch."""
    limits = queue_setting(listed, "delivery-limit")
    if low := [limit for limit in limits if limit in range(DEFAULT_DELIVERY_LIMIT)]:
        detail = "each kill counts towards it, and can drop a batch; stop with Ctrl-C or SIGTERM"
        fields = {"queue": listed["name"], "limit": min(low), "detail": detail}
        logs.event("low_delivery_limit", logging.WARNING, **fields)


def _warn(queue: Queue, known: str = "") -> None:
    if queue.problem not in ("", known):
        logs.event("skipped", logging.WARNING, queue=queue.name, detail=queue.problem)


def broker_settings(side: str, url: str, environ: Mapping[str, str] = os.environ) -> Settings:
    """Read the settings for the side "from" or "to". Raises ConfigError.

    A login in the URL overrides MQ_FROM_* or MQ_TO_*, which override MQ_*.
    """
    try:
        address = parse_address(url)
        # In a worker's pod, the secrets folder would replace the URL with the worker's own.
        ignored = ("MQ_FROM_", "MQ_TO_", SECRETS_DIR, *(() if address.tls else ("MQ_TLS_",)))
        given = {name: text for name, text in environ.items() if not name.startswith(ignored)}
        prefix = f"MQ_{side.upper()}_"
        for name, text in environ.items():
            if name.startswith(prefix):
                given[f"MQ_{name.removeprefix(prefix)}"] = text
        in_url = {"MQ_URL": url, "MQ_USERNAME": address.username, "MQ_PASSWORD": address.password}
        given |= {name: text for name, text in in_url.items() if text}
        return load_settings(given, NO_QUEUE)
    except (ValueError, ConfigError) as error:
        lines = str(error).replace("MQ_URL: ", "").replace("MQ_URL", "the URL").splitlines()
        raise ConfigError("\n".join(f"--{side}: {line}" for line in lines)) from None


def move(arguments: argparse.Namespace) -> Exit:
    """Move messages to the same queues on another broker.

    A message leaves the source only after the target confirms it. If the command is interrupted,
    run it again: up to MQ_MAX_UNCONFIRMED messages may arrive twice, marked x-republished.
    A kill counts towards the delivery limit of a quorum queue. Exits with 1 if messages are left.

    Set MQ_PASSWORD to keep the password out of the process list. It applies to both brokers, like
    MQ_USERNAME and MQ_TLS_*. For one broker, write MQ_FROM_PASSWORD, MQ_TO_TLS_CA and so on.
    """
    source = broker_settings("from", arguments.source)
    target = broker_settings("to", arguments.target)
    if "@" in (arguments.management or ""):
        raise ConfigError("--management: expected a URL without a login; that of --from is used")
    terminal.log_to_stderr(source)
    drain = Drain(source.shutdown_timeout)
    drain.listen()
    job = Move(arguments.queues, drain, arguments.follow)
    fault = None
    try:
        job.run(source, target, arguments.management)
    except LinkError as error:
        fault = replace(error.failure, text=str(error))
    except RefusedError as error:
        fault = ConnectionFailure(
            "refused", f"{error}; give it the management tag", Reconnect.NEVER
        )
    except ManagementError as error:
        fault = ConnectionFailure(
            "unreachable", f"cannot list the queues: {error}; check --management"
        )
    # Without a count of every queue, "left 0" would mislead.
    if not fault or any(queue.left for queue in job.queues.values()):
        sys.stdout.writelines(f"{line}\n" for line in job.report())
    if fault:
        return terminal.fail(fault)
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
