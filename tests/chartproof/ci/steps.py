"""Extracts the shell scripts from CI configuration files."""

import os
import re
import subprocess
import sys
import venv
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from chartproof import yamlio

_EXPRESSION = re.compile(r"\$\{\{\s*inputs\.([\w-]+)\s*\}\}")
_CONDITION = re.compile(r"(?:always\(\) && )?inputs\.([\w-]+) == '(\w+)'")


@dataclass(frozen=True)
class Step:
    """A CI step: its script, its environment variables, and the shell that runs it."""

    name: str
    script: str
    variables: Mapping[str, str] = field(default_factory=dict)
    shell: Sequence[str] = ("bash", "--noprofile", "--norc", "-eo", "pipefail")


def action_steps(file: Path, inputs: Mapping[str, str]) -> list[Step]:
    """Return a composite action's scripts, skipping steps whose condition is false."""
    action = yamlio.load(file.read_text())
    given = {name: str(one["default"]) for name, one in action["inputs"].items()} | dict(inputs)

    def with_inputs(text: str) -> str:
        return _EXPRESSION.sub(lambda found: given[found[1]], text)

    return [
        Step(
            step["name"],
            with_inputs(step["run"]),
            {name: with_inputs(text) for name, text in step.get("env", {}).items()},
        )
        for step in action["runs"]["steps"]
        if "run" in step and _is_condition_true(step.get("if"), given)
    ]


def _is_condition_true(condition: str | None, given: Mapping[str, str]) -> bool:
    if condition is None:
        return True
    found = _CONDITION.fullmatch(condition)
    assert found, f"a condition that this test cannot judge: {condition}"
    return given[found[1]] == found[2]


def gitlab_jobs(file: Path, variables: Mapping[str, str]) -> tuple[Step, dict[str, Step]]:
    """Return a GitLab template's before_script, and its jobs by name."""
    template = yamlio.load(file.read_text())
    shared = {**template["variables"], **variables}
    shell = ("bash", "-eo", "pipefail")
    jobs = {name: job for name, job in template.items() if "script" in job}
    (base,) = {job["extends"] for job in jobs.values()}
    before = Step(base, "\n".join(template[base]["before_script"]), shared, shell)
    return before, {
        name: Step(name, "\n".join(job["script"]), shared, shell) for name, job in jobs.items()
    }


@dataclass(frozen=True)
class CiRunner:
    """A simulated CI runner, with an empty virtual environment and a clone of this project.

    Dependencies are imported from the Python environment that runs the tests.
    """

    folder: Path
    clone: Path

    @cached_property
    def environment(self) -> Mapping[str, str]:
        """The runner's environment variables. The first access creates the virtual environment."""
        venv.create(self.folder / "python")
        programs = self.folder / "python/bin"
        packages = [path for path in sys.path if path.endswith("-packages")]
        kept = {
            name: text
            for name, text in os.environ.items()
            if not name.startswith(("PYTEST_", "GIT_", "CHARTPROOF_"))
        }
        return {
            **kept,
            "PATH": f"{programs}{os.pathsep}{os.environ['PATH']}",
            "PYTHONPATH": os.pathsep.join(dict.fromkeys(packages)),
            "PIP_NO_INDEX": "1",
            "PIP_NO_BUILD_ISOLATION": "0",  # Despite the name, 0 turns isolation off.
            "PIP_DISABLE_PIP_VERSION_CHECK": "1",
            "NO_COLOR": "1",
            "GITHUB_ACTION_PATH": str(self.clone / "tools/ci/github"),
            "GITHUB_STEP_SUMMARY": str(self.folder / "summary.md"),
            "RUNNER_TEMP": str(self.folder),
        }

    def run(self, step: Step, work: Path) -> subprocess.CompletedProcess[str]:
        """Run a step in `work`, the checkout of the user's repository."""
        return subprocess.run(
            [*step.shell, "-c", step.script],
            cwd=work,
            env={**self.environment, **step.variables},
            capture_output=True,
            text=True,
            check=False,
        )
