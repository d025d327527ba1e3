"""Which upgrades and rollbacks the guard refuses, and what it advises."""

import pytest

from admin.brokers.cluster import Node, Version
from admin.guard.upgrade import Cluster, Flag, rollback_refusals, upgrade_path, upgrade_refusals

GOOD = (Flag("khepri_db", enabled=True, stable=True), Flag("rabbitmq_4.2.0", True, True))


def refusals_text(
    running: str,
    target: str,
    flags: tuple[Flag, ...] = GOOD,
    down: bool = False,
    alarms: tuple[str, ...] = (),
) -> str:
    nodes = [Node("rabbit@0", version=Version.parse(running), alarms=alarms)]
    if down:
        nodes.append(Node("rabbit@1", running=False))
    return "\n".join(upgrade_refusals(Cluster(nodes, flags), Version.parse(target)))


def cluster(*versions: str) -> Cluster:
    return Cluster([Node(each, version=Version.parse(each)) for each in versions], GOOD)


@pytest.mark.parametrize(
    ("text", "series", "patch"),
    [
        ("4.3.6", (4, 3), 6),
        ("4.3.6-management", (4, 3), 6),
        ("v4.2.10-alpine", (4, 2), 10),
        ("4.3-management", (4, 3), None),
        ("4.3.0-rc.1", (4, 3), 0),
    ],
)
def test_versions_are_read_from_tags(text: str, series: tuple[int, int], patch: int | None) -> None:
    assert Version.parse(text) == Version(series, patch)


@pytest.mark.parametrize("text", ["latest", "4", "management-4.3.6", "", "4.3.6.1"])
def test_a_tag_without_a_version_is_refused(text: str) -> None:
    with pytest.raises(ValueError, match="does not begin with a version"):
        Version.parse(text)


@pytest.mark.parametrize(
    ("running", "target"),
    [
        ("4.2.10", "4.3.6"),
        ("4.2.0", "4.3-management"),
        ("4.3.0", "4.3.6"),
        ("4.3.6", "4.3.5"),
        ("4.1.8", "4.2.10"),
        ("4.0.9", "4.2.10"),
        ("4.3.7", "4.4.1"),
        ("4.3.10", "4.4-management"),
        ("4.3.6", "4.3.8"),
        ("4.4.1", "4.5.0"),
    ],
)
def test_supported_upgrade_is_allowed(running: str, target: str) -> None:
    assert refusals_text(running, target) == ""


@pytest.mark.parametrize(
    ("running", "target", "way"),
    [
        ("4.1.8", "4.3.6", "upgrade to 4.2, then to 4.3"),
        ("4.0.9", "4.3.6", "upgrade to 4.2, then to 4.3"),
        ("3.12.14", "4.3.6", "no known upgrade path"),
        ("4.3.6", "4.2.10", "RabbitMQ can't be downgraded"),
        ("4.2.10", "4.4.1", "upgrade to 4.3, then to 4.4"),
        ("4.3.6", "4.4.1", "upgrade to the latest 4.3 first"),
        ("4.3.8", "4.5.0", "this chart doesn't know if"),
        ("4.3.6", "5.0.0", "this chart doesn't know if"),
    ],
)
def test_unsupported_upgrade_is_refused_with_guidance(running: str, target: str, way: str) -> None:
    reason = refusals_text(running, target)
    assert f"{running} can" in reason or f"the running {running}" in reason
    assert way in reason


def test_upgrade_from_3_13_to_4_3_requires_4_2_first() -> None:
    off = (Flag("khepri_db", enabled=False, stable=False),)
    assert "upgrade to 4.2, then to 4.3" in refusals_text("3.13.7", "4.3.6", flags=off)
    assert refusals_text("3.13.7", "4.2.10", flags=off) == ""
    assert upgrade_path((3, 13), (4, 3)) == ((4, 2), (4, 3))
    assert upgrade_path((3, 11), (4, 3)) == ()


