"""Pages that are followed to the letter: each command prints what the page shows."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.chartproof.diff.planted import names, planted
from tests.docs.guide import follow
from tests.support.go_modules import HELM_UNITTEST
from tests.support.tools import HELM4

SAMPLES = Path(__file__).parent / "samples"
DOCS = Path(__file__).parents[2] / "docs"


def followed(page: str, folder: Path, path: str = "") -> int:
    """Follow a page, and return how many commands it has."""
    outcomes = list(follow((DOCS / page).read_text("utf-8"), folder, path))
    for outcome in outcomes:
        assert not outcome.missing, f"$ {outcome.command.words}\n{outcome.printed}"
    return len(outcomes)


def test_documenting_a_chart(tmp_path: Path) -> None:
    assert followed("chartproof/documenting.md", tmp_path) == 9


def test_converting_values_and_definitions(tmp_path: Path) -> None:
    (tmp_path / "chart").symlink_to(DOCS.parent / "chart")
    assert followed("chart/converter.md", tmp_path) == 3


def test_judging_an_upgrade(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for who in ("AUTHOR", "COMMITTER"):
        monkeypatch.setenv(f"GIT_{who}_NAME", "Author")
        monkeypatch.setenv(f"GIT_{who}_EMAIL", "author@example.com")
    assert followed("chartproof/diff.md", tmp_path) == 8


@pytest.mark.needs("helm4")
def test_beginning_a_chart(tmp_path: Path) -> None:
    assert followed("chartproof/new.md", tmp_path, str(HELM4.path().parent)) == 8


@pytest.mark.needs("go")
def test_coming_from_helm_unittest(tmp_path: Path) -> None:
    sample = shutil.copytree(SAMPLES / "unittest", tmp_path / "sample")
    program = HELM_UNITTEST.build("./cmd/helm-unittest") / "helm-unittest"
    before = subprocess.run([program, "chart"], cwd=sample, capture_output=True, text=True)
    assert "Tests:       8 passed, 8 total" in before.stdout
    assert followed("chartproof/from-helm-unittest.md", sample)
    assert not (sample / "chart" / "tests").exists()


@pytest.mark.needs("helm4")
def test_coming_from_a_render_chart(tmp_path: Path) -> None:
    sample = shutil.copytree(SAMPLES / "subprocess", tmp_path / "sample")
    helm = str(HELM4.path().parent)
    before = subprocess.run(
        [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", "tests"],
        cwd=sample,
        env={"PATH": helm, "HOME": str(tmp_path)},
        capture_output=True,
        text=True,
    )
    assert "7 passed" in before.stdout
    assert followed("chartproof/from-render-chart.md", sample, helm)


def test_the_table_of_upgrades_has_every_change_and_its_steps(
    tmp_path: Path,
) -> None:
    steps: dict[str, set[str]] = {}
    for name in names():
        for change in planted(name).compare(tmp_path / name).changes:
            if not change.is_routine:
                steps.setdefault(change.rule, set()).add(str(change.level))
    page = (DOCS / "chartproof/diff.md").read_text("utf-8")
    rows = re.findall(r"^\| (`[a-z`, -]+`) \| (.+) \|$", page, re.MULTILINE)
    told = {rule: text for cell, text in rows for rule in re.findall(r"`([a-z-]+)`", cell)}
    assert steps.keys() == told.keys()
    for rule, found in steps.items():
        # A step by kind, tag or version can be any.
        if not re.match(r"(minor, or )?by ", told[rule]):
            assert all(step in told[rule] for step in found), (rule, found)
