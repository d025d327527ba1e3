"""The command `workers guard`: what running brokers say to the RabbitMQ that is to replace them.

The facts: https://www.rabbitmq.com/docs/upgrade and the release notes of 4.0.1 and 4.3.0.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from time import monotonic

from workers.amqp.address import TlsFiles
from workers.operate.management import (
    Cluster,
    Flag,
    Management,
    NoHostError,
    RefusedError,
    Series,
    UnansweredError,
    Version,
    add_management,
    named,
    patiently,
    read_login,
)
from workers.settings import ConfigError
from workers.shutdown import Exit

OFF = "set broker.upgradeGuard.enabled to false"
SOURCES: Mapping[Series, tuple[Series, ...]] = {
    (4, 0): ((3, 13),),
    (4, 1): ((4, 0), (3, 13)),
    (4, 2): ((4, 1), (4, 0), (3, 13)),
    (4, 3): ((4, 2),),
}
"""By series, the series that can be upgraded to it in place."""
NO_WAY = "no release that this guard knows can be upgraded to it"
ENABLE = "run `rabbitmqctl enable_feature_flag all` in a broker's pod"
METADATA = "khepri_db"
"""The flag of the store that replaced Mnesia: poison in 3.13, required by 4.3."""


def guard(arguments: argparse.Namespace) -> Exit:
    """Check that the running brokers can be upgraded to a RabbitMQ version.

    Exits with 1 and says what to do if the upgrade path is unsupported, feature flags are off, a
    broker is down or has an alarm, or none answers. Passes if there are no brokers yet.
    """
    try:
        target = Version.parse(arguments.version)
    except ValueError as error:
        raise ConfigError(f"--version: {error}") from None
    files = TlsFiles(arguments.ca)
    for _, fault in files.faults():
        raise ConfigError(f"--ca {arguments.ca}: {fault}")
    login = read_login(arguments)
    management = Management(arguments.management, *login, files, arguments.server_name)
    try:
        cluster = patiently(management.cluster, monotonic() + arguments.patience, UnansweredError)
    except NoHostError as error:
        sys.stdout.write(f"upgrade guard: nothing runs yet that {target} could harm ({error})\n")
        return Exit.DRAINED
    except UnansweredError as error:
        return _refuse(
            f"the broker does not answer, so that nobody knows what {target} would do to it "
            f"({error}). Have it run first; or if this upgrade is what will mend it, {OFF}"
        )
    except RefusedError as error:
        return _refuse(
            f"{error}: the Secret has another password than the broker. "
            f"Upgrade with the old one first, and change it afterwards; or {OFF}"
        )
    if reasons := list(refusals(cluster, target)):
        return _refuse(*reasons)
    running = ", ".join(sorted({str(version) for version in cluster.versions.values()}))
    sys.stdout.write(f"upgrade guard: {running} may be replaced by {target}\n")
    return Exit.DRAINED


def _refuse(*reasons: str) -> Exit:
    lines = "\n".join(f"- {reason}" for reason in reasons)
    sys.stdout.write(f"upgrade guard: the brokers are left as they are\n{lines}\n")
    return Exit.FAILED


def refusals(cluster: Cluster, target: Version) -> Iterator[str]:
    """Give each reason why the cluster must not be replaced by the target now, with the way out.

    Nothing within a series is refused: its releases run beside each other.
    """
    behind = [each for each in cluster.versions.values() if each.series != target.series]
    if not behind:
        return
    running = min(behind, key=lambda version: version.series)
    yield from _jump(running, target)
    yield from _state(cluster)
    yield from _flags(cluster.flags, running, target)


def route(running: Series, target: Series) -> tuple[Series, ...]:
    """Return the shortest way from one series to another without the first; empty if none is."""
    ways: list[tuple[Series, ...]] = [(target,)]
    for way in ways:
        if way[0] == running:
            return way[1:]
        ways += [(source, *way) for source in SOURCES.get(way[0], ())]
    return ()


def _jump(running: Version, target: Version) -> Iterator[str]:
    if target.series < running.series:
        yield (
            f"{running} runs, and {target} is older: RabbitMQ has no way back. "
            f"Set broker.image.tag to {running} or newer"
        )
    elif target.series not in SOURCES:
        if target.series != (running.series[0], running.series[1] + 1):
            yield (
                f"{running} runs, and {target} is newer than what this chart knows: "
                "read https://www.rabbitmq.com/docs/upgrade, and if it allows the jump "
                "set broker.upgradeGuard.enabled to false"
            )
    elif running.series not in SOURCES[target.series]:
        steps = [named(step) for step in route(running.series, target.series)]
        way = f"upgrade to {', then to '.join(steps)}" if steps else NO_WAY
        yield f"{running} runs, and cannot be upgraded to {target} in one step: {way}"


def _state(cluster: Cluster) -> Iterator[str]:
    """Give what the upgrade guide wants in order beforehand."""
    if cluster.down:
        yield (
            f"{' and '.join(cluster.down)} does not run: a queue may lose its majority when "
            "another broker stops for its upgrade. Have all brokers run first"
        )
    for alarm in cluster.alarms:
        yield f"there is an alarm, {alarm}: free what is short first"


def _flags(flags: tuple[Flag, ...], running: Version, target: Version) -> Iterator[str]:
    metadata = next((flag for flag in flags if flag.name == METADATA), None)
    if running.series == (3, 13) and metadata and metadata.enabled:
        yield (
            f"{METADATA} is enabled in {running}, where it was an experiment: no release reads "
            "its data. Move to a new cluster (https://www.rabbitmq.com/docs/blue-green-upgrade)"
        )
        return
    off = [flag.name for flag in flags if flag.stable and not flag.enabled]
    if target.series >= (4, 3) and metadata and not metadata.enabled and METADATA not in off:
        off.append(METADATA)
    if off:
        also = f" and `rabbitmqctl enable_feature_flag {METADATA}`" if METADATA in off else ""
        yield (
            f"of {running}'s feature flags {', '.join(sorted(off))} are not enabled, without "
            f"which {target} may not start: {ENABLE}{also}"
        )


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add what the command line may say."""
    add_management(command, required=True, patience=60.0)
    command.add_argument(
        "--ca", metavar="FILE", type=Path, help="CA certificates to verify the brokers with"
    )
    command.add_argument(
        "--server-name",
        metavar="NAME",
        help="name to expect in the brokers' certificate (default: the URL's host)",
    )
    command.add_argument(
        "--version", required=True, help="the target version, or an image tag that starts with it"
    )
