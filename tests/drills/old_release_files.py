"""`make drills`: today's chartproof accepts what an earlier one has written."""

import shutil
from pathlib import Path

import pytest
import yaml

from chartproof.shell import run
from tests.support.command_line import CHARTPROOF
from tests.support.files import write
from tests.support.old_release import check_out

pytestmark = [pytest.mark.slow, pytest.mark.needs("packages")]


@pytest.fixture(scope="module")
def old(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return check_out(tmp_path_factory.mktemp("release") / "old")


@pytest.fixture
def old_chartproof(old: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Go to a folder that has a small chart, and return the old program."""
    shutil.copytree(old / "tests/chartproof/fixtures/valid-shop", tmp_path / "shop")
    monkeypatch.chdir(tmp_path)
    return old / ".venv/bin/chartproof"


def test_old_snapshots_of_our_chart_pass(old: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(old)

    before = run([old / ".venv/bin/chartproof", "test", "chart"])
    after = run([CHARTPROOF, "test", "chart"])

    assert "snapshots unchanged" in after.stdout
    assert after.stdout == before.stdout


def test_old_baseline_accepts_the_same_findings(old_chartproof: Path) -> None:
    write(Path("shop"), {"ci/typo-values.yaml": "noSuchValue: 1\nanother: {unread: 2}\n"})
    assert run([CHARTPROOF, "lint", "shop", "--strict"], check=False).returncode == 1

    run([old_chartproof, "lint", "shop", "--update-baseline"])

    assert run([CHARTPROOF, "lint", "shop", "--strict"], check=False).returncode == 0


def test_old_repository_keeps_its_version_and_takes_a_new_one(old_chartproof: Path) -> None:
    def publish(program: Path, version: str) -> str:
        run([program, "package", "shop", "--version", version, "--allow-dirty", "-d", "dist"])
        [archive] = Path("dist").glob(f"*-{version}.tgz")
        return run([program, "publish", archive, "--to", "site", "--apply"]).stdout

    def entries() -> list[object]:
        [versions] = yaml.safe_load(Path("site/index.yaml").read_text())["entries"].values()
        return list(versions)

    publish(old_chartproof, "1.0.0")
    [first] = entries()

    assert "already published" in publish(CHARTPROOF, "1.0.0")
    publish(CHARTPROOF, "1.1.0")
    assert entries()[1:] == [first]
