"""`chartproof release` completes a release, or resumes an interrupted one."""

import hashlib
import shutil
import subprocess
from datetime import UTC, datetime
from itertools import count
from pathlib import Path
from unittest.mock import patch

import pytest

from chartproof.publish.release import gates, release
from tests.chartproof.publish.release.conftest import CHANGELOG, write
from tests.support.clones import commit, git
from tests.support.command_line import Run
from tests.support.keys import Key
from tests.support.killed import is_killed
from tests.support.servers import registry

pytestmark = pytest.mark.usefixtures("_author")


def state(root: Path) -> tuple[str, ...]:
    """Return all that a release changes: commits, tags, files, and those of the remote."""
    log = ("log", "--all", "--format=%H %D")
    return (
        git(root, *log),
        git(root, "status", "--porcelain"),
        git(root.parent / "origin", *log),
        git(root, "worktree", "list"),
    )


def test_release_without_apply_previews_changes_and_gates(root: Path, chartproof: Run) -> None:
    git(root, "tag", "odd-1.0.0")
    before = state(root)
    done = chartproof("release", "chart", "1.0.1", "--push", "origin")
    assert done.code == 0
    assert state(root) == before
    assert "+version: 1.0.1" in done.out
    for told in (
        "version     follows 1.0.0",
        "lint        0 errors, 0 warnings",
        "snapshots   chartproof: 1 case, 1 snapshot unchanged",
        "coverage    no branches to cover",
        "docs        ",
        "upgrade     ",
        "tag         would be odd-1.0.1",
    ):
        assert f"ok      {told}" in done.out
    assert done.out.endswith("nothing was changed; run it again with --apply\n")


def test_release_commit_has_the_new_version_in_snapshots_that_are_not_pinned(
    root: Path, chartproof: Run
) -> None:
    write(root / "chartproof.yaml", "snapshots: {pinVersion: false}")
    chartproof("test", "chart", "--update")
    commit(root)
    with patch.object(gates, "run", wraps=gates.run) as run:
        assert chartproof("release", "chart", "1.1.0", "--apply").code == 0
    assert [call.args[0] for call in run.call_args_list].count("snapshots") == 2  # check, update
    assert git(root, "grep", "-h", "helm.sh/chart", "odd-1.1.0", "--", "tests").split() == [
        "helm.sh/chart:",
        "odd-1.1.0",
    ]


def test_failed_gates_are_all_reported_and_nothing_changes(root: Path, chartproof: Run) -> None:
    git(root, "tag", "odd-1.1.0")
    template = root / "chart/templates/configmap.yaml"
    template.write_text(template.read_text().replace("}}-odd", "}}-even"))
    write(root / "chart/values.yaml", "# -- What is held\nkey: one\nseldom: false\n")
    write(root / "chart/templates/seldom.yaml", "{{ if .Values.seldom }}{{ end }}\n")
    service = "apiVersion: v1\nkind: Service\nmetadata:\n  name: lost\nspec:\n  selector: {a: b}\n"
    write(root / "chart/templates/service.yaml", f"{service}  ports: [{{port: 80}}]\n")
    settings = "release:\n  coverage: 51\n  checks: ['test -f README.md', 'true']\n"
    write(root / "chart/chartproof.yaml", settings)
    commit(root, "Break")
    before = state(root)
    done = chartproof("release", "chart", "1.0.1", "--apply")
    assert done.code == 1
    assert state(root) == before
    failed = [line.split()[1] for line in done.out.splitlines() if line.startswith("FAILED")]
    gates = ["version", "lint", "snapshots", "coverage", "docs", "upgrade", "test"]
    assert failed == gates, done.out
    assert "1.0.1 is not newer than 1.1.0, the last release" in done.out
    assert "version 1.0.1 is too low: the changes need" in done.out
    assert "test -f README.md: exit code 1" in done.out
    assert "1.0.1 is not released: see what failed above" in done.err


@pytest.mark.usefixtures("_open_gates")
def test_a_release_is_a_commit_a_tag_and_an_archive_of_it(root: Path, chartproof: Run) -> None:
    done = chartproof("release", "chart", "1.1.0", "--push", "origin", "--apply")
    assert done.code == 0, done.err
    today = datetime.now(UTC).date().isoformat()
    assert (root / "CHANGELOG.md").read_text() == CHANGELOG.replace(
        "## [Unreleased]", f"## [Unreleased]\n\n## [1.1.0] - {today}"
    )
    text = (root / "chart/Chart.yaml").read_text()
    assert "name: odd # a name\nversion: 1.1.0\n" in text
    assert "description: A key." in text
    tagged = git(root, "rev-parse", "odd-1.1.0^{commit}")
    assert git(root, "rev-parse", "HEAD") == tagged
    assert git(root.parent / "origin", "rev-parse", "main", "odd-1.1.0^{commit}") == tagged * 2
    assert not git(root, "status", "--porcelain")
    # Whoever has the tag can make the same archive.
    git(root.parent, "clone", "--quiet", "--branch", "odd-1.1.0", "origin", "other")
    again = chartproof("package", "../other/chart", "-d", "../there")
    assert f"archive     odd-1.1.0.tgz {again.out.splitlines()[-1]}" in done.out
    # The next one has to come after it.
    write(root / "CHANGELOG.md", CHANGELOG)
    commit(root, "Go on")
    assert "1.0.1 is not newer than 1.1.0" in chartproof("release", "chart", "1.0.1").out


