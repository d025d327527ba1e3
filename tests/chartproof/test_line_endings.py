"""A snapshot's line endings mean nothing. A chart's own count, as they do for Helm."""

from pathlib import Path

import pytest

from tests.support.clones import REPOSITORY, commit, git
from tests.support.command_line import Run
from tests.support.files import write
from tests.support.inline import CHART_YAML

MAP = "kind: ConfigMap\nmetadata:\n  name: {}\ndata:\n  a: {}\n"
FILES = {
    "Chart.yaml": CHART_YAML,
    "values.yaml": "a: red\n",
    "ci/blue-values.yaml": "a: blue\n",
    "templates/a.yaml": MAP.format("a", "|\n    {{ .Values.a }}\n    text"),
    "templates/b.yaml": MAP.format("b", "same"),
    "templates/NOTES.txt": "Thank\nyou.\n",
}
CHECKSUM = MAP.format("c", '{{ include "shop/templates/b.yaml" . | sha256sum }}')
ATTRIBUTES = "* text=auto eol=lf"


@pytest.fixture(autouse=True)
def origin(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write(Path("origin/chart"), FILES)
    commit(Path("origin"))


def clone_on_windows(name: str) -> Path:
    commit(Path("origin"))
    git(Path(), "clone", "--config", "core.autocrlf=true", "origin", name)
    return Path(name, "chart")


def test_checkout_with_crlf_passes_and_needs_no_update(chartproof: Run) -> None:
    chartproof("test", "origin/chart", "--update")
    chart = clone_on_windows("windows")
    assert b"\r\n" in Path("windows/tests/chart/snapshots/default/notes.txt").read_bytes()

    assert chartproof("test", chart) == (0, "chartproof: 2 cases, 6 snapshots unchanged\n", "")
    assert "written" not in chartproof("test", chart, "--update").out


@pytest.mark.parametrize(("start", "end"), [("\ufeff", "\n"), ("", "")])
def test_snapshots_that_an_editor_saved_pass(chartproof: Run, start: str, end: str) -> None:
    chartproof("test", "origin/chart", "--update")
    for file in Path("origin/tests").glob("**/*.*"):
        file.write_text(start + file.read_text().removesuffix("\n") + end, "utf-8")

    assert chartproof("test", "origin/chart").code == 0


def test_checksum_that_crlf_changes_fails_with_advice_that_works(chartproof: Run) -> None:
    write(Path("origin/chart"), {"templates/c.yaml": CHECKSUM})
    chartproof("test", "origin/chart", "--update")

    code, out, _ = chartproof("test", clone_on_windows("before"))

    assert code == 1
    assert "the chart's files have CRLF line endings" in out
    assert ATTRIBUTES in out
    assert "--update" not in out

    write(Path("origin"), {".gitattributes": ATTRIBUTES})
    assert chartproof("test", clone_on_windows("after")).code == 0


def test_snapshot_of_a_crlf_checkout_is_explained_in_one_with_lf(chartproof: Run) -> None:
    write(Path("origin/chart"), {"templates/c.yaml": CHECKSUM})
    chartproof("test", clone_on_windows("windows"), "--update")
    Path("windows/tests").rename("origin/tests")

    code, out, _ = chartproof("test", "origin/chart")

    assert code == 1
    assert "the snapshots were written from a checkout with CRLF line endings" in out


@pytest.mark.parametrize("has_checksum", [False, True])
def test_real_change_in_a_crlf_checkout_is_shown(chartproof: Run, has_checksum: bool) -> None:
    write(Path("origin/chart"), {"templates/c.yaml": CHECKSUM if has_checksum else ""})
    chartproof("test", "origin/chart", "--update")
    write(Path("origin/chart"), {"values.yaml": "a: green\n"})

    code, out, _ = chartproof("test", clone_on_windows("windows"), "--case", "defaults")

    assert code == 1
    assert "green" in out
    assert ("CRLF" in out) is has_checksum


def test_our_own_files_are_checked_out_with_lf() -> None:
    output = git(REPOSITORY, "check-attr", "eol", "chart/templates/_values.tpl")

    assert output.endswith("eol: lf\n")
