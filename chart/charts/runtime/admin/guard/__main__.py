"""The hooks before an upgrade or a rollback: `python3 -m admin.guard COMMAND`.

They have their own command line, so that their ConfigMap needs only a part of the package.
"""

from __future__ import annotations

import argparse
import signal
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from admin.brokers.cluster import Version
from admin.common.command_line import add_timeout, run_command
from admin.common.errors import ApiError, LoginError, UnreachableError
from admin.common.findings import show
from admin.common.management import log_in
from admin.common.settings import Settings
from admin.guard.shrink import check_size_is_kept, shrink
from admin.guard.upgrade import WAY_OUT, check_rollback, check_upgrade


def main(argv: Sequence[str] | None = None) -> int:
    """Run a command. Returns 0 on success, 1 on failure, and 2 for bad input."""
    return run_command(_build_parser(), argv)


def _check_upgrade(settings: Settings, arguments: argparse.Namespace) -> bool:
    return check_upgrade(_find_brokers(settings), arguments.version, arguments.timeout)


def _prepare_rollback(settings: Settings, arguments: argparse.Namespace) -> bool:
    if not check_rollback(_find_brokers(settings), arguments.version):
        return False
    if _shrink(settings, arguments):
        return True
    show(WAY_OUT)
    return False


def _shrink(settings: Settings, arguments: argparse.Namespace) -> bool:
    # Helm deletes this Job before it runs the same one again. Release the lease then.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    return shrink(_find_brokers(settings), arguments.replicas, arguments.first_leaving_host)


def _find_brokers(settings: Settings) -> Settings:
    """Switch to the last revision's address if the brokers answer there, as before TLS is on.

    After a failed upgrade they may never have got that address, so the new one is the fallback.
    """
    url = settings.recorded("management-url")
    if url in ("", settings.management_url):
        return settings

    previous = replace(settings, management_url=url)
    with suppress(UnreachableError, ApiError, LoginError):
        log_in(previous, previous.logins()).close()
        return previous
    return settings


def _parse_version(text: str) -> Version:
    try:
        return Version.parse(text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from None


def _build_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python3 -m admin.guard")
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    upgrade = commands.add_parser("check-upgrade", help="check that RabbitMQ can be upgraded")
    upgrade.add_argument("--version", type=_parse_version, required=True, help="the target version")
    add_timeout(upgrade, 5)
    upgrade.set_defaults(run=_check_upgrade)

    rollback = commands.add_parser("prepare-rollback", help="check the version, then shrink")
    rollback.add_argument("--version", type=_parse_version, help="the target version")
    _add_size(rollback)
    rollback.set_defaults(run=_prepare_rollback)

    scale_down = commands.add_parser("shrink", help="move replicas off brokers, and remove those")
    _add_size(scale_down)
    scale_down.set_defaults(run=_shrink)

    keep = commands.add_parser("keep-size", help="check that the default size removes no broker")
    keep.set_defaults(run=lambda settings, _: check_size_is_kept(settings))

    return parser


def _add_size(command: argparse.ArgumentParser) -> None:
    command.add_argument("--replicas", type=int, required=True, help="the target broker count")
    command.add_argument(
        "--first-leaving-host", required=True, help="the DNS name of the first broker beyond it"
    )


if __name__ == "__main__":
    sys.exit(main())
