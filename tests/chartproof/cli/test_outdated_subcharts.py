"""After a commit bumps a dependency, no command uses the old archive in charts/."""

import json
import shutil
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest

from tests.support.archives import packed
from tests.support.clones import commit, git
from tests.support.command_line import Run, runner
from tests.support.helm import Helm
from tests.support.servers import web_server
from tests.support.tools import HELM4

pytestmark = pytest.mark.needs("web", "helm4")

REFUSAL = "mall/charts: has shop 1.0.0, expected 1.1.0: run `chartproof dependencies mall`"


@pytest.fixture(scope="module")
def url(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """Serve a Helm repository with three versions of `shop`, each of which renders its version."""
    folder = tmp_path_factory.mktemp("web") / "charts"
    for version in ("1.0.0", "1.1.0", "1.2.0"):
        packed(folder, version=version, key=version)
    with web_server(folder) as address:
        Helm(HELM4, folder.parent)("repo", "index", folder, "--url", address)
        yield address


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Run chartproof in a git repository that ignores archives."""
    (tmp_path / ".gitignore").write_text("*.tgz\n")
    commit(tmp_path)
    monkeypatch.chdir(tmp_path)
    return runner(monkeypatch, capsys)


def depend(
    url: str, wanted: Sequence[str], locked: Sequence[str], chart: str = "mall", on: str = "shop"
) -> None:
    """Commit a chart that uses a subchart once for each version in `wanted`, under aliases."""
    entry = {"name": on, "repository": url}
    entries = [{**entry, "version": it, "alias": f"use{at}"} for at, it in enumerate(wanted)]
    metadata = {"apiVersion": "v2", "name": chart, "version": "1.0.0", "dependencies": entries}
    Path(chart).mkdir(exist_ok=True)
    Path(chart, "Chart.yaml").write_text(json.dumps(metadata))

    if locked:
        pins = [{**entry, "version": it} for it in locked]
        lock = {"dependencies": pins, "generated": "2026-01-01T00:00:00Z"}
        Path(chart, "Chart.lock").write_text(json.dumps(lock))
    commit(Path.cwd())


def archives() -> list[str]:
    return sorted(file.name for file in Path("mall/charts").glob("*.tgz"))


def all_files() -> dict[Path, bytes]:
    return {file: file.read_bytes() for file in Path().glob("[!.]*/**/*") if file.is_file()}


@pytest.mark.parametrize(("old", "new"), [("1.x", "1.x"), ("1.0.0", "1.1.0")])
def test_old_archive_is_refused_until_dependencies_replaces_it(
    run: Run, url: str, old: str, new: str
) -> None:
    depend(url, [old], ["1.0.0"])
    assert run("dependencies").code == run("test", "--update").code == 0
    shutil.copytree("tests/mall/snapshots/default", "tests/mall/snapshots/deleted-case")
    depend(url, [new], ["1.1.0"])
    before = all_files()

    for command in ("test", "test -u", "diff git:HEAD~", "package -d out", "lint", "render"):
        ended = run(*command.split(), "mall")
        assert ended.code != 0, command
        assert REFUSAL in ended.out + ended.err, command
    assert all_files() == before

    assert run("dependencies", "mall").code == 0
    assert archives() == ["shop-1.1.0.tgz"]
    assert 'use0.key: "1.0.0" -> "1.1.0"' in run("diff", "git:HEAD~", "mall").out

    git(Path.cwd(), "clone", ".", "fresh")
    run("dependencies", "fresh/mall")
    run("package", "fresh/mall", "-d", "fresh")
    run("package", "mall")
    assert Path("mall-1.0.0.tgz").read_bytes() == Path("fresh/mall-1.0.0.tgz").read_bytes()


def test_without_a_lock_any_version_in_the_range_is_kept(run: Run, url: str) -> None:
    depend(url, ["1.x"], [])
    packed(Path("mall/charts"))
    assert run("dependencies").code == run("package", "mall").code == 0
    assert archives() == ["shop-1.0.0.tgz"]

    depend(url, ["1.1.0"], [])
    assert run("render", "mall") == (2, "", f"{REFUSAL}\n")


def test_old_archive_beside_the_locked_one_is_refused_and_removed(run: Run, url: str) -> None:
    depend(url, ["1.x"], ["1.1.0"])
    run("dependencies")
    packed(Path("mall/charts"))

    assert "has shop 1.0.0 and 1.1.0, expected 1.1.0" in run("render", "mall").err
    run("dependencies")
    assert archives() == ["shop-1.1.0.tgz"]


@pytest.mark.parametrize("locked", [["1.0.0", "1.0.0"], ["1.0.0", "1.1.0"]])
def test_subchart_under_two_aliases_gets_each_locked_version(
    run: Run, url: str, locked: list[str]
) -> None:
    depend(url, ["~1.0.0", "1.x"], locked)
    assert run("dependencies").code == run("package", "mall").code == 0
    assert archives() == sorted({f"shop-{version}.tgz" for version in locked})


def test_unpacked_subchart_is_used_whatever_the_lock_says(run: Run, url: str) -> None:
    Path("mall/charts/shop").mkdir(parents=True)
    Path("mall/charts/shop/Chart.yaml").write_text("{apiVersion: v2, name: shop, version: 1.0.0}")
    depend(url, ["1.x"], ["1.1.0"])

    assert run("dependencies").code == run("package", "mall").code == 0
    assert archives() == []


def test_local_dependency_ignores_the_lock_but_its_downloads_are_checked(
    run: Run, url: str
) -> None:
    depend(url, ["1.x"], ["1.1.0"])
    packed(Path("mall/charts"))
    depend("file://../mall", ["1.x"], ["1.5.0"], chart="city", on="mall")

    assert "expected 1.1.0: run `chartproof dependencies city`" in run("package", "city").err
    run("dependencies", "city")
    assert 'key: "1.1.0"' in run("render", "city").out
