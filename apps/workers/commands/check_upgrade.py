"""The `workers check-upgrade` command.

Sources: https://www.rabbitmq.com/docs/upgrade, and the release notes of 4.0.1 and 4.3.0.
"""

from __future__ import annotations

import argparse
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from time import monotonic
from typing import Any

from workers.amqp.address import TlsFiles
from workers.commands.management import (
    Management,
    NoHostError,
    RefusedError,
    UnansweredError,
    add_management,
    read_login,
    retry_until,
)
from workers.errors import ConfigError
from workers.shutdown import Exit

Series = tuple[int, int]
ALARMS = {"mem_alarm": "memory", "disk_free_alarm": "disk"}
COLUMNS = "name,running,applications.name,applications.version," + ",".join(ALARMS)
OFF = "set broker.upgradeGuard.enabled to false"
SOURCES: Mapping[Series, tuple[Series, ...]] = {
    (4, 0): ((3, 13),),
    (4, 1): ((4, 0), (3, 13)),
    (4, 2): ((4, 1), (4, 0), (3, 13)),
    (4, 3): ((4, 2),),
}
"""Maps each release series to those that can upgrade to it in place."""
NO_WAY = "there is no known upgrade path"
ENABLE = "run `rabbitmqctl enable_feature_flag all` in a broker's pod"
METADATA = "khepri_db"
"""The flag of the Khepri store. Enabled in 3.13 it blocks upgrades; 4.3 requires it."""


@dataclass(frozen=True)
class Version:
    """A RabbitMQ version. Without a `patch`, any release of the series."""

    series: Series
    patch: int | None = None

    @classmethod
    def parse(cls, text: str) -> Version:
        """Parse the start of a version or image tag, like 4.3.6-management. Raises ValueError."""
        found = re.match(r"v?(\d+)\.(\d+)(?:\.(\d+))?(?![\d.])", text)
        if not found:
            raise ValueError(f"{text!r} does not begin with a version; expected one such as 4.3.6")
        major, minor, patch = found.groups()
        return cls((int(major), int(minor)), int(patch) if patch else None)

    def __str__(self) -> str:
        """Format it like 4.3.6."""
        patch = "" if self.patch is None else f".{self.patch}"
        return f"{named(self.series)}{patch}"


@dataclass(frozen=True)
class Flag:
    """A feature flag as the broker lists it."""

    name: str
    enabled: bool
    stable: bool
    """Stable flags must be enabled before an upgrade."""


@dataclass(frozen=True)
class Cluster:
    """A cluster's state. `versions` has the running nodes, and `down` the others."""

    versions: Mapping[str, Version]
    down: tuple[str, ...] = ()
    flags: tuple[Flag, ...] = ()
    alarms: tuple[str, ...] = ()


def named(series: Series) -> str:
    """Format a series like 4.3."""
    return f"{series[0]}.{series[1]}"


def check_upgrade(arguments: argparse.Namespace) -> Exit:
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
    end = monotonic() + arguments.timeout
    try:
        cluster = retry_until(lambda: read_cluster(management), end, UnansweredError)
    except NoHostError as error:
        print(f"upgrade guard: no brokers yet, so {target} is safe to install ({error})")
        return Exit.DRAINED
    except UnansweredError as error:
        return _refuse(
            f"the broker does not answer, so the upgrade to {target} can't be checked "
            f"({error}). Start it first. If this upgrade is the fix, {OFF}"
        )
    except RefusedError as error:
        return _refuse(
            f"{error}: the Secret's password differs from the broker's. "
            f"Upgrade with the old one first, and change it afterwards; or {OFF}"
        )
    if reasons := list(refusals(cluster, target)):
        return _refuse(*reasons)
    running = ", ".join(sorted({str(version) for version in cluster.versions.values()}))
    print(f"upgrade guard: {running} can be upgraded to {target}")
    return Exit.DRAINED


def _refuse(*reasons: str) -> Exit:
    lines = "\n".join(f"- {reason}" for reason in reasons)
    print(f"upgrade guard: upgrade refused; the brokers are unchanged\n{lines}")
    return Exit.FAILED


