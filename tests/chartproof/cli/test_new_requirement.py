"""A new repository installs chartproof from where this one came."""

import json
from pathlib import Path

import pytest
from typer.testing import CliRunner

from chartproof.cli.main import app
from chartproof.cli.scaffold.requirement import requirement
from tests.support.clones import commit, git

URL = "https://example.com/owner/repo"


@pytest.fixture
def record(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Give the file in which pip records the source of chartproof."""
    folder = tmp_path / "chartproof-1.2.3.dist-info"
    folder.mkdir()
    (folder / "METADATA").write_text("Name: chartproof\nVersion: 1.2.3\n")
    monkeypatch.syspath_prepend(tmp_path)
    return folder / "direct_url.json"


def test_requirement_from_index_or_git_url_is_pinned(record: Path) -> None:
    assert requirement() == "chartproof==1.2.3"
    record.write_text(json.dumps({"url": URL, "vcs_info": {"vcs": "git", "commit_id": "abc"}}))
    assert requirement() == f"chartproof @ git+{URL}@abc"


@pytest.mark.parametrize(
    "remote", ["https://me:secret@example.com/owner/repo", "git@example.com:owner/repo"]
)
def test_requirement_from_clone_has_last_pushed_commit_and_no_credentials(
    record: Path, tmp_path: Path, remote: str
) -> None:
    commit(tmp_path)
    pushed = git(tmp_path, "rev-parse", "HEAD").strip()
    git(tmp_path, "remote", "add", "origin", remote)
    git(tmp_path, "update-ref", "refs/remotes/origin/HEAD", pushed)
    record.write_text(json.dumps({"url": tmp_path.as_uri(), "dir_info": {}}))
    commit(tmp_path)
    assert requirement() == f"chartproof @ git+{URL}@{pushed}"


def test_requirement_from_local_path_gives_a_warning(record: Path, tmp_path: Path) -> None:
    record.write_text(json.dumps({"url": tmp_path.as_uri(), "dir_info": {}}))
    assert "CI cannot reach" in CliRunner().invoke(app, ["new", str(tmp_path / "shop")]).stdout
    assert f"chartproof @ {tmp_path.as_uri()}\n" in (tmp_path / "shop/requirements.txt").read_text()
