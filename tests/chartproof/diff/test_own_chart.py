"""This repository's chart upgrades from its previous version with the default values."""

from pathlib import Path

import pytest

from chartproof.diff import Level, Verdict, compare_charts
from chartproof.diff.cases import CaseSelection
from chartproof.diff.reference import Source, load_charts

REPOSITORY = Path(__file__).parents[3]
(PREVIOUS,) = (REPOSITORY / "tests/cluster/previous").glob("*.tgz")
RENAMED_OR_REMOVED = {
    "bindings",
    "consumer.deadLetterTraceback",
    "consumer.handlerCode",
    "consumer.handlerConfigMap",
    "consumer.queue",
    "producer.confirmTimeoutSeconds",
    "producer.sourceCode",
    "producer.sourceConfigMap",
    "queue",
    "worker",
}
MOVED_DEFAULTS = ("consumer", "producer")
"""Their keys still work, but their defaults are in workerDefaults. `diff` calls some gone."""

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def verdict() -> Verdict:
    """Rate the upgrade in one case. Each further one would try all moved defaults again."""
    with load_charts(str(PREVIOUS), str(REPOSITORY / "chart"), Source()) as charts:
        return compare_charts(*charts, CaseSelection(["defaults"]))


def test_upgrade_succeeds_and_only_known_values_need_a_change(verdict: Verdict) -> None:
    assert verdict.cases == ["defaults"]
    assert not verdict.is_refused

    major = {change.field for change in verdict.changes if change.level is Level.MAJOR}
    assert major >= RENAMED_OR_REMOVED
    assert all(field.startswith(MOVED_DEFAULTS) for field in major - RENAMED_OR_REMOVED)


def test_the_pods_that_a_real_upgrade_replaces_are_reported(verdict: Verdict) -> None:
    replaced = {change.subject for change in verdict.changes if change.rule == "pods-replaced"}
    names = ("StatefulSet/{}-broker", "Deployment/{}-producer", "Deployment/{}-consumer")
    assert replaced >= {name.format("release-name-rabbitmq-workers") for name in names}
