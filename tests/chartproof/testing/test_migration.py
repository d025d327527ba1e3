"""Snapshots that chartproof 0.5.0 wrote can be migrated without accepting any other change.

That version wrote the files in written-by-0.5.0/tests. Never update them.
"""

import shutil
from pathlib import Path

import pytest

from tests.support.command_line import Run

SNAPSHOTS = Path("tests/chart/snapshots")
ADVICE = "chartproof test --migrate"


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    shutil.copytree(Path(__file__).with_name("written-by-0.5.0"), tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)


def edit(template: str, old: str, new: str) -> None:
    file = Path("chart/templates", template)
    file.write_text(file.read_text().replace(old, new))


def stored() -> dict[Path, bytes]:
    return {file: file.read_bytes() for file in SNAPSHOTS.glob("*/*")}


def test_failure_names_the_cause_and_the_migration_gives_todays_files(chartproof: Run) -> None:
    code, out, _ = chartproof("test")
    assert code == 1
    assert "0.5.0" in out
    assert ADVICE in out

    assert chartproof("test", "--migrate").code == 0

    migrated = stored()
    assert b"conf: |\n" in migrated[SNAPSHOTS / "default/literal-configmap.yaml"]
    assert chartproof("test").code == 0
    chartproof("test", "--update")
    assert stored() == migrated


def test_one_case_can_be_migrated_before_the_others(chartproof: Run) -> None:
    assert chartproof("test", "--migrate", "--case=other").code == 0
    assert chartproof("test", "--case=other").code == 0
    assert chartproof("test", "--migrate").code == 0


@pytest.mark.parametrize(
    ("template", "old", "new"),
    [
        ("literal.yaml", "debug=false", "debug=true"),
        ("stripped.yaml", "first: |-", "first: |"),
        ("stripped.yaml", "last: |-", "last: |"),
        ("stripped.yaml", "name: stripped", "name: renamed"),
    ],
)
def test_migration_accepts_no_other_change(
    chartproof: Run, template: str, old: str, new: str
) -> None:
    snapshot = SNAPSHOTS / "default" / template.replace(".yaml", "-configmap.yaml")
    before = stored()
    edit(template, old, new)

    code, out, _ = chartproof("test", "--migrate")

    assert code == 1
    assert snapshot.name in out
    assert ADVICE not in out
    assert stored().keys() == before.keys()
    assert stored()[snapshot] == before[snapshot]


def test_new_final_newline_at_the_very_end_of_a_template_fails(chartproof: Run) -> None:
    edit("literal.yaml", "conf: |", "conf: |-")
    chartproof("test", "--update")

    edit("literal.yaml", "conf: |-", "conf: |")
    code, out, _ = chartproof("test")

    assert code == 1
    assert "+   conf: |\n" in out
