"""A chart reads and writes nothing outside its repository."""

from pathlib import Path

import pytest

from tests.support.clones import commit
from tests.support.command_line import Run, runner
from tests.support.inline import CHART_YAML, write_chart

SUB = CHART_YAML.replace("shop", "sub")


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Run `chartproof` in a clone with the charts `c` and `sub`, next to a private chart."""
    write_chart(tmp_path / "private", {"Chart.yaml": SUB, "token": "a: swordfish: b"})
    write_chart(tmp_path / "clone/c", {".helmignore": "ci/\nREADME.md\nchartproof.yaml"})
    write_chart(tmp_path / "clone/sub", {"Chart.yaml": SUB})
    monkeypatch.chdir(tmp_path / "clone")
    commit(Path())
    return runner(monkeypatch, capsys)


def link(name: str, target: str) -> None:
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).symlink_to(Path(target).resolve())


def depend_on(folder: Path | str) -> None:
    asked = f"dependencies: [{{name: sub, version: 1.0.0, repository: 'file://{folder}'}}]"
    Path("c/Chart.yaml").write_text(CHART_YAML + asked)
    commit(Path())


@pytest.mark.parametrize(
    ("command", "name", "target"),
    [
        ("render c", "c/file", "../private/token"),
        ("render c", "c/file", ".git/config"),
        ("render c", "c/files", "../private"),
        ("render c", "c/values.yaml", "../private/token"),
        ("render c", "c/charts/other", "../private"),
        ("render c", "sub/file", "../private/token"),
        ("lint c", "c/ci/a-values.yaml", "../private/token"),
        ("lint c", "c/chartproof.yaml", "../private/token"),
        ("docs c --check", "c/README.md", "../private/token"),
    ],
)
def test_a_link_out_of_the_clone_is_refused(run: Run, command: str, name: str, target: str) -> None:
    link("c/charts/renamed", "sub")
    link(name, target)
    code, out, err = run(*command.split())
    assert (code, out) == (2, "")
    assert f"leads to {Path(target).resolve()}" in err


def test_a_case_takes_no_values_from_outside_the_clone(run: Run) -> None:
    Path("c/chartproof.yaml").write_text("cases: {a: {values: ../../private/token}}")
    assert "leads to" in run("render", "c", "--case", "a").err


def test_a_case_takes_no_values_from_outside_its_archive(run: Run, tmp_path: Path) -> None:
    Path("sub/chartproof.yaml").write_text(f"cases:\n a:\n  values: {tmp_path}/private/token")
    run("package", "sub", "--allow-dirty")
    assert "leads to" in run("diff", "sub-1.0.0.tgz", "sub-1.0.0.tgz").err


def test_links_within_the_clone_are_followed(run: Run) -> None:
    link("c/charts/sub", "sub")
    link("c/file", "sub/Chart.yaml")
    assert run("render", "c").code == 0


def test_a_chart_may_be_the_root_of_its_clone(run: Run) -> None:
    commit(Path("c"))
    assert run("render", "c").code == 0


@pytest.mark.parametrize(
    ("command", "name", "target"),
    [
        ("package c", "shop-1.0.0.part", "../private/token"),
        ("package c", "shop-1.0.0.tgz", "../private/token"),
        ("diff HEAD:c HEAD:c", "c/charts/sub-1.0.0.part", "../private/token"),
        ("diff HEAD:c HEAD:c", "c/charts", "../private"),
    ],
)
def test_no_archive_is_written_through_a_link(
    run: Run, command: str, name: str, target: str
) -> None:
    link(name, target)
    Path("c/.helmignore").write_text("*.part\ntoken\ncharts/Chart.yaml")
    depend_on("../sub")
    before = {file: file.read_bytes() for file in Path("../private").iterdir()}
    run(*command.split())
    assert {file: file.read_bytes() for file in Path("../private").iterdir()} == before


def test_a_dependency_outside_the_clone_is_packed_only_on_request(run: Run) -> None:
    depend_on(Path("../private").resolve())
    code, _, err = run("package", "c")
    assert code == 2
    assert "--allow-dirty" in err
    assert run("diff", "HEAD:c", "HEAD:c").code == 2
    assert run("package", "c", "--allow-dirty").code == 0


def test_a_dependency_of_a_revision_cannot_link_out_of_it(run: Run) -> None:
    link("sub/file", "../private/token")
    depend_on("../sub")
    assert "leads to" in run("diff", "HEAD:c", "HEAD:c").err
