"""This repository's chart upgrades from its previous version in every case."""

from pathlib import Path

import pytest

from chartproof.diff import Level, Verdict, compare_charts
from chartproof.diff.reference import Source, load_charts

REPOSITORY = Path(__file__).parents[3]
(PREVIOUS,) = (REPOSITORY / "tests/cluster/previous").glob("*.tgz")
RENAMED_OR_REMOVED = {
    "broker.allowScaleDown",
    "broker.tls.betweenBrokers",
    "consumer.failurePauseSeconds",
    "consumer.maxHeld",
    "consumer.retryLimit",
    "consumer.threads",
    "producer.window",
}
STRICTER = {
    "bindings.[].routingKey",
    "broker.extraVolumeMounts.[].mountPath",
    "consumer.extraVolumeMounts.[].mountPath",
    "producer.extraVolumeMounts.[].mountPath",
}


@pytest.fixture(scope="module")
def verdict() -> Verdict:
    """Judge the upgrade from the chart before this one."""
    with load_charts(str(PREVIOUS), str(REPOSITORY / "chart"), Source()) as charts:
        return compare_charts(*charts)


def test_no_upgrade_fails_and_only_known_values_need_a_change(verdict: Verdict) -> None:
    assert {"defaults", "ha", "minimal"} <= set(verdict.cases)
    major = {change.field for change in verdict.changes if change.level is Level.MAJOR}
    assert major - {""} == RENAMED_OR_REMOVED | STRICTER
    assert not verdict.is_refused


def test_the_pods_that_a_real_upgrade_replaces_are_reported(verdict: Verdict) -> None:
    replaced = {change.subject for change in verdict.changes if change.rule == "pods-replaced"}
    names = ("StatefulSet/{}-broker", "Deployment/{}-producer", "Deployment/{}-consumer")
    assert replaced >= {name.format("release-name-rabbitmq-workers") for name in names}
