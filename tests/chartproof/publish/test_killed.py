"""A publisher that is killed at any step leaves a valid repository."""

import shutil
from contextlib import chdir
from itertools import count
from pathlib import Path

import pytest

from chartproof.publish.provenance import sign
from chartproof.publish.repository import Settings, publish
from tests.chartproof.publish.classic import content, versions
from tests.support.archives import packed
from tests.support.clones import commit, git
from tests.support.keys import OWNER
from tests.support.killed import is_killed

pytestmark = [pytest.mark.needs("gnupg"), pytest.mark.usefixtures("signing", "_author")]

ID = "3c8f4a8e-8bd3-44c8-8b1a-8ad2e5a4d0b2"


@pytest.fixture
def archives(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[Path]:
    """Give two versions that are new to the repository, one of them signed."""
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "1700000000")
    signed = packed(tmp_path, version="1.1.0")
    sign(signed, OWNER)
    return [signed, packed(tmp_path, "till", "0.1.0")]


@pytest.fixture
def before(tmp_path: Path, archives: list[Path]) -> Path:
    """Give a repository with one earlier version."""
    assert archives
    publish([packed(tmp_path, version="1.0.0")], str(tmp_path / "before"), Settings(), apply=True)
    return tmp_path / "before"


def test_killed_publish_leaves_the_folder_valid_and_a_rerun_completes(
    before: Path, tmp_path: Path, archives: list[Path]
) -> None:
    def put(site: Path) -> None:
        publish(archives, str(site), Settings(repository_id=ID), apply=True)

    whole = shutil.copytree(before, tmp_path / "whole")
    put(whole)
    for kills in count():
        site = shutil.copytree(before, tmp_path / f"site-{kills}")
        if not is_killed(kills, site, lambda site=site: put(site)):
            break
        assert versions(site) in (["1.0.0"], ["1.1.0", "1.0.0"])
        put(site)
        assert content(site) == content(whole), f"after a kill before step {kills}"
    # The folder is made unless it is there, then each of six files is opened and renamed.
    assert kills == 1 + 2 * 6
    assert content(site) == content(whole)


@pytest.mark.slow
def test_killed_publish_leaves_the_branch_valid_and_a_rerun_completes(
    before: Path, tmp_path: Path, archives: list[Path]
) -> None:
    origin, clone = tmp_path / "origin.git", tmp_path / "clone"
    commit(before)
    git(tmp_path, "clone", "--quiet", "--bare", str(before), str(origin))
    git(tmp_path, "clone", "--quiet", str(origin), str(clone))
    git(origin, "branch", "pages")
    begin = git(origin, "rev-parse", "pages")

    def put() -> None:
        with chdir(clone):
            publish(archives, "git:pages", Settings(push=True), apply=True)

    for kills in count():
        if not is_killed(kills, clone, put):
            break
        assert git(origin, "rev-parse", "pages") == begin, "a push is the last step"
        if kills % 5 == 0:
            put()
            assert git(origin, "rev-parse", "pages^") == begin, "one commit, not two"
            git(origin, "update-ref", "refs/heads/pages", begin.strip())
    assert kills > 10
    git(tmp_path, "clone", "--quiet", "--branch", "pages", str(origin), "site")
    assert versions(tmp_path / "site") == ["1.1.0", "1.0.0"]
    assert git(clone, "status", "--porcelain") == ""
