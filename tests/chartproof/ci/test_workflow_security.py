"""Our workflows and the action are pinned, and pass their linters."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

from chartproof import yamlio
from tests.chartproof.ci.release_job import ROOT
from tests.support.tools import ACTIONLINT, SHELLCHECK, ZIZMOR

ACTION = ROOT / "tools/ci/github/action.yml"
DEPENDABOT = ROOT / ".github/dependabot.yml"
WORKFLOWS = sorted((ROOT / ".github/workflows").iterdir())


def assert_passes(command: list[str | Path], folder: Path = ROOT) -> None:
    result = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.parametrize("file", [*WORKFLOWS, ACTION], ids=lambda file: file.name)
def test_every_action_is_pinned_by_commit_with_its_version(file: Path) -> None:
    actions = re.findall(r"uses: (?!\./)(.*)", file.read_text("utf-8"))
    assert actions
    for action in actions:
        assert re.fullmatch(r"[\w/-]+@[0-9a-f]{40} # v\d+\.\d+\.\d+", action)


def test_dependabot_configuration_is_valid_and_its_folders_exist() -> None:
    schema = ["--builtin-schema", "vendor.dependabot"]
    assert_passes([sys.executable, "-m", "check_jsonschema", *schema, DEPENDABOT])
    for update in yamlio.load(DEPENDABOT.read_text("utf-8"))["updates"]:
        for folder in update["directories"]:
            assert (ROOT / folder.lstrip("/")).is_dir()


@pytest.mark.needs("actionlint")
def test_actionlint_and_shellcheck_accept_the_workflows() -> None:
    assert_passes([ACTIONLINT.path(), "-shellcheck", SHELLCHECK.path(), *WORKFLOWS])


@pytest.mark.needs("actionlint")
def test_actionlint_accepts_a_workflow_that_uses_the_action(tmp_path: Path) -> None:
    """actionlint checks an action only when a workflow of the same repository uses it."""
    (tmp_path / ".git").mkdir()
    (tmp_path / "action.yml").write_text(ACTION.read_text("utf-8"))
    steps = [{"uses": "./", "with": {"comment": "true"}}]
    workflow = {"on": "push", "jobs": {"charts": {"runs-on": "ubuntu-latest", "steps": steps}}}
    (tmp_path / ".github/workflows").mkdir(parents=True)
    (tmp_path / ".github/workflows/charts.yaml").write_text(yamlio.dump(workflow))
    assert_passes([ACTIONLINT.path()], tmp_path)


@pytest.mark.needs("zizmor")
def test_zizmor_finds_nothing_in_the_workflows_the_action_and_dependabot() -> None:
    options = ["--offline", "--strict-collection"]
    assert_passes([ZIZMOR.path(), *options, *WORKFLOWS, ACTION, DEPENDABOT])
