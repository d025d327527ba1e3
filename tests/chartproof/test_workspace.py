"""A chart reads and writes nothing outside its repository."""

import gzip
import os
from pathlib import Path

import pytest

from chartproof.chart.source import loader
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
    dependencies = f"dependencies: [{{name: sub, version: 1.0.0, repository: 'file://{folder}'}}]"
    Path("c/Chart.yaml").write_text(CHART_YAML + dependencies)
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
    ],
)
def test_link_out_of_the_clone_is_refused(run: Run, command: str, name: str, target: str) -> None:
    link("c/charts/renamed", "sub")
    link(name, target)
    code, out, err = run(*command.split())
    assert (code, out) == (2, "")
    assert f"leads to {Path(target).resolve()}" in err


def test_case_takes_no_values_from_outside_the_clone(run: Run) -> None:
    Path("c/chartproof.yaml").write_text("cases: {a: {values: ../../private/token}}")
    assert "leads to" in run("render", "c", "--case", "a").err


def test_case_takes_no_values_from_outside_its_archive(run: Run, tmp_path: Path) -> None:
    Path("sub/chartproof.yaml").write_text(f"cases:\n a:\n  values: {tmp_path}/private/token")
    run("package", "sub", "--allow-dirty")
    assert "leads to" in run("diff", "sub-1.0.0.tgz", "sub-1.0.0.tgz").err


def test_links_within_the_clone_are_followed(run: Run) -> None:
    link("c/charts/sub", "sub")
    link("c/file", "sub/Chart.yaml")
    assert run("render", "c").code == 0


def test_chart_may_be_the_root_of_its_clone(run: Run) -> None:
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


def test_dependency_outside_the_clone_comes_from_charts_with_a_note(run: Run) -> None:
    depend_on(Path("../private").resolve())
    for command in ("render c", "package c", "diff HEAD:c HEAD:c"):
        assert run(*command.split()).code == 2
    run("package", "sub", "--destination", "c/charts")
    assert "sub is read from its copy in charts/" in run("lint", "c", "--all").out


def test_dependency_of_a_revision_cannot_link_out_of_it(run: Run) -> None:
    link("sub/file", "../private/token")
    depend_on("../sub")
    assert "leads to" in run("diff", "HEAD:c", "HEAD:c").err


def test_link_through_a_path_too_long_to_examine_is_refused(run: Run) -> None:
    # The resolved path is longer than PATH_MAX, so realpath(3) can't examine it. The kernel can
    # still open the file, through a chain of short links.
    name, start = "d" * 250, Path.cwd()
    for _ in range(17):
        Path(name).mkdir()
        Path("s").symlink_to(name)
        os.chdir(name)
    Path("out").symlink_to(start.parent / "private")
    os.chdir(start)
    Path("c/file").symlink_to(Path("..", *["s"] * 17, "out/token"))
    assert "swordfish" in Path("c/file").read_text()
    code, _, err = run("render", "c")
    assert (code, err) == (2, "c/file: leads to no file: File name too long\n")


@pytest.mark.parametrize("name", [".git/config", ".env", "build/.env"])
def test_chart_at_the_root_of_a_clone_sees_neither_git_nor_ignored_files(
    run: Run, name: str
) -> None:
    template = f'{{{{ fail (print "<" (.Files.Get "{name}") ">") }}}}'
    files = {".gitignore": ".env", ".env": "key", "build/.env": "key", "templates/a.yaml": template}
    write_chart(Path("c"), files)
    commit(Path("c"))
    assert ": <>\n" in run("render", "c").err


@pytest.mark.parametrize("name", ["file", "chartproof.yaml", "ci/a-values.yaml"])
def test_link_to_an_ignored_file_is_refused(run: Run, name: str) -> None:
    Path(".gitignore").write_text(".env")
    Path(".env").write_text("a: swordfish: b")
    link(f"c/{name}", ".env")
    code, out, err = run("lint", "c")
    assert (code, out) == (2, "")
    assert "expected a file that git doesn't ignore" in err


def test_case_takes_no_values_from_an_ignored_file(run: Run) -> None:
    Path(".gitignore").write_text(".env")
    Path("c/.env").write_text("a: swordfish: b")
    Path("c/chartproof.yaml").write_text("cases: {a: {values: .env}}")
    assert "git doesn't ignore" in run("render", "c", "--case", "a").err


def test_case_without_a_repository_takes_no_values_from_outside_its_chart(run: Run) -> None:
    write_chart(Path("../loose"), {"chartproof.yaml": "cases: {a: {values: ../private/token}}"})
    assert "leads to" in run("render", "../loose", "--case", "a").err