@pytest.mark.needs("gnupg", "registry")
@pytest.mark.usefixtures("_open_gates")
def test_a_release_is_signed_and_goes_to_every_target_once(
    root: Path, chartproof: Run, signing: Key, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(root.parent)
    with registry(root.parent / "registry") as host:
        targets = f"[../site, 'git:pages', 'oci://{host}/charts']"
        settings = f"release: {{tag: 'v{{version}}', publish: {targets}}}\n"
        write(root / "chart/chartproof.yaml", settings)
        commit(root, "Say where to")
        words = ["release", "clone/chart", "1.1.0", "--push", "origin", "--plain-http"]
        words += ["--key", "maintainer@example.com"]
        before = state(root)
        assert chartproof(*words).out.count("add     odd-1.1.0.tgz") == 2
        assert state(root) == before
        done = chartproof(*words, "--apply")
        assert "ok      signature   by maintainer@example.com" in done.out, done.err
        again = chartproof(*words, "--apply")
        assert again.out.count("nothing to do") == 3
        assert "signature" not in again.out
    assert git(root, "tag").split() == ["v1.1.0"]
    archive = root / ".git/chartproof/v1.1.0/odd-1.1.0.tgz"
    content = archive.read_bytes()
    assert (root.parent / "site/odd-1.1.0.tgz").read_bytes() == content
    shown = ["git", "cat-file", "blob", "pages:odd-1.1.0.tgz"]
    assert subprocess.check_output(shown, cwd=root.parent / "origin") == content
    assert f"sha256:{hashlib.sha256(content).hexdigest()}" in again.out
    verified = chartproof("verify", archive, "--keyring", signing.public)
    assert "signed by Maintainer <maintainer@example.com>" in verified.out


@pytest.mark.usefixtures("_open_gates")
@pytest.mark.parametrize(
    ("file", "text", "fault"),
    [
        ("note.txt", "new", "found uncommitted changes"),
        ("CHANGELOG.md", "# Changelog\n\n## [Unreleased]\n", "has no entry; what does 1.1.0"),
        ("CHANGELOG.md", "", "there is no section ## [Unreleased]"),
        ("chart/Chart.yaml", "name: [\n", "Chart.yaml"),
        ("chart/chartproof.yaml", "release: {tag: v1}", "the tag must contain {version}"),
        ("chart/chartproof.yaml", "release: {coverage: 101}", "from 0 to 100, found 101"),
        ("chart/chartproof.yaml", "release: {tags: v1}", "unknown key, did you mean tag?"),
    ],
)
def test_unreleasable_chart_is_refused_with_the_reason(
    root: Path, chartproof: Run, file: str, text: str, fault: str
) -> None:
    write(root / file, text)
    if file != "note.txt":
        commit(root, "Spoil")
    before = state(root)
    done = chartproof("release", "chart", "1.1.0", "--apply")
    assert done.code == 2
    assert fault in done.err
    assert state(root) == before


def test_invalid_version_folder_or_tag_is_refused(root: Path, chartproof: Run) -> None:
    git(root, "tag", "odd-2.0.0")
    for chart, version, fault in (
        ("chart", "1", "expected MAJOR.MINOR.PATCH"),
        ("even", "1.1.0", "no such chart folder"),
        (".", "1.1.0", "it has no Chart.yaml"),
        ("chart", "2.0.0", "the tag odd-2.0.0 exists, but its chart has version 1.0.0"),
    ):
        done = chartproof("release", chart, version, "--apply")
        assert done.code == 2
        assert fault in done.err


@pytest.mark.usefixtures("_open_gates")
def test_release_behind_the_remote_pushes_nothing(root: Path, chartproof: Run) -> None:
    git(root.parent, "clone", "--quiet", "origin", "other")
    write(root.parent / "other/README.md", "other\n")
    commit(root.parent / "other", "Be first")
    git(root.parent / "other", "push", "--quiet")
    before = git(root.parent / "origin", "log", "--all")
    done = chartproof("release", "chart", "1.1.0", "--push", "origin", "--apply")
    assert done.code == 1
    assert "rejected" in done.err
    assert git(root.parent / "origin", "log", "--all") == before


@pytest.mark.slow
@pytest.mark.usefixtures("_open_gates")
def test_a_release_killed_before_any_change_is_completed_by_the_next(root: Path) -> None:
    for kills in count(step=2):
        folder = root.parent / f"killed-{kills}"
        for name in ("clone", "origin"):
            shutil.copytree(root.parent / name, folder / name)
        clone = folder / "clone"

        def make(clone: Path = clone) -> None:
            release(clone / "chart", "1.1.0", apply=True, say=lambda _: None, remote="origin")

        was_killed = is_killed(kills, clone, make)
        if was_killed:
            make()
        tagged = git(clone, "rev-parse", "odd-1.1.0^{commit}")
        assert git(folder / "origin", "rev-parse", "main", "odd-1.1.0^{commit}") == tagged * 2
        assert git(clone, "rev-parse", "HEAD") == tagged
        assert git(clone, "log", "--format=%s") == "Release odd 1.1.0\nBegin\n"
        assert len(git(clone, "worktree", "list").splitlines()) == 1
        assert not git(clone, "status", "--porcelain")
        assert (clone / ".git/chartproof/odd-1.1.0/odd-1.1.0.tgz").is_file()
        if not was_killed:
            break
    assert kills > 10