def read_cluster(management: Management) -> Cluster:
    """Fetch the nodes' versions, feature flags and alarms. Raises ManagementError."""
    overview = management.ask("/api/overview")
    nodes = management.ask(f"/api/nodes?columns={COLUMNS}")
    flags = management.ask("/api/feature-flags")
    running = [node for node in nodes if node.get("running")]
    first = Version.parse(overview["rabbitmq_version"])
    return Cluster(
        versions={node["name"]: _version(node) or first for node in running},
        down=tuple(node["name"] for node in nodes if not node.get("running")),
        flags=tuple(_flag(flag) for flag in flags),
        alarms=tuple(
            f"{what} alarm on {node['name']}"
            for node in running
            for key, what in ALARMS.items()
            if node.get(key)
        ),
    )


def _version(node: Mapping[str, Any]) -> Version | None:
    """Return a node's version, which is missing for a few seconds after it starts."""
    applications = {each["name"]: each["version"] for each in node.get("applications", [])}
    return Version.parse(applications["rabbit"]) if "rabbit" in applications else None


def _flag(flag: Mapping[str, Any]) -> Flag:
    return Flag(flag["name"], flag["state"] == "enabled", flag.get("stability") != "experimental")


def refusals(cluster: Cluster, target: Version) -> Iterator[str]:
    """Yield each reason against an upgrade, with its fix. Patch upgrades always pass."""
    behind = [each for each in cluster.versions.values() if each.series != target.series]
    if not behind:
        return
    running = min(behind, key=lambda version: version.series)
    yield from _jump(running, target)
    yield from _state(cluster)
    yield from _flags(cluster.flags, running, target)


def route(running: Series, target: Series) -> tuple[Series, ...]:
    """Return the fewest upgrades that lead from one series to another; empty if none do."""
    ways: list[tuple[Series, ...]] = [(target,)]
    for way in ways:
        if way[0] == running:
            return way[1:]
        ways += [(source, *way) for source in SOURCES.get(way[0], ())]
    return ()


def _jump(running: Version, target: Version) -> Iterator[str]:
    if target.series < running.series:
        yield (
            f"{target} is older than the running {running}: RabbitMQ can't be downgraded. "
            f"Set broker.image.tag to {running} or newer"
        )
    elif target.series not in SOURCES:
        if target.series != (running.series[0], running.series[1] + 1):
            yield (
                f"this chart doesn't know if {running} can be upgraded to {target}: "
                "read https://www.rabbitmq.com/docs/upgrade, and if it allows the jump "
                "set broker.upgradeGuard.enabled to false"
            )
    elif running.series not in SOURCES[target.series]:
        steps = [named(step) for step in route(running.series, target.series)]
        way = f"upgrade to {', then to '.join(steps)}" if steps else NO_WAY
        yield f"{running} cannot be upgraded to {target} in one step: {way}"


def _state(cluster: Cluster) -> Iterator[str]:
    """Yield the health problems to fix before an upgrade."""
    if cluster.down:
        yield (
            f"not running: {', '.join(cluster.down)}. A queue may lose its quorum when "
            "another broker stops for its upgrade. Start all brokers first"
        )
    for alarm in cluster.alarms:
        yield f"{alarm}: free memory or disk first"


def _flags(flags: tuple[Flag, ...], running: Version, target: Version) -> Iterator[str]:
    metadata = next((flag for flag in flags if flag.name == METADATA), None)
    if running.series == (3, 13) and metadata and metadata.enabled:
        yield (
            f"{METADATA} is enabled in {running}, where it was experimental: 4.x can't read "
            "its data. Move to a new cluster (https://www.rabbitmq.com/docs/blue-green-upgrade)"
        )
        return
    off = [flag.name for flag in flags if flag.stable and not flag.enabled]
    if target.series >= (4, 3) and metadata and not metadata.enabled and METADATA not in off:
        off.append(METADATA)
    if off:
        also = f" and `rabbitmqctl enable_feature_flag {METADATA}`" if METADATA in off else ""
        yield (
            f"{running} has disabled feature flags: {', '.join(sorted(off))}. "
            f"{target} may not start without them: {ENABLE}{also}"
        )


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `check-upgrade`."""
    add_management(command, required=True, timeout=60.0)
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
