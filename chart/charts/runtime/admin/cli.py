"""The command line: `python3 -m admin COMMAND`."""

from __future__ import annotations

import argparse
import json
import os
import signal
import sys
from collections.abc import Sequence
from dataclasses import asdict

from admin.cluster import Version
from admin.doctor import examine_until_healthy, show_report
from admin.errors import InputError
from admin.findings import show
from admin.loop import Loop
from admin.reconciler import Reconciler
from admin.server import Server
from admin.settings import Settings
from admin.shrink import shrink
from admin.upgrade import WAY_OUT, check_rollback, check_upgrade
from admin.wait import wait_for_match

INTERRUPTED = 130


def main(argv: Sequence[str] | None = None) -> int:
    """Run a command. Returns 0 on success, 1 on failure, and 2 for bad input."""
    arguments = _build_parser().parse_args(argv)
    try:
        succeeded = arguments.run(Settings.from_environment(os.environ), arguments)
    except InputError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    except (KeyboardInterrupt, BrokenPipeError):
        return INTERRUPTED
    return 0 if succeeded else 1


def _reconcile(settings: Settings, arguments: argparse.Namespace) -> None:
    # As process 1 we would ignore SIGTERM, and the next reconciler waits for our end.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())

    loop = Loop(Reconciler(settings))
    Server(loop, arguments.port)
    loop.run()


def _doctor(settings: Settings, arguments: argparse.Namespace) -> bool:
    report = examine_until_healthy(settings, arguments.timeout)
    if arguments.json:
        print(json.dumps(asdict(report), indent=2))
    else:
        show_report(report)
    return report.healthy


def _wait(settings: Settings, arguments: argparse.Namespace) -> bool:
    return wait_for_match(settings, arguments.timeout)


def _check_upgrade(settings: Settings, arguments: argparse.Namespace) -> bool:
    return check_upgrade(settings, arguments.version, arguments.timeout)


def _prepare_rollback(settings: Settings, arguments: argparse.Namespace) -> bool:
    if not check_rollback(settings, arguments.version):
        return False
    if _shrink(settings, arguments):
        return True
    show(WAY_OUT)
    return False


def _shrink(settings: Settings, arguments: argparse.Namespace) -> bool:
    # Helm deletes this Job before it runs the same one again. Release the lease then.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    return shrink(settings, arguments.replicas, arguments.first_leaving_host)


def _parse_version(text: str) -> Version:
    try:
        return Version.parse(text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from None


def _build_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python3 -m admin")
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    doctor = commands.add_parser("doctor", help="report on brokers, queues and drift")
    doctor.add_argument("--json", action="store_true", help="print JSON")
    _add_timeout(doctor, 0)
    doctor.set_defaults(run=_doctor)

    reconcile = commands.add_parser("reconcile", help="make the broker match the values")
    reconcile.add_argument("--port", type=int, default=8080, help="port of /status and /metrics")
    reconcile.set_defaults(run=_reconcile)

    wait = commands.add_parser("wait", help="wait until the broker matches the values")
    _add_timeout(wait, 240)
    wait.set_defaults(run=_wait)

    upgrade = commands.add_parser("check-upgrade", help="check that RabbitMQ can be upgraded")
    upgrade.add_argument("--version", type=_parse_version, required=True, help="the target version")
    _add_timeout(upgrade, 60)
    upgrade.set_defaults(run=_check_upgrade)

    rollback = commands.add_parser("prepare-rollback", help="check the version, then shrink")
    rollback.add_argument("--version", type=_parse_version, help="the target version")
    _add_size(rollback)
    rollback.set_defaults(run=_prepare_rollback)

    scale_down = commands.add_parser("shrink", help="move replicas off brokers, and remove those")
    _add_size(scale_down)
    scale_down.set_defaults(run=_shrink)

    return parser


def _add_size(command: argparse.ArgumentParser) -> None:
    command.add_argument("--replicas", type=int, required=True, help="the target broker count")
    command.add_argument(
        "--first-leaving-host", required=True, help="the DNS name of the first broker beyond it"
    )


def _add_timeout(command: argparse.ArgumentParser, default: float) -> None:
    description = "how long to try again (default: %(default)g)"
    command.add_argument(
        "--timeout", metavar="SECONDS", type=float, default=default, help=description
    )
