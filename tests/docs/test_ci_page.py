"""What docs/chartproof/ci.md shows is what the services take, and its commands work."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest

from chartproof import yamlio
from chartproof.cli.scaffold import create
from tests.docs.guide import follow
from tests.support.clones import commit

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/chartproof/ci.md").read_text("utf-8")
GITHUB, GITLAB, PRE_COMMIT = re.findall(r"^```yaml\n(.*?)^```$", PAGE, re.MULTILINE | re.DOTALL)


@pytest.mark.parametrize(
    ("schema", "text"),
    [
        ("vendor.github-workflows", GITHUB),
        ("vendor.gitlab-ci", GITLAB),
    ],
)
def test_the_services_schemas_accept_the_examples(schema: str, text: str, tmp_path: Path) -> None:
    (tmp_path / "example.yml").write_text(text)
    words = ["check_jsonschema", "--builtin-schema", schema, str(tmp_path / "example.yml")]
    done = subprocess.run([sys.executable, "-m", *words], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout


def test_pre_commit_accepts_the_example(tmp_path: Path) -> None:
    (tmp_path / "example.yaml").write_text(PRE_COMMIT)
    words = ["pre_commit", "validate-config", str(tmp_path / "example.yaml")]
    done = subprocess.run([sys.executable, "-m", *words], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout


def test_what_the_examples_name_is_there() -> None:
    step = yamlio.load(GITHUB)["jobs"]["charts"]["steps"][-1]
    folder = step["uses"].removeprefix("OWNER/REPO/").partition("@")[0]
    action = yamlio.load((ROOT / folder / "action.yml").read_text())
    assert step.get("with", {}).keys() <= action["inputs"].keys()
    (included,) = yamlio.load(GITLAB)["include"]
    template = yamlio.load((ROOT / included["remote"].partition("/TAG/")[2]).read_text())
    assert yamlio.load(GITLAB)["variables"].keys() <= template["variables"].keys()
    hooks = yamlio.load((ROOT / ".pre-commit-hooks.yaml").read_text())
    (repository,) = yamlio.load(PRE_COMMIT)["repos"]
    assert [one["id"] for one in repository["hooks"]] == [one["id"] for one in hooks]
    inputs = set(re.findall(r"`([a-z-]+)`", PAGE)) & action["inputs"].keys()
    assert inputs == action["inputs"].keys()


def test_commands_of_the_pages_pass_on_a_new_repository(tmp_path: Path) -> None:
    create(tmp_path / "shop")
    commit(tmp_path / "shop")
    repositories = (ROOT / "docs/chartproof/repositories.md").read_text("utf-8")
    outcomes = [it for page in (PAGE, repositories) for it in follow(page, tmp_path / "shop", "")]
    assert len(outcomes) > 6
    for outcome in outcomes:
        assert outcome.code == 0, outcome.printed
