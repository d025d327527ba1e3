"""Each upgrade in upgrades/ gets the expected level and report."""

from dataclasses import replace
from pathlib import Path

import pytest

from tests.chartproof.diff.planted import names, planted, text_of


@pytest.mark.parametrize("name", names())
def test_planted_upgrade_gets_the_expected_level_and_report(name: str, tmp_path: Path) -> None:
    upgrade = planted(name)
    verdict = upgrade.compare(tmp_path)
    assert text_of(verdict) == upgrade.says
    assert str(verdict.level) == upgrade.level


@pytest.mark.parametrize("name", ["hooks", "narrowed-schema", "random-password", "subcharts"])
def test_chart_compared_with_itself_has_level_none(name: str, tmp_path: Path) -> None:
    upgrade = planted(name)
    verdict = replace(upgrade, new=upgrade.old).compare(tmp_path)
    assert str(verdict.level) == "none"
    assert all(change.is_routine for change in verdict.changes)
    assert verdict.is_bump_enough


@pytest.mark.parametrize(("old", "new"), [("Retain", "Delete"), ("Delete", "Retain")])
def test_scale_down_is_rated_by_the_new_retention_policy(
    old: str, new: str, tmp_path: Path
) -> None:
    upgrade = planted("scaled-down-volumes")
    file = "templates/all.yaml"
    before = {**upgrade.old, file: upgrade.old[file].replace("Delete", old)}
    after = {**upgrade.new, file: upgrade.new[file].replace("Delete", new)}

    verdict = replace(upgrade, old=before, new=after).compare(tmp_path)

    assert ("deletes the removed pods' claims" in text_of(verdict)) == (new == "Delete")
