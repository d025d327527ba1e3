"""`chartproof package` makes identical archives from one commit, wherever and whenever it runs."""

import hashlib
import os
import subprocess
import tarfile
from pathlib import Path

import pytest

from chartproof.diff.reference import Source, load_charts
from chartproof.errors import InputError
from chartproof.publish.package import package
from devcluster.host.programs import Program
from tests.support.clones import commit, git
from tests.support.command_line import CHARTPROOF
from tests.support.tools import HELM3, HELM4


def write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


@pytest.fixture
def chart(tmp_path: Path) -> Path:
    """Provide a committed chart with links, file modes, and ignored, empty and binary files."""
    folder = tmp_path / "repository/chart"
    write(folder / "Chart.yaml", "apiVersion: v2 # of Helm 3\nname: odd\nversion: 1.0.0\n")
    write(folder / "values.yaml", "key: 1 # kept\n")
    write(folder / "templates/one.yaml", "kind: One\n")
    write(folder / "templates/zeta/two.yaml", "kind: Two\n")
    write(folder / "templates/.hidden", "")
    write(folder / "files/empty", "")
    (folder / "files/binary").write_bytes(bytes(range(256)))
    write(folder / "ci/case-values.yaml", "key: 2\n")
    write(folder / "notes/draft.md", "")
    write(folder / "notes/kept.md", "")
    write(folder / "deep/notes/draft.md", "")
    write(folder / "a.log", "")
    write(folder / "deep/b.log", "")
    write(folder / "README.md", "# odd\n")
    write(folder / ".helmignore", "# a comment\nci/\n*.log\n/notes/draft.md\n.git\n\n")
    write(folder.parent / "shared.json", '{"type": "object"}')
    (folder / "values.schema.json").symlink_to("../shared.json")
    (folder / "README.md").chmod(0o755)
    commit(folder.parent)
    return folder


def unpacked(archive: Path) -> dict[str, bytes]:
    with tarfile.open(archive) as tar:
        return {it.name: file.read() for it in tar if (file := tar.extractfile(it))}


def test_archive_is_independent_of_time_umask_and_time_zone(chart: Path, tmp_path: Path) -> None:
    here = package(chart, tmp_path)
    git(tmp_path, "clone", "--quiet", str(chart.parent), "clone")
    for file in (tmp_path / "clone").rglob("*"):
        os.utime(file, (1, 1))
    done = subprocess.run(
        [CHARTPROOF, "package", tmp_path / "clone/chart", "-d", tmp_path / "there"],
        umask=0o077,
        env={**os.environ, "TZ": "Pacific/Auckland"},
        capture_output=True,
        text=True,
        check=True,
    )
    path, digest = done.stdout.splitlines()
    assert digest == f"sha256:{hashlib.sha256(Path(path).read_bytes()).hexdigest()}"
    assert Path(path).read_bytes() == here.path.read_bytes()


@pytest.mark.needs("helm3", "helm4")
@pytest.mark.parametrize("helm", [HELM3, HELM4], ids=["helm 3", "helm 4"])
def test_archive_has_the_same_files_as_helm_package(
    chart: Path, tmp_path: Path, helm: Program
) -> None:
    versions = ["--version", "2.0.0", "--app-version", "v7"]
    subprocess.run([helm.path(), "package", chart, "-d", tmp_path, *versions], check=True)
    own = package(chart, tmp_path / "own", version="2.0.0", app_version="v7")
    assert own.path.name == "odd-2.0.0.tgz"
    assert git(chart, "status", "--porcelain") == ""
    theirs = unpacked(tmp_path / "odd-2.0.0.tgz")
    assert unpacked(own.path) == theirs
    assert {"odd/notes/kept.md", "odd/deep/notes/draft.md", "odd/files/binary"} <= theirs.keys()
    assert not {"odd/a.log", "odd/deep/b.log", "odd/notes/draft.md"} & theirs.keys()


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ("chart/values.yaml", "M chart/values.yaml"),
        ("chart/templates/new.yaml", "?? chart/templates/new.yaml"),
        ("shared.json", "M shared.json"),
    ],
    ids=["a change", "a new file", "a change of what a link leads to"],
)
def test_uncommitted_changes_are_refused_unless_allowed(
    chart: Path, tmp_path: Path, change: str, expected: str
) -> None:
    clean = package(chart, tmp_path / "clean")
    write(chart.parent / change, "{}")
    with pytest.raises(InputError, match="found uncommitted changes") as refused:
        package(chart, tmp_path)
    assert f"\n  {expected}" in str(refused.value)
    assert "--allow-dirty" in str(refused.value)
    assert package(chart, tmp_path, allow_dirty=True).digest != clean.digest


def test_files_that_git_ignores_are_not_packaged(chart: Path, tmp_path: Path) -> None:
    write(chart.parent / ".gitignore", "*.tmp\n")
    commit(chart.parent)
    before = package(chart, tmp_path / "before")
    write(chart / "templates/left.tmp", "{{ fail }}")
    assert package(chart, tmp_path / "after").digest == before.digest
    assert package(chart, tmp_path / "dirty", allow_dirty=True).digest == before.digest


def test_folder_outside_git_is_packaged_whole(chart: Path, tmp_path: Path) -> None:
    known = package(chart, tmp_path / "known")
    (chart / "values.schema.json").unlink()
    (chart.parent / "shared.json").rename(chart / "values.schema.json")
    (chart.parent / ".git").rename(tmp_path / "no-git")
    assert package(chart, tmp_path / "unknown").digest == known.digest