def test_large_file_that_only_git_ignores_is_a_warning(run: Run) -> None:
    Path(".gitignore").write_text("*.sql")
    Path("c/dump.sql").write_bytes(bytes(900_000))
    assert "c/dump.sql: warning: git ignores dump.sql (878 KiB)" in run("lint", "c").out
    Path("c/.helmignore").write_text("*.sql")
    assert "dump.sql" not in run("lint", "c").out


def test_chart_in_an_ignored_folder_is_read_whole(run: Run) -> None:
    Path(".gitignore").write_text("build/")
    write_chart(Path("build/c"), {"templates/a.yaml": "kind: Built"})
    assert "kind: Built" in run("render", "build/c").out


def test_pipe_in_a_chart_is_refused_instead_of_read(run: Run) -> None:
    os.mkfifo("c/pipe")
    assert "expected a file or a folder" in run("render", "c").err


def test_links_that_multiply_a_folder_are_refused(
    run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(loader, "MAX_FILES", 50)
    for level in range(30):
        for name in "ab":
            Path(f"c/{level}").mkdir(exist_ok=True)
            Path(f"c/{level}/{name}").symlink_to(f"../{level + 1}")
    assert "has over 50 files" in run("render", "c").err


def test_local_dependency_is_read_from_its_source_not_its_stale_archive(run: Run) -> None:
    write_chart(Path("sub"), {"Chart.yaml": SUB, "templates/a.yaml": "kind: Old"})
    depend_on("../sub")
    run("package", "sub", "--destination", "c/charts")
    commit(Path())
    Path("sub/templates/a.yaml").write_text("kind: New")
    assert "kind: New" in run("render", "c").out
    assert "New/" in run("diff", "git:HEAD", "c").out
    assert "M sub/templates/a.yaml" in run("package", "c").err
    Path("sub/templates/a.yaml").write_text("{{ nope }}")
    assert run("render", "c").err.startswith("sub/templates/a.yaml:1: ")


@pytest.mark.parametrize("name", ["templates/secrets/a.yaml", "values.yaml", "charts/x/Chart.yaml"])
def test_ignored_file_that_helm_would_render_is_a_warning(run: Run, name: str) -> None:
    Path(".gitignore").write_text("secrets/\nvalues.yaml\nx/")
    Path("c", name).parent.mkdir(parents=True, exist_ok=True)
    Path("c", name).write_text("{{ if }")
    assert f"warning: git ignores {name}" in run("lint", "c").out


def test_ignored_file_of_a_subchart_is_a_warning_unless_helmignore_lists_it(run: Run) -> None:
    Path(".gitignore").write_text("*.pyc")
    write_chart(Path("c/charts/sub"), {"Chart.yaml": SUB, "code/a.pyc": "bytecode"})
    assert "git ignores charts/sub/code/a.pyc" in run("lint", "c").out

    Path("c/.helmignore").write_text("*.pyc")
    assert "a.pyc" not in run("lint", "c").out


def test_ignored_file_of_a_tracked_subchart_is_not_packaged(run: Run) -> None:
    Path(".gitignore").write_text(".env")
    write_chart(Path("c/charts/sub"), {"Chart.yaml": SUB, ".env": "swordfish"})
    Path("c/Chart.yaml").write_text(f"{CHART_YAML}dependencies: [{{name: sub, version: 1.0.0}}]")
    commit(Path())
    assert run("package", "c").code == 0
    assert b"swordfish" not in gzip.decompress(Path("shop-1.0.0.tgz").read_bytes())


def test_ignored_folder_is_no_source_of_a_dependency(run: Run) -> None:
    Path(".gitignore").write_text("own/")
    write_chart(Path("own"), {"Chart.yaml": SUB})
    depend_on("../own")
    assert "lacks sub" in run("render", "c").err


def test_two_local_dependencies_of_one_name_are_left_to_helm(run: Run) -> None:
    write_chart(Path("v2"), {"Chart.yaml": SUB.replace("1.0.0", "2.0.0")})
    Path("c/Chart.yaml").write_text(
        f"{CHART_YAML}dependencies:\n"
        "- {name: sub, alias: old, version: 1.0.0, repository: file://../sub}\n"
        "- {name: sub, alias: new, version: 2.0.0, repository: file://../v2}\n"
    )
    assert "run `chartproof dependencies c`" in run("render", "c").err


def test_subchart_outside_its_constraint_is_not_packaged(run: Run) -> None:
    Path("sub/Chart.yaml").write_text(SUB.replace("1.0.0", "2.0.0"))
    depend_on("../sub")
    assert "lacks sub 1.0.0" in run("package", "c").err
