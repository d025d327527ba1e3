"""The commands of the Makefile, as README.md and other pages type them."""

from __future__ import annotations

import json
import re
from importlib.util import find_spec
from pathlib import Path

import pytest

from chartproof import yamlio
from tests.docs.conftest import REPOSITORY
from tests.support import make as commands


def make(*words: str, folder: Path = REPOSITORY) -> str:
    """Run make, expect that it succeeds, and return what it printed."""
    done = commands.make(*words, folder=folder)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_make_help_starts_with_the_everyday_targets() -> None:
    everyday, _, rest = make("help").partition("Now and then:")
    targets = re.findall(r"^  make (\S+)", everyday, re.M)

    assert {"up", "test", "lint", "format", "docs"} <= set(targets)
    assert len(targets) <= 12
    assert "make bench-workers" in rest


def test_make_up_passes_args_to_devcluster() -> None:
    assert "--context" in make("up", "ARGS=--help")


def test_failed_pip_install_is_one_line_with_the_next_step(tmp_path: Path) -> None:
    for file in ("Makefile", "pyproject.toml"):
        (tmp_path / file).symlink_to(REPOSITORY / file)
    (tmp_path / ".venv").mkdir()
    offline = {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(tmp_path)}
    recipe = "--eval=try: ; @$(call PIP_INSTALL,no-such-package)"
    done = commands.make(recipe, "try", folder=tmp_path, **offline)
    ours, _makes = done.stderr.splitlines()
    assert re.fullmatch("cannot install the Python packages: .*no-such-package.* continue", ours)


@pytest.mark.parametrize("minutes", [0, 1000])
def test_slow_test_run_warns_and_still_passes(minutes: int) -> None:
    output = make("--silent", "test", "LINT_AND_COMPILE=", "PYTEST=true", f"MINUTES={minutes}")
    assert ("it should take" in output) == (minutes == 0)


def test_github_workflow_runs_the_quick_and_the_slow_tests() -> None:
    workflow = yamlio.load((REPOSITORY / ".github/workflows/ci.yaml").read_text("utf-8"))
    job = workflow["jobs"]["test"]
    printed = make("--dry-run", *job["strategy"]["matrix"]["target"])

    assert job["steps"][-1]["run"] == "make ${{ matrix.target }}"
    assert '-m "not slow"' in printed
    assert "-m slow" in printed


def test_modules_that_the_makefile_runs_exist() -> None:
    makefile = (REPOSITORY / "Makefile").read_text("utf-8")
    modules = re.findall(r"python -m ((?:tests|scripts)\.[\w.]+)", makefile)

    assert modules
    assert [name for name in modules if not find_spec(name)] == []


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_make_soak_workers_loses_nothing_in_a_few_seconds() -> None:
    *_, last = make("soak-workers", "SECONDS=5", "SEED=1").splitlines()
    figures = json.loads(last)
    assert figures["confirmed"] > 0
    assert figures["lost"] == 0


@pytest.mark.slow
def test_make_coverage_reports_only_partly_covered_files(clone: Path) -> None:
    report = make("coverage", "ONLY=tests/rabbitmq_workers/amqp/test_publisher.py", folder=clone)
    assert re.search(r"^apps/rabbitmq_workers/consume/runners/timeouts.py +\d+ +\d+", report, re.M)
    assert "apps/rabbitmq_workers/__init__.py" not in report