def test_upgrade_from_3_13_with_khepri_is_refused() -> None:
    flags = (Flag("khepri_db", enabled=True, stable=False),)
    assert "Move to a new cluster" in refusals_text("3.13.7", "4.2.10", flags=flags)


def test_disabled_feature_flags_are_listed_with_enable_command() -> None:
    flags = (*GOOD, Flag("b", False, True), Flag("a", False, True), Flag("trial", False, False))
    reason = refusals_text("4.2.10", "4.3.6", flags=flags)
    assert "disabled feature flags: a, b." in reason
    assert "`rabbitmqctl enable_feature_flag all`" in reason
    assert "trial" not in reason
    assert refusals_text("4.2.9", "4.2.10", flags=flags) == ""


def test_upgrade_to_4_3_requires_khepri_even_if_experimental() -> None:
    flags = (Flag("khepri_db", enabled=False, stable=False),)
    assert "`rabbitmqctl enable_feature_flag khepri_db`" in refusals_text(
        "4.2.10", "4.3.6", flags=flags
    )
    assert refusals_text("4.1.8", "4.2.10", flags=flags) == ""


def test_unhealthy_cluster_blocks_minor_upgrade() -> None:
    assert "not running: rabbit@1" in refusals_text("4.2.10", "4.3.6", down=True)
    assert "memory alarm on rabbit@0" in refusals_text("4.2.10", "4.3.6", alarms=("memory",))
    assert refusals_text("4.3.5", "4.3.6", down=True) == ""


@pytest.mark.parametrize(("newest", "previous"), [("4.3.6", "4.2.10"), ("4.2.10", "4.3.6")])
def test_stalled_minor_upgrade_allows_an_upgrade_that_repairs_it(
    newest: str, previous: str
) -> None:
    stalled = Cluster([*cluster("4.2.10", newest).nodes, Node("down", running=False)], GOOD)
    assert list(upgrade_refusals(stalled, Version.parse("4.3.6"), Version.parse(previous))) == []


def test_upgrade_to_4_4_is_refused_while_one_broker_has_too_old_a_patch() -> None:
    (reason,) = upgrade_refusals(cluster("4.3.8", "4.3.6"), Version.parse("4.4.1"))
    assert "needs 4.3.7 or newer" in reason


def test_rollout_of_4_4_that_began_on_too_old_a_patch_can_finish() -> None:
    assert list(upgrade_refusals(cluster("4.3.6", "4.4.1"), Version.parse("4.4.1"))) == []


def test_mixed_version_cluster_is_checked_by_oldest_node() -> None:
    target = Version.parse("4.3.6")
    assert list(upgrade_refusals(cluster("4.2.10", "4.3.6"), target)) == []
    (reason,) = upgrade_refusals(cluster("4.2.10", "4.3.6", "4.1.8"), target)
    assert reason.startswith("4.1.8 cannot be upgraded")


def test_all_refusal_reasons_are_reported_together() -> None:
    reasons = refusals_text("4.1.8", "4.3.6", down=True, flags=(Flag("a", False, True),))
    assert reasons.count("\n") == 2


@pytest.mark.parametrize(
    ("running", "target", "reason"),
    [
        (["4.3.6"], "4.2.10", "4.2.10 is older than the running 4.3.6"),
        (["4.2.10", "4.2.10", "4.3.6"], "4.2.10", "can't be downgraded"),
    ],
)
def test_rollback_that_would_stop_the_brokers_is_refused(
    running: list[str], target: str, reason: str
) -> None:
    (found,) = rollback_refusals(cluster(*running), Version.parse(target))
    assert reason in found


@pytest.mark.parametrize("target", [Version((4, 2), 1), Version((4, 3))])
def test_rollback_passes_despite_alarms_flags_and_stopped_brokers(target: Version) -> None:
    nodes = [Node("a", version=Version((4, 2), 9), alarms=("disk",)), Node("b", running=False)]
    assert list(rollback_refusals(Cluster(nodes, (Flag("a", False, True),)), target)) == []
