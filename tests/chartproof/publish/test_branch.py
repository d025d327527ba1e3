"""`chartproof publish --to git:BRANCH` commits and pushes; no checkout is touched."""

from collections.abc import Mapping
from contextlib import chdir
from pathlib import Path

import pytest

from chartproof.errors import ChartproofError, InputError
from chartproof.publish.repository import Plan, Settings, publish
from chartproof.publish.repository.branch import Tree
from tests.chartproof.publish.classic import versions
from tests.support.archives import packed
from tests.support.clones import commit, git

pytestmark = pytest.mark.usefixtures("_author")
PUSH = Settings(push=True)


@pytest.fixture
def origin(tmp_path: Path) -> Path:
    """Give a bare repository with a commit on main."""
    source = tmp_path / "source"
    source.mkdir()
    (source / "README.md").write_text("# A chart\n")
    commit(source)
    git(tmp_path, "clone", "--quiet", "--bare", str(source), "origin.git")
    return tmp_path / "origin.git"


def cloned(origin: Path, name: str) -> Path:
    git(origin.parent, "clone", "--quiet", str(origin), name)
    return origin.with_name(name)


@pytest.fixture
def clone(origin: Path) -> Path:
    """Give a clone to publish from."""
    return cloned(origin, "clone")


def put(clone: Path, *archives: Path, settings: Settings | None = None, apply: bool = True) -> Plan:
    with chdir(clone):
        return publish(archives, "git:pages", settings or Settings(), apply=apply)


def pages(repository: Path) -> Path:
    """Check out the branch somewhere."""
    folder = repository.parent / f"site-of-{repository.name}"
    git(repository.parent, "clone", "-q", "--branch", "pages", str(repository), folder.name)
    return folder


def test_missing_branch_is_created_with_only_the_charts(clone: Path, tmp_path: Path) -> None:
    (clone / "README.md").write_text("# Being edited\n")
    (clone / "staged").write_text("")
    git(clone, "add", "staged")
    for name in ("core.autocrlf", "core.safecrlf"):
        git(clone, "config", name, "true")
    archive = packed(tmp_path)
    files = ["shop-1.0.0.tgz", "index.html", "index.yaml"]
    plan = put(clone, archive, apply=False)
    assert [step.name for step in plan.steps] == files
    assert "pages" not in git(clone, "branch")
    assert put(clone, archive).done == [f"pages is at {git(clone, 'rev-parse', 'pages').strip()}"]
    site = pages(clone)
    assert versions(site) == ["1.0.0"]
    assert sorted(it.name for it in site.iterdir() if it.name != ".git") == sorted(files)
    assert git(clone, "status", "--porcelain") == " M README.md\nA  staged\n"
    assert git(clone, "branch", "--show-current") == "main\n"


def test_next_version_adds_one_commit_and_a_rerun_adds_none(
    origin: Path, clone: Path, tmp_path: Path
) -> None:
    put(clone, packed(tmp_path))
    second = packed(tmp_path, version="1.1.0")
    put(clone, second)
    assert not put(clone, second).steps
    messages = "Publish shop 1.1.0\nPublish shop 1.0.0\n"
    assert git(clone, "log", "--format=%s", "pages") == messages
    assert "pages" not in git(origin, "branch"), "nothing is pushed without --push"
    plan = put(clone, second, settings=PUSH, apply=False)
    assert [(step.action, step.name) for step in plan.steps] == [("push", "pages to origin")]
    assert "origin lacks commits of pages" in "\n".join(plan.format_lines())
    put(clone, second, settings=PUSH)
    assert not put(clone, second, settings=PUSH).steps
    put(clone, packed(tmp_path, version="1.2.0"), settings=PUSH)
    assert git(origin, "rev-parse", "pages") == git(clone, "rev-parse", "pages")
    assert versions(pages(origin)) == ["1.2.0", "1.1.0", "1.0.0"]


def test_push_builds_on_newer_remote_commits(origin: Path, clone: Path, tmp_path: Path) -> None:
    put(clone, packed(tmp_path), settings=PUSH)
    other = cloned(origin, "other")
    put(other, packed(tmp_path, version="1.1.0"), settings=PUSH)
    put(clone, packed(tmp_path, version="1.2.0"), settings=PUSH)
    assert "pages" not in git(clone, "branch"), "a branch here is only made without --push"
    before = git(origin, "rev-parse", "pages")
    with pytest.raises(ChartproofError, match="published at git:pages with different content"):
        put(other, packed(tmp_path / "two", version="1.2.0", key="b"), settings=PUSH)
    git(clone, "branch", "pages", "main")
    with pytest.raises(ChartproofError, match="have diverged"):
        put(clone, packed(tmp_path, version="1.3.0"), settings=PUSH)
    assert git(origin, "rev-parse", "pages") == before
    assert versions(pages(origin)) == ["1.2.0", "1.1.0", "1.0.0"]


@pytest.mark.parametrize("push", [True, False], ids=["of two clones", "in one clone"])
def test_overtaken_publisher_builds_on_the_other_commit(
    origin: Path, clone: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, push: bool
) -> None:
    settings = Settings(push=push)
    other = cloned(origin, "other") if push else clone
    rivals = [packed(tmp_path, version=version) for version in ("1.0.1", "1.0.0")]
    commit_with = Tree.commit_with

    def overtaken(tree: Tree, files: Mapping[str, bytes], message: str) -> str:
        made = commit_with(tree, files, message)
        if rivals:
            put(other, rivals.pop(), settings=settings)
        return made

    monkeypatch.setattr(Tree, "commit_with", overtaken)
    put(clone, packed(tmp_path, version="1.0.2"), settings=settings)
    repository = origin if push else clone
    assert versions(pages(repository)) == ["1.0.2", "1.0.1", "1.0.0"]
    assert git(repository, "rev-list", "--count", "pages") == "3\n"


def test_git_failure_or_unusable_state_is_reported(
    origin: Path, clone: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    archive = packed(tmp_path)
    hook = origin / "hooks/pre-receive"
    hook.write_text("#!/bin/sh\necho 'pages is protected' >&2\nexit 1\n")
    hook.chmod(0o755)
    with pytest.raises(ChartproofError, match="pages is protected"):
        put(clone, archive, settings=PUSH)
    with pytest.raises(ChartproofError, match="'nowhere' does not appear"):
        put(clone, archive, settings=Settings(push=True, remote="nowhere"))
    with chdir(clone), pytest.raises(InputError, match=r"git:a\.\.b: invalid branch name"):
        publish([archive], "git:a..b", Settings())
    git(clone, "worktree", "add", "--quiet", "-b", "pages", str(tmp_path / "tree"))
    with pytest.raises(InputError, match=f"checked out in {tmp_path}/tree"):
        put(clone, archive)
    monkeypatch.setenv("GIT_CEILING_DIRECTORIES", str(tmp_path.parent))
    with pytest.raises(InputError, match="expected a folder in a git clone"):
        put(tmp_path, archive)
