"""The hook before an upgrade or a rollback: `python3 -m admin.guard COMMAND`.

It has its own command line, so that its ConfigMap needs only some of the packages.
"""

import argparse
import signal
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from admin.brokers.cluster import Version
from admin.brokers.pods import existing_hosts
from admin.common.command_line import run_command
from admin.common.definitions import BROKER_OWNER
from admin.common.errors import ApiError, LoginError, UnreachableError, describe_error
from admin.common.findings import CREDENTIALS, PENDING_ROLLBACK, show, show_findings
from admin.common.fixed_settings import change_findings
from admin.common.management import log_in, wait_for_network
from admin.common.settings import Settings
from admin.common.unbinding import mark_leaving_bindings
from admin.guard.shrink import check_size_is_kept, removes_brokers, shrink
from admin.guard.upgrade import REFUSAL, check_rollback, check_upgrade


def main(argv: Sequence[str] | None = None) -> int:
    """Run a command. Returns 0 on success, 1 on failure, and 2 for bad input."""
    return run_command(_build_parser(), argv)


def _prepare_upgrade(settings: Settings, arguments: argparse.Namespace) -> bool:
    """Run the checks that the options ask for. The scale-down changes things, so it comes last."""
    if arguments.generated:
        _explain_generated_credentials(arguments.generated)
        return False
    if arguments.keep_size and not check_size_is_kept(settings):
        return False

    settings = _find_brokers(settings)
    if arguments.version and not check_upgrade(settings, arguments.version):
        return False
    if arguments.check_queues and not _check_queues(settings):
        return False
    if arguments.replicas is None:
        return True
    return shrink(settings, arguments.replicas, arguments.first_leaving_host)


def _check_queues(settings: Settings) -> bool:
    """Refuse a change that can't apply. If no broker answers, the upgrade may be their repair."""
    try:
        with log_in(settings, settings.logins()) as api:
            findings = list(change_findings(api, settings, BROKER_OWNER))
    except (UnreachableError, ApiError, LoginError) as error:
        show(f"upgrade guard: the queues were not checked ({error})")
        return True

    if findings:
        show(REFUSAL)
        show_findings(findings)
    return not findings


def _explain_generated_credentials(paths: Sequence[str]) -> None:
    show(
        "upgrade guard: sync refused; it would generate new credentials, which only Helm can keep",
        *(f"- set {path}" for path in paths),
        "If the values have lost one of these, put it back. Otherwise create its Secret first.",
        f"Runbook: {CREDENTIALS}",
    )


def _prepare_rollback(settings: Settings, arguments: argparse.Namespace) -> bool:
    """Check a rollback, scale down if it has fewer brokers, and mark the bindings that it removes.

    Refuse only a proven downgrade or an unsafe scale-down, because a failed hook leaves the release
    in `pending-rollback`.
    """
    size, first_leaving_host = arguments.replicas, arguments.first_leaving_host
    try:
        settings = _find_brokers(settings)
        is_safe = check_rollback(settings, arguments.version)
        if is_safe:
            is_safe = shrink(settings, size, first_leaving_host)
    except Exception as error:
        show(f"rollback guard: the check did not finish ({describe_error(error)})")
        is_safe = not removes_brokers(settings, size, existing_hosts(first_leaving_host))
        if not is_safe:
            show("rollback guard: rollback refused, because it would remove brokers unchecked")

    if is_safe:
        mark_leaving_bindings(settings, is_external=False)
    else:
        show(
            "Don't repeat this rollback with --no-hooks.",
            "If the release stays in pending-rollback, the helm command refuses upgrades.",
            f"Runbook: {PENDING_ROLLBACK}",
        )
    return is_safe


def _find_brokers(settings: Settings) -> Settings:
    """Return settings with the management URL at which the brokers answer.

    An upgrade can change the URL, for example by turning TLS on, so try the last revision's first.
    If that revision failed, the brokers may never have used its URL, so fall back to the new one.
    """
    url = settings.recorded("management-url") or settings.management_url
    wait_for_network(url, settings.management_url)
    if url == settings.management_url:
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

    upgrade = commands.add_parser("upgrade", help="check what the options name, then shrink")
    upgrade.add_argument(
        "--generated",
        action="append",
        metavar="PATH",
        help="refuse, because the chart generates credentials until this value is set",
    )
    upgrade.add_argument("--keep-size", action="store_true", help="refuse if several brokers run")
    upgrade.add_argument(
        "--check-queues", action="store_true", help="refuse a new type or new arguments"
    )
    _add_target(upgrade)
    upgrade.set_defaults(run=_prepare_upgrade)

    rollback = commands.add_parser("rollback", help="refuse a downgrade, then shrink")
    _add_target(rollback)
    rollback.set_defaults(run=_prepare_rollback)

    return parser


def _add_target(command: argparse.ArgumentParser) -> None:
    command.add_argument("--version", type=_parse_version, help="the target version")
    command.add_argument("--replicas", type=int, help="the target broker count")
    command.add_argument("--first-leaving-host", help="the DNS name of the first broker beyond it")


if __name__ == "__main__":
    # Helm deletes this Job before it runs the hook again. Exit cleanly, to release the lease.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    sys.exit(main())