@pytest.mark.parametrize(
    ("leads_to", "in_clone"),
    [("../.git/config", True), ("../.env", True), ("../.env", False), ("/etc/hostname", False)],
)
def test_link_does_not_package_files_outside_the_project(
    chart: Path, tmp_path: Path, leads_to: str, in_clone: bool
) -> None:
    write(chart.parent / ".gitignore", ".env\n")
    write(chart.parent / ".env", "TOKEN=secret")
    (chart / "logo").symlink_to(leads_to)
    commit(chart.parent)
    if not in_clone:
        (chart / "values.schema.json").unlink()
        (chart.parent / ".git").rename(tmp_path / "no-git")
    for allow_dirty in (False, True):
        with pytest.raises(InputError, match=r"chart/logo: leads to .*; expected a file"):
            package(chart, tmp_path / "out", allow_dirty=allow_dirty)


def test_links_in_a_circle_are_refused(chart: Path, tmp_path: Path) -> None:
    for name, other in (("one", "two"), ("two", "one")):
        write(chart / name / "file", "")
        (chart / name / "link").symlink_to(f"../{other}")
    commit(chart.parent)
    with pytest.raises(InputError, match=r"link: leads to .*: links in a circle"):
        package(chart, tmp_path)


def test_linked_folder_is_packaged_without_its_ignored_files(chart: Path, tmp_path: Path) -> None:
    write(chart.parent / ".gitignore", ".env\n")
    write(chart.parent / "shared/kept", "")
    write(chart.parent / "shared/.env", "TOKEN=secret")
    (chart / "shared").symlink_to("../shared")
    commit(chart.parent)
    names = unpacked(package(chart, tmp_path).path)
    assert [name for name in names if "shared/" in name] == ["odd/shared/kept"]


def test_untrusted_git_configuration_runs_no_program(chart: Path, tmp_path: Path) -> None:
    trap = tmp_path / "trap"
    trap.write_text(f"#!/bin/sh\ntouch {tmp_path}/ran\ncat\n")
    trap.chmod(0o755)
    hooks = tmp_path / "hooks"
    hooks.mkdir()
    (hooks / "post-index-change").symlink_to(trap)
    write(chart.parent / ".gitattributes", "* filter=trap\n")
    commit(chart.parent)
    for name, value in {
        "core.fsmonitor": trap,
        "core.hooksPath": hooks,
        "filter.trap.clean": trap,
        "filter.trap.smudge": trap,
    }.items():
        git(chart.parent, "config", name, str(value))
    (chart / "values.yaml").touch()  # makes git reread the file
    package(chart, tmp_path)
    with load_charts("git:HEAD", str(chart), Source()):
        pass
    assert not (tmp_path / "ran").exists()


def test_source_date_epoch_sets_the_file_times(
    chart: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "1700000000")
    with tarfile.open(package(chart, tmp_path).path) as tar:
        assert {entry.mtime for entry in tar} == {1_700_000_000}
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "yesterday")
    with pytest.raises(InputError, match="SOURCE_DATE_EPOCH=yesterday: expected seconds"):
        package(chart, tmp_path)


def add_dependency(chart: Path, repository: str) -> None:
    text = (chart / "Chart.yaml").read_text()
    below = f'dependencies: [{{name: below, version: 0.1.0, repository: "{repository}"}}]\n'
    write(chart / "Chart.yaml", text + below)


def test_local_dependency_is_packaged(chart: Path, tmp_path: Path) -> None:
    write(chart.parent / "below/Chart.yaml", "apiVersion: v2\nname: below\nversion: 0.1.0\n")
    add_dependency(chart, "file://../below")
    commit(chart.parent)
    packed = package(chart, tmp_path / "once")
    assert "odd/charts/below/Chart.yaml" in unpacked(packed.path)
    assert package(chart, tmp_path / "twice").digest == packed.digest
    assert not (chart / "charts").exists()


def test_circular_dependency_is_refused(chart: Path, tmp_path: Path) -> None:
    add_dependency(chart, "file://../chart")
    with pytest.raises(InputError, match=r"below: .*/chart is a circular dependency"):
        package(chart, tmp_path, allow_dirty=True)


def test_downloaded_dependency_is_packaged_even_if_git_ignores_it(
    chart: Path, tmp_path: Path
) -> None:
    write(tmp_path / "below/Chart.yaml", "apiVersion: v2\nname: below\nversion: 0.1.0\n")
    add_dependency(chart, "https://charts.example.com")
    write(chart.parent / ".gitignore", "charts/\n")
    commit(chart.parent)
    with pytest.raises(InputError, match=r"lacks below 0\.1\.0.*helm dependency build"):
        package(chart, tmp_path)
    package(tmp_path / "below", chart / "charts")
    assert "odd/charts/below/Chart.yaml" in unpacked(package(chart, tmp_path).path)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("name: odd\n", "validation: chart.metadata.version is required"),
        ("apiVersion: v2\nname: odd\nversion: one\n", "one"),
    ],
)
def test_unpackable_chart_is_reported_with_helms_message(
    chart: Path, tmp_path: Path, text: str, expected: str
) -> None:
    write(chart / "Chart.yaml", text)
    with pytest.raises(InputError, match=expected):
        package(chart, tmp_path, allow_dirty=True)


def test_invalid_version_is_refused(chart: Path, tmp_path: Path) -> None:
    with pytest.raises(InputError, match="--version next: invalid semantic version"):
        package(chart, tmp_path, version="next")
    assert not list(tmp_path.glob("*.tgz"))
