"""The GitHub action fails if any command fails. test_ready_ci.py runs the real commands."""

import os
import subprocess
from pathlib import Path

import pytest

from devcluster import REPOSITORY
from tests.chartproof.ci.steps import action_steps

ACTION = REPOSITORY / "tools/ci/github/action.yml"
COMMANDS = ("dependencies", "lint", "test", "diff")
FAKE_CHARTPROOF = """\
#!/bin/sh
echo "$1" >> "$RUNNER_TEMP/commands"
[ "$1" != "$FAILING_COMMAND" ] || exit "$EXIT_CODE"
"""


def run_check(
    folder: Path, failing_command: str = "", exit_code: int = 1
) -> subprocess.CompletedProcess[str]:
    """Run the action's step "Check" for a pull request, with a chartproof that fails on demand."""
    program = folder / "chartproof"
    program.write_text(FAKE_CHARTPROOF)
    program.chmod(0o755)

    steps = action_steps(ACTION, {"changed-since": "HEAD"})
    (check,) = (step for step in steps if step.name == "Check")
    variables = {
        **check.variables,
        "PATH": f"{folder}{os.pathsep}{os.environ['PATH']}",
        "GITHUB_ACTION_PATH": str(ACTION.parent),
        "GITHUB_STEP_SUMMARY": str(folder / "summary.md"),
        "RUNNER_TEMP": str(folder),
        "FAILING_COMMAND": failing_command,
        "EXIT_CODE": str(exit_code),
    }

    command = [*check.shell, "-c", check.script]
    return subprocess.run(command, cwd=folder, env=variables, capture_output=True, text=True)


def test_action_passes_if_every_command_passes(tmp_path: Path) -> None:
    done = run_check(tmp_path)

    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("exit_code", [1, 2])
@pytest.mark.parametrize("command", COMMANDS)
def test_action_fails_if_one_command_fails_and_still_runs_the_others(
    tmp_path: Path, command: str, exit_code: int
) -> None:
    done = run_check(tmp_path, command, exit_code)

    assert done.returncode == 1
    assert f"chartproof failed in: {command}\n" in done.stdout
    assert set((tmp_path / "commands").read_text().split()) >= set(COMMANDS)
