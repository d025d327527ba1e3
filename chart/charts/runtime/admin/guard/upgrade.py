"""The check before an upgrade or a rollback.

Sources: https://www.rabbitmq.com/docs/upgrade, and the release notes of 4.0.1 and 4.3.0.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from admin.brokers.cluster import Node, Series, Version, read_nodes
from admin.common.errors import AdminError, ApiError, LoginError, NoHostError, UnreachableError
from admin.common.findings import UPGRADE, show
from admin.common.management import log_in
from admin.common.settings import Settings

TURN_OFF = "set broker.upgradeGuard.enabled to false for this one upgrade"
REFUSAL = "upgrade guard: upgrade refused; the brokers are unchanged"
UPGRADE_SOURCES: Mapping[Series, tuple[Series, ...]] = {
    (4, 0): ((3, 13),),
    (4, 1): ((4, 0), (3, 13)),
    (4, 2): ((4, 1), (4, 0), (3, 13)),
    (4, 3): ((4, 2),),
    (4, 4): ((4, 3),),
}
"""Maps each release series to those that can upgrade to it in place."""
MIN_PATCH_BEFORE_4_4 = 7
"""The 4.4 image has Erlang 29, and RabbitMQ advises running 4.3.7 or newer first."""
NO_PATH = "there is no known upgrade path"
ENABLE_FLAGS = "run `rabbitmqctl enable_feature_flag all` in a broker's pod"
KHEPRI = "khepri_db"
"""The flag of the Khepri store. If enabled on 3.13, it blocks upgrades. 4.3 requires it."""


@dataclass(frozen=True)
class Flag:
    """A feature flag as the broker lists it."""

    name: str
    enabled: bool
    stable: bool
    """Stable flags must be enabled before an upgrade."""


@dataclass(frozen=True)
class Cluster:
    """The members of a cluster and its feature flags."""

    nodes: list[Node]
    flags: tuple[Flag, ...] = ()

    @property
    def versions(self) -> list[Version]:
        """The versions that run, oldest first."""
        running = {node.version for node in self.nodes if node.version}
        return sorted(running, key=lambda version: (version.series, version.patch))


def check_upgrade(settings: Settings, target: Version) -> bool:
    """Print whether the running brokers can be upgraded to a version, and return that.

    If the brokers don't answer, this upgrade may be meant to repair them. Then only a newer release
    series is refused.
    """
    recorded = settings.recorded("version")
    previous = Version.parse(recorded) if recorded else None
    try:
        cluster = _read_cluster(settings)
    except NoHostError as error:
        show(f"upgrade guard: no brokers yet, so {target} is safe to install ({error})")
        return True
    except (UnreachableError, ApiError, LoginError) as error:
        return _check_by_recorded_version(previous, target, error)

    reasons = list(upgrade_refusals(cluster, target, previous))
    if reasons:
        show(REFUSAL, *(f"- {reason}" for reason in reasons), f"Runbook: {UPGRADE}")
        return False
    show(f"upgrade guard: {', '.join(map(str, cluster.versions))} can be upgraded to {target}")
    return True


def _check_by_recorded_version(
    previous: Version | None, target: Version, error: AdminError
) -> bool:
    if previous is None or target.series <= previous.series:
        show(f"upgrade guard: nothing was checked ({error})")
        return True

    show(
        REFUSAL,
        f"- the brokers can't be asked ({error}), and an upgrade from {previous} to {target} can't "
        f"be undone. Repair them on {previous} first. If they never ran {previous}, {TURN_OFF}",
    )
    return False


def check_rollback(settings: Settings, target: Version | None) -> bool:
    """Print whether the brokers can go back to a version, and return that.

    A rollback is often meant as a repair, so only a proven downgrade is refused.
    """
    if target is None:
        show("rollback guard: the version was not checked, because the image's tag has none")
        return True

    try:
        cluster = _read_cluster(settings)
    except (UnreachableError, ApiError, LoginError) as error:
        show(f"rollback guard: nothing was checked ({error})")
        return True
    reasons = list(rollback_refusals(cluster, target))
    if not reasons:
        show("rollback guard: the version of RabbitMQ allows the rollback")
        return True
    show(
        "rollback guard: rollback refused; the brokers are unchanged",
        *(f"- {reason}" for reason in reasons),
    )
    return False


def _read_cluster(settings: Settings) -> Cluster:
    with log_in(settings, settings.logins()) as api:
        version = Version.parse(api.get("overview")["rabbitmq_version"])
        nodes = read_nodes(api)
        flags = api.get("feature-flags")
    return Cluster(
        [
            replace(node, version=node.version or version) if node.running else node
            for node in nodes
        ],
        tuple(
            Flag(flag["name"], flag["state"] == "enabled", flag.get("stability") != "experimental")
            for flag in flags
        ),
    )


def upgrade_refusals(
    cluster: Cluster, target: Version, previous: Version | None = None
) -> Iterator[str]:
    """Yield each reason against an upgrade, with its fix. Patch upgrades always pass.

    `previous` is the last revision's version. If it or any broker is already on the target series,
    the brokers needn't be healthy: this upgrade may be what repairs that rollout.
    """
    others = [version for version in cluster.versions if version.series != target.series]
    if not others:
        return
    is_downgrade = others[-1].series > target.series
    running = others[-1] if is_downgrade else others[0]
    yield from _version_refusals(running, target)
    if not any(each and each.series == target.series for each in [previous, *cluster.versions]):
        yield from _patch_refusals(running, target)
        yield from _health_refusals(cluster.nodes)
    yield from _flag_refusals(cluster.flags, running, target)


def rollback_refusals(cluster: Cluster, target: Version) -> Iterator[str]:
    """Yield a reason against a rollback if it is a downgrade, after which no broker would start."""
    newer = [each for each in cluster.versions if each.series > target.series]
    if newer:
        yield f"{target} is older than the running {newer[-1]}: RabbitMQ can't be downgraded"


def upgrade_path(running: Series, target: Series) -> tuple[Series, ...]:
    """Return the fewest upgrades that lead from one series to another; empty if none do."""
    ways: list[tuple[Series, ...]] = [(target,)]
    for way in ways:
        if way[0] == running:
            return way[1:]
        ways += [(source, *way) for source in UPGRADE_SOURCES.get(way[0], ())]
    return ()


def _version_refusals(running: Version, target: Version) -> Iterator[str]:
    if target.series < running.series:
        yield (
            f"{target} is older than the running {running}: RabbitMQ can't be downgraded. "
            f"Set broker.image.tag to {running}-management or newer"
        )
    elif target.series not in UPGRADE_SOURCES:
        if target.series != (running.series[0], running.series[1] + 1):
            yield (
                f"this chart doesn't know if {running} can be upgraded to {target}: "
                f"read https://www.rabbitmq.com/docs/upgrade, and if it allows the jump {TURN_OFF}"
            )
    elif running.series not in UPGRADE_SOURCES[target.series]:
        steps = [str(Version(step)) for step in upgrade_path(running.series, target.series)]
        way = f"upgrade to {', then to '.join(steps)}" if steps else NO_PATH
        yield f"{running} cannot be upgraded to {target} in one step: {way}"


def _patch_refusals(running: Version, target: Version) -> Iterator[str]:
    is_step_to_4_4 = (running.series, target.series) == ((4, 3), (4, 4))
    if is_step_to_4_4 and (running.patch or 0) < MIN_PATCH_BEFORE_4_4:
        yield (
            f"{running} cannot be upgraded to {target}, which needs "
            f"4.3.{MIN_PATCH_BEFORE_4_4} or newer: upgrade to the latest 4.3 first"
        )


def _health_refusals(nodes: list[Node]) -> Iterator[str]:
    if down := [node.name for node in nodes if not node.running]:
        yield (
            f"not running: {', '.join(down)}. A queue may lose its quorum when "
            "another broker stops for its upgrade. Start all brokers first"
        )
    for node in nodes:
        for alarm in node.alarms:
            yield f"{alarm} alarm on {node.name}: free memory or disk first"


def _flag_refusals(flags: tuple[Flag, ...], running: Version, target: Version) -> Iterator[str]:
    khepri = next((flag for flag in flags if flag.name == KHEPRI), None)
    if running.series == (3, 13) and khepri and khepri.enabled:
        yield (
            f"{KHEPRI} is enabled in {running}, where it was experimental: 4.x can't read "
            "its data. Move to a new cluster (https://www.rabbitmq.com/docs/blue-green-upgrade)"
        )
        return
    off = [flag.name for flag in flags if flag.stable and not flag.enabled]
    if target.series >= (4, 3) and khepri and not khepri.enabled and KHEPRI not in off:
        off.append(KHEPRI)
    if off:
        also = f" and `rabbitmqctl enable_feature_flag {KHEPRI}`" if KHEPRI in off else ""
        yield (
            f"{running} has disabled feature flags: {', '.join(sorted(off))}. "
            f"{target} may not start without them: {ENABLE_FLAGS}{also}"
        )
