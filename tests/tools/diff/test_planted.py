"""Each planted upgrade gets the right verdict, in the right words."""

from dataclasses import replace
from pathlib import Path

import pytest

from tests.tools.diff.planted import names, planted, text_of


@pytest.mark.parametrize("name", names())
def test_the_verdict_is_right_and_says_so(name: str, tmp_path: Path) -> None:
    upgrade = planted(name)
    verdict = upgrade.compare(tmp_path)
    assert text_of(verdict) == upgrade.says
    assert str(verdict.level) == upgrade.level


@pytest.mark.parametrize("name", ["hooks", "narrowed-schema", "random-password", "subcharts"])
def test_no_change_is_found_between_a_chart_and_itself(name: str, tmp_path: Path) -> None:
    upgrade = planted(name)
    verdict = replace(upgrade, new=upgrade.old).compare(tmp_path)
    assert str(verdict.level) == "none"
    assert all(change.is_routine for change in verdict.changes)
    assert verdict.is_bump_enough
